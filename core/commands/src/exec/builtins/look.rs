//! Look: text is an address, an open window, a file, or else something to search for.

use alloc::borrow::ToOwned as _;
use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use apex_replica::ids::{Shard, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::rule::Action;
use apex_replica::protocol::shell::{Convention, Origin};
use apex_replica::replica::windows;
use apex_replica::sam::address::user as address;
use apex_replica::text::name::unquote;
use apex_replica::text::{Span, Text};
use apex_replica::word::is_name_symbol;

use super::open::{self, Target};
use super::plumbing::{self, Plumbed};
use super::settings::include_directories;
use super::{locate, shell};
use crate::exec::call::Call;
use crate::exec::context::Context;
use crate::exec::effect::{Effect, UiCommand};
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::exec::error_formats::ErrorFormats;
use crate::exec::location::{self, Location};
use crate::exec::origin;
use crate::exec::path::{join, resolve};
use crate::exec::search::{find_next, find_previous, is_word, run_at, swept, word_at};

/// The longest text, in characters, that is tried as a file name.
const NAME_COUNT_MAX: u64 = 4096;
/// The longest address, in characters, that a click picks up.
const ADDRESS_COUNT_MAX: u64 = 256;
const SYSTEM_INCLUDES: [&str; 2] = ["/usr/include/", "/usr/local/include/"];

/// An absolute path and an address in it.
type Candidate = (String, String);

/// What Look tries if the text names no file in the window's own directory.
struct Fallback {
    /// Locations to find in the parent directories and the project.
    locations: Vec<Location>,
    origin: Origin,
    /// The text to search for. Without one, Look fails.
    needle: Option<String>,
}

impl Fallback {
    /// Returns the fallback for a name at a position, given the locations around it.
    fn at(
        cx: &Context<'_>,
        view: ViewId,
        q: u64,
        name: &str,
        printed: &[Location],
        needle: String,
    ) -> Result<Self> {
        let buffer = cx.env.buffer(view)?.1;
        let locations: Vec<_> = printed.iter().cloned().chain(relative_path(name)).collect();
        let is_output = buffer.kind() == BufferKind::Scratch;
        let has_line = |location: &Location| !location.address.is_empty();
        let has_origin = !name.starts_with('/')
            && (printed.iter().any(has_line) || is_output && !locations.is_empty());
        let commands = cx.runtime.output.commands(&cx.env, view);
        let origin = has_origin.then(|| {
            let formats = ErrorFormats::of(cx.env.state());
            commands.origins(&formats, buffer.text(), &[q]).remove(0)
        });
        let is_clicked = |location: &Location| {
            has_line(location) && location.file_name().is_some_and(|it| name.starts_with(it))
        };
        Ok(Self {
            locations,
            origin: origin.unwrap_or_default(),
            needle: (!(is_output && printed.iter().any(is_clicked))).then_some(needle),
        })
    }

    /// Returns the fallback for a text that has no position.
    fn new(locations: Vec<Location>, needle: Option<String>) -> Self {
        Self {
            locations,
            origin: Origin::default(),
            needle,
        }
    }

    fn is_relative_to_window(&self) -> bool {
        origin::is_here(&self.origin) && self.origin.convention == Convention::Plain
    }
}

pub(crate) fn look(cx: &mut Context<'_>, call: &Call) -> Result {
    let needle = if call.argument.is_empty() {
        cx.env.selection(cx.env.body(call.view)?)?
    } else {
        call.argument.clone()
    };
    search(cx, call.view, needle)
}

/// Looks up swept text, or the text around a click.
pub(crate) fn look_at(cx: &mut Context<'_>, view: ViewId, at: Span) -> Result {
    let (_, buffer) = cx.env.buffer(view)?;
    let text = buffer.text();
    let at = swept(at.clamped(text.len()), cx.env.dot(view));
    let terminal = cx.env.terminal(view).filter(|_| at.is_empty());
    if let Some(link) = terminal.and_then(|(_, term)| term.link_at(at.q0)) {
        return follow_link(cx, view, link.into());
    }
    if let Some(plumbed) = plumbing::find(&cx.env, text, at) {
        return perform(cx, view, plumbed);
    }
    let (word, span) = if at.is_empty() {
        (word_at(text, at.q0), name_at(text, at.q0, is_word))
    } else {
        (at, at)
    };
    let name = if span.len() > NAME_COUNT_MAX {
        String::new()
    } else {
        text.slice(span)
    };
    if let Some(address) = bare_address(&name) {
        return go_to(cx, cx.env.body(view)?, address);
    }
    let directory = cx.env.directory(view);
    let printed = if at.is_empty() {
        location::clicked(&ErrorFormats::of(cx.env.state()), text, at.q0)
    } else {
        locations_in(&cx.env, &name)
    };
    let mut files = all_candidates(&directory, &name, &printed);
    files.splice(..0, with_symbols(&directory, text, at, span));
    if is_between_angles(text, span) {
        files.extend(included(&cx.env, view, &name));
    }
    let is_listed = buffer.kind() == BufferKind::Directory && at.is_empty();
    let listed = is_listed.then(|| text.slice(run_at(text, at.q0, |c| c != '\n')));
    let needle = text.slice(word);
    let is_body = matches!(view, ViewId::Body(_));
    let fallback = Fallback::at(cx, view, at.q0, &name, &printed, needle.clone())?;
    if is_body {
        cx.select(view, word)?;
        if printed.iter().any(|location| !location.address.is_empty()) {
            cx.runtime.output.choose(&cx.env, Some(view));
        }
    }
    if !fallback.is_relative_to_window() {
        return open_located(cx, view, fallback, &name);
    }
    // A line of a listing is one name, even if a part of it names an open file.
    if let Some(line) = listed.filter(|line| *line != name) {
        files.splice(..0, candidates(&directory, &line));
    } else if let Some((body, address)) = find_open(&cx.env, &files) {
        return go_to(cx, body, address);
    }
    if files.is_empty() && is_body {
        return search_from(cx, view, needle, word, find_next);
    }
    open_or_search(cx, view, files, fallback)
}

/// Returns the selection, or else the first position from the cursor that can be in a file's name.
pub(crate) fn next_name(env: &Env<'_>, view: ViewId) -> Result<Span> {
    let dot = env.dot(view);
    if !dot.is_empty() {
        return Ok(dot);
    }

    let rest = env.buffer(view)?.1.text().chars_from(dot.q0);
    let skipped = rest.take_while(|c| !is_word(*c) && !"./:~\n".contains(*c));
    Ok(Span::at(dot.q0 + skipped.count() as u64))
}

/// Captures the file that a text names, for vim keys to show. Unlike Look, it never searches.
pub(crate) fn find_file(
    cx: &mut Context<'_>,
    view: ViewId,
    at: Span,
    other_directory: &str,
) -> Result {
    let text = cx.env.buffer(view)?.1.text();
    let at = at.clamped(text.len());
    if let Some(plumbed) = plumbing::find(&cx.env, text, at) {
        return perform(cx, view, plumbed);
    }

    let span = if at.is_empty() {
        name_at(text, at.q0, is_word)
    } else {
        at
    };
    let name = text
        .slice(span.clamped(span.q0 + NAME_COUNT_MAX))
        .trim()
        .to_owned();
    if name.is_empty() {
        return Err(Error::hint("no file is named at the cursor"));
    }
    let printed = if at.is_empty() {
        location::clicked(&ErrorFormats::of(cx.env.state()), text, at.q0)
    } else {
        locations_in(&cx.env, &name)
    };

    let directory = cx.env.directory(view);
    let fallback = Fallback::at(cx, view, at.q0, &name, &printed, String::new())?;
    let mut files = Vec::new();
    if fallback.is_relative_to_window() {
        files.extend(with_symbols(&directory, text, at, span));
        files.extend(all_candidates(&directory, &name, &printed));
        files.extend(candidates(
            "/",
            &resolve(cx.env.state(), other_directory, &name),
        ));
    }
    if is_between_angles(text, span) {
        files.extend(included(&cx.env, view, &name));
    }

    let capture = |cx: &mut Context<'_>, path: &str, address: &str| {
        cx.emit(Effect::Captured(format!("{path}\0{address}")));
        Ok(())
    };
    let paths = files.iter().map(|(path, _)| path.clone()).collect();
    cx.probe(paths, move |cx, found| {
        let exists = |path| found.contains(path) || cx.env.state().buffer_named(path).is_some();
        if let Some((path, address)) = files.iter().find(|(path, _)| exists(path)) {
            return capture(cx, path, address);
        }

        let locations = fallback.locations.into_iter();
        let references = locations.map(|location| (location, fallback.origin.clone()));
        locate::first(cx, view, references.collect(), move |cx, found| {
            let found = found.ok_or_else(|| Error::hint(format!("no such file: {name:.80}")))?;
            capture(cx, &found.path(&directory)?, &found.address)
        })
    })
}

