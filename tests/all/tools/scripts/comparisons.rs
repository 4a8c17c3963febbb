//! A tool's comparisons.

use super::*;
use crate::e2e::{screen, wait_end};

const BODY: &str = r"const diff = apex.comparison('+Two', { commands: ['Where'] });
const side = (text) => ({ label: 'fixed', text });
const texts = (text) => ({ before: side('old\n'), after: side(text), path: '/a\tb', line: 2 });
apex.command('Live', '', (call) => {
  diff.show(call, { ...texts(''), after: { label: 'mine', buffer: call.buffer } });
});
apex.command('Fixed', '', (call) => diff.show(call, texts('a\r\nb\r\nc\r\nd')));
apex.command('Change', '', (call) => diff.update(texts(call.args + ' is new')));
apex.command('End', '', () => diff.close());
apex.command('Named', '', (call) => {
  for (const name of call.args.split(' ')) apex.comparison(name).show(call, texts(''));
});
apex.command('Where', '', ({ place }) => {
  apex.status('/', place ? `${place.isBefore} ${place.firstLine}+${place.lineCount}` : 'nowhere');
});
import { changes } from 'apex:tool/comparisons@1.3.0';
apex.command('Hunks', '', (call) => {
  for (const { before, after } of changes('a\nb\r\nc\nd', 'é\n\na\nc\nd\ne')) {
    call.print([before.start, before.end, after.start, after.end].join(' '));
  }
});
apex.bind({ output: '+Two' }, { w: 'Where' });";

fn start() -> Author {
    let author = Author::new("one\ntwo\nthree\n");
    author.write_with("{ cap = 'notify' }", "", BODY);
    author.start("Where");
    author
}

#[test]
fn keys_that_are_typed_ahead_reach_the_comparison() {
    let author = start();
    let path = author.home.files().join("a.txt");
    let mut peer = Peer::follow(&author.home);
    let mut ui = screen(&author.home, &path);
    ui.keys("\x1bxWhere\r");
    ui.wait_for("[nowhere]");
    ui.keys("\x1bxLive\rX");
    wait_end(&mut peer, &path, "one\nXtwo\nthree\n");
    ui.keys("\x1bxFixed\r\x0b.w");
    ui.wait_for("[false 1+0]");
    ui.keys("\x1b[1;2B\x1b[1;2B\x0b.w");
    ui.wait_for("[false 1+2]");
    author.exec("Change this").unwrap();
    ui.wait_for("this is new");
    ui.keys("\x1bxEnd\r");
    peer.wait(|peer| peer.state().comparisons().next().is_none().then_some(()));
    ui.wait_for("Xtwo");
}

#[test]
fn changes_are_numbered_by_lines() {
    assert_eq!(
        start().exec("Hunks").unwrap(),
        "0 0 0 2\n1 2 3 3\n3 4 4 6\n"
    );
}

#[test]
fn the_names_and_the_number_of_comparisons_are_limited() {
    let author = start();
    for (names, error) in [
        ("/a/file", "must start with `+`"),
        ("+Errors", "must not be +Errors"),
        ("+Grants", "reserved"),
        ("+1 +2 +3 +4 +5 +6 +7 +8 +9", "8 comparisons"),
    ] {
        assert_has(
            &author.exec(&format!("Named {names}")).unwrap_err(),
            &[error],
        );
    }
}
