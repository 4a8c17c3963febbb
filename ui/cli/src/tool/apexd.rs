//! What `apexd` does for a tool without serving: it has the engine.

use std::path::Path;

use apex_client::link::LinkError;
use apex_client::link::start::Launch;

use crate::error::CliError;
use crate::output::Output;

/// Runs `apexd` with these arguments, and returns what it prints.
///
/// # Errors
/// [`CliError`]; what it says when it fails.
pub(crate) async fn run(arguments: &[&Path]) -> Result<String, CliError> {
    let launch = Launch::of_process().map_err(LinkError::from)?;
    let ran = launch.run(arguments).await.map_err(LinkError::from)?;
    if ran.status.success() {
        return Ok(String::from_utf8_lossy(&ran.stdout).into_owned());
    }
    let words = String::from_utf8_lossy(&ran.stderr);
    Err(CliError::Tool(words.trim_end().to_owned()))
}

/// Says what a component is, and what in its manifest does not fit it.
///
/// # Errors
/// [`CliError`].
pub(super) async fn check(file: &Path, output: &mut Output) -> Result<(), CliError> {
    output.text(&run(&[Path::new("check"), file]).await?)
}

/// Tells a tool of a recorded session, and prints what it asks for, or compares that with a file.
///
/// # Errors
/// [`CliError`]; the first line that differs.
pub(super) async fn replay(
    (file, session): (&Path, &Path),
    expect: Option<&Path>,
    output: &mut Output,
) -> Result<(), CliError> {
    let rehearse = Path::new("rehearse");
    let found = run(&[rehearse, file, session]).await;
    let Some(path) = expect else {
        return output.text(&found?);
    };
    let expected = std::fs::read_to_string(path).map_err(|source| CliError::File {
        doing: "read",
        path: path.to_owned(),
        source: source.into(),
    })?;
    let is_expected = |found: &Result<String, CliError>| {
        found
            .as_ref()
            .is_ok_and(|it| difference(&expected, it).is_none())
    };
    // The file may be from a release whose replay had no UIs or files.
    let basic = [rehearse, Path::new("--basic"), file, session];
    if !is_expected(&found) && !is_expected(&run(&basic).await) {
        let words = difference(&expected, &found?).unwrap_or_default();
        return Err(CliError::Tool(format!("{}:{words}", path.display())));
    }
    output.line(format!("as in {}", path.display()))
}

/// Returns where two texts part, and how.
fn difference(expected: &str, found: &str) -> Option<String> {
    let mut lines = (expected.lines(), found.lines());
    let mut number = 0;
    loop {
        number += 1;
        let (expected, found) = (lines.0.next(), lines.1.next());
        if expected.is_none() && found.is_none() {
            return None;
        }
        if expected != found {
            let shown = |line: Option<&str>| line.unwrap_or("(the end)").to_owned();
            return Some(format!(
                "{number}: the output differs\n  expected {}\n  found    {}",
                shown(expected),
                shown(found)
            ));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_line_that_differs_is_shown() {
        assert_eq!(difference("a\nb\n", "a\nb\n"), None);
        assert_eq!(
            difference("a\nb\n", "a\nc\n").unwrap(),
            "2: the output differs\n  expected b\n  found    c"
        );
        assert!(
            difference("a\n", "")
                .unwrap()
                .ends_with("found    (the end)")
        );
        assert!(
            difference("", "a\n")
                .unwrap()
                .contains("expected (the end)")
        );
    }
}
