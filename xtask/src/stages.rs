//! Measures the stages of a long task.

use std::fmt::Write as _;
use std::time::{Duration, Instant};

use crate::say::say;

/// The length of a clock tick in `/proc`, which is the same on every Linux system.
const TICK_MS: u64 = 10;

/// The stages that have ended.
#[derive(Debug, Default)]
pub(crate) struct Stages(Vec<Stage>);

#[derive(Debug)]
struct Stage {
    name: String,
    elapsed: Duration,
    cpu: Duration,
}

impl Stages {
    /// Announces a stage and runs it. Its time is recorded even if it fails.
    pub(crate) fn run<T>(&mut self, name: &str, work: impl FnOnce() -> T) -> T {
        say(&format!("---- {name} ----"));
        #[expect(clippy::disallowed_methods, reason = "the time is only printed")]
        let (start, cpu_before) = (Instant::now(), cpu_of_children());
        let result = work();
        let (elapsed, cpu) = (start.elapsed(), cpu_of_children() - cpu_before);
        say(&format!("{name} took {}", minutes(elapsed)));
        let name = name.to_owned();
        self.0.push(Stage { name, elapsed, cpu });
        result
    }

    /// Returns a table of the stages that took a second or more, with the total of all.
    pub(crate) fn table(&self) -> String {
        let total = Stage {
            name: "total".into(),
            elapsed: self.0.iter().map(|stage| stage.elapsed).sum(),
            cpu: self.0.iter().map(|stage| stage.cpu).sum(),
        };
        let mut table = "time of each stage\n  elapsed     CPU".to_owned();
        let notable = self.0.iter().filter(|stage| stage.elapsed.as_secs() > 0);
        for Stage { name, elapsed, cpu } in notable.chain([&total]) {
            let (elapsed, cpu) = (minutes(*elapsed), minutes(*cpu));
            write!(table, "\n{elapsed:>9}{cpu:>8}  {name}").expect("a string has room");
        }
        table
    }
}

/// Returns the CPU time of the descendants that have been waited for, or zero if it is unknown.
fn cpu_of_children() -> Duration {
    let stat = std::fs::read_to_string("/proc/self/stat").unwrap_or_default();
    // cutime and cstime are fields 16 and 17. Field 2, the name, may contain spaces.
    let fields = stat.rsplit(") ").next().unwrap_or_default().split(' ');
    let ticks = fields.skip(13).take(2).flat_map(str::parse::<u64>);
    Duration::from_millis(ticks.sum::<u64>() * TICK_MS)
}

fn minutes(time: Duration) -> String {
    format!("{}:{:02}", time.as_secs() / 60, time.as_secs() % 60)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_has_every_stage_and_the_total() {
        let stage = |name: &str, elapsed, cpu| Stage {
            name: name.into(),
            elapsed: Duration::from_secs(elapsed),
            cpu: Duration::from_secs(cpu),
        };
        let stages = Stages(vec![stage("format", 5, 4), stage("tests", 595, 1100)]);
        let expected = [
            "time of each stage",
            "  elapsed     CPU",
            "     0:05    0:04  format",
            "     9:55   18:20  tests",
            "    10:00   18:24  total",
        ];
        assert_eq!(stages.table(), expected.join("\n"));
    }
}
