//! Finds the tools in Rust, and builds those that have changed.

use std::path::{Path, PathBuf};

use super::component::{ENGINE, GuestError, builds, fingerprint, land};
use crate::daily;
use crate::files::{self, FileError};
use crate::process::Step;
use crate::say::say;
use crate::toolchain::{self, TARGET};

/// The library that Rust tools are built on. It is not a tool itself.
const SDK: &str = "plugins/sdks/rust";
/// The library of the tools that rewrite files.
const FORMATTING: &str = "plugins/formatting";
/// The library of the tools that run tests.
const RUNNERS: &str = "plugins/runners";
/// The library of the tools that find strings and comments. The core uses it too.
const LEXER: &str = "plugins/lexer";
pub(crate) const LIBRARIES: [&str; 4] = [SDK, FORMATTING, RUNNERS, LEXER];
/// The shared sources of the tools in Rust.
const RUST_SOURCES: &[&str] = &[
    "wit",
    SDK,
    FORMATTING,
    RUNNERS,
    LEXER,
    "plugins/Cargo.toml",
    "plugins/Cargo.lock",
    "xtask/toolchains/rust.sh",
];

/// How much a tool in Rust is optimized.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Profile {
    /// Builds in less than half the time. An optimized component serves instead if it is current.
    Daily,
    /// The release profile.
    Optimized,
}

/// One run of cargo, which builds one or more tools.
#[derive(Debug)]
pub(super) struct Build {
    /// A word for its stamp.
    pub(super) name: String,
    folder: PathBuf,
    /// Names of tools, with the folder of each.
    tools: Vec<(String, PathBuf)>,
    /// Where components and manifests land.
    out: PathBuf,
}

/// The bundled tools. Each is built alone, so that it gets only the features that it asks for.
pub(super) fn bundled() -> Result<Vec<Build>, GuestError> {
    let out = files::root().join("plugins");
    let tools = tools_in(&out)?.into_iter();
    let build = |(name, folder): (String, PathBuf)| Build {
        name: name.clone(),
        tools: vec![(name, folder.clone())],
        folder,
        out: out.clone(),
    };
    Ok(tools.map(build).collect())
}

/// The tools that tests use: one workspace for all.
pub(super) fn for_tests() -> Result<Build, GuestError> {
    let folder = files::root().join("tests/guests");
    let out = files::target().join("guests");
    Ok(Build {
        name: "for-tests".to_owned(),
        tools: tools_in(&folder)?,
        folder,
        out,
    })
}

/// The folders in a folder that hold a tool in Rust.
fn tools_in(folder: &Path) -> Result<Vec<(String, PathBuf)>, GuestError> {
    let mut tools = Vec::new();
    for path in files::list(folder)? {
        let Some(name) = path.file_name().and_then(|name| name.to_str()) else {
            continue;
        };
        let has_manifest = path.join(format!("{name}.toml")).is_file();
        let is_cargo = path.join("Cargo.toml").is_file();
        if is_cargo && (has_manifest || name == ENGINE) {
            tools.push((name.to_owned(), path));
        } else if is_cargo && !path.is_symlink() && !LIBRARIES.iter().any(|it| path.ends_with(it)) {
            let path = path.display();
            say(&format!(
                "skipping {path}: its manifest {name}.toml is missing"
            ));
        }
    }
    Ok(tools)
}

impl Profile {
    /// Returns the best profile that can serve for this one without a build.
    fn first_current(
        self,
        is_current: impl Fn(Self) -> Result<bool, FileError>,
    ) -> Result<Option<Self>, FileError> {
        Ok(match self {
            _ if is_current(Self::Optimized)? => Some(Self::Optimized),
            Self::Daily if is_current(self)? => Some(self),
            _ => None,
        })
    }

    /// Returns the directory of the components.
    fn output(self) -> PathBuf {
        match self {
            Self::Daily => daily::tools().join(TARGET).join("debug"),
            Self::Optimized => builds().join(TARGET).join("release"),
        }
    }

    fn command(self) -> Step {
        match self {
            Self::Daily => daily::build_components(),
            Self::Optimized => toolchain::of("rust")
                .words("build --release --target-dir")
                .arg(builds()),
        }
    }

    fn component(self, tool: &str) -> PathBuf {
        let file = format!("{}.wasm", tool.replace('-', "_"));
        self.output().join(file)
    }
}

impl Build {
    /// Runs it if its sources or compiler have changed, and copies its components into place.
    pub(super) fn make(&self, wanted: Profile) -> Result<(), GuestError> {
        let now = fingerprint(&self.folder, RUST_SOURCES)? + &toolchain::describe_rust()?;
        let current = wanted.first_current(|profile| self.is_current(profile, &now))?;
        let profile = current.unwrap_or(wanted);
        if current.is_none() {
            say(&format!("building {} for {TARGET}", self.folder.display()));
            profile.command().folder(&self.folder).run_quietly()?;
            // The state from before the build: what was saved while it ran is built next time.
            files::write_if_changed(&self.stamp(profile), now.as_bytes())?;
        }
        for (name, folder) in &self.tools {
            land(name, folder, &profile.component(name), &self.out)?;
        }
        Ok(())
    }

    fn is_current(&self, profile: Profile, fingerprint: &str) -> Result<bool, FileError> {
        let mut components = self.tools.iter().map(|(name, _)| profile.component(name));
        Ok(components.all(|component| component.is_file())
            && files::read_or_empty(&self.stamp(profile))? == fingerprint)
    }

    fn stamp(&self, profile: Profile) -> PathBuf {
        profile.output().join(format!("{}.stamp", self.name))
    }
}

#[cfg(test)]
mod tests {
    use super::Profile::{self, Daily, Optimized};

    #[test]
    fn an_optimized_tool_serves_the_daily_build_but_not_the_reverse() {
        let choice = |wanted: Profile, built: &[Profile]| {
            let is_current = |profile| Ok(built.contains(&profile));
            wanted.first_current(is_current).unwrap()
        };
        assert_eq!(choice(Daily, &[Daily, Optimized]), Some(Optimized));
        assert_eq!(choice(Daily, &[Daily]), Some(Daily));
        assert_eq!(choice(Daily, &[]), None);
        assert_eq!(choice(Optimized, &[Daily]), None);
    }
}
