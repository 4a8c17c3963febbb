//! Recorded output.
