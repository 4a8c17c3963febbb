//! Work in one project does not show in another.

use std::fs;

use apex_core::model::bundled_tools::TOOLS;
use apex_core::model::records::TOOLS_UNLISTED;
use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer, Pty};
use apex_ui_model::{default_keymap, menu_of};

use crate::e2e::EXIT;
use crate::e2e::timeline::sh;

const ESC: &str = "\x1b[27u";
/// Shift-F2, which lets the user type again after a failure.
const RESUME: &str = "\x1b[1;2Q";
/// Ctrl-], which is the menu's key in a terminal, and which [`KEYS`] binds everywhere else.
const MENU: &str = "\x1d";
const KEYS: &str = "[actions]\n'Ctrl-]' = 'menu'";

const REPOSITORIES: &str = "for name in shop blog; do (
        git init -qb $name-branch $name; cd $name
        printf 'of %s\\nsecond line\\n' $name >notes.md; git add .
        git -c user.name=u -c user.email=u@example.org commit -qm Start
        echo changed >>notes.md
    ); done";

const QUIT: &str = "q";
/// It changes the user's own settings, which are meant for every project.
const TOGGLE_VIM_KEYS: &str = ",v";

/// Returns the keys that follow Ctrl-K for each row of the menu, except those two.
fn menu_rows(home: &Home) -> Vec<String> {
    let table = Peer::follow(home).wait(|peer| {
        let is_listed = TOOLS_UNLISTED.get(peer.state().meta()).is_none();
        is_listed.then(|| menu_of(peer.state(), &default_keymap()))
    });
    let keys = table.lines().filter_map(|row| {
        let (keys, _) = row.split_once("-K ")?.1.split_once("</kbd>")?;
        Some(keys.replace(['\\', ' '], "").replace("Space", " "))
    });
    keys.filter(|keys| keys != QUIT && keys != TOGGLE_VIM_KEYS)
        .collect()
}

/// Waits until the UI has handled all keys so far. Returns false if a failure has stopped it.
#[track_caller]
fn settle(ui: &mut Pty, marker: &str) -> bool {
    ui.keys(&format!("{MENU}:{marker}"));
    ui.wait(marker, |screen| {
        let text = screen.text();
        let last_row = text.lines().last()?;
        let is_settled = last_row.contains(marker);
        let is_refused = last_row.contains("resumes typing") && text.contains(marker);
        (is_settled || is_refused).then_some(is_settled)
    })
}

#[test]
fn no_row_of_the_menu_changes_the_screen_of_another_project() {
    let home = Home::new();
    sh(&home, REPOSITORIES);
    let configuration = home.path().join("config/apex");
    fs::create_dir_all(&configuration).unwrap();
    fs::write(configuration.join("keys.toml"), KEYS).unwrap();
    for tool in TOOLS.iter().filter(|tool| tool.name != "syntax") {
        home.add_tool(tool.name);
    }
    let [mut shop, mut blog] = ["shop", "blog"].map(|name| {
        let root = home.files().join(name);
        home.ok(&["trust", text(&root)]);
        let ui = Pty::apex_of(&home, &["notes.md"], |command| command.cwd(&root));
        ui.wait_for(&format!("{name}-branch"));
        ui
    });
    blog.wait_for("+  3 changed");
    let before = blog.text();
    let notes = home.files().join("shop/notes.md");
    let rows = menu_rows(&home);
    assert!(rows.len() > 200);

    for (number, keys) in rows.iter().enumerate() {
        shop.keys(&format!("{MENU}{keys}{ESC}{ESC}"));
        settle(&mut shop, &format!("ran {number}."));
        shop.keys(&format!("{RESUME}{ESC}{MENU}:New {}\r", text(&notes)));
        assert!(settle(&mut shop, &format!("back {number}.")), "{keys}");
        shop.keys(ESC);
        assert_eq!(blog.text(), before, "Ctrl-K {keys}");
    }
    shop.keys(&format!("{MENU}{QUIT}{EXIT}"));
    shop.end();

    // Its own key comes after everything that the other project could have sent it.
    assert_eq!(blog.text(), before);
    blog.keys("still ");
    blog.wait_for("still of blog");
}
