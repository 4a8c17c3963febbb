//! Finds a stretch of an old text in a newer one, where it may have moved and changed.

use alloc::vec::Vec;

use crate::text::{self, Span, Text};

/// The code points that are searched for at a time.
const PROBE_COUNT_MAX: u64 = 64;
/// Roughly the most searches for one stretch.
const SEARCH_COUNT_MAX: usize = 32;

/// Returns where the stretch `at` of `old` is in `now`, or `None` if that is uncertain.
pub(super) fn locate(old: &Text, at: Span, now: &Text) -> Option<Span> {
    if at.len() == old.len() {
        return Some(Span::new(0, now.len()));
    }
    let stretch = old.slice(at);
    let is_at = |start: u64| now.slice(Span::new(start, start + at.len())) == stretch;
    // Mostly, nothing has changed before it or nothing after it. If both seem so, the text repeats.
    let from_end = (at.q0 + now.len()).checked_sub(old.len());
    let mut starts: Vec<u64> = from_end.into_iter().chain([at.q0]).collect();
    starts.dedup();
    starts.retain(|start| is_at(*start));
    let found = match starts[..] {
        [start] => Span::new(start, start + at.len()),
        _ => search(&stretch, now)?,
    };
    Some(Span::new(
        if at.q0 == 0 { 0 } else { found.q0 },
        if at.q1 == old.len() {
            now.len()
        } else {
            found.q1
        },
    ))
}

/// Finds a stretch by those of its lines that occur once. A quarter of them must agree.
fn search(stretch: &str, now: &Text) -> Option<Span> {
    let len = text::count(stretch);
    let probes = probes(stretch);
    // For each probe, where the stretch would end if nothing after the probe had changed.
    let mut ends = Vec::new();
    let mut voter_count = 0;
    for (offset, probe) in probes.iter().step_by(probes.len() / SEARCH_COUNT_MAX + 1) {
        let found = now.find(probe, 0);
        if found.is_none_or(|it| now.find(probe, it.q0 + 1).is_none()) {
            voter_count += 1;
            ends.extend(found.map(|it| it.q0 + len - offset));
        }
    }
    ends.sort_unstable();
    let median = *ends.get(ends.len() / 2)?;
    let support = |end: u64| ends.iter().filter(|it| it.abs_diff(end) <= len).count();
    if 4 * support(median) < voter_count {
        return None;
    }
    // A single distant line is a twin of one that has changed.
    let mut trusted = ends
        .iter()
        .filter(|end| **end == median || support(**end) > 1);
    let first = trusted.next()?;
    let last = trusted.next_back().unwrap_or(first);
    // If text was inserted, both ends move outwards. If it was deleted, the diff sorts that out.
    Some(Span::new(first.saturating_sub(len), *last).clamped(now.len()))
}

/// Cuts a text into lines without their indentation, or parts of long ones, each with its offset.
fn probes(stretch: &str) -> Vec<(u64, &str)> {
    let mut probes = Vec::new();
    let mut offset = 0;
    for mut line in stretch.split_inclusive('\n') {
        while !line.is_empty() {
            let (part, rest) = text::split(line, PROBE_COUNT_MAX);
            offset += text::count(part);
            let probe = part.trim_start();
            if !probe.is_empty() {
                probes.push((offset - text::count(probe), probe));
            }
            line = rest;
        }
    }
    probes
}
