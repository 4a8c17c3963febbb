package apex

import (
	"strings"
	"unicode"

	"apex/api/desk"
	"apex/api/editor"
	"apex/api/proposals"
	"apex/api/session"
	"apex/api/types"

	wit "go.bytecodealliance.org/pkg/wit/types"
)

// readCount is the most code points that always fit in one read of 1 MiB.
const readCount = 1 << 18

// Span is a range of text. Positions count code points, not bytes.
type Span = types.Span

// Buffer is a buffer as it is during the current call.
type Buffer types.BufferInfo

// BufferOf returns the buffer with this id.
func BufferOf(id uint64) (Buffer, error) {
	info, err := Value(session.Buffer(id))
	return Buffer(info), err
}

// Read reads a span of any length. It fails with [Stale] once the buffer has a later version,
// because offsets into that text would mean other text to [Buffer.Replace].
func (b Buffer) Read(at Span) (string, error) {
	if now, err := BufferOf(b.Id); err == nil && now.Version != b.Version {
		const message = "the text has changed since the buffer was taken; read it before waiting"
		return "", Error{Stale, message}
	}

	var text strings.Builder
	for q := at.Q0; q < at.Q1; q += readCount {
		chunk, err := Value(session.Read(b.Id, Span{Q0: q, Q1: min(q+readCount, at.Q1)}))
		if err != nil {
			return "", err
		}
		text.WriteString(chunk)
	}
	return text.String(), nil
}

// Text reads the whole text.
func (b Buffer) Text() (string, error) {
	return b.Read(Span{Q1: b.Length})
}

// Replace proposes to replace a span of this version, and returns the proposal's id.
func (b Buffer) Replace(at Span, text string) (uint64, error) {
	splices := []types.Splice{{At: at, Text: text}}
	edit := proposals.Edit{Buffer: b.Id, Base: b.Version, Splices: splices}
	return Propose(proposals.MakeChangeEdit(edit))
}

// ShowOutput proposes to show text in the output window of this name, and returns the proposal's
// id.
func ShowOutput(name, text string) (uint64, error) {
	return Propose(proposals.MakeChangeBoard(proposals.Board{Name: name, Text: valid(text)}))
}

// Propose submits changes, and returns the id for the event [Decided].
func Propose(changes ...proposals.Change) (uint64, error) {
	return Value(proposals.Propose(changes))
}

// Call is one invocation of a command.
type Call types.Executed

// Arguments returns the text after the command's name, or else the argument of the mouse chord.
func (c Call) Arguments() string {
	text := strings.TrimSpace(c.Text)
	if end := strings.IndexFunc(text, unicode.IsSpace); end >= 0 {
		return strings.TrimSpace(text[end:])
	}
	return strings.TrimSpace(c.Argument)
}

// pendingBodies holds the body at the start of each command that has returned [ErrPending].
var pendingBodies = map[uint64]Buffer{}

// Body returns the buffer in the body of the window where the command ran. While the command is
// pending, it fails once the text has changed, because BodySelection would then be other text.
func (c Call) Body() (Buffer, error) {
	body, err := c.CurrentBody()
	start, isPending := pendingBodies[c.Call]
	if err == nil && isPending && (start.Id != body.Id || start.Version != body.Version) {
		const message = "the text has changed since the command started; run it again"
		return Buffer{}, Error{Conflict, message}
	}
	return body, err
}

// CurrentBody is like [Call.Body], even if the text has changed. Do not use it with BodySelection.
func (c Call) CurrentBody() (Buffer, error) {
	for _, window := range session.Windows() {
		if window.Id == c.Window && window.Body != 0 {
			return BufferOf(window.Body)
		}
	}
	return Buffer{}, Error{NotFound, "there is no buffer here; run the command in a file's window"}
}

// IsInteractive returns whether a UI ran the command. Scripts cannot show overlays.
func (c Call) IsInteractive() bool {
	return editor.IsUi(c.AskedBy)
}

// Print adds to the command's output, which goes to the script or to +Errors.
func (c Call) Print(text string) error {
	return Check(editor.Print(c.Call, valid(text)))
}

// Finish ends a command that returned [ErrPending]. The error is nil if it succeeded.
func (c Call) Finish(err error) {
	delete(unfinished, c.Call)
	delete(pendingBodies, c.Call)
	desk.Done(c.Call, toResult(wit.Unit{}, err))
}

// noteStart remembers the text to which the selection of a pending command refers.
func (c Call) noteStart() {
	_, isUnfinished := unfinished[c.Call]
	if body, err := c.CurrentBody(); isUnfinished && err == nil {
		pendingBodies[c.Call] = body
	}
}
