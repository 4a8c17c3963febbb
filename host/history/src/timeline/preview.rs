//! Puts the steps of a plan into the form in which clients see them.

use apex_replica::protocol::timeline::{Action, PlannedStep, Preview};
use apex_replica::sort::Sort as _;
use apex_replica::stored::history::Remark;

/// The most steps that are listed.
const LISTED_COUNT_MAX: usize = 10_000;

pub(super) fn of(title: String, mut steps: Vec<PlannedStep>, doubt: Option<&str>) -> Preview {
    steps.order_by_key(|step| step.action);

    let encoded = postcard::to_vec(&steps).expect("a step always encodes");
    let digest = blake3::hash(&encoded);
    let digest = u64::from_le_bytes(std::array::from_fn(|index| digest.as_bytes()[index]));

    let groups = steps.chunk_by(|a, b| a.action == b.action);
    let counts = groups.map(|group| (group[0].action, group.len() as u64));
    let counts = counts.collect();

    steps.truncate(LISTED_COUNT_MAX);
    Preview {
        title,
        steps,
        counts,
        doubt: doubt.map(String::from),
        digest,
    }
}

pub(super) fn of_problem(problem: Remark) -> PlannedStep {
    let action = if problem.conflict {
        Action::Conflict
    } else {
        Action::Lost
    };
    PlannedStep::new(action, problem.path, problem.reason)
}

pub(super) fn of_kept(kept: Remark) -> PlannedStep {
    PlannedStep::new(Action::Keep, kept.path, kept.reason)
}
