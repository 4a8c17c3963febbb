//! `:substitute`.

use apex_editing::vi::lines;
use apex_replica::plan::Plan;
use apex_replica::text::edit::Splice;
use apex_replica::text::{Span, Text};

use super::call::{Call, play};
use super::lines::stay;
use crate::app::editor::splices;
use crate::app::failure::{Failure, Result, miss};
use crate::app::overlay::search::vim::{Case, split};
use crate::app::overlay::search::{MATCH_COUNT_MAX, Pattern};
use crate::app::vim::marks;
use crate::app::vim::scene::{Next, Scene, Substitution};
use crate::input::vim::command::{Act, Command};

/// Returns the length of the pattern and the replacement, with their delimiters, at the start of an
/// argument.
pub(super) fn delimited_len(argument: &str) -> usize {
    read(argument).map_or(0, |(_, _, flags)| argument.len() - flags.len())
}

pub(super) fn has_count(argument: &str) -> bool {
    argument[delimited_len(argument)..].contains(|c: char| c.is_ascii_digit())
}

pub(super) fn asks(argument: &str) -> bool {
    let flags = argument[delimited_len(argument)..].split('|').next();
    flags.is_some_and(|it| it.contains('c'))
}

/// Returns the pattern, the replacement and the rest, or `None` if there is no delimiter.
fn read(argument: &str) -> Option<(String, String, &str)> {
    let mut chars = argument.chars();
    let delimiter = chars
        .next()
        .filter(|c| c.is_ascii_punctuation() && !r#"\"|&"#.contains(*c))?;
    let (query, rest) = split(chars.as_str(), delimiter, true);
    let (template, flags) = split(rest.unwrap_or_default(), delimiter, false);
    Some((query, template, flags.unwrap_or_default()))
}

pub(super) fn run(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let last = scene.memory.substitution.clone();
    let (query, template, rest) = match read(call.argument) {
        Some((query, template, rest)) => (query, with_previous(&template, last.as_ref()), rest),
        None => {
            let last = last.clone().ok_or("there is no previous substitution")?;
            (last.query, last.template, call.argument)
        }
    };
    let count = rest.trim_start_matches(|c: char| c.is_ascii_alphabetic() || c == '&');
    let mut flags = rest[..rest.len() - count.len()].to_owned();
    if let Some(unknown) = flags.chars().find(|c| !"&gciIen".contains(*c)) {
        return Err(format!("{unknown} is not a supported flag; use g, c, i, I, e, n or &").into());
    }
    if let Some(last) = last.filter(|_| flags.contains('&')) {
        flags.insert_str(0, &last.flags);
    }
    // As in vim, a flag that is given twice is off, and the last of `i` and `I` counts.
    let is_on = |flag: char| flags.matches(flag).count() % 2 == 1;
    call.take_count(&scene.cx()?, count)?;
    let case = flags.chars().rev().find_map(|flag| match flag {
        'I' => Some(Case::Match),
        'i' => Some(Case::Ignore),
        _ => None,
    });
    let pattern = scene.search.use_query(scene.ws, &query, case)?;
    pattern.check_template(&template)?;
    let cx = scene.cx()?;
    let mut found = matches(&pattern, cx.text(), call)?;
    if let Some(buffer) = scene.ws.buffer(scene.view) {
        pattern.spare_labels(buffer, &mut found, &template);
    }
    if !is_on('g') {
        found.dedup_by_key(|it| cx.text().line_of(it.q0));
    }
    scene.memory.substitution = Some(Substitution {
        query: pattern.query.clone(),
        template: template.clone(),
        flags: flags.clone(),
    });
    match found.len() {
        0 if is_on('e') || scene.memory.marked.is_some() => {}
        0 => return miss(format!("no match for {}", pattern.query)),
        count if flags.contains('n') => scene.ws.info(format!("{count} matches")),
        _ if is_on('c') => {
            scene.check_writable()?;
            scene.search.confirm_each(scene.ws, found, template)?;
        }
        _ => {
            let (first, last) = call.ends();
            let below = lines::last(scene.cx()?.text()) - last;
            replace(scene, &pattern, &found, &template)?;
            let last = lines::last(scene.cx()?.text()).saturating_sub(below);
            scene.mark_lines(marks::CHANGED, [first, last.max(first)])?;
        }
    }
    Ok(Next::Nothing)
}

/// Substitutes in all the lines of `:global` at once. It ends on the last, even without a match.
pub(super) fn run_on_each(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let below = lines::last(scene.cx()?.text()) - call.ends().1;
    let result = run(scene, call);
    let last = lines::last(scene.cx()?.text()).saturating_sub(below);
    match result {
        Ok(_) if !asks(call.argument) => {
            let current = lines::number(scene.cx()?.text(), scene.cursor()?);
            stay(scene, last.max(current.min(call.ends().1)))
        }
        Err(Failure::Miss(message)) => {
            scene.ws.info(message);
            play([Command::from(Act::StartOfLine(last)).into()])
        }
        result => result,
    }
}

/// Returns a replacement in which each `~` is the previous one.
fn with_previous(template: &str, last: Option<&Substitution>) -> String {
    let mut out = String::new();
    let mut chars = template.chars();
    while let Some(c) = chars.next() {
        match c {
            '~' => out.extend(last.map(|last| last.template.as_str())),
            '\r' => out += r"\r",
            '\\' => out.extend([c].into_iter().chain(chars.next())),
            _ => out.push(c),
        }
    }
    out
}

/// Returns the matches that start in the call's lines.
fn matches(pattern: &Pattern, text: &Text, call: &Call<'_>) -> Result<Vec<Span>> {
    let mut found: Vec<Span> = Vec::new();
    for range in &call.lines {
        let from = lines::content(text, *range.start())
            .q0
            .max(found.last().map_or(0, |it| it.q1));
        let starts = Span::new(from, lines::content(text, *range.end()).q1);
        found.extend(pattern.starting_in(text, starts, MATCH_COUNT_MAX + 1)?);
        if found.len() > MATCH_COUNT_MAX {
            return Err(
                format!("over {MATCH_COUNT_MAX} matches; name fewer lines, or use Edit").into(),
            );
        }
    }
    // An empty match right after another is not one. vim then passes a character, and leaves the
    // line if that was its last.
    found.dedup_by(|next, last| {
        let is_passed = || {
            next.q0 == last.q1 + 1
                && next.q0 == lines::around(text, next.q0).q1
                && pattern.starts_at(text, last.q1)
        };
        next.is_empty()
            && text.line_of(last.q0) == text.line_of(next.q0)
            && (next.q0 == last.q1 || is_passed())
    });
    Ok(found)
}

fn replace(scene: &mut Scene<'_>, pattern: &Pattern, found: &[Span], template: &str) -> Result {
    let cx = scene.cx()?;
    let text = cx.text();
    let from = cx.selections().primary().head;
    // The last line keeps its ending.
    let end = lines::around(text, text.len()).q1;
    let splice = |at: &Span| {
        let end = if at.q1 < text.len() { at.q1 } else { end };
        let new = pattern.expand(text, *at, template);
        let new = new
            .strip_suffix('\n')
            .filter(|_| at.q1 > end)
            .unwrap_or(&new);
        splices::replacement(scene.ws, scene.view, at.clamped(end), new)
    };
    let progress = &scene.ws.session.progress;
    let mut all: Vec<Splice> = progress.prepare("replacing", found.iter().map(splice))?;
    let last = Span::at(all.last().map_or(from, |it| it.at.q1)).into();
    all.retain(|splice| !splices::is_noop(splice));
    let first = Span::at(lines::around(text, found[0].q0).q0).into();
    scene.mark_jump()?;
    scene.apply(first, Plan::following(all, &last))?;
    let cx = scene.cx()?;
    let line = lines::number(cx.text(), cx.selections().primary().head);
    stay(scene, line)?;
    if found.len() > 2 {
        scene.ws.info(format!("{} substitutions", found.len()));
    }
    Ok(())
}
