//! A user who is not root installs apex outside the checkout, with nothing prepared, and uses it.

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;

use apex_tests::harness::home::{target, text};
use apex_tests::harness::is_left_to_long;

use crate::install::{NAME, xtask};
use crate::user::User;
use crate::{bundled_files, command, files_in, root, succeed};

const SOURCE: &str = "// remark\nfn area() {}\n";

#[test]
fn the_archive_gives_an_editor_with_its_tools_and_its_page() {
    if is_left_to_long("install") {
        return;
    }
    let user = User::before_installing(".local/bin/apex");
    let page = std::env::var_os("APEX_WEB_ASSETS").map_or(target().join("web"), Into::into);
    succeed(xtask("dist", "--out", &user.home.files()).env("APEX_WEB_ASSETS", &page));
    fs::remove_dir_all(user.home.files().join(NAME)).unwrap();
    user.shell("sha256sum -c apex-*.sha256; tar xf apex-*.tar.gz; apex-*/install.sh; rm -r apex-*");
    edit_and_run_the_readmes_tool(&user);

    let started = user.run(&["web", "start", "--no-open"]);
    let (_, link) = started.split_once("http://").unwrap();
    let (host, _) = link.split_once('/').unwrap();
    let files = ["apex.wasm", "licences.txt", "main.js", "worker.js"];
    let index = get(host, "");
    let responses = files.map(|file| get(host, file));
    user.run(&["web", "stop"]);
    assert!(String::from_utf8(index).unwrap().contains("main.js"));
    for (file, response) in files.iter().zip(responses) {
        let built = fs::read(page.join(file)).unwrap();
        assert!(response.ends_with(&built), "{file}");
    }
}

#[test]
fn cargo_install_from_git_gives_an_editor_that_builds_its_tools() {
    if is_left_to_long("install") {
        return;
    }
    let user = User::before_installing(".cargo/bin/apex");
    // The user may be unable to read the checkout or the compiler, and so gets copies.
    let copy = r#"mkdir "$0/repository"
        git ls-files -z --cached --others --exclude-standard |
            tar --null --ignore-failed-read -cT - | tar -xC "$0/repository"
        mkdir "$0/rust"
        cd "$(rustc --print sysroot)"
        cp -R bin lib "$0/rust""#;
    succeed(
        command("sh")
            .args(["-ec", copy, text(user.home.path())])
            .current_dir(root()),
    );
    user.shell(
        r#"cd ~/repository
        git init -q
        git add --force .
        git -c user.name=test -c user.email=test@example.org commit -qm Copy
        cd
        unset CARGO CARGO_HOME CARGO_TARGET_DIR
        PATH=~/rust/bin:$PATH
        cargo install --locked --git "file://$PWD/repository" apex-host apex-ui
        rm -rf repository .cargo/git
        .cargo/bin/apex tool install --bundled"#,
    );
    let plugins = user.home.path().join(".cargo/lib/apex/plugins");
    assert_eq!(files_in(&plugins), bundled_files());
    edit_and_run_the_readmes_tool(&user);
}

fn edit_and_run_the_readmes_tool(user: &User) {
    let file = user.home.file("a.rs", SOURCE.as_bytes());
    user.home.file("upper.js", readmes_tool().as_bytes());
    user.own_files();
    user.run(&["tool", "install", "./upper.js"]);
    let mut ui = user.open(&file);
    ui.wait("a comment in another colour than a name", |screen| {
        (screen.colour_of("remark")? != screen.colour_of("area")?).then_some(())
    });

    user.run(&["tool", "grant", "upper"]);
    user.wait_attached("upper.js");
    user.run(&["notify", "ready now"]);
    ui.wait_for("ready now");

    let (shift_home, command_line) = ("\x1b[1;2H", "\x0b:");
    ui.keys(&format!("hello{shift_home}{command_line}Upper\r"));
    ui.wait_for("HELLO");
    ui.keys("\x13");
    User::wait_saved(&ui, &file, &format!("HELLO{SOURCE}"));
}

fn readmes_tool() -> String {
    let readme = fs::read_to_string(root().join("README.md")).unwrap();
    let (_, rest) = readme.split_once("/upper.js\n").unwrap();
    rest.split_once("```").unwrap().0.into()
}

fn get(host: &str, file: &str) -> Vec<u8> {
    let mut stream = TcpStream::connect(host).unwrap();
    let request = format!("GET /{file} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).unwrap();
    let mut response = Vec::new();
    stream.read_to_end(&mut response).unwrap();
    response
}
