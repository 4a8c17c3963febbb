//! Which program formats which file. All read the text and print it anew.

use wildmatch::WildMatch;

/// The edition of Rust where the user has not said which: the newest.
const EDITION: &str = "2024";

/// The settings of the tool, as the user wrote them.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// Files to leave alone: name patterns, parted by commas or blanks.
    pub off: String,
    /// The edition of Rust.
    pub edition: String,
}

impl Settings {
    /// Returns whether the user wants a file left alone.
    pub fn excludes(&self, path: &str) -> bool {
        let name = path.rsplit('/').next().unwrap_or(path);
        is_listed(&self.off, name) || is_listed(&self.off, path)
    }
}

/// Returns the command line that formats the file of a path; none where there is nothing to do.
#[must_use]
pub fn command(path: &str, settings: &Settings) -> Option<Vec<String>> {
    let name = path.rsplit('/').next()?;
    let (_, ending) = name.rsplit_once('.')?;
    if settings.excludes(path) {
        return None;
    }
    let edition = match settings.edition.as_str() {
        "" => EDITION,
        edition => edition,
    };
    let assumed = format!("--assume-filename={path}");
    let words: &[&str] = match ending {
        "rs" => &["rustfmt", "--edition", edition],
        "go" => &["gofmt"],
        "py" | "pyi" => &["black", "--quiet", "--stdin-filename", path, "-"],
        "c" | "cc" | "cpp" | "h" | "hpp" => &["clang-format", &assumed],
        "js" | "jsx" | "mjs" | "cjs" | "ts" | "tsx" | "json" | "css" | "scss" | "html" | "yaml"
        | "yml" => &["prettier", "--stdin-filepath", path],
        _ => return None,
    };
    Some(words.iter().map(|word| (*word).to_owned()).collect())
}

fn is_listed(patterns: &str, name: &str) -> bool {
    patterns
        .split(|c: char| c == ',' || c.is_whitespace())
        .any(|pattern| !pattern.is_empty() && WildMatch::new(pattern).matches(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(path: &str, off: &str) -> Option<String> {
        let settings = Settings {
            off: off.into(),
            edition: String::new(),
        };
        command(path, &settings).map(|words| words.join(" "))
    }

    #[test]
    fn each_language_has_its_formatter() {
        for (path, expect) in [
            ("/a/b.rs", "rustfmt --edition 2024"),
            ("/a/b.go", "gofmt"),
            ("/a/b.py", "black --quiet --stdin-filename /a/b.py -"),
            ("/a/b.h", "clang-format --assume-filename=/a/b.h"),
            ("/a/b.min.js", "prettier --stdin-filepath /a/b.min.js"),
        ] {
            assert_eq!(line(path, "").as_deref(), Some(expect));
        }
        for path in ["/a.rs/Makefile", "/a/b.txt", "rs", ""] {
            assert_eq!(line(path, ""), None, "{path}");
        }
    }

    #[test]
    fn what_is_off_is_left_alone() {
        for off in ["*.rs", "x.y, *.rs", "/src/*", "b.r?"] {
            assert_eq!(line("/src/b.rs", off), None, "{off}");
        }
        assert!(line("/src/b.rs", "*.go rs").is_some());
    }

    #[test]
    fn an_edition_is_taken_as_it_is_set() {
        let settings = Settings {
            off: String::new(),
            edition: "2021".into(),
        };
        assert_eq!(command("/a.rs", &settings).unwrap()[2], "2021");
    }
}
