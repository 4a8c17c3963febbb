module todo

go 1.27

// The generated bindings name this module; component has what they use of it.
require go.bytecodealliance.org/pkg v0.4.0

replace go.bytecodealliance.org/pkg => ./component