/// Looks up text as if it had been swept in a body.
pub(crate) fn look_up(cx: &mut Context<'_>, body: ViewId, text: &str) -> Result {
    if let Some(address) = bare_address(text) {
        return go_to(cx, body, address);
    }
    let whole = Text::from(text);
    if let Some(plumbed) = plumbing::find(&cx.env, &whole, Span::new(0, whole.len())) {
        return perform(cx, body, plumbed);
    }
    // In output, a location means what its next occurrence from the selected line does.
    let (buffer, printed) = (cx.env.buffer(body)?.1, locations_in(&cx.env, text));
    let line = Span::at(buffer.text().line_content(cx.env.dot(body).q0).q0);
    if buffer.kind() == BufferKind::Scratch
        && !printed.is_empty()
        && let Some(at) = buffer.text().find_wrapping(text, line)
    {
        let fallback = Fallback::at(cx, body, at.q0, text, &printed, text.into())?;
        if !fallback.is_relative_to_window() {
            return open_located(cx, body, fallback, text);
        }
    }
    open_text(cx, body, text, Some(text.into()))
}

/// Opens the existing file that a text names, or else searches for `needle`.
fn open_text(cx: &mut Context<'_>, view: ViewId, text: &str, needle: Option<String>) -> Result {
    let mut locations = locations_in(&cx.env, text);
    let files = all_candidates(&cx.env.directory(view), text, &locations);
    locations.extend(relative_path(text));
    match find_open(&cx.env, &files) {
        Some((body, address)) => go_to(cx, body, address),
        None => open_or_search(cx, view, files, Fallback::new(locations, needle)),
    }
}

