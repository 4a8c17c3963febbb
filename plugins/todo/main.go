// Todo keeps the window +Todo, with the lines of all open files that say TODO, FIXME or XXX.
//
// What such a line is stands in package notes, which knows nothing of apex. This file hears what
// happens and shows what follows.
package main

import (
	"runtime/debug"

	alarms "todo/build/exports/export_apex_tool_alarms"
	commands "todo/build/exports/export_apex_tool_commands"
	follower "todo/build/exports/export_apex_tool_follower"
	lifecycle "todo/build/exports/export_apex_tool_lifecycle"
	outcomes "todo/build/exports/export_apex_tool_outcomes"
	_ "todo/build/exports/wit_exports"
	command "todo/build/imports/apex_tool_commands"
	interest "todo/build/imports/apex_tool_lifecycle"
	outcome "todo/build/imports/apex_tool_outcomes"
	types "todo/build/imports/apex_tool_types"

	wit "go.bytecodealliance.org/pkg/wit/types"
)

type (
	failed = types.Error
	done   = wit.Result[wit.Unit, failed]
)

// memoryMax is from where on Go spares memory, in bytes: three quarters of what todo.toml asks for,
// which Go cannot see.
const memoryMax = 96 << 20

// todo is the window; nil while the user has none.
var todo *window

func init() {
	debug.SetMemoryLimit(memoryMax)
	lifecycle.Start = start
	lifecycle.Stop = func() {}
	commands.ListCommands = listCommands
	commands.Run = run
	follower.Apply = apply
	outcomes.Decided = decided
	alarms.Fired = fired
}

func main() {}

// start goes on with a window that is there already: apex may start a tool anew at any time.
func start([]wit.Tuple2[string, string]) wit.Result[interest.Interest, failed] {
	var follow []string
	if buffer := find(); buffer != 0 {
		todo = open(buffer)
		follow = all
	}
	return result(interest.Interest{Follow: follow}, nil)
}

func listCommands() []command.Command {
	return []command.Command{{Name: "Todo", Summary: "lists the lines that contain TODO, FIXME or XXX"}}
}

func run(string, types.Executed) wit.Result[bool, failed] {
	if todo == nil {
		todo = open(0)
	}
	return result(true, todo.ask())
}

func apply(batch []types.Entry) done {
	if todo != nil {
		todo.hear(batch)
	}
	return result(wit.Unit{}, nil)
}

func fired(uint64) {
	if todo != nil {
		todo.update()
	}
}

func decided(_ uint64, answer wit.Result[[]outcome.Landed, failed]) {
	if todo != nil {
		landed, err := value(answer)
		todo.decided(landed, err)
	}
}
