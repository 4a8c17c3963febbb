// The command {{Word}} lists the most frequent words in a buffer in the window +{{name}}.
//
// This file talks with apex. The counting is in package words, which knows nothing of it.
package main

import (
	"strings"

	commands "example/{{name}}/build/exports/export_apex_tool_commands"
	lifecycle "example/{{name}}/build/exports/export_apex_tool_lifecycle"
	outcomes "example/{{name}}/build/exports/export_apex_tool_outcomes"
	_ "example/{{name}}/build/exports/wit_exports"
	command "example/{{name}}/build/imports/apex_tool_commands"
	desk "example/{{name}}/build/imports/apex_tool_desk"
	interest "example/{{name}}/build/imports/apex_tool_lifecycle"
	outcome "example/{{name}}/build/imports/apex_tool_outcomes"
	proposals "example/{{name}}/build/imports/apex_tool_proposals"
	session "example/{{name}}/build/imports/apex_tool_session"
	types "example/{{name}}/build/imports/apex_tool_types"
	"example/{{name}}/words"

	wit "go.bytecodealliance.org/pkg/wit/types"
)

const (
	// pieceMax is as many code points as are never more than 1 MiB of UTF-8, which is the most that
	// one read gives.
	pieceMax = 1 << 18
	// warning is a level of the log.
	warning = 3
)

func init() {
	lifecycle.Start = start
	lifecycle.Stop = func() {}
	commands.ListCommands = listCommands
	commands.Run = run
	outcomes.Decided = decided
}

func main() {}

// start follows nothing: the command reads what it needs when it is executed.
func start([]wit.Tuple2[string, string]) wit.Result[interest.Interest, types.Error] {
	return result(interest.Interest{}, nil)
}

func listCommands() []command.Command {
	return []command.Command{{
		Name:    "{{Word}}",
		Summary: "lists the most frequent words in a buffer",
	}}
}

func run(_ string, call types.Executed) wit.Result[bool, types.Error] {
	text, err := selectedText(call.Window)
	if err == nil {
		err = show(words.MostFrequent(text))
	}
	return result(true, err)
}

// decided hears what became of a proposal.
func decided(_ uint64, answer wit.Result[[]outcome.Landed, types.Error]) {
	if _, err := value(answer); err != nil {
		desk.Log(warning, err.Error())
	}
}

// selectedText returns what is selected in a window, or its whole text if nothing is.
func selectedText(window uint64) (string, error) {
	buffer, err := value(session.Buffer(bodyOf(window)))
	if err != nil {
		return "", err
	}
	selection, err := value(session.SelectionOf(window, 0))
	if err != nil {
		return "", err
	}
	at := selection.At
	if at.Q0 == at.Q1 {
		at = types.Span{Q0: 0, Q1: buffer.Length}
	}
	var text strings.Builder
	for q := at.Q0; q < at.Q1; q += pieceMax {
		piece, err := value(session.Read(buffer.Id, types.Span{Q0: q, Q1: min(q+pieceMax, at.Q1)}))
		if err != nil {
			return "", err
		}
		text.WriteString(piece)
	}
	return text.String(), nil
}

// bodyOf returns the text that a window shows; 0 when there is none.
func bodyOf(window uint64) uint64 {
	for _, info := range session.Windows() {
		if info.Id == window {
			return info.Body
		}
	}
	return 0
}

// show puts a text into the tool's window.
func show(text string) error {
	board := proposals.MakeChangeBoard(proposals.Board{Name: "+{{name}}", Text: text})
	_, err := value(proposals.Propose([]proposals.Change{board}))
	return err
}
