// Logs the events of events.wit, like tests/guests/listener.
package main

import (
	"errors"
	"fmt"
	"strings"

	"apex"
	"apex/api/answers"
	"apex/api/consoles"
	"apex/api/diagnostics"
	"apex/api/files"
	"apex/api/hovers"
	"apex/api/input"
	"apex/api/keymaps"
	"apex/api/overlays"
	"apex/api/project"
	"apex/api/questions"
	"apex/api/repository"
	"apex/api/service_provider"
	"apex/api/services"
	"apex/api/types"
	"apex/api/viewports"

	wit "go.bytecodealliance.org/pkg/wit/types"
)

var (
	ballast []byte
	reader  apex.Call
)

func init() {
	apex.Export(apex.Tool{
		Follow:   []string{"meta", "buffer:*"},
		Commands: []apex.Command{{Name: "Do", Summary: "prepares an event", Run: do}},
		Start:    start,
		Event:    event,
		Answer: func(service_provider.ServiceCall) (string, error) {
			return "", apex.Check(services.Defer())
		},
	})
}

func main() {}

func log(words ...any) {
	apex.Log(apex.LevelInfo, strings.TrimSpace(fmt.Sprintln(words...)))
}

func start() error {
	viewports.Visible()
	return errors.Join(
		apex.Check(diagnostics.Watch()),
		apex.Check(overlays.ProvideCompletions()),
		apex.Check(hovers.Provide()),
		apex.Check(services.Provide("later")),
	)
}

func do(call apex.Call) error {
	body, _ := call.Body()
	switch call.Arguments() {
	case "trust":
		project.RequireTrust(body.Id, "git")
	case "watch":
		repository.Watch(body.Id)
	case "grow":
		ballast = make([]byte, 40<<20)
	case "key":
		reader = call
		input.ReadKey(call.Call, "reading")
		return apex.ErrPending
	case "mode":
		keymaps.Bind(keymaps.MakeScopeMode("quiet"), []keymaps.Binding{{Keys: "x", Command: "Do"}})
		keymaps.EnterMode(call.Call, "quiet")
	case "console":
		consoles.Show(consoles.Console{Name: "+chat", Side: 1}, apex.Some(call.Call))
	case "ask":
		questions.Ask(questions.Question{Title: "Which?", Choices: []string{"first", "second"}})
	default:
		files.Read(call.Arguments())
	}
	return nil
}

func event(event apex.Event) error {
	switch e := event.(type) {
	case apex.Attached:
		log("attached", e.Client, e.Name)
	case apex.Detached:
		log("detached", e.Client)
	case apex.SessionRenamed:
		log("session-renamed", e.Label)
	case apex.SettingChanged:
		log("setting-changed", e.Buffer)
	case apex.FileChanged:
		log("file", e.Buffer)
	case apex.FileRestored:
		log("file-restored", e.Buffer)
	case apex.RepositoryChanged:
		log("repository-changed", e.Buffer)
	case apex.ViewportsChanged:
		log("viewports-changed")
	case apex.DiagnosticsChanged:
		diagnostics.Read(apex.None[uint64]())
	case apex.Finished:
		for _, found := range answers.Diagnostics(e.Request).Ok() {
			log("diagnostics-changed", uint8(found.Severity), found.Message)
		}
	case apex.TrustDecided:
		log("trust-decided", e.Root, uint8(e.Scope), e.Trusted)
	case apex.AccessDecided:
		log("access-decided", uint8(e.Kind), e.Target, e.Allowed)
	case apex.KeyRead:
		reader.Finish(nil)
		if e.Key.Tag() == wit.OptionNone {
			e.Key = apex.Some("none")
		}
		log("key-read", e.Key.Some())
	case apex.ModeEnded:
		log("mode-ended", e.Mode)
	case apex.MessageSent:
		log("message-sent", e.Name, e.Text)
	case apex.Answered:
		log("answered", e.Choice)
	case apex.CompletionRequest:
		overlays.Complete(e.Id, []overlays.Completion{{Label: "zebra", Text: "zebra"}}, false)
	case apex.CompletionAccepted:
		log("completion-accepted", e.Index)
	case apex.Deferred:
		services.Reply(e.ID, wit.Ok[string, types.Error]("7"))
		log("deferred")
	case apex.HoverRequested:
		hovers.Answer(e.Request, types.Span{}, "pointed", nil)
		log("hover-requested", e.Position)
	case apex.MemoryRequested:
		log("memory-requested")
	}
	return nil
}
