//! Edits that were made offline, by the buffer's leader (UI 1) or by another UI.

use super::*;

const LINES: &str = "|one 1\ntwo 2\nthree 3\nfour 4\nfive 5\n";

impl Room {
    /// Lets the other of two UIs edit, and then connects `away` again.
    fn return_after(&mut self, away: usize, keys: &str, away_ms: u64) -> String {
        self.press(1 - away, keys);
        self.world.run();
        self.world.pass(2000);
        self.world.pass(away_ms);
        self.world.connect(away);
        self.finish()
    }
}

#[test]
fn a_conflict_costs_the_leader_only_that_hunk() {
    let away = 1;
    for away_ms in [0, 2 * GRACE_UI_MS] {
        let mut room = Room::new(LINES, &[0, 0]);
        room.world.cut(away);
        room.press(
            away,
            "End a Down End Backspace Down End Left c Down Down End e",
        );
        let text = room.return_after(away, "Down Shift-Down Shift-Down Delete", away_ms);
        assert_eq!(text, "one 1a\nfour 4\nfive 5e\n", "{away} {away_ms}");
        let recovered = room.recovered().unwrap();
        let listed: Vec<_> = recovered.lines().filter(|it| it.starts_with('/')).collect();
        assert_eq!(listed, ["/t/f.rs:2: (a deletion)", "/t/f.rs:3: c"]);
        assert!(room.world.status(away).contains("+Recovered"));
        assert_eq!(room.shown(away), "one 1a\nfour 4\nfive 5e|\n");
        room.press(away, "Ctrl-Z");
        assert_eq!(room.finish(), "one 1\nfour 4\nfive 5\n");
    }
}

#[test]
fn text_that_is_larger_than_a_proposal_is_recovered_whole() {
    let line = "é".repeat(500) + "\n";
    for (away, count) in [(0, 3500), (1, 3500), (1, 9000)] {
        let mut room = Room::new(LINES, &[0, 0]);
        room.world.cut(away);
        room.press(away, "Right before");
        room.input(away, Input::Edit(Edit::Insert(line.repeat(count))));
        room.press(away, "after");
        room.return_after(away, "Shift-Down Delete", 0);
        let recovered = room.recovered().unwrap();
        let lines = recovered.split_inclusive('\n');
        let text: String = lines.filter(|it| !it.contains("(part ")).collect();
        let typed = format!("before{}after", line.repeat(count));
        assert!(text.contains(&typed), "{away} {count}");
    }
}

#[test]
fn undo_keeps_the_text_of_a_ui_whose_attachment_has_expired() {
    let mut room = Room::new(LINES, &[0, 0]);
    for (ui, keys) in [(0, "a"), (1, "Down End b")] {
        room.press(ui, keys);
        room.finish();
    }
    for _ in 0..2 {
        room.world.cut(1);
        room.return_after(1, "", 2 * GRACE_UI_MS);
    }
    for (ui, start) in [(0, "one 1\ntwo 2b\n"), (1, "one 1\ntwo 2\n")] {
        room.press(ui, "Ctrl-Z");
        assert!(room.finish().starts_with(start), "{ui}");
    }
}
