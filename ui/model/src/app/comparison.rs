//! The comparison view. Its sides are ordinary windows, which these modules keep in step.

pub(super) mod actions;
pub(super) mod bars;
pub(super) mod colours;
pub(super) mod keys;
pub(super) mod link;
pub(super) mod sides;
