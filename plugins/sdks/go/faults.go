package apex

// This file recovers from the tool's panics, and says where they came from.

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strings"

	"apex/api/desk"
)

const frameCountMax = 64

// fault is a recovered panic, as "FILE:LINE: panic: MESSAGE". The log has its stack.
type fault string

func (f fault) Error() string {
	return string(f)
}

func isFault(err error) bool {
	return errors.As(err, new(fault))
}

// attempt calls the tool's code, and returns a panic as a fault.
func attempt(action func() error) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fault(fmt.Sprintf("%spanic: %v", placeOfPanic(), value))
			fmt.Fprintf(os.Stderr, "%v\n%s", err, debug.Stack())
		}
	}()
	return action()
}

// guarded calls a function of the tool that has no way to fail, and reports a panic.
func guarded(action func()) {
	report(attempt(func() error {
		action()
		return nil
	}))
}

// placeOfPanic returns "FILE:LINE: " for the innermost frame in the tool's own module, if any.
func placeOfPanic() string {
	build, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}

	callers := make([]uintptr, frameCountMax)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for {
		// With -trimpath, the name of a file starts with its module.
		frame, hasMore := frames.Next()
		if file, isOwn := strings.CutPrefix(frame.File, build.Main.Path+"/"); isOwn {
			return fmt.Sprintf("%s:%d: ", file, frame.Line)
		}
		if !hasMore {
			return ""
		}
	}
}

// unfinished holds the commands that are running, by their ids.
var unfinished = map[uint64]Call{}

var lastShown string

// report handles an error that no export returns. A fault is in the log already, and its notice
// appears only if the tool may show notices.
func report(err error) {
	switch {
	case err == nil:
	case !isFault(err):
		Log(LevelWarning, err.Error())
	case len(unfinished) > 0:
		failUnfinished(err)
	case err.Error() != lastShown:
		lastShown = err.Error()
		desk.Notify(LevelError, valid(lastShown))
	}
}

// failUnfinished ends every command, because any may have waited for the handler that panicked.
func failUnfinished(err error) {
	for _, call := range unfinished {
		call.Finish(err)
	}
}
