//! What new output does to a view that the user has scrolled.

use super::*;

#[test]
fn a_file_that_is_scrolled_to_its_end_follows_without_the_cursor() {
    for keys in ["standard", "vim"] {
        let mut world = World::new(80, 24);
        world.set("keys", keys);
        let mut text = "line\n".repeat(50);
        world.open("/t/f", &format!("|{text}"));
        for (rows, last, follows) in [
            (30, "first", true),
            (0, "second", true),
            (-5, "third", false),
        ] {
            world.act(0, &format!("wheel {rows} @20,10"));
            text += &format!("{}{last}\n", "more\n".repeat(30));
            world.reload(&text);
            assert_eq!(world.screen_has(last), follows, "{keys} {last}");
        }
    }
}

#[test]
fn output_moves_neither_a_scrolled_file_nor_a_scrolled_panel() {
    let mut world = World::new(80, 24);
    let file = ViewId::Body(world.open("/t/f", &format!("|{}", "line\n".repeat(90))));
    let print = |world: &mut World, last: &str| {
        let text = format!("{}{last}\n", "more\n".repeat(30));
        world.propose(vec![Change::Append {
            name: "/t/+Errors".into(),
            text,
        }]);
        world.screen_has(last)
    };
    world.act(0, "wheel 40 @20,5");
    assert!(print(&mut world, "first"));
    assert_eq!(world.uis[0].app.ws.text(file).unwrap().2.origin, 200);
    world.act(0, "wheel -5 @20,22");
    assert!(!print(&mut world, "second"));
    // A line of progress can get shorter.
    let state = world.authority.node().state();
    let buffer = state.buffer_named("/t/+Errors").unwrap();
    let output = state.buffer(buffer).unwrap();
    let base = output.version();
    let end = output.text().len();
    let splices = vec![Splice::new(Span::new(end - 3, end - 1), "")];
    world.propose(vec![Change::Edit {
        buffer,
        base,
        splices,
    }]);
    assert!(!world.screen_has("seco"));
    world.act(0, "wheel 36 @20,22");
    assert!(print(&mut world, "third"));
}
