// Replaces the template's main.go, to try the rest of the SDK and Go's system calls.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"apex"
	"apex/api/session"
	"apex/api/timers"
)

var waiting apex.Call

func init() {
	apex.Export(apex.Tool{
		Follow: []string{"buffer:*.txt"},
		Commands: []apex.Command{
			{Name: "Shout", Run: shout},
			{Name: "Later", Run: later},
			{Name: "Stale", Run: stale},
			{Name: "Missing", Run: missing},
			{Name: "Churn", Run: churn},
			{Name: "System", Run: system},
			{Name: "Break", Run: fail},
			{Name: "BreakLater", Run: failLater},
		},
		Event: event,
	})
}

func main() {}

func shout(call apex.Call) error {
	buffer, _ := call.Body()
	text, _ := buffer.Text()
	argv := []string{"tr", "a-z", "A-Z"}
	_, err := apex.Run(argv, buffer.Directory, []byte(text), func(output []byte, err error) {
		if err == nil {
			_, err = buffer.Replace(apex.Span{Q1: buffer.Length}, string(output))
		}
		call.Finish(err)
	})
	if err != nil {
		return err
	}
	return apex.ErrPending
}

func later(call apex.Call) error {
	waiting = call
	timers.Set(1, 7)
	return apex.ErrPending
}

// afterEdit is the rest of the command Stale.
var afterEdit = func() {}

func stale(call apex.Call) error {
	buffer, _ := call.Body()
	buffer.Replace(apex.Span{}, "first ")
	afterEdit = func() {
		afterEdit = func() {}
		_, ofBody := call.Body()
		_, ofRead := buffer.Text()
		fmt.Printf("stale %d %d\n", apex.KindOf(ofBody), apex.KindOf(ofRead))
		call.Finish(nil)
	}
	return apex.ErrPending
}

func missing(apex.Call) error {
	_, err := apex.BufferOf(999)
	return fmt.Errorf("kind %d", apex.KindOf(err))
}

// churn makes the garbage collector run while apex is allocating results.
func churn(call apex.Call) error {
	buffer, _ := call.Body()
	first, _ := buffer.Text()
	for range 300 {
		if text, _ := buffer.Text(); text != first || len(session.Windows()) == 0 {
			return fmt.Errorf("the text changed")
		}
	}
	return call.Print(fmt.Sprintln("read", len(first)))
}

func system(call apex.Call) error {
	time.Sleep(time.Millisecond)
	path := call.Arguments()
	text, err := os.ReadFile(path)
	entries, _ := os.ReadDir(filepath.Dir(path))
	_, hasHome := os.LookupEnv("HOME")
	isWritten := os.WriteFile(path, nil, 0o600) == nil
	return call.Print(fmt.Sprintf("got [%s %s] read=%t entries=%d home=%t written=%t\n",
		os.Getenv("PROBE"), strings.TrimSpace(string(text)), err == nil, len(entries), hasHome, isWritten))
}

var faultCount int

func fail(apex.Call) error {
	faultCount++
	panic(fmt.Sprint("fault ", faultCount)) // The fault.
}

func failLater(call apex.Call) error {
	buffer, _ := call.Body()
	argv := []string{"tr", "a-z", "A-Z"}
	apex.Run(argv, buffer.Directory, nil, func([]byte, error) { fail(call) })
	return apex.ErrPending
}

func event(event apex.Event) error {
	switch event := event.(type) {
	case apex.Timer:
		fmt.Println("timer", event.Tag, "for", waiting.Arguments())
		waiting.Finish(nil)
	case apex.Edited:
		afterEdit()
		buffer, _ := apex.BufferOf(event.Buffer)
		var layer apex.Layer
		layer.Add(apex.KindEndOfLine, apex.Span{}, "comment", fmt.Sprint("length ", buffer.Length))
		return layer.Show(buffer, "length")
	}
	return nil
}
