//! The selections and files that go with a message.

use apex_sdk::{Call, Error, Result, files, positions, session};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use runners::disk;

use crate::protocol::agent::{PromptBlock, Resource};

/// The most bytes that are attached to one message.
const LEN_MAX: usize = 1 << 20;
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'/')
    .remove(b'.')
    .remove(b'-')
    .remove(b'_');

/// A text as it was when the user attached it.
pub struct Attachment {
    path: String,
    /// The first and last line of a selection, counted from 1.
    lines: Option<(u64, u64)>,
    text: String,
}

impl Attachment {
    /// Returns the selection in the command's window, or else its whole text.
    pub fn of_window(call: &Call) -> Result<Self> {
        let buffer = call.body()?;
        let at = call.body_selection;
        if at.is_empty() {
            return Self::of_file(buffer.name);
        }
        check_len(at.range().len())?;
        let line = |q| positions::to_line_column(buffer.id, q, 0).map(|it| it.line + 1);
        Ok(Self {
            lines: Some((line(at.q0)?, line(at.q1 - 1)?)),
            text: buffer.read(at)?,
            path: buffer.name,
        })
    }

    pub fn of_file(path: String) -> Result<Self> {
        let text = match session::buffers().iter().find(|it| it.name == path) {
            Some(buffer) => check_len(buffer.length as usize).and_then(|()| buffer.text())?,
            None => files::read(&path)?,
        };
        Ok(Self {
            path,
            lines: None,
            text,
        })
    }

    /// Returns the files of a project that a message names as `@PATH`, or why each cannot be read.
    pub fn mentioned(root: &str, message: &str) -> Vec<Result<Self>> {
        let names = message
            .split_whitespace()
            .filter_map(|it| it.strip_prefix('@'));
        let paths = names.filter_map(|name| {
            let names = [
                name,
                name.trim_end_matches(['.', ',', ':', ';', '?', '!', ')']),
            ];
            let mut paths = names.into_iter().map(|it| disk::join(root, it));
            paths.find(|it| disk::inside(root, it).is_some() && disk::is_file(it))
        });
        paths.map(Self::of_file).collect()
    }

    pub fn add_to(self, all: &mut Vec<Self>) -> Result {
        all.retain(|it| (&it.path, it.lines) != (&self.path, self.lines));
        check_len(all.iter().chain([&self]).map(|it| it.text.len()).sum())?;
        all.push(self);
        Ok(())
    }

    pub fn label(&self) -> String {
        let name = self.path.rsplit('/').next().unwrap_or_default();
        match self.lines {
            Some((first, last)) if first == last => format!("{name}:{first}"),
            Some((first, last)) => format!("{name}:{first}-{last}"),
            None => name.into(),
        }
    }

    /// Returns its part of a prompt. A mere link would lack the unsaved text.
    pub fn block(&self, as_resource: bool) -> PromptBlock {
        let mut uri = format!("file://{}", utf8_percent_encode(&self.path, ESCAPED));
        if let Some((first, last)) = self.lines {
            uri += &format!("#L{first}:{last}");
        }

        if as_resource {
            let text = self.text.clone();
            let resource = Resource { uri, text };
            PromptBlock::Resource { resource }
        } else {
            let text = format!("\n\n{uri}\n{}", self.text);
            PromptBlock::Text { text }
        }
    }
}

fn check_len(len: usize) -> Result {
    if len > LEN_MAX {
        return Err(Error::failed(
            "cannot attach over 1 MiB; name the file in your message instead",
        ));
    }
    Ok(())
}
