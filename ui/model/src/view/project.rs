//! Paths as the user reads them: relative to the project.

use apex_replica::model::records::{USER_DIRECTORY, USER_PROJECT};
use apex_replica::model::state::State;

/// Returns the project's root, ending in a slash. Until it is known, that is the user's directory.
pub(crate) fn project(state: &State) -> Option<&str> {
    let top = state.buffer(state.layout()?.top)?;
    USER_PROJECT.get(top).or_else(|| USER_DIRECTORY.get(top))
}

/// Removes a root from the start of every path below it in a text.
pub(crate) fn relative(text: &str, root: &str) -> String {
    let ends_word = |c: char| c.is_whitespace() || "\"'`(),;:".contains(c);
    let (mut shortened, mut from) = (String::new(), 0);
    for (start, _) in text.match_indices(root) {
        let end = start + root.len();
        let starts_path = text[..start].chars().next_back().is_none_or(ends_word);
        if starts_path && text[end..].starts_with(|c| !ends_word(c)) {
            shortened += &text[from..start];
            from = end;
        }
    }
    shortened + &text[from..]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_paths_below_the_root_are_shortened() {
        for (text, expected) in [
            ("/p/a.rs and '/p/b c'", "a.rs and 'b c'"),
            ("/p/ is empty", "/p/ is empty"),
            ("/q/p/a /p/p/a /pp/a", "/q/p/a p/a /pp/a"),
        ] {
            assert_eq!(relative(text, "/p/"), expected);
        }
    }
}
