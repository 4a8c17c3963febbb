//! apex: the terminal user interface, and the command line. What it takes is in `ui/cli/`.

use std::process::ExitCode;

use mimalloc::MiMalloc;

#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

fn main() -> ExitCode {
    apex_ui_model::pages::provide(apex_manual::PAGES);
    apex_cli::sources::provide(apex_sources::FILES);
    apex_cli::main()
}
