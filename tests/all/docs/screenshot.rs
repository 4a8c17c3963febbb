//! Takes the README's screenshot from the running program.

use std::fs;
use std::path::Path;

use apex_tests::harness::home::program;
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Pty};

use super::check_current;

/// The path appears in the image, so it must be the same on every machine.
const PROJECT: &str = "/tmp/apex-demo";
const SEARCH: &str = "grep -Hn total *.rs";
const SOURCE: &str = r#"use std::io::{self, stdin};

/// Counts the words in a line.
fn count(line: &str) -> usize {
    line.split_whitespace().count()
}

fn main() -> io::Result<()> {
    let mut total = 0;
    for line in stdin().lines() {
        total += count(&line?);
    }
    println!("{total} words");
    Ok(())
}
"#;

fn write_project() {
    let guide = format!(
        "Any text can be run as a command:\n\n{SEARCH}\nrustc main.rs\n\
         Edit X/main/ ,s/total/sum/g\nTerm\n"
    );
    fs::create_dir_all(PROJECT).unwrap();
    for (name, text) in [("main.rs", SOURCE), ("guide", &guide)] {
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
    let apex = program("apex");
    let mut ui = Pty::program(&home, (&apex, &["main.rs"]), (112, 19), |command| {
        command.cwd(PROJECT);
        command.env("COLORTERM", "truecolor");
    });
    ui.wait_for("use std::io");
    ui.wait_gone("being read");
    ui.click(Button::B2, ui.wait_for("Newcol"));
    // Close the new column's empty window.
    let (x, y) = ui.wait_for("□ Del");
    ui.click(Button::B2, (x + 3, y));
    ui.wait_gone("□ Del");
    ui.click(Button::B3, ui.wait_for("guide"));
    ui.wait_for(SEARCH);
    // Close the directory listing.
    ui.click(Button::B2, ui.wait_for("Del Snarf Get"));
    ui.wait_gone("Del Snarf Get");
    ui.sweep(Button::B2, SEARCH);
    ui.wait_for("main.rs:13:");
    let (_, y) = ui.wait_for("█        total +=");
    // The image has a header line, then one line for each row.
    let row = |svg: String| svg.lines().nth(usize::from(y) + 1).map(str::to_owned);
    let unselected = ui.wait("the source", |screen| row(screen.svg()));
    ui.click(Button::B3, ui.wait_for("main.rs:11:"));
    let svg = ui.wait("the line that grep found", |screen| {
        let is_selected = row(screen.svg())? != unselected;
        let is_idle = screen.row(0).ends_with("Exit");
        (is_selected && is_idle).then(|| screen.svg())
    });
    check_current("docs/screenshot.svg", &svg);
}
