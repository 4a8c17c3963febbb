//! Completions in the field: the agent's commands after `/`, and the project's files after `@`.

use apex_sdk::overlays::Completion;
use apex_sdk::{Span, directories};
use runners::disk;

const ITEM_COUNT_MAX: usize = 4096;
const DIRECTORY: u32 = 2;

/// `before` is the text before the cursor.
pub fn offer(root: &str, before: &str, commands: &[(String, String)]) -> Vec<Completion> {
    let word = before
        .rsplit(char::is_whitespace)
        .next()
        .unwrap_or_default();
    let end = before.chars().count();
    let item = |typed: &str, name: &str, detail: &str| Completion {
        label: name.into(),
        kind: String::new(),
        detail: detail.into(),
        documentation: String::new(),
        filter: String::new(),
        replace: Some(Span::from(end - typed.chars().count()..end)),
        text: name.into(),
        snippet: false,
        extra: Vec::new(),
    };
    if let Some(typed) = word
        .strip_prefix('/')
        .filter(|_| word == before.trim_start())
    {
        return commands
            .iter()
            .map(|it| item(typed, &it.0, &it.1))
            .collect();
    }
    let Some(path) = word.strip_prefix('@') else {
        return Vec::new();
    };
    let (folder, typed) = path.rsplit_once('/').unwrap_or(("", path));
    let listing = directories::read_directory(&disk::join(root, folder));
    let entries = listing.into_iter().flat_map(|it| it.entries);
    let names = entries.map(|it| match it.kind {
        DIRECTORY => it.name + "/",
        _ => it.name,
    });
    names
        .take(ITEM_COUNT_MAX)
        .map(|it| item(typed, &it, ""))
        .collect()
}
