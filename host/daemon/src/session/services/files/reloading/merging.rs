//! Merges a buffer with its file.

use apex_replica::model::buffer::Buffer;
use apex_replica::text::Text;
use apex_replica::text::lines::{BOM, LineEnding};

use crate::session::services::files::line_merge::{Merged, three_way, two_way};
use crate::session::services::files::{merge_mark, steps};

/// Returns the merged text and its number of conflicts.
pub(super) fn merge(buffer: &Buffer, base: Option<Text>, disk: &Text) -> (String, usize) {
    let saved = buffer.saved().filter(|saved| saved.path == buffer.name());
    // With the last merge as the base, undoing it would count as deleting its changes.
    let saved = saved.filter(|_| !merge_mark::is_undone(buffer));
    // After a restart, only the undo history can have the base.
    let base = saved.and_then(|saved| {
        let is_saved = |step: &steps::Step| step.content == saved.content;
        base.or_else(|| (!buffer.is_modified()).then(|| buffer.text().clone()))
            .or_else(|| Some(steps::of(buffer).find(is_saved)?.before))
    });
    // A conflict marker must not come before the byte order mark.
    let content = |text: &Text| text.chars_from(text.content_start()).collect::<String>();
    let mut ours = content(buffer.text());
    let mut theirs = content(disk);
    let Merged {
        text: mut merged,
        conflicts,
    } = match &base {
        Some(base) => {
            let mut base = content(base);
            share_new_ending([&mut base, &mut ours, &mut theirs]);
            three_way(&base, &ours, &theirs)
        }
        None => two_way(&ours, &theirs),
    };
    // Conflict markers end in LF.
    let both = [ours, theirs].concat();
    if both.contains('\n') && LineEnding::Crlf.convert(&both) == both {
        merged = LineEnding::Crlf.convert(&merged).into_owned();
    }
    let has_changed_bom = base.is_some_and(|base| base.content_start() != disk.content_start());
    let bom_source = if has_changed_bom { disk } else { buffer.text() };
    if bom_source.content_start() > 0 {
        merged.insert(0, BOM);
    }
    (merged, conflicts.len())
}

/// If a side has converted all line endings, converts the base, which comes first, and the other
/// side too. Otherwise every line would conflict.
fn share_new_ending(texts: [&mut String; 3]) {
    let endings = texts.each_ref().map(|text| {
        let is_uniform =
            |ending: &LineEnding| text.contains('\n') && ending.convert(text) == **text;
        [LineEnding::Crlf, LineEnding::Lf]
            .into_iter()
            .find(is_uniform)
    });
    if let [Some(base), Some(ours), Some(theirs)] = endings {
        let ending = if ours == base { theirs } else { ours };
        for text in texts {
            *text = ending.convert(text).into_owned();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn added_lines_get_the_ending_to_which_the_other_side_has_converted() {
        for (texts, expected) in [
            (["a\n", "a\nb\n", "a\r\n"], "a\r\nb\r\n"),
            (["a\r\n", "a\n", "a\r\nb\r\n"], "a\nb\n"),
            (["a\n", "a\n", "a\r\nb\n"], "a\r\nb\n"),
        ] {
            let mut texts = texts.map(String::from);
            share_new_ending(texts.each_mut());
            assert_eq!(three_way(&texts[0], &texts[1], &texts[2]).text, expected);
        }
    }
}
