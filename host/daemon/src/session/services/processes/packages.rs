//! The usual build command of the package that holds a file.

use std::path::{Path, PathBuf};

use apex_replica::text::name::quote;

use crate::storage::files::name_of;

const MANIFEST_LEN_MAX: u64 = 1 << 20;
const NPM: &str = "package.json";
/// The programs that replace npm, by their lock files.
const MANAGERS: [(&str, &str); 3] = [
    ("pnpm-lock.yaml", "pnpm"),
    ("yarn.lock", "yarn"),
    ("bun.lock", "bun"),
];
const PYTHON: &str = r"python3 -m compileall -q -x '/(\.|venv/|node_modules/)' .";

/// Which of several directories above a file is built.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Choice {
    Nearest,
    /// An inner one usually needs the outer one, as with recursive make.
    Outermost,
    /// The nearest, if nothing else can be built.
    LastResort,
}

/// The first row applies in a directory that has several of these files.
const CONVENTIONS: &[(&str, &str, Choice)] = &[
    ("Cargo.toml", "cargo build", Choice::Nearest),
    ("go.mod", "go build ./...", Choice::Nearest),
    ("Makefile", "make", Choice::Outermost),
    (NPM, "npm run build", Choice::Nearest),
    ("pom.xml", "mvn compile", Choice::Outermost),
    ("gradlew", "./gradlew build", Choice::Nearest),
    ("build.zig", "zig build", Choice::Nearest),
    ("pyproject.toml", PYTHON, Choice::LastResort),
    ("setup.py", PYTHON, Choice::LastResort),
];

/// Returns a command to run at `root`. The `directories` are relative to it, the nearest first.
pub(super) fn command(root: &Path, directories: &[PathBuf]) -> Option<String> {
    let found: Vec<_> = directories
        .iter()
        .filter_map(|directory| {
            let mut rows = CONVENTIONS.iter();
            let (_, command, choice) =
                rows.find(|it| can_build(&root.join(directory).join(it.0)))?;
            Some((directory, *command, *choice))
        })
        .collect();
    let nearest = found.iter().find(|it| it.2 != Choice::LastResort);
    let (directory, command, _) = match nearest.or(found.first())? {
        (_, command, Choice::Outermost) => found.iter().rfind(|it| it.1 == *command)?,
        nearest => nearest,
    };
    let is_used = |lock| {
        directory
            .ancestors()
            .any(|it| root.join(it).join(lock).is_file())
    };
    let command = match (
        command.strip_prefix("npm "),
        MANAGERS.iter().find(|it| is_used(it.0)),
    ) {
        (Some(arguments), Some((_, manager))) => format!("{manager} {arguments}"),
        _ => (*command).into(),
    };
    // `NextError` reads the directory from this line. The dot keeps `CDPATH` and options out.
    Some(match name_of(directory).trim_end_matches('/') {
        "" => command,
        name => format!("cd {} && {command}", quote(&format!("./{name}"))),
    })
}

/// Many a `package.json` only lists development tools.
fn can_build(manifest: &Path) -> bool {
    let has_script = || {
        let bytes = apex_sys::file::read_bounded(manifest, MANIFEST_LEN_MAX);
        bytes.is_ok_and(|it| String::from_utf8_lossy(&it).contains("\"build\""))
    };
    manifest.is_file() && (!manifest.ends_with(NPM) || has_script())
}
