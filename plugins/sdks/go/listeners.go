package apex

// This file has the events of wit/events.wit, and the exports that receive them.

import (
	"apex/api/exports/export_apex_tool_buffer_events"
	"apex/api/exports/export_apex_tool_completion_events"
	"apex/api/exports/export_apex_tool_console_events"
	"apex/api/exports/export_apex_tool_diagnostic_events"
	"apex/api/exports/export_apex_tool_hover_events"
	"apex/api/exports/export_apex_tool_input_events"
	"apex/api/exports/export_apex_tool_question_events"
	"apex/api/exports/export_apex_tool_repository_events"
	"apex/api/exports/export_apex_tool_resource_events"
	"apex/api/exports/export_apex_tool_service_events"
	"apex/api/exports/export_apex_tool_session_events"
	"apex/api/exports/export_apex_tool_trust_events"
	"apex/api/exports/export_apex_tool_viewport_events"
	"apex/api/session"
	"apex/api/trust_events"

	wit "go.bytecodealliance.org/pkg/wit/types"
)

// Attached means that a client attached to the session.
type Attached struct {
	Client uint64
	Name   string
}

// Detached means that a client left the session.
type Detached struct{ Client uint64 }

// SessionRenamed means that the session has a new name.
type SessionRenamed struct{ Label string }

// SettingChanged means that a buffer's language, indentation or other setting changed.
type SettingChanged struct {
	Buffer uint64
	Key    string
}

// FileRestored means that a file that was reported as changed has its old contents again.
type FileRestored struct{ Buffer uint64 }

// RepositoryChanged means that a watched repository may have changed.
type RepositoryChanged struct{ Buffer uint64 }

// ViewportsChanged means that the UIs show other text.
type ViewportsChanged struct{}

// DiagnosticsChanged means that a tool changed its diagnostics.
type DiagnosticsChanged struct{}

// TrustDecided means that the user decided whether to trust a project.
type TrustDecided struct {
	Root    string
	Scope   trust_events.TrustScope
	Trusted bool
}

// AccessDecided means that the user decided about a host or folder.
type AccessDecided struct {
	Kind    trust_events.AccessKind
	Target  string
	Allowed bool
}

// KeyRead means that a command got its key, or none if the user left the mode.
type KeyRead struct {
	Call uint64
	Key  wit.Option[string]
}

// ModeEnded means that a UI left one of the tool's modes.
type ModeEnded struct {
	Mode string
	UI   uint64
}

// MessageSent means that the user sent a message in a console.
type MessageSent struct {
	Name string
	Text string
}

// Answered means that the user answered a question.
type Answered struct {
	Question uint64
	Choice   uint32
}

// CompletionAccepted means that the user inserted a completion.
type CompletionAccepted struct {
	Request uint64
	Index   uint32
}

// HoverRequested means that the pointer rests on some text. Answer with hovers.Answer.
type HoverRequested struct {
	Request  uint64
	Buffer   uint64
	Version  uint64
	Position uint64
}

// Deferred means that the tool can work on a call that it has deferred.
type Deferred struct{ ID uint64 }

// MemoryRequested means that the tool has grown much and is idle, so it should drop caches.
type MemoryRequested struct{}

func init() {
	export_apex_tool_session_events.Attached = func(client uint64, name string) {
		sendInBatch(Attached{client, name})
	}
	export_apex_tool_session_events.Detached = func(client uint64) {
		sendInBatch(Detached{client})
	}
	export_apex_tool_session_events.SessionRenamed = func(label string) {
		sendInBatch(SessionRenamed{label})
	}
	export_apex_tool_buffer_events.SettingChanged = func(buffer uint64, key string) {
		sendInBatch(SettingChanged{buffer, key})
	}
	export_apex_tool_buffer_events.FileRestored = func(buffer uint64) {
		sendInBatch(FileRestored{buffer})
	}
	export_apex_tool_repository_events.RepositoryChanged = func(buffer uint64) {
		sendInBatch(RepositoryChanged{buffer})
	}
	export_apex_tool_viewport_events.ViewportsChanged = func() {
		sendInBatch(ViewportsChanged{})
	}
	export_apex_tool_diagnostic_events.DiagnosticsChanged = func() {
		sendInBatch(DiagnosticsChanged{})
	}
	export_apex_tool_trust_events.TrustDecided = func(
		root string, scope trust_events.TrustScope, trusted bool,
	) {
		sendInBatch(TrustDecided{root, scope, trusted})
	}
	export_apex_tool_trust_events.AccessDecided = func(
		kind trust_events.AccessKind, target string, allowed bool,
	) {
		sendInBatch(AccessDecided{kind, target, allowed})
	}
	export_apex_tool_input_events.KeyRead = func(call uint64, key wit.Option[string]) {
		sendInBatch(KeyRead{call, key})
	}
	export_apex_tool_input_events.ModeEnded = func(mode string, ui uint64) {
		sendInBatch(ModeEnded{mode, ui})
	}
	export_apex_tool_console_events.MessageSent = func(name string, text string) {
		sendInBatch(MessageSent{name, text})
	}
	export_apex_tool_question_events.Answered = func(question uint64, choice uint32) {
		sendInBatch(Answered{question, choice})
	}
	export_apex_tool_completion_events.CompletionAccepted = func(request uint64, index uint32) {
		sendInBatch(CompletionAccepted{request, index})
	}
	export_apex_tool_hover_events.HoverRequested = func(request, buffer, version, position uint64) {
		sendInBatch(HoverRequested{request, buffer, version, position})
	}
	export_apex_tool_service_events.Deferred = func(id uint64) {
		sendInBatch(Deferred{id})
	}
	export_apex_tool_resource_events.MemoryRequested = func() {
		sendInBatch(MemoryRequested{})
	}
}

func sendInBatch(event Event) {
	report(deliver(event))
	if !session.BatchContinues() {
		flush()
	}
}
