//! Takes the guide's screenshot from the running program, with rust-analyzer.

use std::fs;
use std::path::Path;

use apex_tests::harness::home::program;
use apex_tests::harness::{Home, Pty, servers};

use super::check_current;

/// The path appears in the image, so it must be the same on every machine.
const PROJECT: &str = "/tmp/apex-demo";
const MAIN: &str = r#"mod count;

use std::io::{self, stdin};

/// Prints the number of words on standard input.
fn main() -> io::Result<()> {
    let limit: usize = true;
    let mut total = 0;
    for line in stdin().lines().take(limit) {
        total += count::words(&line?);
    }
    println!("{total} words");
    Ok(())
}
"#;
const COUNT: &str = "/// Counts the characters in a line, including spaces.
pub fn characters(line: &str) -> usize { line.chars().count() }
pub fn sentences(line: &str) -> usize { line.matches('.').count() }
pub fn words(line: &str) -> usize { line.split_whitespace().count() }
";

fn write_project() {
    fs::create_dir_all(PROJECT).unwrap();
    for (name, text) in [
        ("main.rs", MAIN),
        ("count.rs", COUNT),
        ("Cargo.toml", servers::CARGO_TOML),
    ] {
        let path = Path::new(PROJECT).join(name);
        // Another test run may own the file or have it open.
        if fs::read_to_string(&path).unwrap_or_default() != text {
            fs::write(path, text).unwrap();
        }
    }
}

#[test]
fn the_screenshot_is_current() {
    write_project();
    let home = Home::new();
    // Term search would add expressions to the menu that vary between versions of the server.
    servers::configure(
        &home,
        &(servers::config() + "completion.termSearch.enable = false"),
    );
    // These arrive at their own pace.
    let settings = "highlight-symbol = 'off'\n";
    fs::write(home.path().join("config/apex/settings.toml"), settings).unwrap();
    home.ok(&["trust", PROJECT]);
    home.add_tool("syntax");
    home.add_tool("lsp");
    let apex = program("apex");
    let mut ui = Pty::program(&home, (&apex, &["main.rs:10:25"]), (112, 20), |command| {
        command.cwd(PROJECT);
        command.env("COLORTERM", "truecolor");
        for (name, value) in servers::environment() {
            command.env(name, value);
        }
    });
    ui.wait_for("expected usize, found bool");
    ui.keys("\0");
    ui.wait_for("Counts the characters");
    let svg = ui.wait("colours, and no progress in the tag", |screen| {
        let is_coloured = screen.colour_of("mod")? != screen.colour_of("count;")?;
        (is_coloured && !screen.row(1).contains('[')).then(|| screen.svg())
    });
    check_current("docs/screenshot.svg", &svg);
}
