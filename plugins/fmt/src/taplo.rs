//! Applies the `include` and `exclude` lists of taplo, which it ignores for standard input.

use std::path::Path;

use glob::Pattern;
use toml::de::DeValue;

use crate::config::{Lookup, nearest, parse, value};
use crate::ignore::to_glob;

/// Returns whether the nearest configuration leaves a file out.
pub(crate) fn is_excluded(path: &str, lookup: Lookup<'_>) -> Result<bool, String> {
    let Some(file) = nearest(lookup, &[".taplo.toml", "taplo.toml"])? else {
        return Ok(false);
    };
    let config = parse(&file, "taplo.toml")?;
    let Ok(relative) = Path::new(path).strip_prefix(&file.directory) else {
        return Ok(false);
    };

    let names_file = |pattern: &str| {
        if pattern.starts_with('/') {
            matches(pattern, Path::new(path))
        } else {
            matches(pattern.trim_start_matches("./"), relative)
        }
    };
    let is_listed_in = |key| {
        let list = value(&config, key).and_then(DeValue::as_array)?;
        let mut patterns = list.iter().filter_map(|item| item.get_ref().as_str());
        Some(patterns.any(names_file))
    };
    Ok(is_listed_in("include") == Some(false) || is_listed_in("exclude") == Some(true))
}

/// Unlike in an ignore file, `*` also matches `/`, and `{a,b}` has alternatives.
fn matches(pattern: &str, path: &Path) -> bool {
    if let Some((head, after)) = pattern.split_once('}')
        && let Some((before, choices)) = head.rsplit_once('{')
    {
        let mut choices = choices.split(',');
        return choices.any(|choice| matches(&[before, choice, after].concat(), path));
    }

    let segments = Vec::from_iter(pattern.split('/').map(to_glob));
    Pattern::new(&segments.join("/")).is_ok_and(|pattern| pattern.matches_path(path))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::ConfigFile;

    #[test]
    fn the_lists_mean_what_they_do_to_taplo() {
        for (text, expected) in [
            ("", false),
            ("exclude = ['gen/**']", true),
            ("exclude = ['**/gen/*']", true),
            ("exclude = ['gen/**.toml']", true),
            ("exclude = ['g*.toml']", true),
            ("exclude = ['x', '{src,gen}/*']", true),
            ("exclude = ['/p/gen/*']", true),
            ("exclude = ['gen', 'a.toml']", false),
            ("include = ['src/*.toml']", true),
            ("include = []", true),
            ("include = ['**/*.toml']", false),
            ("include = ['gen/*']\nexclude = ['*/a.toml']", true),
        ] {
            let lookup = |_: &str| {
                Ok(vec![ConfigFile {
                    directory: "/p".into(),
                    text: text.into(),
                }])
            };
            let found = is_excluded("/p/gen/x/a.toml", &lookup);
            assert_eq!(found, Ok(expected), "{text}");
        }
    }
}
