//! Differences between texts. These modules do not call apex.

pub mod patch;

pub mod hunks;

pub mod alignment;

pub mod lines;

pub mod comparison;

pub mod stretches;
