//! Says what went wrong in a guest that has trapped, and where.
//!
//! Most languages print a message and then execute `unreachable`, so the trap itself says little.

use wasmtime::{FrameInfo, FrameSymbol, WasmBacktrace};

const FRAME_COUNT_MAX: usize = 8;
const PANIC_MACHINERY: [&str; 6] = [
    "panic",
    "abort",
    "rust_",
    "__rust",
    "unreachable",
    "__assert",
];
/// Parts of the paths of standard libraries.
const LIBRARY_PATHS: [&str; 7] = [
    "/rustc/",
    "/rustlib/",
    "libc-",
    "wasisdk:",
    "dlmalloc",
    "/lib/std/",
    "/c++/",
];

/// Returns the message of a language's runtime, after its file and line.
pub(super) fn message(printed: &[String]) -> Option<String> {
    // Python's runtime is written in Rust, and panics after the traceback.
    let of_rust = of_rust(printed);
    let is_python = of_rust
        .as_ref()
        .is_some_and(|words| words.contains("Python"));
    if is_python {
        return of_python(printed).or(of_rust);
    }
    of_rust.or_else(|| of_go(printed)).or_else(|| {
        let (line, _) = last(printed, |line| line.starts_with("Assertion failed"))?;
        Some(line.into())
    })
}

/// Describes a trap for which there is no [`message`].
pub(super) fn describe(trap: &wasmtime::Error, printed: &[String]) -> String {
    let frames = trap.downcast_ref().map_or(&[][..], WasmBacktrace::frames);
    let names = frames
        .iter()
        .filter_map(|frame| frame.func_name()?.split("::h").next())
        .filter(|name| !PANIC_MACHINERY.iter().any(|part| name.contains(part)));
    let names = Vec::from_iter(names.take(FRAME_COUNT_MAX));

    let place = frames
        .iter()
        .flat_map(FrameInfo::symbols)
        .find_map(own_place);
    let mut words = placed(place.as_deref(), &trap.root_cause().to_string());
    if let Some((line, _)) = last(printed, |line| !line.is_empty()) {
        words += &format!(" (after printing \"{line}\")");
    }
    if !names.is_empty() {
        words += &format!(" in {}", names.join(" < "));
    }
    words
}

fn own_place(symbol: &FrameSymbol) -> Option<String> {
    let file = symbol.file()?;
    let line = symbol.line()?;
    let is_own = line > 0 && !LIBRARY_PATHS.iter().any(|part| file.contains(part));
    is_own.then(|| format!("{file}:{line}"))
}

fn of_rust(printed: &[String]) -> Option<String> {
    let (heading, rest) = last(printed, |line| line.starts_with("thread '"))?;
    let (_, place) = heading.split_once(" panicked at ")?;
    let lines = rest.iter().take_while(|line| !line.starts_with("note: "));
    let message = Vec::from_iter(lines.map(|line| line.trim())).join("\n");
    Some(format!("{place} {message}"))
}

fn of_python(printed: &[String]) -> Option<String> {
    let (_, rest) = last(printed, |line| line.starts_with("Traceback ("))?;
    let end = rest.iter().position(|line| !line.starts_with(' '))?;
    // componentize-py mounts the author's directory as /0.
    let place = rest[..end].iter().rev().find_map(|frame| {
        let (file, rest) = frame
            .trim()
            .strip_prefix("File \"/0/")?
            .split_once("\", line ")?;
        Some(format!("{file}:{}", rest.split(',').next()?))
    });
    Some(placed(place.as_deref(), &rest[end]))
}

fn of_go(printed: &[String]) -> Option<String> {
    let is_message = |line: &str| line.starts_with("panic: ") || line.starts_with("fatal error: ");
    let (message, rest) = last(printed, is_message)?;

    let mut places = rest
        .iter()
        .filter_map(|line| line.strip_prefix('\t')?.split(" +0x").next());
    let place = places.find(|place| place.contains(".go:") && !place.contains("runtime/"));
    Some(placed(place, message))
}

/// Returns the last line that passes a test, and the lines after it.
fn last(lines: &[String], test: impl Fn(&str) -> bool) -> Option<(&str, &[String])> {
    let index = lines.iter().rposition(|line| test(line))?;
    Some((&lines[index], &lines[index + 1..]))
}

fn placed(place: Option<&str>, message: &str) -> String {
    place.map_or_else(|| message.into(), |place| format!("{place}: {message}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const RUST: &str = "working

thread '<unnamed>' (1) panicked at src/lib.rs:15:45:
a number: InvalidDigit
note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace";

    const PYTHON: &str = r#"Traceback (most recent call last):
  File "/1/apex_exports.py", line 87, in run
  File "/0/tool.py", line 15, in count
  File "/python/json/decoder.py", line 345, in decode
ValueError: no value

thread '<unnamed>' (1) panicked at runtime/src/lib.rs:1293:29:
Python function threw an unexpected exception"#;

    const GO: &str = "panic: index out of range

goroutine 1 [running]:
panic({0x19, 0xb})
\truntime/panic.go:783 +0x2
main.count({0x19, 0xb})
\texample/probe/main.go:27 +0xe";

    const C: &str = "Assertion failed: count > 0 (src/tool.c: run: 5)";

    #[test]
    fn each_language_has_its_message_and_the_place_in_the_authors_code() {
        for (printed, expected) in [
            (RUST, Some("src/lib.rs:15:45: a number: InvalidDigit")),
            (PYTHON, Some("tool.py:15: ValueError: no value")),
            (
                GO,
                Some("example/probe/main.go:27: panic: index out of range"),
            ),
            (C, Some(C)),
            ("Traceback (most recent call last):\nKeyError: caught", None),
            ("", None),
        ] {
            let lines = Vec::from_iter(printed.lines().map(String::from));
            assert_eq!(message(&lines).as_deref(), expected);
        }
    }
}
