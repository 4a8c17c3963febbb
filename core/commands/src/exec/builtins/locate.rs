//! Finds the file of a location with the daemon's help.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;
use apex_replica::protocol::request::FileRequest;
use apex_replica::protocol::shell::{Mention, Origin};
use apex_replica::protocol::typed::{Lines, Typed};
use apex_replica::text::name;

use crate::exec::context::{Context, Purpose, ThenWith};
use crate::exec::error::{Error, Result};
use crate::exec::location::Location;
use crate::exec::path::join;

/// A location, and what its names are relative to.
pub(super) type Reference = (Location, Origin);

/// A location whose file exists.
pub(super) struct Found {
    /// Its index in the list that was searched.
    pub(super) index: usize,
    pub(super) address: String,
    /// Never empty. There are several if the name is ambiguous.
    paths: Vec<String>,
}

impl Found {
    /// Returns the file, or fails if there are several.
    pub(super) fn path(&self, directory: &str) -> Result<String> {
        if let [only] = &self.paths[..] {
            return Ok(only.clone());
        }
        let paths = self.paths.iter();
        let paths = paths.map(|path| path.strip_prefix(directory).unwrap_or(path));
        Err(Error::alert(format!(
            "ambiguous location: open one of {}",
            name::list(&paths.collect::<Vec<_>>())
        )))
    }
}

/// Returns the path at which a name would most likely be.
pub(super) fn expected_path(directory: &str, name: &str, origin: &Origin) -> String {
    let first = origin.directories.iter().flatten().next();
    join(&join(directory, first.map_or("", String::as_str)), name)
}

/// Continues with the first location in a view whose file exists.
pub(super) fn first(
    cx: &mut Context<'_>,
    view: ViewId,
    references: Vec<Reference>,
    then: impl ThenWith<Option<Found>>,
) -> Result {
    if references.is_empty() {
        return then(cx, None);
    }
    let directory = cx.env.directory(view);
    if cx.env.is_offline() {
        return probe(cx, &directory, references, then);
    }
    let mentions = references.iter();
    let mentions = mentions.map(|(location, origin)| (mention(location), origin.clone()));
    let Typed { request, codec } = FileRequest::locate(directory, mentions.collect());
    cx.ask(Purpose::Open, request, move |cx, reply| {
        let lines = reply.answer.and_then(|answer| codec.decode(&answer)).ok();
        then(cx, lines.and_then(|lines| parse(&references, &lines)))
    })
}

/// Like [`first`] without the daemon's search: only the likeliest paths are checked.
fn probe(
    cx: &mut Context<'_>,
    directory: &str,
    references: Vec<Reference>,
    then: impl ThenWith<Option<Found>>,
) -> Result {
    let mut candidates = Vec::new();
    for (index, (location, origin)) in references.into_iter().enumerate() {
        candidates.extend(location.names.iter().map(|name| Found {
            index,
            address: location.address.clone(),
            paths: [expected_path(directory, name, &origin)].into(),
        }));
    }
    let paths = candidates.iter().flat_map(|it| it.paths.clone()).collect();
    cx.probe(paths, move |cx, existing| {
        let exists = |found: &Found| existing.contains(&found.paths[0]);
        then(cx, candidates.into_iter().find(exists))
    })
}

fn mention(location: &Location) -> Mention {
    Mention {
        names: location.names.clone(),
        has_line: !location.address.is_empty(),
    }
}

fn parse(references: &[Reference], Lines(lines): &Lines) -> Option<Found> {
    let (index, paths) = lines.split_first().filter(|(_, paths)| !paths.is_empty())?;
    let index: usize = index.parse().ok()?;
    Some(Found {
        index,
        address: references.get(index)?.0.address.clone(),
        paths: paths.to_vec(),
    })
}
