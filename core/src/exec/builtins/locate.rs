//! Finds the file of a location with the daemon's help.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::exec::context::{Context, Purpose};
use crate::exec::error::Result;
use crate::exec::location::Location;
use crate::exec::path::join;
use crate::exec::search::is_word;
use crate::ids::ViewId;
use crate::message::Answer;
use crate::message::extension::Request;
use crate::message::extension::shell::{Mention, ShellRequest};
use crate::text::Span;

/// How many characters after an ambiguous name are searched for its package.
const HINT_COUNT_MAX: u64 = 1 << 16;

/// A location whose file exists.
pub(super) struct Found {
    /// Its index in the list that was searched.
    pub(super) index: usize,
    pub(super) address: String,
    /// Never empty. There are several if the name lacked a directory.
    paths: Vec<String>,
}

impl Found {
    /// Returns the file. Of several, it takes the one whose directory is named first from the line
    /// at `q` on: Java names the package in the same line, and Go after the package's failures.
    pub(super) fn path(&self, cx: &mut Context<'_>, view: ViewId, q: u64) -> Result<String> {
        if let [only] = &self.paths[..] {
            return Ok(only.clone());
        }
        let text = cx.env.buffer(view)?.1.text();
        let start = text.line_content(q.min(text.len())).q0;
        let hints = text.slice(Span::new(start, start + HINT_COUNT_MAX).clamped(text.len()));
        let mut words = hints.split(|c| !is_word(c) && c != '-');
        let named = words.find_map(|word| {
            self.paths
                .iter()
                .find(|path| path.rsplit('/').nth(1) == Some(word))
        });
        cx.status(format!(
            "{} files have this name; showing the likeliest",
            self.paths.len()
        ));
        Ok(named.unwrap_or(&self.paths[0]).clone())
    }
}

/// Continues with the first location in a view whose file exists.
pub(super) fn first(
    cx: &mut Context<'_>,
    view: ViewId,
    locations: Vec<Location>,
    then: impl FnOnce(&mut Context<'_>, Option<Found>) -> Result + Send + 'static,
) -> Result {
    if locations.is_empty() {
        return then(cx, None);
    }
    let directory = cx.env.directory(view);
    if cx.env.is_offline() || cx.env.node().has_old_daemon || !cx.env.has_extensions {
        // Only the window's own directory can be checked.
        let names = locations.iter().flat_map(|location| &location.names);
        let paths = names.map(|name| join(&directory, name)).collect();
        return cx.probe(paths, move |cx, existing| {
            let found = locations
                .into_iter()
                .enumerate()
                .find_map(|(index, location)| {
                    let mut paths = location.names.iter().map(|name| join(&directory, name));
                    let path = paths.find(|path| existing.contains(path))?;
                    Some(Found {
                        index,
                        address: location.address,
                        paths: [path].into(),
                    })
                });
            then(cx, found)
        });
    }
    let mention = |location: &Location| Mention {
        names: location.names.clone(),
        has_line: !location.address.is_empty(),
    };
    let mentions = locations.iter().map(mention).collect();
    let request = Request::Shell(ShellRequest::Locate {
        directory,
        mentions,
    });
    cx.ask_extension(Purpose::Open, request, move |cx, reply| {
        then(
            cx,
            reply
                .answer
                .ok()
                .and_then(|answer| decode(&locations, &answer)),
        )
    })
}

fn decode(locations: &[Location], answer: &Answer) -> Option<Found> {
    let Answer::Lines(lines) = answer else {
        return None;
    };
    let (index, paths) = lines.split_first().filter(|(_, paths)| !paths.is_empty())?;
    let index: usize = index.parse().ok()?;
    Some(Found {
        index,
        address: locations.get(index)?.address.clone(),
        paths: paths.to_vec(),
    })
}
