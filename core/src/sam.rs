//! The sam editor's language: regular expressions, addresses and the commands of `Edit`.

pub mod regexp;

pub mod address;

pub mod command;
