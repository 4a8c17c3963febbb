//! Colours and outlines for the languages that have no grammar, and for files that are too long
//! for theirs. They are worked out line by line, so there are no folds or nodes.

mod styles;

pub mod sublime;

mod basic;

pub mod lexer;

pub mod choice;

pub mod segments;

pub mod texts;

pub mod buffers;

mod marks;

pub mod names;

pub mod outline;
