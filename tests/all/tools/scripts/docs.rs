//! The examples of one-file tools in the manual.

use super::*;

#[test]
fn the_examples_in_the_manual_work_by_keyboard() {
    let page = crate::docs::read("docs/one-file-tools.md");
    let blocks = page.split("```js\n").skip(1);
    let blocks = blocks.filter_map(|rest| Some(rest.split_once("```")?.0));
    let source: String = blocks.filter(|block| block.contains("apex.")).collect();
    let author = Author::new("🦀 fixme");
    fs::write(&author.script, source).unwrap();
    author.start("BufferClose");
    let mut ui = Pty::apex(&author.home, &[text(&author.home.files().join("a.txt"))]);
    ui.wait_for("fixme");
    ui.keys("\x1b[H\x1b[1;2F\x1b[19~Upper\r");
    ui.wait_for("unfinished");
    ui.keys("\x1b[19~Insert\r");
    ui.wait_for("via t");
    ui.keys("Zoë\r");
    ui.wait_for("Goodbye");
    ui.keys("bye\r");
    ui.wait_for("Goodbye, Zoë!");
    ui.keys("\x1b[19~BufferList\r");
    let panel = |peer: &Peer| {
        peer.buffer(Path::new("+buffers"))
            .map(|it| it.1.text().to_string())
    };
    let mut peer = Peer::follow(&author.home);
    peer.wait(|peer| panel(peer).filter(|rows| rows.contains("a.txt")));
    ui.keys("q");
    peer.wait(|peer| panel(peer).is_none().then_some(()));
}
