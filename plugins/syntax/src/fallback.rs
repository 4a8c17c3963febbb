//! Colours for the languages that have no grammar. They are worked out line by line, so there are
//! no folds, outline or nodes.

mod styles;

pub mod sublime;

mod basic;

pub mod lexer;

pub mod choice;

pub mod segments;

pub mod texts;

pub mod buffers;
