//! Changes to many files, and the commits that made them.

pub mod source;

mod seen;

pub mod files;

pub mod log;

pub mod trace;
