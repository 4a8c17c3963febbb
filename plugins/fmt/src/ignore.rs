//! Matches a path against ignore files in gitignore syntax.

use std::path::Path;

use glob::{MatchOptions, Pattern};

use crate::config::ConfigFile;

/// Returns whether the files, given nearest first, exclude a path or a directory above it.
pub(crate) fn is_ignored(path: &str, files: &[ConfigFile]) -> bool {
    Path::new(path)
        .ancestors()
        .enumerate()
        .any(|(depth, path)| {
            let decision = files.iter().find_map(|file| {
                let relative = path.strip_prefix(&file.directory).ok()?.to_str()?;
                file.text
                    .lines()
                    .rev()
                    .find_map(|line| decide(line, relative, depth > 0))
            });
            decision == Some(true)
        })
}

/// Returns whether a line excludes or includes a path, or `None` if it does not match.
fn decide(line: &str, path: &str, is_directory: bool) -> Option<bool> {
    let line = line.trim_end();
    if path.is_empty() || line.starts_with('#') || (line.ends_with('/') && !is_directory) {
        return None;
    }
    let rule = line.strip_prefix('!').unwrap_or(line).trim_end_matches('/');
    let subject = if rule.contains('/') {
        path
    } else {
        path.rsplit('/').next()?
    };
    let rule = rule
        .strip_prefix("./")
        .unwrap_or(rule)
        .trim_start_matches('/');
    let segments: Vec<_> = rule.split('/').map(to_glob).collect();
    let options = MatchOptions {
        require_literal_separator: true,
        ..MatchOptions::new()
    };
    let pattern = Pattern::new(&segments.join("/")).ok()?;
    pattern
        .matches_with(subject, options)
        .then_some(!line.starts_with('!'))
}

/// Translates the gitignore forms that the glob crate lacks: `\x`, `[^x]`, and `**` within a name.
pub(crate) fn to_glob(segment: &str) -> String {
    let mut glob = String::new();
    let mut chars = segment.chars();
    while let Some(c) = chars.next() {
        match c {
            '\\' => glob.push_str(&Pattern::escape(&chars.next().unwrap_or(' ').to_string())),
            '^' if glob.ends_with('[') => glob.push('!'),
            '*' if glob.ends_with('*') && segment != "**" => {}
            c => glob.push(c),
        }
    }
    glob
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_follow_gitignore() {
        for (text, ignored, kept) in [
            ("*.min.js\r\n", "a/b.min.js", "a/b.js"),
            ("/dist", "dist/a/b.js", "a/dist/b.js"),
            ("out/", "a/out/b.js", "a/out"),
            ("*.js\n!keep.js", "a.js", "x/keep.js"),
            ("gen\n!gen/a.js", "gen/a.js", "a.js"),
            ("gen/**\n!gen/a.js", "gen/x/b.js", "gen/a.js"),
            ("**/a/**.js", "a/b.js", "a/x/b.js"),
            ("#a\n\n\\[id\\].js ", "[id].js", "#a"),
            ("[^a].js", "b.js", "a.js"),
        ] {
            let files = [ConfigFile {
                directory: "/p".into(),
                text: text.into(),
            }];
            assert!(is_ignored(&format!("/p/{ignored}"), &files), "{text}");
            assert!(!is_ignored(&format!("/p/{kept}"), &files), "{text}");
        }
    }
}
