//! Looking (B3): addresses, windows, files, else a literal search that wraps.

use apex_core::address::user as address;
use apex_core::entry::BufferKind;
use apex_core::ids::ViewId;
use apex_core::name::unquote;
use apex_core::text::{Span, Text};

use super::App;
use super::exec::Order;
use super::files::join;
use super::find::find_next;
use super::motion::{is_word, run_at};
use super::probe::Probe;

/// Most code points that a name on disk may have to be looked for.
const NAME_COUNT_MAX: u64 = 4096;

/// Most code points of an address that a click takes.
const ADDRESS_COUNT_MAX: u64 = 256;

/// What a look may mean, until it is known which files exist.
#[derive(Clone, Debug)]
pub(super) struct Sought {
    /// The body that is searched otherwise.
    body: Option<ViewId>,
    /// What is searched for.
    needle: String,
    /// Files it may mean, each with an address.
    candidates: Vec<(String, String)>,
}

impl Sought {
    /// Returns the files to ask about.
    pub(super) fn paths(&self) -> Vec<String> {
        let paths = self.candidates.iter().map(|(path, _)| path.clone());
        paths.collect()
    }
}

impl App {
    /// Looks up the selection or the word at the cursor of the text that has the keyboard.
    pub(super) fn look_at_focus(&mut self) {
        let Some(view) = self.keyboard() else { return };
        let dot = self.aligned_dot(view);
        self.look(view, dot);
    }

    /// Looks up a swept text, or with an empty span what a click there means: to a tool whose rule
    /// it matches, else to the editor.
    pub(super) fn look(&mut self, view: ViewId, span: Span) {
        if !self.offer_look(view, span) {
            self.look_unplumbed(view, span);
        }
    }

    /// Looks up what no tool takes.
    pub(super) fn look_unplumbed(&mut self, view: ViewId, span: Span) {
        let Some((_, _, old)) = self.text(view) else {
            return;
        };
        let is_in_selection = !old.dot.is_empty() && old.dot.q0 <= span.q0 && span.q0 <= old.dot.q1;
        if span.is_empty() && !is_in_selection && self.follow_link(view, span.q0) {
            return;
        }
        let Some((_, buffer, old)) = self.text(view) else {
            return;
        };
        let text = buffer.text();
        let (word, name) = match span.is_empty() {
            true if is_in_selection => (old.dot, old.dot),
            true => (word_at(text, span.q0), name_at(text, span.q0)),
            false => (span, span),
        };
        let is_listed =
            buffer.kind() == BufferKind::Directory && span.is_empty() && !is_in_selection;
        let listed = is_listed.then(|| text.slice(run_at(text, span.q0, |c| c != '\n')));
        let needle = text.slice(word);
        let is_included = is_between_angles(text, name);
        let name = if name.len() > NAME_COUNT_MAX {
            String::new()
        } else {
            text.slice(name)
        };
        let body = self.window_for(view).map(ViewId::Body);
        if body == Some(view) {
            // The search goes on behind what was clicked.
            self.set_dot(view, word);
        }
        if let Some(body) = body
            && let Some(address) = name.strip_prefix(':')
            && let address = address.trim_end_matches(':')
            && address::is_address(address)
        {
            let dot = if body == view {
                old.dot
            } else {
                self.dot(body)
            };
            return self.go_from(body, dot, address);
        }
        let mut files = candidates(&self.directory(view), &name);
        if is_included {
            let included = self.include_dirs(view).into_iter();
            files.extend(included.flat_map(|directory| candidates(&directory, &name)));
        }
        // A line of a listing is one name, even if a part of it names an open file.
        if let Some(line) = listed.filter(|line| *line != name) {
            files.splice(..0, candidates(&self.directory(view), &line));
        } else if self.show_open(&files) {
            return;
        }
        if files.is_empty() {
            return self.search(body, &needle);
        }
        self.probe(Probe::Look(Sought {
            body,
            needle,
            candidates: files,
        }));
    }

    /// Shows the window of the first candidate that is open.
    fn show_open(&mut self, candidates: &[(String, String)]) -> bool {
        for (path, address) in candidates {
            let bare = path.trim_end_matches('/');
            let state = self.node().state();
            let buffer = [bare.to_owned(), format!("{bare}/")]
                .into_iter()
                .find_map(|name| state.buffer_named(&name));
            let Some(window) = buffer.and_then(|id| self.node().window_of_buffer(id)) else {
                continue;
            };
            let view = ViewId::Body(window);
            if address.is_empty() {
                self.set_focus(view);
                self.uncover(window);
            } else {
                self.go_to(view, address);
            }
            return true;
        }
        false
    }

    /// Opens the likeliest file that was found, or searches.
    pub(super) fn look_on(&mut self, sought: &Sought, found: &[String]) {
        let file = sought
            .candidates
            .iter()
            .find(|(path, _)| found.contains(path));
        match file {
            Some((path, address)) => {
                if self.may_arrange() {
                    self.open("/", path, address, None);
                }
            }
            None => self.search(sought.body, &sought.needle),
        }
    }