/// Shows a file, without asking the daemon if it already has a window.
pub(super) fn show(cx: &mut Context<'_>, path: &str, target: Target) -> Result {
    if let Some((body, _)) = find_open(&cx.env, &[(path.into(), String::new())])
        && cx.env.require_text(body).is_ok()
    {
        return go_to(cx, body, &target.address);
    }
    cx.env.require_lead()?;
    open::open(cx, "/", path, target)
}

/// Like [`look_up`], but does not open files, which needs another permission.
pub(crate) fn look_for_tool(cx: &mut Context<'_>, body: ViewId, text: &str) -> Result {
    let files = candidates(&cx.env.directory(body), text);
    match find_open(&cx.env, &files) {
        Some((body, address)) => go_to(cx, body, address),
        // Only the daemon can resolve `..`. It has checked that the tool may open any path.
        None if text.split('/').any(|part| part == "..") => open_or_search(
            cx,
            body,
            files,
            Fallback::new(Vec::new(), Some(text.into())),
        ),
        None => search(cx, body, text.into()),
    }
}

pub(crate) fn look_back(cx: &mut Context<'_>, view: ViewId, at: Span) -> Result {
    let (body, text) = (cx.env.body(view)?, cx.env.buffer(view)?.1.text());
    let at = if at.is_empty() {
        word_at(text, at.q0)
    } else {
        at
    };
    let from = if body == view { at } else { cx.env.dot(body) };
    search_from(cx, body, text.slice(at), from, find_previous)
}

/// Searches a window from its selection, wrapping around.
pub(crate) fn search(cx: &mut Context<'_>, view: ViewId, needle: String) -> Result {
    let body = cx.env.body(view)?;
    search_from(cx, body, needle, cx.env.dot(body), find_next)
}

