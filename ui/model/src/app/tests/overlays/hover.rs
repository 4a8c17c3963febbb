//! The popup under the resting pointer.

use apex_replica::model::decoration::{self, Kind, Layer, LayerId, Severity};
use apex_replica::protocol::overlay::{HoverAnswer, HoverRequest};

use super::*;

const SOURCE: &str = "\n\n\n\n\n\t世界 first.second\n";
const LONG_MS: u64 = 1000;

impl Rig {
    fn with_hovers() -> Self {
        let mut rig = Self::new(SOURCE);
        rig.set("tool.ui1.provides-hovers", "on");
        rig
    }

    fn move_to(&mut self, (x, y): (u16, u16)) {
        let report = MouseReport {
            x,
            y,
            ..MouseReport::default()
        };
        let now = self.world.now;
        self.world.uis[0]
            .app
            .update(now, Event::Mouse(report, None));
    }

    fn point_at(&mut self, text: &str) {
        self.move_to(self.world.find(0, text));
    }

    /// Lets the pointer rest, and returns the requests since the last call.
    fn rest(&mut self) -> Vec<HoverRequest> {
        self.world.pass(LONG_MS);
        let sent = std::mem::take(&mut self.world.uis[0].requests);
        let hover = |(_, request)| match request {
            Request::Tool(ToolRequest::Message(ToTool::Overlay(
                _,
                overlay::Event::Hover(request),
            ))) => Some(request),
            _ => None,
        };
        sent.into_iter().filter_map(hover).collect()
    }

    fn describe(&mut self, request: HoverRequest, at: Span, text: &str) {
        self.send(Update::Hover(HoverAnswer {
            request: request.id,
            at,
            text: text.into(),
            code: Vec::new(),
        }));
    }

    fn show_hover(&mut self, at: Span) {
        self.point_at("first");
        let request = self.rest()[0];
        self.describe(request, at, "a number");
        assert!(self.shows("a number"));
    }
}

#[test]
fn only_the_character_on_which_the_pointer_rests_is_asked_about() {
    let mut rig = Rig::with_hovers();
    rig.point_at("second");
    rig.point_at("irst");
    let positions = Vec::from_iter(rig.rest().iter().map(|request| request.position));
    assert_eq!(positions, [10]);

    let (x, y) = rig.world.find(0, "second");
    for empty in [(x + 6, y), (x + 20, y), (x, y + 3), (x, y - 1), (0, 0)] {
        rig.move_to(empty);
        assert_eq!(rig.rest(), [], "{empty:?}");
    }
}

#[test]
fn the_popup_stays_within_its_word_or_the_span_of_its_answer() {
    for (at, is_kept) in [(Span::at(0), false), (Span::new(9, 21), true)] {
        let mut rig = Rig::with_hovers();
        rig.show_hover(at);
        rig.point_at("rst");
        assert!(rig.shows("a number"));

        rig.point_at("second");
        assert_eq!(rig.shows("a number"), is_kept);
        assert_eq!(rig.world.uis[0].app.take_stale(), !is_kept);
    }
}

#[test]
fn a_key_closes_the_popup_and_does_what_it_always_does() {
    let mut rig = Rig::with_hovers();
    rig.show_hover(Span::at(0));
    assert_eq!(rig.act("type x"), format!("x|{SOURCE}"));
    assert!(!rig.shows("a number"));
    assert_eq!(rig.rest(), []);
}

#[test]
fn the_command_hover_asks_the_other_tools_about_the_word_at_the_cursor() {
    let mut rig = Rig::with_hovers();
    rig.world.keys("Ctrl-End Left");
    let app = &mut rig.world.uis[0].app;
    let other = SERVER;
    (app.router.overlays.assist).on_call(&mut app.ws, other, "Hover");
    let request = rig.rest()[0];
    assert_eq!(request.position, 20);

    rig.popup("its documentation", false);
    rig.describe(request, Span::at(0), "a number");
    assert!(rig.shows("a number") && rig.shows("its documentation"));
    rig.world.keys("Esc");
    assert!(!rig.shows("a number") && !rig.shows("its documentation"));
}

#[test]
fn a_late_answer_is_not_shown_for_other_text() {
    let mut rig = Rig::with_hovers();
    rig.point_at("first");
    let old = rig.rest()[0];
    rig.point_at("second");
    rig.rest();

    rig.describe(old, Span::at(0), "a number");
    assert!(!rig.shows("a number"));
}

#[test]
fn an_edit_from_elsewhere_closes_the_popup() {
    let mut rig = Rig::with_hovers();
    rig.point_at("first");
    let request = rig.rest()[0];
    rig.describe(request, Span::at(0), "a number");

    rig.world.propose(vec![Change::Edit {
        buffer: request.buffer,
        base: request.version,
        splices: vec![Splice::new(Span::at(0), "\n")],
    }]);
    assert!(!rig.shows("a number"));
}

#[test]
fn a_diagnostic_needs_no_provider_and_the_setting_turns_it_off() {
    let mut rig = Rig::new(SOURCE);
    let ws = &mut rig.world.uis[0].app.ws;
    let (buffer, shown, _) = ws.text(ViewId::Body(rig.window)).unwrap();
    let item = decoration::Item {
        at: Span::new(9, 14),
        kind: Kind::Diagnostic(Severity::Error),
        style: 0,
        text: "undefined\ndid you mean fist?".into(),
    };
    let layer = Layer::new(shown.version(), vec![String::new()], vec![item]);
    let id = LayerId {
        buffer,
        tool: ws.node().attachment(),
        name: "lint".into(),
    };
    ws.decorations.set(id, Some(layer));

    for (setting, place, is_shown) in [
        ("on", "first", true),
        ("on", ".second", false),
        ("off", "first", false),
    ] {
        rig.set("hover", setting);
        rig.point_at(place);
        assert_eq!(rig.rest(), []);
        assert_eq!(rig.shows("did you mean fist?"), is_shown, "{place}");
    }
}
