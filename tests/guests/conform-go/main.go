// Conform-go calls every function of the interface and prints what it gets and hears. The same tool
// in another language prints the very same text.
//
// The command Conform begins. Once all is done, the window +conform has a line "NAME VALUE" for
// each call, then a line "SHARD AUTHOR EVENT" for each entry, shard by shard; package show says how
// values are written.
package main

import (
	"bytes"
	"cmp"
	"slices"

	alarms "conform-go/build/exports/export_apex_tool_alarms"
	children "conform-go/build/exports/export_apex_tool_children"
	commands "conform-go/build/exports/export_apex_tool_commands"
	follower "conform-go/build/exports/export_apex_tool_follower"
	lifecycle "conform-go/build/exports/export_apex_tool_lifecycle"
	outcomes "conform-go/build/exports/export_apex_tool_outcomes"
	_ "conform-go/build/exports/wit_exports"
	command "conform-go/build/imports/apex_tool_commands"
	desk "conform-go/build/imports/apex_tool_desk"
	interest "conform-go/build/imports/apex_tool_lifecycle"
	outcome "conform-go/build/imports/apex_tool_outcomes"
	process "conform-go/build/imports/apex_tool_process"
	proposals "conform-go/build/imports/apex_tool_proposals"
	types "conform-go/build/imports/apex_tool_types"
	"conform-go/show"

	wit "go.bytecodealliance.org/pkg/wit/types"
)

type failed = types.Error

const (
	// nobody is no id, and more than a double holds.
	nobody = 1<<64 - 1
	// word has most of the characters that go wrong.
	word = "größer 🦀"
	// inputLen is more than is taken at once of what a program is to read, in bytes.
	inputLen = 1_100_000
)

// line is what is printed of an entry, with its shard and its place there.
type line struct {
	shard string
	place uint64
	text  string
}

var (
	// call is the command that is at work.
	call types.Executed
	// output is what the program that runs has printed, by channel.
	output [2][]byte
	// printed is what was called and answered.
	printed bytes.Buffer
	heard   []line
)

func init() {
	lifecycle.Start = start
	lifecycle.Stop = func() {}
	follower.Apply = apply
	commands.ListCommands = listCommands
	commands.Run = run
	outcomes.Decided = decided
	alarms.Fired = fired
	children.Output = func(_ uint64, channel uint32, more []byte) {
		output[channel-1] = append(output[channel-1], more...)
	}
	children.Writable = writable
	children.Exited = exited
}

func main() {}

func start(settings []wit.Tuple2[string, string]) wit.Result[interest.Interest, failed] {
	printText("lifecycle.start", show.Value(settings))
	return wit.Ok[interest.Interest, failed](interest.Interest{Follow: []string{"buffer:/*", "meta"}})
}

func apply(batch []types.Entry) wit.Result[wit.Unit, failed] {
	for _, entry := range batch {
		name := show.Name(entry.Event)
		shard, event := show.Shard(entry.Shard), show.Event(entry.Event)
		text := shard + " " + show.ID("a", entry.Author) + " " + event + "\n"
		// The end of a buffer has the number 0, and comes last.
		heard = append(heard, line{shard, entry.Seq - 1, text})
		come(name)
	}
	return wit.Ok[wit.Unit, failed](wit.Unit{})
}

func listCommands() []command.Command {
	return []command.Command{{Name: "Conform", Summary: "calls every function of the interface"}}
}

func run(name string, executed types.Executed) wit.Result[bool, failed] {
	call = executed
	printText("commands.run", show.Tuple(show.Value(name), show.Value(call)))
	useSession(call.Buffer, call.Window)
	usePositions(call.Buffer)
	useDesk()
	useOthers()
	propose()
	return wit.Ok[bool, failed](false)
}

func decided(proposal uint64, landed wit.Result[[]outcome.Landed, failed]) {
	printText("outcomes.decided", show.Tuple(show.Value(proposal), show.Result(landed)))
	come("decided")
}

func fired(tag uint64) {
	printText("alarms.fired", show.Value(tag))
	startProgram("/", "sh", "-c", `printf "\000\377$WORD"; printf wrong >&2; exit 3`)
}

func writable(id uint64) {
	printText("children.writable", show.ID("p", id))
	printResult("process.write", process.Write(id, input(inputLen-1<<20)))
	process.CloseStdin(id)
}

func exited(id uint64, code, signal int32) {
	printText("children.output", show.Tuple(show.Value(output[0]), show.Value(output[1])))
	end := show.Tuple(show.Value(code), show.Value(signal))
	printText("children.exited", show.Tuple(show.ID("p", id), end))
	output = [2][]byte{}
	switch show.ID("p", id) {
	case "p1":
		cat := startProgram("/", "cat")
		printResult("process.write", process.Write(cat, input(inputLen)))
	case "p2":
		process.Kill(startProgram("/", "cat"))
	default:
		finish()
	}
}

func input(size int) []byte {
	return bytes.Repeat([]byte("x"), size)
}

// finish shows all that was noted, and ends the command.
func finish() {
	slices.SortStableFunc(heard, func(a, b line) int {
		return cmp.Or(cmp.Compare(a.shard, b.shard), cmp.Compare(a.place, b.place))
	})
	text := printed.String()
	for _, line := range heard {
		text += line.text
	}
	board := proposals.Board{Name: "+conform", Text: text}
	proposals.Propose([]proposals.Change{proposals.MakeChangeBoard(board)})
	desk.Done(call.Call, wit.Err[wit.Unit](failed{Code: 11, Message: word}))
}

// printText notes a line.
func printText(name, value string) {
	printed.WriteString(name + " " + value + "\n")
}

// printResult notes the result of a call and returns its value, or nothing when there is an error.
func printResult[T any](name string, result wit.Result[T, failed]) T {
	printText(name, show.Result(result))
	if result.Tag() == wit.ResultErr {
		var none T
		return none
	}
	return result.Ok()
}
