module example/{{name}}

go 1.27.0

require (
	apex v0.0.0
	golang.org/x/text v0.45.0
)

require go.bytecodealliance.org/pkg v0.4.0 // indirect

replace (
	apex => ./sdk
	// The part of this module that the generated bindings use.
	go.bytecodealliance.org/pkg => ./sdk/component
)
