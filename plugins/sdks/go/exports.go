package apex

// This file implements the component's exports in terms of Tool.

import (
	"errors"
	"fmt"

	"apex/api/commands"
	"apex/api/exports/export_apex_tool_alarms"
	"apex/api/exports/export_apex_tool_children"
	"apex/api/exports/export_apex_tool_commands"
	"apex/api/exports/export_apex_tool_follower"
	"apex/api/exports/export_apex_tool_highlighter"
	"apex/api/exports/export_apex_tool_http_responses"
	"apex/api/exports/export_apex_tool_lifecycle"
	"apex/api/exports/export_apex_tool_outcomes"
	"apex/api/exports/export_apex_tool_overlay_events"
	"apex/api/exports/export_apex_tool_plumber"
	"apex/api/exports/export_apex_tool_responses"
	"apex/api/exports/export_apex_tool_save_hook"
	"apex/api/exports/export_apex_tool_service_provider"
	"apex/api/exports/export_apex_tool_transfer"
	_ "apex/api/exports/wit_exports"
	"apex/api/highlighter"
	"apex/api/http_responses"
	"apex/api/lifecycle"
	"apex/api/outcomes"
	"apex/api/overlay_events"
	"apex/api/responses"
	"apex/api/service_provider"
	"apex/api/session"
	"apex/api/types"

	wit "go.bytecodealliance.org/pkg/wit/types"
)

type result[T any] = wit.Result[T, types.Error]

func init() {
	export_apex_tool_lifecycle.Start = start
	export_apex_tool_lifecycle.Stop = stop
	export_apex_tool_follower.Apply = apply
	export_apex_tool_commands.ListCommands = listCommands
	export_apex_tool_commands.Run = run
	export_apex_tool_plumber.Plumb = plumb
	export_apex_tool_save_hook.BeforePut = beforePut
	export_apex_tool_transfer.Suspend = suspend
	export_apex_tool_transfer.Resume = resume
	export_apex_tool_service_provider.Answer = answer
	export_apex_tool_highlighter.Highlight = highlight
	export_apex_tool_outcomes.Decided = decided
	export_apex_tool_http_responses.Received = received
	export_apex_tool_alarms.Fired = func(tag uint64) { send(Timer{tag}) }

	export_apex_tool_children.Writable = func(id uint64) { send(ChildWritable{id}) }
	export_apex_tool_children.Output = func(id uint64, channel uint32, data []byte) {
		send(ChildOutput{id, channel, data})
	}
	export_apex_tool_children.Exited = func(id uint64, code, signal int32) {
		send(ChildExited{id, code, signal})
	}

	export_apex_tool_responses.Finished = finished
	export_apex_tool_responses.LeaseEnded = func(buffer uint64) { send(LeaseEnded{buffer}) }
	export_apex_tool_responses.Listed = func(id uint64, paths []string) { send(Listed{id, paths}) }
	export_apex_tool_responses.Matched = func(id uint64, matches []responses.LineMatch) {
		send(Matched{id, matches})
	}
	export_apex_tool_responses.Changed = func(id uint64, changes []responses.FileChange) {
		send(Changed{id, changes})
	}

	export_apex_tool_overlay_events.Cancelled = func(id uint64) { send(Cancelled{id}) }
	export_apex_tool_overlay_events.QueryChanged = func(id, generation uint64, query string) {
		send(QueryChanged{id, generation, query})
	}
	export_apex_tool_overlay_events.Picked = func(id uint64, choice overlay_events.Choice) {
		send(Picked{id, choice})
	}
	export_apex_tool_overlay_events.Submitted = func(id uint64, text string) {
		send(Submitted{id, text})
	}
	export_apex_tool_overlay_events.CompletionRequested = func(request CompletionRequest) {
		send(request)
	}
	export_apex_tool_overlay_events.CompletionSelected = func(request uint64, index uint32) {
		send(CompletionSelected{request, index})
	}
}

