package words

import (
	"strings"
	"testing"
)

func TestWordsAreListedByTheirCounts(t *testing.T) {
	list := MostFrequent("b_1 (a) größer, b_1;\r\n\tgrößer b_1")
	if list != "      3 b_1\n      2 größer\n      1 a\n" {
		t.Errorf("%q", list)
	}
}

func TestNoMoreThanTenAreListed(t *testing.T) {
	list := MostFrequent("l k j i h g f e d c b a")
	if strings.Count(list, "\n") != 10 || !strings.HasSuffix(list, " j\n") {
		t.Errorf("%q", list)
	}
}

func TestATextWithoutWordsHasNone(t *testing.T) {
	for _, text := range []string{"", " -\n"} {
		if list := MostFrequent(text); list != "" {
			t.Errorf("%q gives %q", text, list)
		}
	}
}
