//! Notices for the libraries that the compiler links, which are in no lock file.
//!
//! None is read from the toolchain, because each packager of Rust installs different files.

use super::notice::Notice;
use super::packages::Packages;
use super::texts::{borrowed, stored};
use crate::ChoreError;

/// The standard library's dependencies of which the root workspace also has a version.
const SHARED_DEPENDENCIES: &[&str] = &[
    "addr2line",
    "adler2",
    "cfg-if",
    "gimli",
    "hashbrown",
    "libc",
    "libm",
    "memchr",
    "miniz_oxide",
    "object",
    "rustc-demangle",
];

/// Returns the notices for Rust's standard library, which every product includes.
pub(super) fn standard_library(packages: &Packages) -> Result<Vec<Notice>, ChoreError> {
    let library = Notice {
        title: "The Rust standard library".into(),
        facts: vec![
            "Licence: (MIT OR Apache-2.0) AND Unicode-3.0".into(),
            "Source: https://github.com/rust-lang/rust".into(),
        ],
        texts: vec![
            stored("rust", "Rust 1.100's copyright lines, with standard texts")?,
            stored("Apache-2.0", "The standard text of Apache-2.0")?,
        ],
    };
    let mut texts = vec![
        stored(
            "compiler_builtins",
            "LICENSE.txt of the crate compiler_builtins 0.1.160",
        )?,
        stored("dlmalloc", "LICENSE-MIT of the crate dlmalloc 0.2.14")?,
    ];
    for name in SHARED_DEPENDENCIES {
        texts.extend(borrowed(name, packages)?);
    }
    let dependencies = Notice {
        title: "Crates in the Rust standard library".into(),
        facts: vec!["The compiler may link other versions than these.".into()],
        texts,
    };
    Ok(vec![library, dependencies])
}

/// Returns the notices for the libraries and data that only a static archive includes.
pub(super) fn static_archive() -> Result<Vec<Notice>, ChoreError> {
    let zig = "The licence file in Zig 0.17.1";
    let debian = "The copyright file of Debian 12's package";
    let llvm = "Apache-2.0 WITH LLVM-exception";
    let parts = [
        ("musl", "MIT", "The C library.", zig),
        ("libunwind", llvm, "LLVM's stack unwinder.", zig),
        ("zig", "MIT", "The compiler's runtime library.", zig),
        ("ncurses", "X11", "The terminal description.", debian),
    ];
    let mut notices = Vec::new();
    for (name, licence, purpose, origin) in parts {
        notices.push(Notice {
            title: name.into(),
            facts: vec![format!("Licence: {licence}"), purpose.into()],
            texts: vec![stored(name, origin)?],
        });
    }
    Ok(notices)
}

/// Returns the notices for the libraries that only the tools and the script engine include.
pub(super) fn wasi(packages: &Packages) -> Result<Vec<Notice>, ChoreError> {
    let licence = "Licence: Apache-2.0 WITH LLVM-exception OR Apache-2.0 OR MIT";
    let bindings = Notice {
        title: "The WASI bindings in the Rust standard library".into(),
        facts: vec![
            licence.into(),
            "Source: https://github.com/bytecodealliance/wasi-rs".into(),
        ],
        texts: borrowed("wit-bindgen", packages)?,
    };
    let libc = Notice {
        title: "wasi-libc".into(),
        facts: vec![
            licence.into(),
            "Source: https://github.com/WebAssembly/wasi-libc".into(),
            "It contains parts of musl and cloudlibc, which have their own licences.".into(),
        ],
        texts: vec![
            stored("wasi-libc", "The copyright file of Debian 12's package")?,
            stored("Apache-2.0", "The standard text of Apache-2.0")?,
        ],
    };
    Ok(vec![bindings, libc])
}
