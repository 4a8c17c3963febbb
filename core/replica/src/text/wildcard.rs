//! Wildcard patterns, for permissions and the names of private files.

/// Returns whether a pattern matches a whole name. `*` matches any characters, including slashes,
/// and `?` matches one. No other character is special.
#[must_use]
pub fn matches(pattern: &str, name: &str) -> bool {
    let (mut pattern, mut name) = (pattern.chars(), name.chars());
    // Only the latest star needs to be retried, which keeps the worst case quadratic.
    let mut retry = None;
    loop {
        let wanted = pattern.next();
        if wanted == Some('*') {
            retry = Some((pattern.clone(), name.clone()));
            continue;
        }
        let Some(found) = name.next() else {
            return wanted.is_none();
        };
        if wanted != Some(found) && wanted != Some('?') {
            let Some((after_star, rest)) = &mut retry else {
                return false;
            };
            rest.next();
            (pattern, name) = (after_star.clone(), rest.clone());
        }
    }
}

/// Like [`matches()`], but a pattern without a slash applies to the last component.
#[must_use]
pub fn matches_file(pattern: &str, path: &str) -> bool {
    match path.rsplit_once('/') {
        Some((_, last)) if !pattern.contains('/') => matches(pattern, last),
        _ => matches(pattern, path),
    }
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    #[test]
    fn a_pattern_matches_the_whole_name() {
        for (pattern, name) in [
            ("*", ""),
            ("*", "/a/b"),
            ("/a/*.rs", "/a/b/c.rs"),
            ("/a/*", "/a/b/c.rs"),
            ("/a/*", "/a/"),
            ("?b*", "éb"),
            ("a*b*c", "axxbyybc"),
        ] {
            assert!(matches(pattern, name), "{pattern} {name}");
        }
        for (pattern, name) in [
            ("", "a"),
            ("?", ""),
            ("/a", "/ab"),
            ("*.rs", "a.rst"),
            ("/a/*", "/b/a/"),
            ("/a?b*", "/a/c"),
            ("a*b", "ba"),
        ] {
            assert!(!matches(pattern, name), "{pattern} {name}");
        }
    }

    #[test]
    fn a_pattern_of_many_stars_ends() {
        let pattern = "*a".repeat(200);
        assert!(!matches(&pattern, &"a".repeat(199)));
        assert!(!matches(&pattern, &format!("{}b", "a".repeat(3000))));
    }

    #[test]
    fn patterns_match_paths_or_file_names() {
        for (pattern, path, expect) in [
            ("*/pass.*/*", "/dev/shm/pass.Ab1/x-site.txt", true),
            ("*/pass.*/*", "/src/pass.rs", false),
            ("*/pass.*/*", "/src/compass.d/x", false),
            (".env", "/app/.env", true),
            (".env", "/app/.env.example", false),
            ("*.key", "/a.key/b", false),
            ("*.key", "/a/b.key.key", true),
            ("/?/**", "/é/", true),
            ("", "/a", false),
        ] {
            assert_eq!(matches_file(pattern, path), expect, "{pattern} {path}");
        }
    }
}
