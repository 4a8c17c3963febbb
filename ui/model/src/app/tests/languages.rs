//! Languages that the user defines, and settings for one language.

use super::*;

#[test]
fn settings_change_how_a_language_is_edited() {
    let mine = "language.Mine.extensions=x language.mine.like=css";
    for (settings, name, script, expected) in [
        (mine, "f.x", "type ab\nkey Left\nkey Ctrl-/", "/* a|b */"),
        (mine, "f.X", "key Tab", "  |"),
        (
            "language.css.comment=//",
            "f.css",
            "type a\nkey Ctrl-/",
            "// a|",
        ),
        (
            "language.lua.files=f.*",
            "f.py",
            "type a\nkey Ctrl-/",
            "-- a|",
        ),
        (
            "language.a.like=b language.b.like=a language.a.files=f",
            "f",
            "key Tab",
            "    |",
        ),
        ("indent=yes", "f", "key Tab\ntype a\nkey Enter", "\ta\n\t|"),
        ("indent.unit=3", "f.js", "key Tab", "   |"),
        ("indent.unit=3", "f.go", "key Tab", "\t|"),
        ("language.go.indent.unit=3", "f.go", "key Tab", "   |"),
        ("language.python.pairs=off", "f.py", "type (", "(|"),
        ("language.python.pairs=off", "f.rs", "type (", "(|)"),
        (
            "",
            "f",
            "type a\nkey F8\ntype Language PY\\n\nkey Ctrl-/",
            "# a|",
        ),
    ] {
        let mut world = World::new(80, 24);
        for (key, value) in settings.split(' ').filter_map(|it| it.split_once('=')) {
            world.set(key, value);
        }
        let view = ViewId::Body(world.open(&format!("/t/{name}"), "|"));
        world.act(0, script);
        assert_eq!(world.shown(0, view), expected, "{settings} {name}");
    }
}

#[test]
fn a_language_is_shown_in_its_own_way_at_once() {
    let mut world = World::new(40, 12);
    let text = format!("|\tstart {}end", "word ".repeat(10));
    world.open("/t/f.md", &text);
    let screen = |world: &World| world.uis[0].app.grid().to_text();
    let column = |world: &World| world.find(0, "start").0;
    let before = column(&world);
    world.set("language.markdown.tab", "8");
    assert_eq!(column(&world), before + 4);
    world.set("language.python.wrap", "off");
    assert!(screen(&world).contains("end"));
    world.set("language.markdown.wrap", "off");
    assert!(!screen(&world).contains("end"));
    world.keys("Alt-H z");
    assert!(screen(&world).contains("end"));
    assert!(
        !world
            .authority
            .node()
            .state()
            .meta()
            .settings
            .contains_key("wrap")
    );
}
