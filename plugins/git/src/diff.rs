//! One file's change in the comparison view.

pub mod change;

pub mod sides;

pub mod subject;

pub mod buttons;

pub mod view;

pub mod part;

pub mod unsaved;

pub mod discard;

pub mod commands;
