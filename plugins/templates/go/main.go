// The command {{Word}} lists the most frequent words in a buffer in the window +{{name}}.
package main

import (
	"apex"

	"example/{{name}}/words"
)

func init() {
	apex.Export(apex.Tool{
		Commands: []apex.Command{
			{Name: "{{Word}}", Summary: "lists the most frequent words in a buffer", Run: count},
		},
	})
}

// main never runs, because apex calls the functions of the tool.
func main() {}

func count(call apex.Call) error {
	buffer, err := call.Body()
	if err != nil {
		return err
	}
	at := call.BodySelection
	if at.Q0 == at.Q1 {
		at = apex.Span{Q1: buffer.Length}
	}
	text, err := buffer.Read(at)
	if err != nil {
		return err
	}
	_, err = apex.ShowOutput("+{{name}}", words.MostFrequent(text))
	return err
}
