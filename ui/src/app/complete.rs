//! Completing the name of a file: in a text, and in the command line.

use apex_core::entry::BufferKind;
use apex_core::ids::ViewId;
use apex_core::name;
use apex_core::node::tags::tag_name;
use apex_core::text::Span;

use super::App;
use super::motion::is_word;
use super::printing::Then;

/// Most names that are listed where several fit.
const LISTED_COUNT_MAX: usize = 200;

/// A name that is being completed.
#[derive(Clone, Debug)]
pub(super) struct Completion {
    /// What there is of its last part.
    stem: String,
    /// The directory part of the name, as typed.
    parent: String,
    place: Place,
}

/// Where the rest of a name goes.
#[derive(Clone, Copy, Debug)]
enum Place {
    /// Behind this position.
    Text(ViewId, u64),
    /// Into the command line.
    Prompt,
}

impl App {
    /// Completes the name before the cursor of the text that has the keyboard.
    pub(super) fn complete_at_cursor(&mut self) {
        let Some(view) = self.keyboard() else { return };
        let Some((_, buffer, shown)) = self.text(view) else {
            return;
        };
        let q = shown.dot.q0;
        let is_named = |c: &char| is_word(*c) || ".-+/@".contains(*c);
        let before = buffer.text().chars_before(q).take_while(is_named);
        let before: Vec<char> = before.collect();
        let name: String = before.into_iter().rev().collect();
        self.complete_name(view, &name, Place::Text(view, q));
    }

    /// Completes a name that ends the command line.
    pub(super) fn complete_in_prompt(&mut self, name: &str) {
        let view = self.focus.unwrap_or(ViewId::Top);
        self.complete_name(view, name, Place::Prompt);
    }

    fn complete_name(&mut self, view: ViewId, name: &str, place: Place) {
        let slash = name.rfind('/').map_or(0, |slash| slash + 1);
        let (path, stem) = name.split_at(slash);
        let parent = path.to_owned();
        let path = if path.is_empty() { "." } else { path };
        let stem = stem.to_owned();
        let directory = self.directory(view);
        let then = Then::Complete(Completion {
            stem,
            parent,
            place,
        });
        self.print_file(&directory, path, then);
    }

    /// Completes a name as far as the names of a listing agree, or lists those that fit.
    pub(super) fn complete(&mut self, completion: &Completion, directory: &str, listing: &str) {
        let Completion {
            stem,
            parent,
            place,
        } = completion;
        // Hidden files are not meant by nothing.
        let is_meant = |name: &&str| {
            name.starts_with(stem.as_str()) && (!stem.is_empty() || !name.starts_with('.'))
        };
        let listed: Vec<_> = listing.lines().map(name::unquote).collect();
        let names: Vec<&str> = listed.iter().map(AsRef::as_ref).filter(is_meant).collect();
        let common = common_start(&names);
        let rest = &common[stem.len().min(common.len())..];
        match place {
            _ if names.is_empty() => self.say(format!("no completions for {stem}")),
            Place::Text(view, q) if !rest.is_empty() => {
                // Who has gone on wants nothing there any more.
                if self.dot(*view) == Span::at(*q) {
                    self.complete_in_text(*view, *q, &format!("{parent}{stem}"), rest);
                }
            }
            Place::Prompt if !rest.is_empty() || names.len() == 1 => {
                self.prompt.complete_name(&format!("{parent}{stem}"), rest);
            }
            Place::Text(..) if names.len() > 1 => {
                let listed = &names[..names.len().min(LISTED_COUNT_MAX)];
                self.print_in(directory, &listed.join("\n"));
            }
            Place::Prompt if names.len() > 1 => self.hint(&names),
            Place::Text(..) | Place::Prompt => {}
        }
    }

    /// Adds the rest of the name that ends at `q`. Where text is run as a command, in tags and
    /// scratch windows such as `win`, the whole name is quoted if necessary.
    fn complete_in_text(&mut self, view: ViewId, q: u64, typed: &str, rest: &str) {
        let start = q.saturating_sub(typed.chars().count() as u64);
        let is_command = self.text(view).is_some_and(|(_, buffer, _)| match view {
            ViewId::Body(_) => buffer.kind() != BufferKind::File,
            ViewId::Tag(_) => start > tag_name(&buffer.text().to_string()).chars().count() as u64,
            ViewId::Column(_) | ViewId::Top => true,
        });
        if is_command {
            self.set_dot(view, Span::new(start, q));
            self.insert_text(view, &argument(&format!("{typed}{rest}")));
        } else {
            self.insert_text(view, rest);
        }
    }
}

/// Returns a path as an argument that a command cannot mistake for shell syntax or an option.
pub(super) fn argument(path: &str) -> String {
    let prefix = if path.starts_with('-') { "./" } else { "" };
    name::quote(&format!("{prefix}{path}")).into_owned()
}

/// Returns what all of some texts begin with.
pub(super) fn common_start<'a>(texts: &[&'a str]) -> &'a str {
    let Some((first, others)) = texts.split_first() else {
        return "";
    };
    let mut end = first.len();
    for other in others {
        let both = first.char_indices().zip(other.chars());
        let differs = both.into_iter().find(|((_, a), b)| a != b);
        end = end.min(differs.map_or(other.len().min(first.len()), |((at, _), _)| at));
    }
    &first[..end]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_agree_as_far_as_their_characters_do() {
        assert_eq!(common_start(&[]), "");
        assert_eq!(common_start(&["main.rs"]), "main.rs");
        assert_eq!(common_start(&["main.rs", "main.c", "mail"]), "mai");
        assert_eq!(common_start(&["é1", "ê2"]), "");
        assert_eq!(common_start(&["ab", "abc"]), "ab");
    }
}
