// Package apex is for writing tools for the apex editor in Go.
//
// Call [Export] in an init function. Each interface that a tool can call is a generated
// package, such as apex/api/session. [Value] converts the results of their functions.
package apex

import (
	"errors"

	"apex/api/highlighter"
	"apex/api/service_provider"
)

// ErrPending is the result of a command or save hook that has not finished. The tool will call
// [Call.Finish] or editor.ContinuePut later.
var ErrPending = errors.New("not finished yet")

// Tool is the behaviour of a tool. Every field is optional.
//
// apex calls one function at a time, and goroutines run only during such a call. A panic fails the
// call with its file and line, and the log gets the stack. The tool keeps running, and the changes
// that it has already proposed still apply. A panic in another goroutine crashes the instance.
type Tool struct {
	// Follow lists the shards whose events the tool receives, such as "buffer:*.go" or "layout".
	Follow []string
	// Commands lists the commands that the user can run.
	Commands []Command
	// Start is called first in every instance. An error stops the tool. After a crash, events
	// continue without a Reset, so look for open buffers here.
	Start func() error
	// Event handles an event. An error is logged. Session events arrive in batches, and reads
	// already see the end of the batch.
	Event func(Event) error
	// Flush is called after Start, and after each command, single event or batch. Do expensive work
	// here, so that a burst of edits causes it once. An error is logged.
	Flush func() error
	// BeforePut is called before a save, if editor.HookPut asked for that. An error is logged.
	BeforePut func(put, buffer uint64) error
	// Plumb handles text that matched a rule from desk.AddRule. False passes it on.
	Plumb func(port string, call Call) (bool, error)
	// Answer answers another tool's call of a service from services.Provide.
	Answer func(service_provider.ServiceCall) (string, error)
	// Highlight colours a span of code, if highlighting.ProvideHighlighting offered that.
	Highlight func(language, text string, within Span) []highlighter.StyledSpan
	// Suspend returns at most 1 MiB of state for the tool's next instance or version.
	Suspend func() []byte
	// Resume receives the result of Suspend, after Start.
	Resume func(state []byte)
	// Stop is called last, if time allows.
	Stop func()
}

// Command is a word that the user can execute.
type Command struct {
	// Name should start with a capital letter, to distinguish it from programs.
	Name string
	// Summary describes the command in one line.
	Summary string
	// Run runs it. The user sees any error other than [ErrPending].
	Run func(Call) error
}

var tool Tool

// Export sets the tool of this component.
func Export(exported Tool) {
	tool = exported
}
