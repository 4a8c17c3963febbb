//! A command that finishes later still acts for the UI that ran it.

use apex_tests::harness::Peer;

use super::Author;
use crate::e2e::{screen, wait_end};

/// `Later NAME` opens a file, once `Release NAME` has run.
const BODY: &str = "const released = new Set();
apex.command('Release', '', (call) => { released.add(call.args); });
apex.command('Later', '', async (call) => {
  const name = call.args;
  apex.notify('waiting for ' + name);
  while (!released.has(name)) await new Promise((go) => setTimeout(go, 20));
  await apex.open(call.buffer.directory + '/' + name);
});";

#[test]
fn commands_that_finish_out_of_order_each_reach_their_own_ui() {
    let author = Author::new("");
    let home = &author.home;
    author.write_with(
        r#"{ cap = "file.open", scope = "*" }, { cap = "notify" }"#,
        "",
        BODY,
    );
    author.start("Later");
    let names = ["first", "second", "third"];
    let mut uis = names.map(|_| screen(home, &home.files().join("a.txt")));
    for (ui, name) in uis.iter_mut().zip(names) {
        home.file(name, format!("text of {name}").as_bytes());
        ui.keys(&format!("\x1bxLater {name}\r"));
        ui.wait_for(&format!("waiting for {name}"));
    }
    for index in [1, 0, 2] {
        author.exec(&format!("Release {}", names[index])).unwrap();
        uis[index].wait_for(&format!("text of {}", names[index]));
    }
    let mut peer = Peer::follow(home);
    for (ui, name) in uis.iter_mut().zip(names) {
        ui.keys(name);
        wait_end(
            &mut peer,
            &home.files().join(name),
            &format!("{name}text of {name}"),
        );
    }
}

#[test]
fn a_tools_program_acts_for_the_ui_that_ran_the_command() {
    let author = Author::new("");
    let home = &author.home;
    let apex = home.command(&["open"]).get_program().display().to_string();
    let directory = home.files().display().to_string();
    let program = format!("cd {directory}; until rm go; do sleep 0.05; done; {apex} open c.txt");
    let body = format!(
        "apex.command('Later', '', async () => {{
           apex.notify('started');
           await apex.run(['sh'], {{ input: '{program}' }});
         }});"
    );
    let wants = "{ cap = 'process.run', scope = 'sh', directory = '/' }, { cap = 'notify' }";
    author.write_with(wants, "", &body);
    author.start("Later");
    let opened = home.file("c.txt", b"third file");
    let mut asker = screen(home, &home.files().join("a.txt"));
    asker.keys("\x1bxLater\r");
    asker.wait_for(": started");
    let other = home.file("b.txt", b"");
    let mut typist = screen(home, &other);
    let mut peer = Peer::follow(home);
    typist.keys("one");
    wait_end(&mut peer, &other, "one");
    home.file("go", b"");
    asker.wait_for("third file");
    asker.keys("the ");
    typist.keys(" two");
    wait_end(&mut peer, &opened, "the third file");
    wait_end(&mut peer, &other, "one two");
}
