//! The file of recorded costs, and how far a cost may rise above its record.

use std::collections::BTreeMap;

use crate::bench::table::{Table, figure};

const HEADER: &str = "# The costs of the optimized programs, from `cargo xtask costs --record`.\n";

/// The unit of a figure.
#[derive(Clone, Copy, Debug)]
pub enum Unit {
    /// The factor by which the instructions grow at ten times the size.
    Growth,
    /// Allocated memory, in MiB.
    Memory,
    /// The same for a large file. The allocator keeps a varying number of 4 MiB pages.
    FileMemory,
    /// Machine code, in MiB. The time of a build follows it.
    Code,
}

impl Unit {
    const fn name(self) -> &'static str {
        match self {
            Self::Growth => "growth at 10x the size",
            Self::Memory | Self::FileMemory | Self::Code => "MiB",
        }
    }

    /// Returns the highest value that passes. Threads batch their work differently in each run.
    fn limit(self, recorded: f64) -> f64 {
        match self {
            Self::Growth => recorded * 1.25,
            Self::Memory => recorded * 1.1 + 5.0,
            Self::FileMemory => recorded + 25.0,
            Self::Code => recorded * 1.05,
        }
    }
}

/// A measured cost.
#[derive(Debug)]
pub struct Figure {
    name: String,
    unit: Unit,
    value: f64,
}

impl Figure {
    /// Returns a figure that is recorded under its description and its unit.
    #[must_use]
    pub fn new(what: &str, unit: Unit, value: f64) -> Self {
        let name = format!("{what}: {}", unit.name());
        Self { name, unit, value }
    }
}

/// Returns the text of the file.
#[must_use]
pub fn print(figures: &[Figure]) -> String {
    let lines = figures
        .iter()
        .map(|it| format!("{:>12.2} {}\n", it.value, it.name));
    [HEADER.to_owned()].into_iter().chain(lines).collect()
}

/// Returns the values in the file, by name.
///
/// # Errors
/// A line is neither a comment nor a number and a name.
pub fn parse(text: &str) -> Result<BTreeMap<&str, f64>, String> {
    let mut recorded = BTreeMap::new();
    let lines = text.lines().map(str::trim);
    for line in lines.filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let (value, name) = line.split_once(' ').unwrap_or_default();
        let value = value.parse().ok().filter(|it: &f64| it.is_finite());
        let invalid = || format!("the recorded cost {line:?} must be a number and a name");
        recorded.insert(name, value.ok_or_else(invalid)?);
    }
    Ok(recorded)
}

/// Returns a table of all figures, and a line for each one that fails.
#[must_use]
pub fn compare(figures: &[Figure], recorded: &BTreeMap<&str, f64>) -> (Table, Vec<String>) {
    let mut table = Table::new("costs", &["what", "now", "recorded", "limit"]);
    let mut failures = Vec::new();
    for Figure { name, unit, value } in figures {
        let Some(&old) = recorded.get(name.as_str()) else {
            failures.push(format!("{name} is {value:.2}, and is not recorded"));
            continue;
        };
        let limit = unit.limit(old);
        table.row([name.clone(), figure(*value), figure(old), figure(limit)]);
        if *value > limit || value.is_nan() {
            failures.push(format!("{name} rose from {old:.2} to {value:.2}"));
        } else if unit.limit(*value) < old {
            table.remark(format!("{name} has fallen; record it to keep the gain"));
        }
    }
    (table, failures)
}
