//! The order of releases.

use std::cmp::Ordering;

pub(super) const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Compares a version with this program's. A suffix after `-` or `+` is ignored.
pub(super) fn compare(version: &str) -> Option<Ordering> {
    Some(parse(version)?.cmp(&parse(VERSION)?))
}

fn parse(version: &str) -> Option<[u64; 3]> {
    let numbers = version.split(['-', '+']).next()?.split('.');
    let numbers: Option<Vec<u64>> = numbers.map(|number| number.parse().ok()).collect();
    numbers?.try_into().ok()
}
