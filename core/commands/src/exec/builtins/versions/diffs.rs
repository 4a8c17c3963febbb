//! Prints a file's latest versions as diffs. Only the script that has asked gets them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::protocol::versions::{FileVersion, VersionRequest};
use apex_replica::text::diff;

use super::requests::ask;
use crate::exec::context::Context;
use crate::exec::error::Result;

const DIFF_COUNT_MAX: usize = 20;

pub(super) fn print(cx: &mut Context<'_>, path: String) -> Result {
    let request = VersionRequest::list(path.clone());
    ask(cx, request, |cx, mut versions| {
        versions.truncate(DIFF_COUNT_MAX + 1);
        print_oldest(cx, path, versions, None)
    })
}

fn print_oldest(
    cx: &mut Context<'_>,
    path: String,
    mut versions: Vec<FileVersion>,
    previous: Option<String>,
) -> Result {
    let Some(FileVersion {
        id,
        time,
        author,
        reason,
        ..
    }) = versions.pop()
    else {
        return Ok(());
    };
    cx.capture(&format!("version {id}  {time}  {author}  {reason}"));
    let request = VersionRequest::read(path.clone(), id);
    ask(cx, request, |cx, contents| {
        let text = contents.text();
        cx.job(
            |_| (previous.map(|old| changes(&old, &text)), text),
            |cx, (lines, text)| {
                cx.capture(&lines.unwrap_or_default());
                print_oldest(cx, path, versions, Some(text))
            },
        );
        Ok(())
    })
}

fn changes(old: &str, new: &str) -> String {
    let mut output = String::new();
    for change in diff::changed_lines(old, new) {
        output.extend(old[change.old].lines().map(|line| format!("-{line}\n")));
        output.extend(new[change.new].lines().map(|line| format!("+{line}\n")));
        output.push('\n');
    }
    output
}
