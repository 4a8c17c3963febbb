//! Tools' texts in the row of the status.

use apex_replica::protocol::channel::StatusSegment;

use super::*;

fn row_at(rig: &mut Rig, y: u16) -> String {
    let screen = rig.world.uis[0].app.frame().to_text();
    screen.lines().nth(y.into()).unwrap().into()
}

#[test]
fn the_nearest_segment_is_shown_and_can_be_clicked_until_its_tool_stops() {
    for (layout, y, shown) in [
        ("panes", 23, "[feature/a-very-long-name-of-a-branch +2]"),
        ("columns", 0, "[feature/a-ve…a-branch +2]"),
    ] {
        let mut rig = Rig::new("|");
        rig.world.set("layout", layout);
        let long = "feature/a-very-long-name-of-a-branch +2";
        let all = [("/", "outer"), ("/t/", long), ("/t/a/", "inner")];
        let segments = all.map(|(directory, text)| StatusSegment {
            directory: directory.into(),
            text: text.into(),
            command: "Go there".into(),
        });
        rig.send(ToUi::Segments(rig.tool, segments.into()));
        let row = row_at(&mut rig, y);
        let x = row.find(shown).expect(&row);
        let x = u16::try_from(row[..x].chars().count()).unwrap();
        let kind = MouseKind::Down(Button::First);
        rig.world.update(
            0,
            Event::Input(Input::Mouse(Mouse {
                kind,
                x,
                y,
                is_marked: false,
                is_shifted: false,
            })),
        );
        rig.world.run();
        assert_eq!(rig.commands(), ["Go there"]);
        rig.send(ToUi::ToolStopped(rig.tool));
        assert!(!row_at(&mut rig, y).contains("feature"));
    }
}
