//! The regular expressions and addresses of the sam editor, which proposals and plumbing rules use.

pub mod regexp;

pub mod address;
