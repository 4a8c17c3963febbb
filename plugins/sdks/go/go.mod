module apex

// Go refuses a dependency with a later version than the project's, and older projects have 1.25.
go 1.25

require go.bytecodealliance.org/pkg v0.4.0

replace go.bytecodealliance.org/pkg => ./component
