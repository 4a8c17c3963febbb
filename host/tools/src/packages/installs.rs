//! A manifest's `[[install]]` tables: pinned programs, and how each package manager installs them.

use std::ffi::OsString;
use std::path::Path;

use serde::Deserialize;

use crate::hash::sha256;

/// A package manager that can install into a directory of apex's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Manager {
    Npm,
    Pip,
    Go,
    Cargo,
    Conda,
    Gem,
    Dotnet,
    /// Its components belong to the user's toolchain, which also decides their version.
    Rustup,
}

/// A package of some registry, written as `NAME@VERSION`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Release {
    pub(crate) name: String,
    /// Empty for a component of rustup.
    pub(crate) version: String,
}

/// Packages that one manager installs together.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "InstallTable")]
pub(crate) struct Install {
    pub(crate) manager: Manager,
    releases: Vec<Release>,
    /// The programs of those packages that tools can then run.
    pub(crate) programs: Vec<String>,
    /// Whether it is installed even if the user has those programs.
    pub(crate) is_unconditional: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct InstallTable {
    with: Manager,
    packages: Vec<String>,
    programs: Vec<String>,
    #[serde(default)]
    always: bool,
}

/// A program and its arguments, with the variables to set for it.
#[derive(Debug, Default)]
pub(crate) struct Step {
    pub(crate) words: Vec<OsString>,
    pub(crate) variables: Vec<(&'static str, OsString)>,
}

impl Manager {
    /// Returns the program that must be on `PATH`.
    pub(crate) const fn program(self) -> &'static str {
        match self {
            Self::Npm => "npm",
            Self::Pip => "python3",
            Self::Go => "go",
            Self::Cargo => "cargo",
            Self::Conda => "micromamba",
            Self::Gem => "gem",
            Self::Dotnet => "dotnet",
            Self::Rustup => "rustup",
        }
    }

    /// Returns what a user installs to get that program.
    pub(crate) const fn product(self) -> &'static str {
        match self {
            Self::Npm => "Node.js",
            Self::Pip => "Python",
            Self::Go => "Go",
            Self::Cargo | Self::Rustup => "Rust with rustup",
            Self::Conda => "micromamba",
            Self::Gem => "Ruby",
            Self::Dotnet => "the .NET SDK",
        }
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Pip => "pip",
            other => other.program(),
        }
    }

    /// Returns where it puts programs, below the directory that it installs into.
    pub(crate) const fn bin(self) -> &'static str {
        match self {
            Self::Npm => "node_modules/.bin",
            _ => "bin",
        }
    }
}

impl Release {
    /// Refuses what a package manager could take for an option, a path, an address or a range.
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let (name, version) = text.rsplit_once('@').unwrap_or_default();
        let number = version.strip_prefix('v').unwrap_or(version);
        let is_exact = number.starts_with(|c: char| c.is_ascii_digit())
            && consists_of(number, "._+-")
            && !number.split('.').any(|part| matches!(part, "x" | "X"));
        if !is_name(name) || !is_exact {
            return Err(format!(
                "{text:?} is not a package with an exact version; write it as in \"name@1.2.3\""
            ));
        }
        Ok(Self {
            name: name.into(),
            version: version.into(),
        })
    }

    /// npm, Go and cargo read a shorter version as a range, and npm reads `a/b` as a repository.
    pub(super) fn check_for(&self, manager: Manager) -> Result<(), String> {
        let Self { name, version } = self;
        let needs_three = matches!(manager, Manager::Npm | Manager::Go | Manager::Cargo);
        if needs_three && version.split('.').count() < 3 {
            return Err(format!(
                "{name} needs a version with three parts, such as 1.2.3"
            ));
        }

        let may_have_slash =
            manager == Manager::Go || manager == Manager::Npm && name.starts_with('@');
        if name.contains('/') && !may_have_slash {
            return Err(format!(
                "{name:?} is not the name of a package for {}",
                manager.name()
            ));
        }
        Ok(())
    }

    fn joined(&self, separator: &str) -> String {
        let joined = [self.name.as_str(), &self.version].join(separator);
        joined.trim_end_matches(separator).into()
    }
}

impl TryFrom<InstallTable> for Install {
    type Error = String;

    fn try_from(table: InstallTable) -> Result<Self, String> {
        let manager = table.with;
        let release = |text: &String| {
            if manager == Manager::Rustup && is_name(text) {
                return Ok(Release {
                    name: text.clone(),
                    version: String::new(),
                });
            }
            let release = Release::parse(text)?;
            release.check_for(manager).map(|()| release)
        };
        let releases: Vec<_> = table
            .packages
            .iter()
            .map(release)
            .collect::<Result<_, String>>()?;

        let is_program = |name: &String| is_name(name) && consists_of(name, "._+-");
        if releases.is_empty()
            || table.programs.is_empty()
            || !table.programs.iter().all(is_program)
        {
            return Err(
                "[[install]] needs `packages`, and `programs` with their file names".into(),
            );
        }
        Ok(Self {
            manager,
            releases,
            programs: table.programs,
            is_unconditional: table.always,
        })
    }
}

impl Install {
    /// Returns words such as "pyright 1.1.414 with npm".
    pub(crate) fn title(&self) -> String {
        let releases = Vec::from_iter(self.releases.iter().map(|it| it.joined(" ")));
        format!("{} with {}", releases.join(", "), self.manager.name())
    }

    pub(crate) fn package_names(&self) -> impl Iterator<Item = &str> {
        self.releases.iter().map(|release| release.name.as_str())
    }

