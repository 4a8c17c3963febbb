//! Copying and pasting blocks.

use super::*;

#[test]
fn a_block_is_pasted_as_a_block() {
    for (before, keys, after) in [
        (
            "|ab\ncd\nef\n",
            "Ctrl-C Esc Ctrl-Home End Ctrl-V",
            "aba\ncdc\nefe|\n",
        ),
        (
            "|ab\ncd\nef\n",
            "Ctrl-C Esc End Ctrl-V",
            "ab\ncd\nefa\n  c\n  e|\n",
        ),
        (
            "|ab\ncd\nef\n",
            "Ctrl-C Ctrl-End Ctrl-V",
            "ab\ncd\nef\na\nc\ne|",
        ),
        ("a|b\n\nef\n", "Ctrl-X Ctrl-V", "ab\n\nef|\n"),
        ("a|b\n\nef\n", "Ctrl-X Ctrl-Home Ctrl-V", "ba\n\nf|e\n"),
    ] {
        let mut world = World::new(80, 24);
        let view = ViewId::Body(world.open("/t/f", before));
        world.keys("Ctrl-Alt-Shift-Right Ctrl-Alt-Shift-Down Ctrl-Alt-Shift-Down");
        world.keys(keys);
        assert_eq!(world.shown(0, view), after, "{keys}");
    }
}
