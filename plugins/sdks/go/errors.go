package apex

import (
	"errors"
	"strings"

	"apex/api/desk"
	"apex/api/types"

	wit "go.bytecodealliance.org/pkg/wit/types"
)

// ErrorKind is the code of an [Error]. wit/types.wit explains each one.
type ErrorKind uint32

// The kinds of error.
const (
	NotGranted ErrorKind = iota + 1
	PendingGrant
	NotFound
	OutOfRange
	Stale
	Limit
	Unsupported
	Conflict
	SplitLeadership
	Refused
	Failed
	Retry
)

// Error is the reason that a call to apex failed.
type Error struct {
	Kind    ErrorKind
	Message string
}

func (e Error) Error() string {
	return e.Message
}

// KindOf returns the kind of an [Error], and [Failed] for any other error.
func KindOf(err error) ErrorKind {
	known := Error{Kind: Failed}
	errors.As(err, &known)
	return known.Kind
}

// Value converts the result of a call to apex, as in Value(session.Buffer(id)).
func Value[T any](result wit.Result[T, types.Error]) (T, error) {
	if result.Tag() == wit.ResultErr {
		var none T
		return none, Error{ErrorKind(result.Err().Code), result.Err().Message}
	}
	return result.Ok(), nil
}

// Check is like [Value], for a result whose value is not needed.
func Check[T any](result wit.Result[T, types.Error]) error {
	_, err := Value(result)
	return err
}

// Some returns an optional argument that has a value.
func Some[T any](value T) wit.Option[T] {
	return wit.Some(value)
}

// None returns an optional argument that has no value.
func None[T any]() wit.Option[T] {
	return wit.None[T]()
}

// The levels of log lines and notices.
const (
	LevelTrace uint32 = iota
	LevelDebug
	LevelInfo
	LevelWarning
	LevelError
)

// Log writes a line to the log that `apex tool log NAME` prints.
func Log(level uint32, text string) {
	desk.Log(level, valid(text))
}

func toResult[T any](value T, err error) wit.Result[T, types.Error] {
	if err == nil {
		return wit.Ok[T, types.Error](value)
	}
	kind := KindOf(err)
	failure := types.Error{Code: uint32(kind), Message: valid(err.Error()), Retry: kind == Retry}
	return wit.Err[T](failure)
}

// valid repairs a message, because passing invalid UTF-8 to apex crashes the tool.
func valid(text string) string {
	return strings.ToValidUTF8(text, "\uFFFD")
}
