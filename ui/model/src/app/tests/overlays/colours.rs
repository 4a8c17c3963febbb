//! Colours in previews and popups.

use apex_replica::protocol::highlight::{Source, StyledSpan};

use super::*;

impl Rig {
    fn with_highlighter() -> Self {
        let mut rig = Self::new("|");
        rig.set("tool.ui1.provides-highlighting", "on");
        rig
    }

    fn highlight_requests(&mut self) -> Vec<(u64, Source)> {
        let sent = std::mem::take(&mut self.world.uis[0].requests).into_iter();
        let request = |(_, request)| match request {
            Request::Tool(ToolRequest::Message(ToTool::Overlay(
                _,
                overlay::Event::Highlight(id, source),
            ))) => Some((id, source)),
            _ => None,
        };
        sent.filter_map(request).collect()
    }

    /// Returns the characters on the screen that have the style `keyword`.
    fn keywords(&self) -> String {
        let grid = self.world.uis[0].app.grid();
        let (text, mut found) = (grid.to_text(), String::new());
        for (y, line) in (0..).zip(text.lines()) {
            for (cell, c) in grid.row(y).iter().zip(line.chars()) {
                let names = grid.looks.names(cell.role.look);
                found.extend(names.contains(&"keyword".into()).then_some(c));
            }
        }
        found
    }

    fn pick(&mut self, places: &[(&str, u32)]) {
        self.set("command.Files", "ui1: lists files");
        self.act("key Ctrl-P");
        self.send(Update::Picker(1, overlay::Picker::default()));
        let item = |&(path, line): &(&str, u32)| Item {
            label: path.into(),
            detail: String::new(),
            location: Some(Location {
                line,
                ..Location::default()
            }),
        };
        self.send(Update::Items {
            id: 1,
            generation: 0,
            items: places.iter().map(item).collect(),
            is_done: true,
        });
    }
}

fn keyword(q0: u64, q1: u64) -> Vec<StyledSpan> {
    vec![(Span::new(q0, q1), "keyword".into())]
}

#[test]
fn a_preview_is_shown_at_once_and_takes_only_its_own_colours() {
    let mut rig = Rig::with_highlighter();
    rig.world.open("/t/b.rs", "\u{feff}use a;\né let\n|");
    rig.world.open("/t/c.rs", "mod c;\n|");
    rig.pick(&[("/t/b.rs", 1), ("/t/b.rs", 2), ("/t/c.rs", 1)]);
    assert!(rig.shows("1 use a;") && rig.keywords().is_empty());
    let (id, source) = rig.highlight_requests().remove(0);
    let (path, skip) = ("/t/b.rs".into(), 0);
    assert_eq!(source, Source::File { path, skip });
    let answer = Update::Highlighted(id, vec![keyword(0, 3), keyword(2, 5)]);
    rig.send(answer.clone());
    assert_eq!(rig.keywords(), "uselet");
    rig.act("key Down");
    assert_eq!(rig.keywords(), "uselet");
    assert_eq!(rig.highlight_requests(), []);
    rig.act("key Down");
    rig.send(answer);
    assert!(rig.shows("1 mod c;") && rig.keywords().is_empty());
}

#[test]
fn nothing_is_asked_without_a_highlighter_or_for_a_private_file() {
    let mut rig = Rig::new("|");
    rig.pick(&[("/t/a.txt", 1)]);
    assert_eq!(rig.highlight_requests(), []);
    let mut rig = Rig::with_highlighter();
    rig.pick(&[("/tmp/pass.1/a.rs", 1)]);
    assert!(rig.shows("the file is private"));
    assert_eq!(rig.highlight_requests(), []);
}

#[test]
fn a_wrapped_popup_has_colours_in_its_code_and_keeps_them_when_it_returns() {
    let mut rig = Rig::with_highlighter();
    let text = format!("{}\né fn", "word ".repeat(20));
    let code = vec![(Span::new(101, u64::MAX), "rust".into())];
    rig.popup(&text, false);
    rig.send(Update::PopupCode(9, code.clone()));
    assert_eq!(rig.highlight_requests(), []);
    rig.send(Update::PopupCode(2, code.clone()));
    let (id, source) = rig.highlight_requests().remove(0);
    assert_eq!(source, Source::Code(vec![("rust".into(), "é fn".into())]));
    rig.send(Update::Highlighted(id, vec![keyword(2, 4)]));
    assert_eq!(rig.keywords(), "fn");
    rig.popup("another text", false);
    assert_eq!(rig.keywords(), "");
    rig.popup(&text, true);
    rig.send(Update::PopupCode(2, code));
    assert_eq!(rig.keywords(), "fn");
    assert_eq!(rig.highlight_requests(), []);
}

#[test]
fn documentation_has_colours_below_any_detail() {
    for detail in ["", "détail"] {
        let mut rig = Rig::with_highlighter();
        rig.world.open("/t/b.rs", "|");
        rig.act("type fu");
        let item = Completion {
            detail: detail.into(),
            documentation: " let a".into(),
            ..snippet("function")
        };
        let request = rig.offer(item).id;
        rig.act("key Ctrl-N");
        rig.send(Update::DocumentationCode {
            request,
            index: 0,
            code: vec![(Span::new(1, 6), String::new())],
        });
        let (id, source) = rig.highlight_requests().remove(0);
        assert_eq!(source, Source::Code(vec![("rust".into(), "let a".into())]));
        rig.send(Update::Highlighted(id, vec![keyword(0, 3)]));
        assert_eq!(rig.keywords(), "let");
    }
}
