#!/usr/bin/env false
// A comment before the header.
// apex-tool
// summary = "Says “hello”."
// want = [
//   { cap = "shard.follow", scope = "buffer:/*/src/*" },  # a TOML comment
//   { cap = "process.run", scope = "sort ...", directory = "*", optional = true },
// ]
//
// [limits]
// call-ms = 500
// [keys]
// "Alt-H" = "Hello"

// A comment after the header.
import apex from "apex";

apex.command("Hello", "says hello", (call) => call.print("hello"));