fn search_from(
    cx: &mut Context<'_>,
    body: ViewId,
    needle: String,
    from: Span,
    find: fn(&Text, &str, Span) -> Option<Span>,
) -> Result {
    if needle.is_empty() {
        return Ok(());
    }
    let find = move |buffer: &Buffer| {
        find(buffer.text(), &needle, from)
            .ok_or_else(|| Error::hint(format!("no match for {needle:.40}")))
    };
    open::locate(cx, body, find, move |cx, at| {
        cx.focus(body, 1)?;
        open::reveal(cx, body, at)
    })
}

fn follow_link(cx: &mut Context<'_>, view: ViewId, link: String) -> Result {
    if let Some(plumbed) = plumbing::link(&link) {
        return perform(cx, view, plumbed);
    }
    cx.status(format!("copied: {link}"));
    cx.emit(Effect::Copy(link));
    Ok(())
}

fn go_to(cx: &mut Context<'_>, body: ViewId, address: &str) -> Result {
    cx.focus(body, 1)?;
    if address.is_empty() {
        return Ok(());
    }
    let shard = Shard::Buffer(cx.env.buffer(body)?.0);
    let address = address.into();
    cx.task().moves_focus |= cx.env.state().is_placeholder(shard);
    cx.after_arrival([shard].into(), move |cx| {
        open::select_address(cx, body, address, cx.env.dialect())
    })
}

fn find_open<'a>(env: &Env<'_>, files: &'a [Candidate]) -> Option<(ViewId, &'a str)> {
    files.iter().find_map(|(path, address)| {
        let (state, path) = (env.state(), path.trim_end_matches('/'));
        let file = state.buffer_named(path);
        let buffer = file.or_else(|| state.buffer_named(&format!("{path}/")))?;
        let window = windows::window_of_buffer(env.node(), buffer)?;
        Some((ViewId::Body(window), address.as_str()))
    })
}

fn open_or_search(
    cx: &mut Context<'_>,
    view: ViewId,
    files: Vec<Candidate>,
    fallback: Fallback,
) -> Result {
    let Some((likeliest, _)) = files.first().cloned() else {
        return search(cx, view, fallback.needle.unwrap_or_default());
    };
    let paths = files.iter().map(|(path, _)| path.clone()).collect();
    cx.probe(paths, move |cx, found| {
        if let Some((path, address)) = files.into_iter().find(|(path, _)| found.contains(path)) {
            return show(cx, &path, Target::at(address));
        }
        open_located(cx, view, fallback, &likeliest)
    })
}

/// Opens the first of a fallback's locations that exists. `name` is for the error message.
fn open_located(cx: &mut Context<'_>, view: ViewId, fallback: Fallback, name: &str) -> Result {
    let directory = cx.env.directory(view);
    let name = address::split(name.trim_end_matches(':')).0;
    let expected = locate::expected_path(&directory, name, &fallback.origin);
    let locations = fallback.locations.into_iter();
    let references = locations.map(|it| (it, fallback.origin.clone()));
    locate::first(cx, view, references.collect(), move |cx, found| {
        match (found, fallback.needle) {
            (Some(found), _) => show(cx, &found.path(&directory)?, Target::at(found.address)),
            (None, Some(needle)) => search(cx, view, needle),
            (None, None) => Err(Error::alert(format!("no such file: {expected}"))),
        }
    })
}

fn locations_in(env: &Env<'_>, text: &str) -> Vec<Location> {
    if text.trim_end().contains('\n') {
        return Vec::new();
    }
    let formats = ErrorFormats::of(env.state());
    location::clicked(&formats, &Text::from(format!(" {text}").as_str()), 0)
}

/// Returns a name to find in parent directories. A plain word such as `bin` is not one.
fn relative_path(name: &str) -> Option<Location> {
    let (file, address) = address::split(name.trim_end_matches([':', '.']));
    let is_path = file.contains(['/', '.']) && !file.starts_with('/') && !file.contains('\n');
    let mut names = location::spellings(file);
    if !address.is_empty() {
        names.truncate(1);
    }
    is_path.then(|| Location {
        names,
        address: address.into(),
    })
}

