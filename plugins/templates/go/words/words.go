// Package words counts words. It does not use apex, so ordinary unit tests can import it.
package words

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

const listed = 10

// MostFrequent returns a line for each of the most frequent words. Ties are in alphabetical order.
func MostFrequent(text string) string {
	counts := map[string]int{}
	for word := range strings.FieldsFuncSeq(norm.NFC.String(text), isBetweenWords) {
		counts[word]++
	}
	words := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(counts[b]-counts[a], strings.Compare(a, b))
	})
	var list strings.Builder
	for _, word := range words[:min(listed, len(words))] {
		fmt.Fprintf(&list, "%7d %s\n", counts[word], word)
	}
	return list.String()
}

func isBetweenWords(r rune) bool {
	return r != '_' && !unicode.IsLetter(r) && !unicode.IsNumber(r)
}
