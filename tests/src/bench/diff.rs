//! The growth of the time that the `git` tool's `Diff` takes, beside `git diff`.

use std::path::Path;
use std::process::Command;

use rand::SeedableRng as _;
use rand::rngs::StdRng;
use rand::seq::SliceRandom as _;

use super::BenchError;
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use crate::harness::{Ended, Home, Peer};

/// Makes the changed version of a file whose lines are numbers.
type Change = fn(Vec<usize>) -> Vec<usize>;

const CHANGES: [(&str, Change); 4] = [
    ("every tenth line changed", |lines| {
        let change = |line: usize| if line.is_multiple_of(10) { 0 } else { line };
        lines.into_iter().map(change).collect()
    }),
    ("a line added after every third", |lines| {
        let parts: Vec<_> = lines.chunks(3).collect();
        parts.join(&0)
    }),
    ("every third line deleted", |mut lines| {
        lines.retain(|line| !line.is_multiple_of(3));
        lines
    }),
    ("all lines shuffled", |mut lines| {
        lines.shuffle(&mut StdRng::seed_from_u64(0));
        lines
    }),
];

/// Compares files of `line_count` lines, and of ten times as many.
///
/// # Errors
/// Git is missing, or a diff does not describe the change.
pub fn run(rounds: usize, line_count: usize) -> Result<Table, BenchError> {
    let mut table = Table::new(
        format!("diff: milliseconds for {line_count} lines and for 10x as many"),
        &["change", "apex", "apex, 10x", "growth", "git", "git, 10x"],
    );
    let home = Home::new();
    home.git(&["init"]);
    home.ok(&["trust"]);
    home.add_tool("git");
    for (index, (title, change)) in CHANGES.into_iter().enumerate() {
        let measure = |count| measure(&home, &format!("{index}-{count}"), count, change, rounds);
        let ([apex, git], [long_apex, long_git]) =
            (measure(line_count)?, measure(10 * line_count)?);
        table.row([
            title.into(),
            figure(apex),
            figure(long_apex),
            ratio(long_apex, apex),
            figure(git),
            figure(long_git),
        ]);
    }
    table.remark("goal: growth of at most 12x");
    Ok(table)
}

/// Returns the times of apex and of git.
fn measure(
    home: &Home,
    name: &str,
    line_count: usize,
    change: Change,
    rounds: usize,
) -> Result<[f64; 2], BenchError> {
    let write = |lines: &[usize]| {
        let lines: Vec<_> = lines.iter().map(|line| format!("{line}\n")).collect();
        home.file(name, lines.concat().as_bytes())
    };
    let lines: Vec<_> = (1..=line_count).collect();
    write(&lines);
    home.git(&["add", name]);
    let path = write(&change(lines));
    home.ok(&["open", name]);
    let window = Peer::follow(home).wait(|peer| {
        peer.state().meta().tool_of("Diff")?;
        let (id, buffer) = peer.buffer(&path)?;
        buffer.saved()?;
        peer.state().windows_of(id).next()
    });
    let own = ["window", "-w", &window.to_string(), "exec", "Diff"];
    let (mut apex, mut git, mut patch) = (Samples::default(), Samples::default(), Vec::new());
    for _ in 0..rounds {
        patch = time(home.command(&own), &mut apex)?;
        time(home.program(Path::new("git"), &["diff", name]), &mut git)?;
    }
    home.file("patch", &patch);
    home.git(&["apply", "--cached", "patch"]);
    if !home.git_output(&["diff", name]).is_empty() {
        return Err(BenchError::Wrong(format!(
            "the diff of {name} is incomplete"
        )));
    }
    Ok([apex.median(), git.median()])
}

fn time(mut command: Command, samples: &mut Samples) -> Result<Vec<u8>, BenchError> {
    let start = now();
    let output = command.output();
    samples.push(start.elapsed().as_secs_f64() * 1e3);
    let output = output.map_err(|error| BenchError::Read(command.get_program().into(), error))?;
    Ok(Ended::new(output).stdout)
}
