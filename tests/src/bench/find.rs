//! Listing and searching a project with `find`, beside ripgrep.
//!
//! Both are timed from starting a process to reading all of its output, which must be the same.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use super::BenchError;
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use crate::harness::{Home, Peer};

const SOURCE: &str = include_str!("../../cases/source/rope.rs.txt");

/// Lists `file_count` files and searches `len` bytes.
///
/// # Errors
/// `rg` is missing, or the outputs differ.
pub fn run(rounds: usize, file_count: usize, len: usize) -> Result<Table, BenchError> {
    let mut table = Table::new(
        "find: milliseconds, with a warm cache",
        &["work", "apex", "rg", "apex / rg"],
    );
    let listed = Project::new(file_count, "")?;
    table.row(listed.compare(
        &format!("list {file_count} files"),
        "Files",
        "--files",
        rounds,
    )?);
    drop(listed);
    let searched = Project::new(len.div_ceil(SOURCE.len()), SOURCE)?;
    for pattern in ["pub struct Rope", r"fn try_\w+_off"] {
        let title = format!("search {} MB for `{pattern}`", len / 1_000_000);
        table.row(searched.compare(&title, &format!("Grep {pattern}"), pattern, rounds)?);
    }
    table.remark("goal: within 1.5x of rg");
    Ok(table)
}

struct Project {
    home: Home,
    window: String,
}

impl Project {
    fn new(file_count: usize, contents: &str) -> Result<Self, BenchError> {
        let home = Home::new();
        write_project(&home, file_count, contents)?;
        let path = home.file(".gitignore", b"/target\n*.o\n");
        home.ok(&["open", ".gitignore"]);
        home.add_tool("find");
        let window = Peer::follow(&home).wait(|peer| {
            peer.state().meta().tool_of("Apply")?;
            peer.state().windows_of(peer.buffer(&path)?.0).next()
        });
        // Otherwise the journal's syncs would wait for the files written above.
        rustix::fs::sync();
        Ok(Self {
            home,
            window: window.to_string(),
        })
    }

    fn compare(
        &self,
        title: &str,
        command: &str,
        rg_argument: &str,
        rounds: usize,
    ) -> Result<[String; 4], BenchError> {
        let (mut apex, mut rg) = (Samples::default(), Samples::default());
        for _ in 0..rounds {
            let found = measure(
                self.home
                    .command(&["window", "-w", &self.window, "exec", command]),
                &mut apex,
            )?;
            let expected = measure(
                self.home.program(
                    Path::new("rg"),
                    &["--no-config", "--hidden", "-Sn", rg_argument],
                ),
                &mut rg,
            )?;
            if found != expected || found.is_empty() {
                return Err(BenchError::Wrong(format!(
                    "`{command}` printed {} lines, which differ from rg's {}",
                    found.len(),
                    expected.len()
                )));
            }
        }
        let (apex, rg) = (apex.median(), rg.median());
        Ok([title.into(), figure(apex), figure(rg), ratio(apex, rg)])
    }
}

/// Writes a repository's files, 20 to a directory and 1,000 to a directory of those.
pub(super) fn write_project(
    home: &Home,
    file_count: usize,
    contents: &str,
) -> Result<(), BenchError> {
    let directories = (0..file_count.div_ceil(20)).map(|index| format!("{}/{index}", index / 50));
    for name in directories.chain([".git".into()]) {
        fs::create_dir_all(home.files().join(&name))
            .map_err(|error| BenchError::Read(name.into(), error))?;
    }
    for index in 0..file_count {
        home.file(
            &format!("{}/{}/{index}.rs", index / 1000, index / 20),
            contents.as_bytes(),
        );
    }
    Ok(())
}

/// Times a command and returns its sorted lines.
fn measure(mut command: Command, samples: &mut Samples) -> Result<Vec<String>, BenchError> {
    let start = now();
    let output = command.stdin(Stdio::null()).output();
    samples.push(start.elapsed().as_secs_f64() * 1e3);
    let output = output.map_err(|error| BenchError::Read(command.get_program().into(), error))?;
    let mut lines: Vec<_> = String::from_utf8_lossy(&output.stdout)
        .lines()
        .map(String::from)
        .collect();
    lines.sort();
    Ok(lines)
}
