//! Packs the relocations of `apexd` and `apex`, where the C library can read them.
//!
//! Unpacked, they take 24 bytes for each pointer in the program. Every start reads them all, and
//! they stay resident.

use std::env;
use std::io::{self, Write as _};
use std::process::Command;

const FIRST_GLIBC_MINOR: u32 = 36;

fn main() -> io::Result<()> {
    let mut cargo = io::stdout();
    writeln!(cargo, "cargo::rerun-if-changed=../host/build.rs")?;
    let is_native = env::var_os("HOST") == env::var_os("TARGET");
    if is_native && glibc_minor() >= Some(FIRST_GLIBC_MINOR) {
        writeln!(
            cargo,
            "cargo::rustc-link-arg-bins=-Wl,-z,pack-relative-relocs"
        )?;
    }
    Ok(())
}

#[expect(clippy::disallowed_methods, reason = "it runs during the build")]
fn glibc_minor() -> Option<u32> {
    let output = Command::new("getconf").arg("GNU_LIBC_VERSION").output();
    let version = String::from_utf8(output.ok()?.stdout).ok()?;
    version.trim().strip_prefix("glibc 2.")?.parse().ok()
}