func start([]wit.Tuple2[string, string]) result[lifecycle.Interest] {
	defer flush()
	var err error
	if tool.Start != nil {
		err = attempt(tool.Start)
	}
	return toResult(lifecycle.Interest{Follow: tool.Follow}, err)
}

func stop() {
	if tool.Stop != nil {
		guarded(tool.Stop)
	}
}

func apply(batch []types.Entry) result[wit.Unit] {
	var faults []error
	collect := func(err error) {
		if isFault(err) {
			faults = append(faults, err)
		} else {
			report(err)
		}
	}

	for _, entry := range batch {
		translate(entry.Event, func(event Event) { collect(deliver(event)) })
	}
	if tool.Flush != nil && !session.BatchContinues() {
		collect(attempt(tool.Flush))
	}

	if len(faults) > 0 {
		failUnfinished(faults[0])
		return toResult(wit.Unit{}, faults[0])
	}
	return toResult(wit.Unit{}, nil)
}

func listCommands() (list []commands.Command) {
	for _, command := range tool.Commands {
		list = append(list, commands.Command{Name: command.Name, Summary: command.Summary})
	}
	return list
}

func run(name string, call types.Executed) result[bool] {
	defer flush()
	for _, command := range tool.Commands {
		if command.Name == name {
			unfinished[call.Call] = Call(call)
			err := attempt(func() error { return command.Run(Call(call)) })
			if errors.Is(err, ErrPending) {
				Call(call).noteStart()
				return toResult(false, nil)
			}

			delete(unfinished, call.Call)
			return toResult(true, err)
		}
	}
	return toResult(true, fmt.Errorf("%s is not implemented", name))
}

func plumb(port string, call types.Executed) result[bool] {
	defer flush()
	if tool.Plumb == nil {
		return toResult(false, nil)
	}
	return resultOf(func() (bool, error) { return tool.Plumb(port, Call(call)) })
}

func beforePut(put, buffer uint64) bool {
	defer flush()
	if tool.BeforePut != nil {
		err := attempt(func() error { return tool.BeforePut(put, buffer) })
		if errors.Is(err, ErrPending) {
			return false
		}
		report(err)
	}
	return true
}

func suspend() (state []byte) {
	if tool.Suspend != nil {
		guarded(func() { state = tool.Suspend() })
	}
	return state
}

func resume(state []byte) {
	if tool.Resume != nil {
		guarded(func() { tool.Resume(state) })
	}
	flush()
}

// answer does not flush, which would run with only the caller's permissions.
func answer(call service_provider.ServiceCall) result[string] {
	if tool.Answer == nil {
		return toResult("", fmt.Errorf("%s is not implemented", call.Name))
	}
	return resultOf(func() (string, error) { return tool.Answer(call) })
}

func highlight(language, text string, within Span) (spans []highlighter.StyledSpan) {
	if tool.Highlight != nil {
		guarded(func() { spans = tool.Highlight(language, text, within) })
	}
	return spans
}

func decided(id uint64, outcome result[[]outcomes.Landed]) {
	landed, err := Value(outcome)
	if err != nil {
		Log(LevelInfo, fmt.Sprintf("proposal %d: %v", id, err))
	}
	send(Decided{id, landed, err})
}

func finished(id uint64, outcome result[responses.Response]) {
	response, err := Value(outcome)
	send(Finished{id, response, err})
}

func received(id uint64, outcome result[http_responses.HttpResponse]) {
	response, err := Value(outcome)
	send(Fetched{id, response, err})
}

func send(event Event) {
	report(deliver(event))
	flush()
}

func deliver(event Event) error {
	return attempt(func() error {
		if handleJob(event) || tool.Event == nil {
			return nil
		}
		return tool.Event(event)
	})
}

func flush() {
	if tool.Flush != nil {
		report(attempt(tool.Flush))
	}
}

// resultOf calls a function of the tool whose value or error goes to apex.
func resultOf[T any](action func() (T, error)) result[T] {
	var value T
	err := attempt(func() (err error) {
		value, err = action()
		return err
	})
	return toResult(value, err)
}
