//! The text that waits for the console. It leaves at a limited rate, so a flood cannot slow typing.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::mem::take;
use std::rc::Rc;

use apex_sdk::panels::Segment;

pub const INPUT: &str = "keyword";
pub const NOTE: &str = "comment";
pub const PROBLEM: &str = "diff.minus";

/// Beyond this, the oldest text is skipped.
const QUEUE_LEN_MAX: usize = 128 << 10;
const BATCH_LEN_MAX: usize = 8 << 10;

/// Clones share the text.
#[derive(Clone, Default)]
pub struct Console(Rc<RefCell<Queue>>);

#[derive(Default)]
struct Queue {
    lines: VecDeque<(&'static str, String)>,
    len: usize,
    skipped_count: usize,
    is_inside_line: bool,
}

impl Console {
    /// Adds text that starts and ends a line.
    pub fn line(&self, style: &'static str, text: &str) {
        let start = if self.0.borrow().is_inside_line {
            "\n"
        } else {
            ""
        };
        self.write(style, &format!("{start}{}", text.trim_end()));
        // Plain text would otherwise continue the style.
        self.write("", "\n");
    }

    pub fn write(&self, style: &'static str, text: &str) {
        let mut queue = self.0.borrow_mut();
        for line in text.split_inclusive('\n') {
            let line = match line.char_indices().nth(QUEUE_LEN_MAX / 8) {
                Some((end, _)) => format!("{}…\n", &line[..end]),
                None => line.replace("\r\n", "\n"),
            };
            queue.is_inside_line = !line.ends_with('\n');
            queue.len += line.len();
            queue.lines.push_back((style, line));
            while queue.len > QUEUE_LEN_MAX {
                queue.pop();
                queue.skipped_count += 1;
            }
        }
    }

    pub fn take_batch(&self) -> Vec<Segment> {
        let mut queue = self.0.borrow_mut();
        let mut batch = Vec::new();
        if let count @ 1.. = take(&mut queue.skipped_count) {
            batch.push(Segment {
                text: format!("… {count} lines skipped\n"),
                style: NOTE.into(),
            });
        }
        let rest_len = queue.len.saturating_sub(BATCH_LEN_MAX);
        while queue.len > rest_len
            && let Some((style, text)) = queue.pop()
        {
            match batch.last_mut().filter(|it| it.style == style) {
                Some(last) => last.text += &text,
                None => batch.push(Segment {
                    text,
                    style: style.into(),
                }),
            }
        }
        batch
    }
}

impl Queue {
    fn pop(&mut self) -> Option<(&'static str, String)> {
        self.lines.pop_front().inspect(|it| self.len -= it.1.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flood_keeps_its_end_and_says_what_is_missing() {
        let console = Console::default();
        console.write("", &"1234567\r\n".repeat(100_000));
        console.write("", "open");
        console.line("", "end");
        let batches = (0..16).flat_map(|_| console.take_batch());
        let text = String::from_iter(batches.map(|it| it.text));
        assert!(text.starts_with("… 83618 lines skipped\n1234567\n"));
        assert!(text.ends_with("7\nopen\nend\n"));
    }
}
