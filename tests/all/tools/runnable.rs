//! A repository whose daemon and UIs can find some test runners and debug adapters.

use std::fs;

use apex_tests::harness::home::{Daemon, text};
use apex_tests::harness::{Editor, Home, Proxy, Pty, running};

/// Commits the files, and opens the first with a tool.
pub(super) fn open(tool: &str, programs: &[&str], files: &[(&str, &str)]) -> (Editor, Daemon) {
    let home = Home::new();
    for (name, text) in files {
        fs::create_dir_all(home.files().join(name).parent().unwrap()).unwrap();
        home.file(name, text.as_bytes());
    }
    home.commit_files();
    let daemon = home.daemon_of(|it| {
        it.envs(running::environment(programs));
    });
    let path = home.files().join(files[0].0);
    let mut editor = Editor::open(home, tool, &path);
    attach(&mut editor, programs, None);
    (editor, daemon)
}

/// Writes a tool's configuration file.
pub(super) fn configure(home: &Home, tool: &str, text: &str) {
    let directory = home.path().join("config/apex/tools");
    fs::create_dir_all(&directory).unwrap();
    fs::write(directory.join(format!("{tool}.toml")), text).unwrap();
}

/// Starts a UI that gets the keys from now on, and returns the old one.
pub(super) fn attach(editor: &mut Editor, programs: &[&str], proxy: Option<&Proxy>) -> Pty {
    let ui = Pty::apex_of(&editor.home, &[text(&editor.path)], |ui| {
        for (name, value) in running::environment(programs) {
            ui.env(name, value);
        }
        if let Some(proxy) = proxy {
            ui.env("APEX_RUNTIME_DIR", proxy.runtime());
        }
    });
    let name = editor.path.file_name().unwrap();
    ui.wait_tag(&name.display().to_string());
    let old = std::mem::replace(&mut editor.ui, ui);
    editor.sync();
    old
}
