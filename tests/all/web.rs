//! `apex web` and its gateway, with the test in the browser's place. The tests in `ui/web/tests`
//! use a real browser.
#![expect(
    clippy::unwrap_used,
    clippy::panic,
    reason = "a test that cannot go on fails where it stands"
)]

mod client;
mod commands;
mod refusals;
mod transfers;
