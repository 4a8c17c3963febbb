package apex

import (
	"slices"

	"apex/api/decorations"
)

// Kind is a kind of decoration. wit/decorations.wit explains each one.
type Kind uint32

// The kinds of decoration.
const (
	KindStyle Kind = iota
	KindSign
	KindEndOfLine
	KindHint
	KindInformation
	KindWarning
	KindError
	KindInline
	KindLinesAbove
	KindLinesBelow
	KindFoldable
	KindFolded
	KindRows
)

// Layer collects decorations for one version of a buffer. The zero value is an empty layer.
type Layer struct {
	styles []string
	items  []decorations.Decoration
}

// Add adds a decoration. A style is a theme name, such as "keyword", or a colour.
func (l *Layer) Add(kind Kind, at Span, style, text string) {
	index := slices.Index(l.styles, style)
	if index < 0 {
		index, l.styles = len(l.styles), append(l.styles, style)
	}
	item := decorations.Decoration{At: at, Kind: uint32(kind), Style: uint32(index), Text: text}
	l.items = append(l.items, item)
}

// Show replaces the tool's layer of this name in a buffer.
func (l *Layer) Show(buffer Buffer, name string) error {
	return Check(decorations.Set(buffer.Id, buffer.Version, name, None[Span](), l.styles, l.items))
}
