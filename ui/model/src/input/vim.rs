//! The vocabulary of vim keys. A key stands for a [`Word`], and a few words make a [`Command`].

pub(crate) mod command;
pub(crate) mod notation;
pub(crate) mod table;
pub(crate) mod word;
