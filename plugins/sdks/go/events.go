package apex

import (
	"strconv"
	"strings"

	"apex/api/http_responses"
	"apex/api/outcomes"
	"apex/api/overlay_events"
	"apex/api/responses"
	"apex/api/types"
)

// Event is one of the types in this file or in listeners.go, or a [Call] for text that was executed
// or looked up. Use a type switch.
type Event any

// The events that are records of the interface. wit/types.wit explains them.
type (
	Edited            = types.Edited
	Selection         = types.Selection
	Named             = types.Named
	Saved             = types.Saved
	Opened            = types.Opened
	FileChanged       = types.FileChanged
	TermOutput        = types.TermOutput
	CompletionRequest = overlay_events.CompletionRequest
)

// Reset means that a buffer is new to the tool, or that events were skipped. Discard any copy.
type Reset struct{ Buffer uint64 }

// ShardReset is the same for another shard, such as "layout".
type ShardReset struct{ Shard string }

// Closed means that a buffer was deleted.
type Closed struct{ Buffer uint64 }

// Focused means that the focus moved to a window, or to none if this is 0.
type Focused struct{ Window uint64 }

// Setting means that a session setting changed. The value is empty if it was removed.
type Setting struct{ Key, Value string }

// Decided means that a proposal was accepted or refused.
type Decided struct {
	Proposal uint64
	Landed   []outcomes.Landed
	Err      error
}

// Timer means that a timer expired.
type Timer struct{ Tag uint64 }

// ChildOutput is from the standard output (1) or standard error (2) of a process.
type ChildOutput struct {
	Process uint64
	Channel uint32
	Data    []byte
}

// ChildWritable means that a process accepts more input.
type ChildWritable struct{ Process uint64 }

// ChildExited means that a process exited, or that a signal other than 0 killed it.
type ChildExited struct {
	Process      uint64
	Code, Signal int32
}

// Listed has some results of files.ListFiles.
type Listed struct {
	Request uint64
	Paths   []string
}

// Matched has some results of files.Search.
type Matched struct {
	Request uint64
	Matches []responses.LineMatch
}

// Changed means that watched files or directories changed.
type Changed struct {
	Request uint64
	Changes []responses.FileChange
}

// Finished is the last event of a request.
type Finished struct {
	Request  uint64
	Response responses.Response
	Err      error
}

// Fetched is the result of http.Fetch.
type Fetched struct {
	Request  uint64
	Response http_responses.HttpResponse
	Err      error
}

// LeaseEnded means that the tool no longer holds a buffer's lease.
type LeaseEnded struct{ Buffer uint64 }

// QueryChanged means that the query of a live picker changed.
type QueryChanged struct {
	Overlay, Generation uint64
	Query               string
}

// Picked is the user's choice in a picker.
type Picked struct {
	Overlay uint64
	Choice  overlay_events.Choice
}

// Submitted is the user's answer to a prompt.
type Submitted struct {
	Overlay uint64
	Text    string
}

// Cancelled means that a prompt or picker closed without a result.
type Cancelled struct{ Overlay uint64 }

// CompletionSelected means that the user selected a completion for the first time.
type CompletionSelected struct {
	Request uint64
	Index   uint32
}

// translate passes the events of a log entry to emit.
func translate(event types.Event, emit func(Event)) {
	switch event.Tag() {
	case types.Event_Reset:
		for _, shard := range event.Reset() {
			emit(resetOf(shard))
		}
	case types.Event_Opened:
		if opened := event.Opened(); opened.Window == 0 {
			emit(Closed{opened.Buffer})
		} else {
			emit(opened)
		}
	case types.Event_Focused:
		emit(Focused{event.Focused()})
	case types.Event_Setting:
		emit(Setting{event.Setting().F0, event.Setting().F1})
	case types.Event_Executed:
		emit(Call(event.Executed()))
	case types.Event_Edited:
		emit(event.Edited())
	case types.Event_Selected:
		emit(event.Selected())
	case types.Event_Named:
		emit(event.Named())
	case types.Event_Saved:
		emit(event.Saved())
	case types.Event_File:
		emit(event.File())
	case types.Event_Term:
		emit(event.Term())
	}
}

func resetOf(shard string) Event {
	if id, err := strconv.ParseUint(strings.TrimPrefix(shard, "buffer/"), 10, 64); err == nil {
		return Reset{id}
	}
	return ShardReset{shard}
}