    /// Returns a directory's name that differs for any other packages or versions.
    pub(crate) fn directory_name(&self) -> String {
        format!("{}-{}", self.manager.name(), &sha256(self.title())[..16])
    }

    /// Returns the commands that install it into an empty directory.
    pub(crate) fn steps(&self, directory: &Path) -> Vec<Step> {
        let all = |separator| self.releases.iter().map(move |it| it.joined(separator));
        let bin = directory.join("bin");
        match self.manager {
            Manager::Npm => {
                let npm = Step::new("npm install --no-audit --no-fund --global=false --prefix");
                vec![npm.with([directory]).with(all("@"))]
            }
            Manager::Pip => {
                let pip = Step::default().with([bin.join("python")]);
                let install = "-m pip install --no-input --disable-pip-version-check --no-user";
                vec![
                    Step::new("python3 -m venv").with([directory]),
                    pip.with(install.split(' ')).with(all("==")),
                ]
            }
            Manager::Go => Vec::from_iter(all("@").map(|package| Step {
                variables: vec![("GOBIN", bin.clone().into())],
                ..Step::new("go install").with([package])
            })),
            Manager::Cargo => {
                let cargo = Step::new("cargo install --locked --root");
                vec![cargo.with([directory]).with(all("@"))]
            }
            Manager::Conda => {
                let create = "micromamba create --yes --override-channels --channel conda-forge";
                let conda = Step::new(create).with(["--prefix"]);
                vec![conda.with([directory]).with(all("=="))]
            }
            Manager::Gem => {
                let gem = Step::new("gem install --no-document --no-user-install --install-dir");
                vec![
                    gem.with([directory])
                        .with(["--bindir"])
                        .with([&bin])
                        .with(all(":")),
                ]
            }
            Manager::Dotnet => Vec::from_iter(self.releases.iter().map(|release| {
                let dotnet = Step::new("dotnet tool install --tool-path").with([&bin]);
                dotnet.with([&release.name, "--version", &release.version])
            })),
            Manager::Rustup => vec![Step::new("rustup component add").with(all(" "))],
        }
    }

    /// Returns the shell's lines that set the variables which its programs expect. `$home` is the
    /// directory into which it was installed.
    pub(crate) const fn activation(&self) -> Option<&'static str> {
        match self.manager {
            Manager::Conda => Some(
                "export CONDA_PREFIX=\"$home\" PATH=\"$home/bin:$PATH\"\n\
                 if [ -d \"$home/lib/jvm\" ]; then export JAVA_HOME=\"$home/lib/jvm\"; fi\n\
                 if [ -d \"$home/lib/dotnet\" ]; then export DOTNET_ROOT=\"$home/lib/dotnet\"; fi",
            ),
            // An empty entry stands for the user's own gems.
            Manager::Gem => Some("export GEM_PATH=\"$home:$GEM_PATH\""),
            _ => None,
        }
    }
}

impl Step {
    fn new(line: &str) -> Self {
        Self::default().with(line.split(' '))
    }

    fn with(mut self, words: impl IntoIterator<Item = impl Into<OsString>>) -> Self {
        self.words.extend(words.into_iter().map(Into::into));
        self
    }
}

fn is_name(text: &str) -> bool {
    let unscoped = text.strip_prefix('@').unwrap_or(text);
    unscoped.starts_with(|c: char| c.is_ascii_alphanumeric())
        && consists_of(unscoped, "._+-/[]")
        && !text.contains("..")
}

fn consists_of(text: &str, marks: &str) -> bool {
    text.chars()
        .all(|c| c.is_ascii_alphanumeric() || marks.contains(c))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn install(manager: &str, package: &str) -> Result<Install, toml::de::Error> {
        toml::from_str(&format!(
            "with = '{manager}'\npackages = ['{package}']\nprograms = ['p']"
        ))
    }

    #[test]
    fn each_manager_gets_the_exact_version_and_the_directory() {
        for (manager, package, end) in [
            ("npm", "@a/b@1.2.3", "--prefix /d @a/b@1.2.3"),
            ("pip", "a[all]@1.2", "--no-user a[all]==1.2"),
            ("go", "a.org/b@v1.2.3", "go install a.org/b@v1.2.3"),
            ("cargo", "a@1.2.3", "--root /d a@1.2.3"),
            ("conda", "a@2025_11", "--prefix /d a==2025_11"),
            ("gem", "a@1.2.3", "/d --bindir /d/bin a:1.2.3"),
            ("dotnet", "a@1.2.3", "/d/bin a --version 1.2.3"),
            ("rustup", "rust-src", "component add rust-src"),
        ] {
            let step = install(manager, package)
                .unwrap()
                .steps(Path::new("/d"))
                .pop()
                .unwrap();
            let line = step.words.join(" ".as_ref());
            assert!(line.to_str().unwrap().ends_with(end), "{line:?}");
        }
    }

    #[test]
    fn nothing_but_a_registry_s_package_with_an_exact_version_is_accepted() {
        for package in [
            "a",
            "a@latest",
            "a@^1.2.3",
            "a@1.2",
            "a@1.2.x",
            "@1.2.3",
            "--prefix@1.2.3",
            "./a@1.2.3",
            "/a@1.2.3",
            "user/repo@1.2.3",
            "https://a/b@1.2.3",
            "a b@1.2.3",
            "@a/../../b@1.2.3",
        ] {
            assert!(install("npm", package).is_err(), "{package}");
        }
    }
}
