//! Reads and writes the unified diff of one file.

use crate::path::Path;

/// Returns the new version of a file, or none if the diff was not made from `old`.
pub fn apply(diff: &[u8], old: &[u8]) -> Option<Vec<u8>> {
    let old: Vec<_> = lines(old).collect();
    let mut new = Vec::new();
    let mut next = 0;
    let mut body = lines(diff)
        .skip_while(|it| !it.starts_with(b"@@ "))
        .peekable();
    while let Some(line) = body.next() {
        let (sign, mut text) = match line {
            // `diff.suppressBlankEmpty` leaves out the sign.
            b"\n" => (b' ', line),
            _ => (line[0], &line[1..]),
        };
        if body.next_if(|it| it.starts_with(b"\\")).is_some() {
            text = text.strip_suffix(b"\n")?;
        }
        match sign {
            b'@' => {
                let start = old_start(line)?;
                new.extend(old.get(next..start)?.concat());
                next = start;
            }
            b'+' => new.extend(text),
            b'-' if old.get(next) == Some(&text) => next += 1,
            b' ' if old.get(next) == Some(&text) => {
                new.extend(text);
                next += 1;
            }
            // A change of the file's type is a deletion, and then an addition.
            b'd' => return apply(&Vec::from_iter(body).concat(), &[]),
            _ => return None,
        }
    }
    new.extend(old[next..].concat());
    Some(new)
}

/// Returns a diff that replaces every line, so that git applies it only to exactly `old`.
pub fn replacement(path: &Path, old: &[u8], new: &[u8]) -> Vec<u8> {
    let [a, b] = ["a/", "b/"].map(|prefix| path.quoted(prefix));
    let range = |text: &[u8]| format!("{},{}", text.len().min(1), lines(text).count());
    let [from, to] = [old, new].map(range);
    let header = format!("diff --git {a} {b}\n--- {a}\n+++ {b}\n@@ -{from} +{to} @@\n");
    let mut diff = header.into_bytes();
    for (sign, text) in [(b'-', old), (b'+', new)] {
        for line in lines(text) {
            diff.push(sign);
            diff.extend(line);
        }
        if !diff.ends_with(b"\n") {
            diff.extend(b"\n\\ No newline at end of file\n");
        }
    }
    diff
}

/// Returns the lines that a diff adds. For a conflict, neither side has them.
pub fn added_lines(diff: &str) -> impl Iterator<Item = &str> {
    let signs = if diff.starts_with("diff --cc ") {
        "++"
    } else {
        "+"
    };
    let hunks = diff.lines().skip_while(|line| !line.starts_with("@@"));
    hunks.filter_map(move |line| line.strip_prefix(signs))
}

/// Git also shows no lines of a file with the attribute `-diff`, although it merges them.
pub fn is_binary(diff: &str) -> bool {
    diff.contains("\nBinary files ")
}

/// Returns the number of old lines above a hunk, given its header.
fn old_start(header: &[u8]) -> Option<usize> {
    let header = String::from_utf8_lossy(header);
    let range = header.strip_prefix("@@ -")?.split(' ').next()?;
    let (start, count) = range.split_once(',').unwrap_or((range, "1"));
    start
        .parse::<usize>()
        .ok()?
        .checked_sub((count != "0").into())
}

fn lines(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    text.split_inclusive(|byte| *byte == b'\n')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_diff_applies_only_to_its_own_text() {
        let diff = b"--- a/x\n+++ b/x\n@@ -1,2 +1,3 @@\n a\r\n+new\n\n@@ -3,0 +5 @@\n+\xff\n\
                     @@ -4 +6,2 @@ a\n-z\n\\ No newline\n+z\n+end\n\\ No newline\n";
        let new = apply(diff, b"a\r\n\nb\nz").unwrap();
        assert_eq!(new, b"a\r\nnew\n\nb\n\xff\nz\nend");
        assert_eq!(apply(diff, b"first\na\r\n\nb\nz"), None);
    }

    #[test]
    fn a_replacement_turns_any_text_into_any_other() {
        let texts = ["", "\n", "a", "a\r\n\\\n@@ b"].map(str::as_bytes);
        for (old, new) in texts.iter().flat_map(|old| texts.map(|new| (old, new))) {
            assert_eq!(
                apply(&replacement(&"f".into(), old, new), old).unwrap(),
                new
            );
        }
    }
}
