module conform-go

go 1.27

// The generated bindings name this module; the tool todo has what they use of it.
require go.bytecodealliance.org/pkg v0.4.0

replace go.bytecodealliance.org/pkg => ../../../plugins/todo/component
