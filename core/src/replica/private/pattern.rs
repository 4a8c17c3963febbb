//! Wildcard patterns for the names of private files.

/// Returns whether a pattern matches a whole path, or its last component if the pattern has no
/// slash. `*` matches any characters, including slashes, and `?` matches one.
pub(super) fn matches(pattern: &str, path: &str) -> bool {
    let name = match path.rsplit_once('/') {
        Some((_, last)) if !pattern.contains('/') => last,
        _ => path,
    };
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

#[cfg(test)]
mod tests {
    use super::*;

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
            assert_eq!(matches(pattern, path), expect, "{pattern} {path}");
        }
    }
}
