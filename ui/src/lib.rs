//! apex: the terminal user interface and the command line.
//!
//! This crate gives the public paths. The code is in `client/` and `cli/`, which build apart.

#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub use apex_client::{app, desktop, input, layout, line, run, spool, term, theme, view};
pub use apex_client::{keep, link, tui};

/// The command line of `apex`.
pub mod cli {
    use std::process::ExitCode;

    pub use apex_cli::{ask, error, follow, join, output, place};

    /// Runs `apex` with the arguments of this process.
    #[must_use]
    pub fn main() -> ExitCode {
        apex_ui_model::pages::provide(apex_manual::PAGES);
        apex_cli::sources::provide(apex_sources::FILES);
        apex_cli::main()
    }
}
