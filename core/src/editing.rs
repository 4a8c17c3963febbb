//! Editing rules as functions of text: words, languages and indentation.

pub mod word;

pub mod language;

pub mod indent;
