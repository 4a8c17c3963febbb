//! `Structure`, which shows the definitions in a picker or prints them for a script.
//!
//! The tool `lsp` gives the rows of `Symbols` the same form.

use std::ops::Range;

use apex_sdk::overlays::{self, Item, Location, Picker};
use apex_sdk::{BufferInfo, Call, Error, Result, Rope};

use crate::definitions::{self, Definition, Listing};

const DEFINITION_COUNT_MAX: usize = 50_000;
/// The most that apex lets a command print.
const OUTPUT_LEN_MAX: usize = 2 << 20;
const BATCH_COUNT: usize = 1024;
const EXCERPT_COUNT_MAX: usize = 80;
/// Deeper rows are indented no further, so that their names stay in view.
const DEPTH_MAX: usize = 8;

pub fn show(call: &Call, buffer: &BufferInfo, mut listing: Listing) -> Result {
    truncate(&mut listing, DEFINITION_COUNT_MAX);
    if !call.is_interactive() {
        let lines = lines(&buffer.name, &listing, OUTPUT_LEN_MAX);
        truncate(&mut listing, lines.len());
        call.print(&lines.concat())?;
        return shortfall(&listing).map_or(Ok(()), |message| Err(Error::failed(message)));
    }

    let options = Picker {
        title: "Structure".into(),
        query: call.arguments().into(),
        directory: buffer.directory.clone(),
        live: false,
        alternate: String::new(),
    };
    let picker = overlays::pick(call.call, &options)?;
    let rows = rows(buffer, &listing);
    for batch in rows.chunks(BATCH_COUNT) {
        overlays::add_items(picker, 0, batch, false)?;
    }

    let cursor = call.body_selection.range().start;
    let has_cursor = |definition: &Definition| definition.whole.contains(&cursor);
    let around = listing.definitions.iter().rposition(has_cursor);
    let place = around.map(|index| format!("the cursor is in {}", rows[index].label.trim_start()));
    if let Some(status) = shortfall(&listing).or(place) {
        overlays::set_status(picker, &status)?;
    }
    overlays::add_items(picker, 0, &[], true)
}

/// Keeps the first `count` definitions, and notes where the outline then ends.
fn truncate(listing: &mut Listing, count: usize) {
    if let Some(first_lost) = listing.definitions.get(count) {
        listing.stopped_after = Some(listing.text.char_to_line(first_lost.name.start));
        listing.definitions.truncate(count);
    }
}

fn shortfall(listing: &Listing) -> Option<String> {
    listing.stopped_after.map(|count| {
        format!("the outline ends at line {count}, as the file is too long; search for the rest")
    })
}

/// Returns a line for each of the first definitions, as many as fit into `len_max` bytes.
fn lines(path: &str, listing: &Listing, len_max: usize) -> Vec<String> {
    let line = |definition: &Definition| {
        let (line, column) = line_and_column(&listing.text, definition.name.start);
        let name = excerpt(&listing.text, definition.name.clone());
        format!("{path}:{line}:{column}: {name}\n")
    };

    let mut len = 0;
    let fits = |line: &String| {
        len += line.len();
        len <= len_max
    };
    let all = listing.definitions.iter().map(line);
    all.take_while(fits).collect()
}

fn rows(buffer: &BufferInfo, listing: &Listing) -> Vec<Item> {
    let text = &listing.text;
    let row = |(definition, label): (&Definition, String)| {
        let (line, column) = line_and_column(text, definition.name.start);
        let source = excerpt(text, text.line_to_char(line as usize - 1)..text.len_chars());
        Item {
            label,
            detail: format!("{line}: {source}"),
            location: Some(Location {
                path: buffer.name.clone(),
                line,
                column,
            }),
        }
    };
    let labelled = listing.definitions.iter().zip(labels(listing));
    labelled.map(row).collect()
}

/// Returns each definition's name, indented by its depth. A member also has its owner's name,
/// which tells it from others once a query has hidden the rows around it.
pub fn labels(listing: &Listing) -> Vec<String> {
    let all = &listing.definitions;
    let name_of = |index: usize| excerpt(&listing.text, all[index].name.clone());
    let mut depths: Vec<usize> = Vec::new();
    let mut labels = Vec::new();

    for (index, owner) in definitions::owners(all).into_iter().enumerate() {
        let depth = owner.map_or(0, |owner| depths[owner] + 1);
        depths.push(depth);

        let margin = "  ".repeat(depth.min(DEPTH_MAX));
        let name = name_of(index);
        labels.push(match owner.map(name_of) {
            Some(owner) if is_name(&owner) && is_name(&name) => format!("{margin}{owner}.{name}"),
            _ => margin + &name,
        });
    }
    labels
}

/// Tells a name from a heading or a selector, which a dot would not join legibly.
fn is_name(text: &str) -> bool {
    !text.contains(' ') && !text.starts_with(['.', '&'])
}

/// Both count from 1.
pub fn line_and_column(text: &Rope, at: usize) -> (u32, u32) {
    let line = text.char_to_line(at);
    (line as u32 + 1, (at - text.line_to_char(line)) as u32 + 1)
}

/// Returns the start of a range's first line.
pub fn excerpt(text: &Rope, range: Range<usize>) -> String {
    let start = text.slice(range).chars().take(EXCERPT_COUNT_MAX);
    let line: String = start.take_while(|c| *c != '\n').collect();
    line.trim_start_matches('\u{feff}').trim().to_owned()
}
