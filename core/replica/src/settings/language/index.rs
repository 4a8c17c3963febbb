//! Narrows the table down to the few languages that a path can have.

use alloc::boxed::Box;
use alloc::vec::Vec;

use once_cell::race::OnceBox;

use super::builtin::{LANGUAGES, Language};
use super::property::Property;

const SEPARATORS: [char; 2] = ['/', '.'];

/// For each extension and pattern: the hash of a word that every matching path has, and its row in
/// the table. Sorted.
static ROWS: OnceBox<Vec<(u32, usize)>> = OnceBox::new();

/// Returns the languages whose extensions or patterns may match a path, in the table's order.
pub(super) fn candidates(path: &str) -> Vec<&'static Language> {
    let all = ROWS.get_or_init(|| Box::new(build()));
    let mut rows = Vec::new();
    for word in path.split(SEPARATORS).chain([""]).map(hash) {
        let rest = &all[all.partition_point(|it| it.0 < word)..];
        rows.extend(rest.iter().take_while(|it| it.0 == word).map(|it| it.1));
    }
    rows.sort_unstable();
    rows.dedup();
    rows.into_iter().map(|row| &LANGUAGES[row]).collect()
}

fn build() -> Vec<(u32, usize)> {
    let mut rows = Vec::new();
    for (row, language) in LANGUAGES.iter().enumerate() {
        let lists = [
            Property::Extensions,
            Property::SharedExtensions,
            Property::Files,
        ];
        let lists = lists.into_iter().filter_map(|it| language.property(it));
        for item in lists.flat_map(str::split_ascii_whitespace) {
            let word = item.rsplit(SEPARATORS).find(|it| !it.contains(['*', '?']));
            rows.push((hash(word.unwrap_or_default()), row));
        }
    }
    rows.sort_unstable();
    rows
}

/// Ignores case. A collision only adds a candidate.
fn hash(word: &str) -> u32 {
    let bytes = word.bytes().map(|it| u32::from(it.to_ascii_lowercase()));
    bytes.fold(0, |hash: u32, byte| {
        hash.wrapping_mul(131).wrapping_add(byte)
    })
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    #[test]
    fn a_language_is_among_the_few_candidates_for_each_of_its_names() {
        for language in LANGUAGES {
            let items = |list| language.property(list).unwrap_or("").split_whitespace();
            let extensions = items(Property::Extensions).chain(items(Property::SharedExtensions));
            let files = items(Property::Files).map(|it| it.replace(['*', '?'], "_"));
            for name in extensions
                .map(|it| format!("_.{}", it.to_uppercase()))
                .chain(files)
            {
                let found = candidates(&format!("/_/{name}"));
                assert!(found.contains(&language), "{name}");
                assert!(found.len() <= 12, "{name}: {}", found.len());
            }
        }
    }
}
