//! The agent's tool calls, and their rows.

use apex_sdk::comparisons;
use apex_sdk::panels::Segment;
use runners::disk;

use crate::markdown::push;
use crate::protocol::updates::{CallContent, CallUpdate, Location, Status, ToolKind};
use crate::text::{clip, one_line};

const DETAIL_LEN_MAX: usize = 28_000;
/// The most bytes on each side of a change that is kept for a comparison.
const CHANGE_LEN_MAX: usize = 2 << 20;
/// The last lines of a command's output, or of a failure, that its row shows unless it is expanded.
const TAIL_COUNT: usize = 3;
const LOCATION_COUNT_MAX: usize = 20;

#[derive(Clone, Default)]
pub struct ToolCall {
    pub id: String,
    pub title: String,
    status: Status,
    kind: ToolKind,
    pub input: String,
    pub content: String,
    /// Each is `PATH` or `PATH:LINE`.
    pub locations: Vec<String>,
    /// The first file that it changes, until it has finished.
    pub change: Option<Change>,
    pub is_expanded: bool,
}

#[derive(Clone)]
pub struct Change {
    pub path: String,
    /// Each old text and its replacement. Without an old text, it replaces the whole file.
    parts: Vec<(Option<String>, String)>,
}

impl ToolCall {
    /// Takes an update, which has only the fields that change.
    pub fn update(&mut self, update: &CallUpdate) {
        self.status = update.status.unwrap_or(self.status);
        self.kind = update.kind.unwrap_or(self.kind);
        if let Some(title) = &update.title {
            self.title = clip(title, DETAIL_LEN_MAX);
        }
        if let Some(input) = &update.raw_input {
            self.input = clip(&format!("{input:#}"), DETAIL_LEN_MAX);
        }

        let parts = &update.content;
        let output = if parts.is_empty() {
            update.raw_output.text().cloned()
        } else {
            Some(parts.iter().map(content).collect())
        };
        if let Some(output) = output {
            self.content = keep_ends(&runners::plain(&output));
        }

        let diff = parts.iter().find(|part| part.is_diff());
        if let Some(diff) = diff {
            self.change = Change::new(&diff.path, parts);
        }

        let changed = diff.map(CallContent::location);
        let named = update.locations.iter().chain(&changed);
        for location in named.take(LOCATION_COUNT_MAX) {
            self.add_location(location);
        }

        if self.has_ended() {
            self.change = None;
            self.input.clear();
        }
    }

    fn add_location(&mut self, location: &Location) {
        let path = one_line(&location.path);
        let mut rests = self
            .locations
            .iter()
            .filter_map(|known| known.strip_prefix(&path));
        let is_known = rests.any(|rest| rest.is_empty() || rest.starts_with(':'));

        if !is_known && self.locations.len() < LOCATION_COUNT_MAX {
            let suffix = location.line.map(|line| format!(":{}", line.max(1)));
            self.locations.push(path + &suffix.unwrap_or_default());
        }
    }

    pub fn has_ended(&self) -> bool {
        !matches!(self.status, Status::Pending | Status::InProgress)
    }

    /// Returns its row, and then a line for each location and its output if it is expanded.
    pub fn render(&self, root: &str) -> Vec<Segment> {
        let (sign, style) = match self.status {
            Status::Completed => ("✓", "diff.plus"),
            Status::Failed => ("✗", "diff.minus"),
            Status::Cancelled => ("-", "ui.virtual"),
            Status::Pending | Status::InProgress => ("•", "function"),
        };
        let expander = match self.is_expanded {
            _ if self.content.is_empty() && self.locations.is_empty() => "  ",
            true => "▾ ",
            false => "▸ ",
        };
        let mut row = Vec::new();
        push(&mut row, expander, "ui.virtual");
        push(&mut row, sign, style);
        let title = one_line(&self.title.replace(&format!("{root}/"), ""));
        push(&mut row, &format!(" {title}\n"), "function");

        let is_ended_command = self.kind == ToolKind::Execute && self.has_ended();
        let mut lines = Vec::from_iter(self.content.lines());
        if self.is_expanded {
            for location in &self.locations {
                let shown = disk::inside(root, location).unwrap_or(location);
                push(&mut row, &format!("    {shown}\n"), "markup.link.text");
            }
        } else if is_ended_command || self.status == Status::Failed {
            lines.drain(..lines.len().saturating_sub(TAIL_COUNT));
        } else {
            lines.clear();
        }
        for line in lines {
            let shown = if self.is_expanded {
                line
            } else {
                &clip(line, 200)
            };
            let style = match line.as_bytes().first() {
                Some(b'+') if self.kind == ToolKind::Edit => "diff.plus",
                Some(b'-') if self.kind == ToolKind::Edit => "diff.minus",
                _ => "ui.virtual",
            };
            push(&mut row, &format!("    {shown}\n"), style);
        }
        row
    }
}

impl Change {
    fn new(path: &str, content: &[CallContent]) -> Option<Self> {
        let own = content
            .iter()
            .filter(|item| item.is_diff() && item.path == path);
        let plain = |text: &str| text.replace("\r\n", "\n");
        let part =
            |diff: &CallContent| (diff.old_text.as_deref().map(plain), plain(&diff.new_text));

        let change = Self {
            path: path.into(),
            parts: own.map(part).collect(),
        };
        let is_small = change
            .excerpts()
            .iter()
            .all(|it| it.len() <= CHANGE_LEN_MAX);
        is_small.then_some(change)
    }