/// Combines the readings of a name with the locations around it. An explicit address comes first.
fn all_candidates(directory: &str, name: &str, printed: &[Location]) -> Vec<Candidate> {
    let mut files = candidates(directory, name);
    let at = if name.trim_end_matches(':').contains(':') {
        files.len()
    } else {
        0
    };
    let located = printed.iter().flat_map(|location| {
        let names = location.names.iter();
        names.map(|name| (join(directory, name), location.address.clone()))
    });
    files.splice(at..at, located);
    files
}

/// Returns the address in text such as `:12`.
fn bare_address(text: &str) -> Option<&str> {
    Some(text.strip_prefix(':')?.trim_end_matches(':')).filter(|rest| address::is_address(rest))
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
    // A line from grep: `FILE:LINE:TEXT`.
    if address.is_empty()
        && let [file, line, _] = name.splitn(3, ':').collect::<Vec<_>>()[..]
        && is_name(file)
        && line.parse::<u64>().is_ok()
    {
        found.push((join(directory, file), line.into()));
    }
    found.dedup();
    found
}

fn included(env: &Env<'_>, view: ViewId, name: &str) -> Vec<Candidate> {
    let own = include_directories(env, view);
    own.into_iter()
        .chain(SYSTEM_INCLUDES)
        .flat_map(|directory| candidates(directory, name))
        .collect()
}

/// Returns the files that a click may mean if punctuation such as `’` is part of their names.
fn with_symbols(directory: &str, text: &Text, at: Span, name: Span) -> Vec<Candidate> {
    let wide = name_at(text, at.q0, |c| is_word(c) || is_name_symbol(c));
    if !at.is_empty() || wide == name || wide.len() > NAME_COUNT_MAX {
        return Vec::new();
    }
    candidates(directory, &text.slice(wide))
}

/// Returns whether a name stands between angles, as in `#include <stdio.h>`.
fn is_between_angles(text: &Text, name: Span) -> bool {
    let before = text.chars_before(name.q0).next();
    before == Some('<') && text.char_at(name.q1) == Some('>')
}

/// Returns the file name with its address, or the address, at a click.
fn name_at(text: &Text, q: u64, is_part: fn(char) -> bool) -> Span {
    let run = run_at(text, q, |c| is_part(c) || ".-+/:@#~".contains(c));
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

fn perform(cx: &mut Context<'_>, view: ViewId, plumbed: Plumbed) -> Result {
    let Plumbed { action, text } = plumbed;
    match action {
        Action::Open => open_text(cx, view, &text, None),
        Action::Url
            if !text.starts_with(|c: char| c.is_ascii_alphabetic()) || !text.contains(':') =>
        {
            Err(Error::alert(format!(
                "{text:.40} is not a URL; correct the rule in plumbing.toml"
            )))
        }
        Action::Url => {
            cx.task().title = "opening a URL".into();
            cx.in_ui(view, UiCommand::OpenUrl(text))
        }
        Action::Run => {
            cx.env.require_lead()?;
            cx.expect_output(cx.env.state().is_confidential_view(view));
            shell::run(cx, &text, shell::variables(&cx.env, view, false))
        }
    }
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
        check("a.c:4:fn", &[("/d/a.c:4:fn", ""), ("/d/a.c", "4")]);
        check("src/", &[("/d/src/", "")]);
        check("see.", &[("/d/see.", ""), ("/d/see", "")]);
        check("two\nlines", &[]);
        check(" ", &[]);
    }

    #[test]
    fn a_click_takes_the_name_or_the_word_round_it() {
        let text = Text::from("at src/ma_in.rs:12:5: error");
        assert_eq!(text.slice(name_at(&text, 9, is_word)), "src/ma_in.rs:12:5:");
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
            assert_eq!(text.slice(name_at(&text, q, is_word)), expect, "{source}");
        }
        assert_eq!(text.slice(word_at(&text, 9)), "ma_in");
        assert_eq!(text.slice(word_at(&text, 2)), "at");
    }
}
