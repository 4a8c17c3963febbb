//! Gives the module the stack of a native UI, since `Edit` commands nest.

use std::env;
use std::io::{self, Write as _};

const STACK_LEN: usize = 8 << 20;

fn main() -> io::Result<()> {
    writeln!(io::stdout(), "cargo::rerun-if-changed=build.rs")?;
    if env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|arch| arch == "wasm32") {
        writeln!(
            io::stdout(),
            "cargo::rustc-link-arg=-zstack-size={STACK_LEN}"
        )?;
    }
    Ok(())
}