    pub fn is_whole_file(&self) -> bool {
        self.parts.iter().any(|it| it.0.is_none())
    }

    /// Returns a file without and with the change, if each part has its place there.
    pub fn applied_to(&self, whole: String) -> Option<[String; 2]> {
        let mut after = whole.clone();
        for (old, new) in &self.parts {
            after = match old {
                None => new.clone(),
                Some(old) if after.matches(old).count() == 1 => after.replacen(old, new, 1),
                Some(_) => return None,
            };
        }
        Some([whole, after])
    }

    /// Returns the old and the new text as the agent has sent them.
    pub fn excerpts(&self) -> [String; 2] {
        let old = self
            .parts
            .iter()
            .map(|it| it.0.as_deref().unwrap_or_default());
        let new = self.parts.iter().map(|it| it.1.as_str());
        [Vec::from_iter(old), Vec::from_iter(new)].map(|it| it.join("\n⋮\n"))
    }
}

fn content(item: &CallContent) -> String {
    if !item.is_diff() {
        let all = item.content.to_text();
        // Agents fence a command's output.
        let fenced = all
            .strip_prefix("```")
            .and_then(|it| it.trim_end().strip_suffix("```"));
        let inner = fenced.and_then(|it| Some(it.split_once('\n')?.1));
        return format!("{}\n", inner.unwrap_or(&all).trim_end());
    }

    let texts = [item.old_text.as_deref().unwrap_or_default(), &item.new_text];
    let [old, new] = texts.map(|it| Vec::from_iter(it.lines()));
    let mut diff = one_line(&item.path) + "\n";
    let Ok(changes) = comparisons::changes(texts[0], texts[1]) else {
        return diff + "The change is too large to show.\n";
    };
    for (index, change) in changes.into_iter().enumerate() {
        // The texts may be only a part of the file, so their lines have no numbers.
        diff += if index > 0 { "⋮\n" } else { "" };
        for (sign, lines, at) in [('-', &old, change.before), ('+', &new, change.after)] {
            let changed = lines.iter().take(at.end as usize).skip(at.start as usize);
            diff.extend(changed.map(|it| format!("{sign}{it}\n")));
        }
    }
    diff
}

/// A command says at its end how it went.
fn keep_ends(text: &str) -> String {
    if text.len() <= DETAIL_LEN_MAX {
        return text.trim_end().into();
    }
    let end = &text[text.floor_char_boundary(text.len() - DETAIL_LEN_MAX / 2)..];
    let start = &text[..text.len() - end.len()];
    format!("{}\n{}", clip(start, DETAIL_LEN_MAX / 2), end.trim_end())
}

#[cfg(test)]
mod tests {
    use runners::lenient::read;
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn a_row_shows_the_end_of_a_command_and_expands_to_its_files_and_all_output() {
        let shown =
            |it: &ToolCall| String::from_iter(it.render("/p").into_iter().map(|it| it.text));
        let mut call = ToolCall::default();
        call.update(&read(&json!({"title": "make\n/p/a", "kind": "execute"})));
        assert_eq!(shown(&call), "  • make␊a\n");
        let output = json!([{"content": {"text": "```sh\n1\n2\n3\n\u{1b}[1m4\n```"}}]);
        let locations = json!([{"path": "/p/a", "line": 7}]);
        call.update(&read(
            &json!({"status": "completed", "content": output, "locations": locations}),
        ));
        assert_eq!(shown(&call), "▸ ✓ make␊a\n    2\n    3\n    4\n");
        call.is_expanded = true;
        assert!(shown(&call).starts_with("▾ ✓ make␊a\n    a:7\n    1\n"));
    }

    #[test]
    fn a_change_has_all_parts_of_its_file_and_shows_what_it_overwrites() {
        let diff =
            |path, old, new| json!({"type": "diff", "path": path, "oldText": old, "newText": new});
        let after = |content: Value| {
            let change = Change::new("f", &read::<Vec<_>>(&content)).unwrap();
            let [before, after] = change.applied_to("a\nb\nc\n".into())?;
            assert_eq!(before, "a\nb\nc\n");
            Some(after)
        };
        let parts = [
            diff("f", Some("a\r\n"), "A\r\n"),
            diff("g", Some("b"), "B"),
            diff("f", Some("c"), "C"),
        ];
        assert_eq!(after(json!(parts)).unwrap(), "A\nb\nC\n");
        assert_eq!(after(json!([diff("f", None, "new")])).unwrap(), "new");
        assert_eq!(after(json!([diff("f", Some("absent"), "")])), None);
    }

    #[test]
    fn a_file_is_listed_once_also_if_its_name_starts_another() {
        let mut call = ToolCall::default();
        let locations = json!([{"path": "a.cpp"}, {"path": "a.c", "line": 2}, {"path": "a.c"}]);
        call.update(&read(&json!({"locations": locations})));
        assert_eq!(call.locations, ["a.cpp", "a.c:2"]);
    }
}
