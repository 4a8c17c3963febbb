//! Compares the merge of offline edits with `git merge-file`.

use std::process::Command;

use super::merging::returns;
use super::*;
use crate::app::tests::random::Dice;

const LINE_COUNT: usize = 30;
const SEED_COUNT: u64 = 240;

/// Returns a line that no other number gives.
fn line(number: usize) -> String {
    let word = ["let", "  return", "größe", "}"][number % 4];
    format!("{word} v{number} = f({}, x);\n", number % 3)
}

impl Room {
    /// Changes some lines in one UI, from the last to the first. Returns the text that it shows.
    fn change_lines(&mut self, ui: usize, changes: &[(usize, usize)]) -> String {
        for &(index, how) in changes {
            let text = self.ws(ui).text(self.view).unwrap().1.text();
            let [start, end, after] = [0, 1, 2].map(|it| text.line_start((index + it) as u64));
            let new = line(100 * (how + 1) + index);
            let (at, typed) = match how {
                0 => (Span::new(start, end), String::new()),
                1 => (Span::new(start, after), String::new()),
                2 => (Span::at(start), new),
                3 => (Span::at(end - 1), format!("\n{}", new.trim_end())),
                4 => (Span::new(start, end), new),
                5 => (Span::at(end - 1), " // note".into()),
                6 => (Span::at(start), "// ".into()),
                _ => (Span::new(end - 4, end - 3), "other".into()),
            };
            self.select(ui, at);
            if typed.is_empty() {
                self.press(ui, "Delete");
            } else {
                self.input(ui, Input::Edit(Edit::Insert(typed)));
            }
        }
        self.ws(ui).text(self.view).unwrap().1.text().to_string()
    }
}

/// Returns git's result, unless it has conflicts.
#[expect(clippy::disallowed_methods, reason = "git is the reference")]
fn merge_file(texts: [&str; 3]) -> Option<String> {
    let directory = std::env::temp_dir().join(format!("apex-merge-{}", uuid::Uuid::new_v4()));
    std::fs::create_dir(&directory).unwrap();
    let paths = ["ours", "base", "theirs"].map(|name| directory.join(name));
    for (path, text) in paths.iter().zip(texts) {
        std::fs::write(path, text).unwrap();
    }
    let output = Command::new("git")
        .args(["merge-file", "-p"])
        .args(paths)
        .output()
        .unwrap();
    std::fs::remove_dir_all(directory).unwrap();
    output
        .status
        .success()
        .then(|| String::from_utf8(output.stdout).unwrap())
}

#[test]
fn wherever_git_merges_cleanly_the_text_is_the_same() {
    let base: String = (0..LINE_COUNT).map(line).collect();
    let mut clean_count = 0;
    for (seed, (away, way)) in (0..SEED_COUNT).zip(returns().cycle()) {
        let mut random = Dice(seed);
        let mut change = || (random.below(LINE_COUNT), random.below(8));
        // Both make this one.
        let common = change();
        let [ours, theirs] = [(); 2].map(|()| {
            let mut changes = vec![common, change(), change(), change()];
            changes.sort_by_key(|it| std::cmp::Reverse(it.0));
            changes.dedup_by_key(|it| it.0);
            changes
        });
        let mut room = Room::new(&format!("|{base}"), &[0, 0]);
        room.world.cut(away);
        let ours = room.change_lines(away, &ours);
        let theirs = room.change_lines(1 - away, &theirs);
        room.return_after(away, "", way);
        if let Some(expected) = merge_file([&ours, &base, &theirs]) {
            assert_eq!(
                (room.text(), room.recovered()),
                (expected, None),
                "seed {seed}: {away} {way:?}"
            );
            clean_count += 1;
        }
    }
    assert!(clean_count > SEED_COUNT / 6, "{clean_count}");
}
