//! `apex web` and its gateway, with the test in the browser's place. The tests in `ui/web/tests`
//! use a real browser.

mod client;
mod commands;
mod refusals;
mod transfers;
