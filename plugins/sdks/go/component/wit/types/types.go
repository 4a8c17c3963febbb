// Package types has the WIT types that Go lacks, under the names that the generated bindings use.
package types

// Unit is the value of a result that has none.
type Unit struct{}

// Tuple2 is a tuple of two values.
type Tuple2[T0, T1 any] struct {
	F0 T0
	F1 T1
}

// Tuple3 is a tuple of three values.
type Tuple3[T0, T1, T2 any] struct {
	F0 T0
	F1 T1
	F2 T2
}

// The values of Result.Tag.
const (
	ResultOk = iota
	ResultErr
)

// Result is either a value or an error.
type Result[T, E any] struct {
	isErr bool
	ok    T
	err   E
}

// Ok returns the result of something that went well.
func Ok[T, E any](value T) Result[T, E] {
	return Result[T, E]{ok: value}
}

// Err returns the result of something that went wrong.
func Err[T, E any](err E) Result[T, E] {
	return Result[T, E]{isErr: true, err: err}
}

// Tag tells which of the two it is: ResultOk or ResultErr.
func (r Result[T, E]) Tag() uint8 {
	if r.isErr {
		return ResultErr
	}
	return ResultOk
}

// Ok returns the value. It panics when there is an error instead.
func (r Result[T, E]) Ok() T {
	if r.isErr {
		panic("Ok of a result that is an error")
	}
	return r.ok
}

// Err returns the error. It panics when there is none.
func (r Result[T, E]) Err() E {
	if !r.isErr {
		panic("Err of a result that is no error")
	}
	return r.err
}

// The values of Option.Tag.
const (
	OptionNone = iota
	OptionSome
)

// Option is a value or nothing.
type Option[T any] struct {
	isSome bool
	some   T
}

// Some returns the option that has a value.
func Some[T any](value T) Option[T] {
	return Option[T]{isSome: true, some: value}
}

// None returns the option that has none.
func None[T any]() Option[T] {
	return Option[T]{}
}

// Tag tells which of the two it is: OptionNone or OptionSome.
func (o Option[T]) Tag() uint8 {
	if o.isSome {
		return OptionSome
	}
	return OptionNone
}

// Some returns the value. It panics when there is none.
func (o Option[T]) Some() T {
	if !o.isSome {
		panic("Some of an option that has no value")
	}
	return o.some
}

// SomeOr returns the value, or another one when there is none.
func (o Option[T]) SomeOr(other T) T {
	if !o.isSome {
		return other
	}
	return o.some
}