    /// Searches a body for a text, from its selection on and round.
    pub(super) fn search(&mut self, body: Option<ViewId>, needle: &str) {
        let Some((view, (_, buffer, old))) = body.and_then(|view| Some((view, self.text(view)?)))
        else {
            return self.say("no window has the focus; click in one or press Alt and an arrow key");
        };
        if needle.is_empty() {
            return;
        }
        match find_next(buffer.text(), needle, old.dot) {
            Some(span) => self.select_and_show(view, span),
            None => {
                let shown: String = needle.chars().take(40).collect();
                self.say(format!("no match for {shown}"));
            }
        }
    }

    /// Looks a text up as if it had been swept in a view.
    pub(super) fn look_text(&mut self, view: ViewId, text: &str) {
        let candidates = candidates(&self.directory(view), text);
        if self.show_open(&candidates) {
            return;
        }
        // Only the daemon can tell which buffer a path through `..` names.
        if text.split('/').any(|part| part == "..") {
            let (body, needle) = (Some(view), text.to_owned());
            return self.probe(Probe::Look(Sought {
                body,
                needle,
                candidates,
            }));
        }
        self.search(Some(view), text);
    }

    /// The command: searches for its argument, else for the selection.
    pub(super) fn look_command(&mut self, order: &Order) {
        let body = self.window_for(order.view).map(ViewId::Body);
        let needle = if order.argument.is_empty() {
            let selected = body.and_then(|body| self.text(body));
            selected.map_or_else(String::new, |(_, b, view)| b.text().slice(view.dot))
        } else {
            order.argument.clone()
        };
        self.search(body, &needle);
    }
}

/// Returns the files that a text may name, the likeliest first, each with an address.
fn candidates(directory: &str, name: &str) -> Vec<(String, String)> {
    let is_name = |name: &str| !name.trim().is_empty() && !name.contains('\n');
    if !is_name(name) {
        return Vec::new();
    }
    let bare = name.trim_end_matches(':');
    let (file, address) = address::split(bare);
    let mut found = vec![(join(directory, &unquote(name)), String::new())];
    if is_name(file) {
        found.push((join(directory, file), address.to_owned()));
    }
    let unstopped = file.trim_end_matches('.');
    if unstopped != file && is_name(unstopped) {
        found.push((join(directory, unstopped), address.to_owned()));
    }
    found.dedup();
    found
}

/// Returns whether a name stands between angles, as in `#include <stdio.h>`.
fn is_between_angles(text: &Text, name: Span) -> bool {
    let before = text.chars_before(name.q0).next();
    before == Some('<') && text.char_at(name.q1) == Some('>')
}

pub(super) fn word_at(text: &Text, q: u64) -> Span {
    run_at(text, q, is_word)
}

/// Returns the file name with its address, or the address, at a click.
fn name_at(text: &Text, q: u64) -> Span {
    let run = run_at(text, q, |c| is_word(c) || ".-+/:@#".contains(c));
    let mut colons = (run.q0..run.q1).filter(|q| text.char_at(*q) == Some(':'));
    // An address has characters that no name has, and goes on where the name ends.
    let end = colons.find_map(|colon| {
        let behind = Span::new(colon + 1, text.line_end(colon));
        let line = text.slice(behind.clamped(colon + 1 + ADDRESS_COUNT_MAX));
        let end = colon + 1 + address::head(&line).chars().count() as u64;
        (end > run.q1).then_some(end)
    });
    Span::new(run.q0, end.unwrap_or(run.q1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_a_file_with_or_without_an_address() {
        let check = |name: &str, expect: &[(&str, &str)]| {
            let found = candidates("/d/", name);
            let found: Vec<_> = found
                .iter()
                .map(|(p, a)| (p.as_str(), a.as_str()))
                .collect();
            assert_eq!(found, expect, "{name}");
        };
        check("a.c", &[("/d/a.c", "")]);
        check("a.c:12", &[("/d/a.c:12", ""), ("/d/a.c", "12")]);
        check("a.c:12:5:", &[("/d/a.c:12:5:", ""), ("/d/a.c", "12:5")]);
        check("src/", &[("/d/src/", "")]);
        check("see.", &[("/d/see.", ""), ("/d/see", "")]);
        check("two\nlines", &[]);
        check(" ", &[]);
    }

    #[test]
    fn a_click_takes_the_name_or_the_word_round_it() {
        let text = Text::from("at src/ma_in.rs:12:5: error");
        assert_eq!(text.slice(name_at(&text, 9)), "src/ma_in.rs:12:5:");
        for (source, q, expect) in [
            ("at a.c:/fn main/: no", 3, "a.c:/fn main/"),
            ("at a.c:12,14: no", 3, "a.c:12,14"),
            ("at a.c:12, then", 3, "a.c:12"),
            ("at a.c:$, the end", 3, "a.c:$"),
            ("at a.c:#5,#9.", 4, "a.c:#5,#9"),
            ("at a.c:0;/x/.", 4, "a.c:0;/x/"),
            ("at a.c:-/re/", 4, "a.c:-/re/"),
            ("at :$ now", 3, ":$"),
            ("at a.c: now", 3, "a.c:"),
            ("at host:/usr/x y", 3, "host:/usr/x"),
        ] {
            let text = Text::from(source);
            assert_eq!(text.slice(name_at(&text, q)), expect, "{source}");
        }
        assert_eq!(text.slice(word_at(&text, 9)), "ma_in");
        assert_eq!(text.slice(word_at(&text, 2)), "at");
    }
}
