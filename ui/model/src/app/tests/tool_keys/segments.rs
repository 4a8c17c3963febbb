//! Tools' texts in the top row.

use apex_core::protocol::v2::extension::channel::StatusSegment;

use super::*;

fn top_row(rig: &mut Rig) -> String {
    let screen = rig.world.uis[0].app.frame().to_text();
    screen.lines().next().unwrap().into()
}

#[test]
fn the_nearest_segment_is_shown_and_can_be_clicked_until_its_tool_stops() {
    for layout in ["panes", "columns"] {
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
        let row = top_row(&mut rig);
        let x = row.find("[feature/a-ve…a-branch +2]").expect(&row);
        let x = u16::try_from(row[..x].chars().count()).unwrap();
        let kind = MouseKind::Down(Button::First);
        rig.world.update(
            0,
            Event::Input(Input::Mouse(Mouse {
                kind,
                x,
                y: 0,
                is_marked: false,
                is_shifted: false,
            })),
        );
        rig.world.run();
        assert_eq!(rig.commands(), ["Go there"]);
        rig.send(ToUi::ToolStopped(rig.tool));
        assert!(!top_row(&mut rig).contains("feature"));
    }
}
