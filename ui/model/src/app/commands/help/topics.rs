//! Finds the Markdown for a topic: a page, or what is known about a command, key or word.

use apex_config::actions::Place;

use apex_config::spelling::nearest;

use super::api;
use super::keys;
use super::manual::{self, excerpts};
use crate::app::bindings::Bindings;
use crate::app::table::Row;
use crate::app::workspace::Workspace;
use crate::input::key::Sequence;
use crate::layout::markdown::{code, escape};

/// The topic of the main keys.
pub(super) const OVERVIEW: &str = "overview";
const ALL_KEYS: &str = "keys";

/// Where a link leads.
#[derive(Debug)]
pub(super) enum Destination {
    Topic(String),
    Url(String),
}

impl Destination {
    /// Returns `None` for a file that is not part of the built-in manual.
    pub(super) fn parse(link: &str) -> Option<Self> {
        if link.starts_with("https://") || link.starts_with("http://") {
            return Some(Self::Url(link.into()));
        }
        if let Some(topic) = api::topic_of(link) {
            return Some(Self::Topic(topic));
        }
        let (path, section) = link.split_once(".md")?;
        // No two pages have the same name.
        let directories = ["../", "guide/", "tools/"].into_iter();
        let name = directories.fold(path, |rest, it| rest.strip_prefix(it).unwrap_or(rest));
        is_page(name).then(|| Self::Topic(format!("{name}{section}")))
    }
}

fn is_page(name: &str) -> bool {
    name == ALL_KEYS || manual::page(name).is_some()
}

/// Splits `PAGE#SECTION`.
pub(super) fn split(topic: &str) -> (&str, Option<&str>) {
    match topic.split_once('#') {
        Some((name, section)) if is_page(name) => (name, Some(section)),
        _ => (topic, manual::resolve(topic).1),
    }
}

/// Returns the Markdown for a topic, or else the most similar topic.
pub(super) fn source(
    ws: &Workspace,
    bindings: &Bindings,
    topic: &str,
    width: usize,
) -> Result<String, String> {
    match topic {
        OVERVIEW => return Ok(keys::overview(ws, bindings, width)),
        ALL_KEYS => return Ok(keys::all(ws, bindings)),
        _ => {}
    }
    if let Some(page) = manual::page(topic) {
        return Ok(page);
    }
    let active = bindings.in_editor(ws);
    let bound = Sequence::parse(topic).ok().and_then(|keys| {
        let binding = active.iter().find(|binding| binding.keys == keys)?;
        binding.target.inputs.first()
    });
    let is_meant = |row: &&Row| {
        let is_named = [row.name(), row.action]
            .iter()
            .any(|name| name.eq_ignore_ascii_case(topic));
        (is_named || bound == Some(&row.input)) && row.is_offered
    };
    let mut text = String::new();
    for row in bindings
        .table(ws)
        .listed_in(Place::Palette)
        .filter(is_meant)
    {
        let usage = format!("{} {}", row.name(), row.arguments);
        text += &format!("{}: {}", code(usage.trim_end()), escape(&row.help));
        let keys = bindings.keys_of(ws, &active, row);
        if !keys.is_empty() {
            text += &format!(" ({})", code(&keys.join(", ")));
        }
        text += "\n\n";
    }
    // Many functions have the name of a common word, so a short name is the last choice.
    text += &api::definitions(|interface, name| topic.split_once('.') == Some((interface, name)));
    let spellings = [format!("`{topic}`"), format!("`{topic} ")];
    text += &excerpts(|passage| spellings.iter().any(|code| passage.contains(code)));
    if text.is_empty() {
        let lowercase = topic.to_lowercase();
        text = excerpts(|passage| passage.to_lowercase().contains(&lowercase));
    }
    if text.is_empty() {
        text = api::definitions(|_, name| name == topic);
    }
    if text.is_empty() {
        let names = bindings.table(ws).listed_in(Place::Palette).map(Row::name);
        let names = names.chain(manual::names().map(|name| -> &str { name }));
        return Err(nearest(topic, names).into());
    }
    Ok(format!("# {}\n\n{text}", escape(topic)))
}
