//! Proves that the derived impls of the generic errors still cover the released ones. They state
//! their bounds differently, so `cargo xtask api` cannot compare them.

use core::error::Error;
use core::fmt::Display;

use crate::journal::{ExportError, JournalError};
use crate::replica::replay::ReplayError;

fn _display<E: Display>(
    errors: (ExportError<E>, JournalError<E>, ReplayError<E>),
) -> (impl Display, impl Display, impl Display) {
    errors
}

fn _error<E: Error>(
    errors: (ExportError<E>, JournalError<E>, ReplayError<E>),
) -> (impl Error, impl Error, impl Error) {
    errors
}
