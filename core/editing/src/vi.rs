//! The motions, text objects and operators of vi. Any keymap can use them.
//!
//! A cursor is on a character here, and its position is that character's start. The end of a line
//! counts as a character when the line is empty, and while text is selected or operated on. The
//! final line ending does not start another line.

pub mod lines;

mod walk;

mod words;

mod sentences;

mod brackets;

pub mod region;

pub mod motion;

pub mod object;

pub mod operator;
