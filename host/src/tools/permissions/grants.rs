//! What the user has granted, in `grants.toml`, and the live rights that each import checks.
//!
//! A grant belongs to an id, the sha256 of the component's bytes and the sha256 of what was asked
//! for: a replaced file inherits nothing. A development grant belongs to a path instead, so that a
//! tool may be rebuilt without asking again. A new version of a bundled tool inherits the latest
//! answer for its id, unless it requests more.

use std::fmt;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use apex_core::ids::BufferId;
use serde::{Deserialize, Serialize};

use super::programs::Program;
use crate::lock::lock;
use crate::tools::packages::bundled;
use crate::tools::packages::manifest::{Cap, Manifest, Want};

/// Longest grants file that is read, in bytes.
const FILE_LEN_MAX: u64 = 4 << 20;

/// The user's grants.
#[derive(Debug)]
pub struct Grants {
    path: PathBuf,
    file: File,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(default, rename = "grant", skip_serializing_if = "Vec::is_empty")]
    grants: Vec<Grant>,
    #[serde(default, rename = "dev", skip_serializing_if = "Vec::is_empty")]
    devs: Vec<Dev>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Grant {
    id: String,
    /// Of the component, in hex.
    sha256: String,
    /// Of what was asked for, in hex.
    wants: String,
    /// How much of it.
    #[serde(default, skip_serializing_if = "Extent::is_all")]
    extent: Extent,
}

/// How much of what a tool asks for the user gave.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Extent {
    /// All of it.
    #[default]
    All,
    /// What it cannot work without; the user has not answered the rest.
    Needed,
    /// What it cannot work without, and nothing else.
    Least,
    /// Nothing.
    None,
}

impl Extent {
    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde calls it so")]
    const fn is_all(&self) -> bool {
        matches!(self, Self::All)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Dev {
    path: PathBuf,
}

/// How a component stands with the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// Answered by hash.
    Answered(Extent),
    /// Granted by path.
    GrantedDev,
    /// Other bytes, or other wishes, of this id were granted.
    Changed,
    /// Nothing was granted.
    Unknown,
}

impl Standing {
    /// Returns whether the component may run.
    #[must_use]
    pub const fn is_granted(self) -> bool {
        match self {
            Self::Answered(extent) => !matches!(extent, Extent::None),
            Self::GrantedDev => true,
            Self::Changed | Self::Unknown => false,
        }
    }

    /// Returns whether the user still has to say something.
    #[must_use]
    pub const fn is_open(self) -> bool {
        matches!(
            self,
            Self::Answered(Extent::Needed) | Self::Changed | Self::Unknown
        )
    }
}

/// Why grants were not read or written.
#[derive(Debug)]
pub enum GrantsError {
    /// The file cannot be read or written.
    Io {
        /// The file.
        path: PathBuf,
        /// Why.
        source: io::Error,
    },
    /// It is no file of grants.
    Toml {
        /// The file.
        path: PathBuf,
        /// Where and why.
        message: String,
    },
}

impl fmt::Display for GrantsError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Io { path, source } => write!(f, "{}: {source}", path.display()),
            Self::Toml { path, message } => write!(
                f,
                "invalid grants file {}: {message}; all grants are disabled until you fix or \
                 remove it",
                path.display()
            ),
        }
    }
}

impl std::error::Error for GrantsError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::Io { source, .. } => Some(source),
            Self::Toml { .. } => None,
        }
    }
}

impl Grants {
    /// Returns the grants in a file; none when it does not exist.
    ///
    /// # Errors
    /// When it cannot be read or is no file of grants.
    pub fn read(path: &Path) -> Result<Self, GrantsError> {
        Ok(Self {
            path: path.to_owned(),
            file: read(path)?,
        })
    }

    /// Returns grants of nothing, which would be written to this file.
    #[must_use]
    pub fn none(path: &Path) -> Self {
        Self {
            path: path.to_owned(),
            file: File::default(),
        }
    }

    /// Returns how a component at a path stands.
    #[must_use]
    pub fn standing(&self, path: &Path, manifest: &Manifest, sha256: &str) -> Standing {
        let wants = manifest.wants_digest();
        let of_id = || {
            self.file
                .grants
                .iter()
                .filter(|grant| grant.id == manifest.id)
        };
        let is_dev = self.file.devs.iter().any(|dev| is_same(&dev.path, path));
        let is_this = |grant: &&Grant| grant.sha256 == sha256 && grant.wants == wants;
        let answer = of_id().find(is_this).map(|grant| grant.extent);
        let answer = answer.or_else(|| {
            let latest = of_id().next_back().filter(|_| !is_dev)?;
            let is_partial = matches!(latest.extent, Extent::Needed | Extent::Least);
            let inherits = bundled::is_bundled(manifest, sha256)
                && bundled::asks_no_more(manifest, &latest.wants, is_partial);
            inherits.then_some(latest.extent)
        });
        if is_dev && answer.is_none_or(|extent| extent == Extent::None) {
            Standing::GrantedDev
        } else if let Some(extent) = answer {
            Standing::Answered(extent)
        } else if of_id().any(|grant| grant.extent != Extent::None) {
            Standing::Changed
        } else if of_id().next().is_none() && bundled::is_granted_by_default(manifest, sha256) {
            Standing::Answered(Extent::All)
        } else {
            Standing::Unknown
        }
    }

    /// Writes down how much of what a manifest asks for these bytes get.
    ///
    /// # Errors
    /// When the file cannot be read or written; what was said before stands then.
    pub fn answer(
        &mut self,
        (manifest, sha256): (&Manifest, &str),
        extent: Extent,
    ) -> Result<(), GrantsError> {
        let grant = Grant {
            id: manifest.id.clone(),
            sha256: sha256.to_owned(),
            wants: manifest.wants_digest(),
            extent,
        };
        self.change(|file| {
            file.grants.retain(|old| {
                (&old.id, &old.sha256, &old.wants) != (&grant.id, &grant.sha256, &grant.wants)
            });
            file.grants.push(grant);
        })
    }

    /// Grants whatever stands at a path.
    ///
    /// # Errors
    /// When the file cannot be read or written; nothing is granted then.
    pub fn grant_dev(&mut self, path: &Path) -> Result<(), GrantsError> {
        let dev = Dev {
            path: path.to_owned(),
        };
        self.change(|file| {
            if !file.devs.contains(&dev) {
                file.devs.push(dev);
            }
        })
    }

    /// Takes back all grants of an id and those of a path.
    ///
    /// # Errors
    /// When the file cannot be read or written; the grants stand then.
    pub fn revoke(&mut self, id: &str, path: &Path) -> Result<(), GrantsError> {
        self.change(|file| {
            file.grants.retain(|grant| grant.id != id);
            file.devs.retain(|dev| !is_same(&dev.path, path));
        })
    }

    /// Withdraws a path's development grant, so another tool installed there cannot inherit it.
    pub(crate) fn revoke_dev(&mut self, path: &Path) -> Result<(), GrantsError> {
        if !self.file.devs.iter().any(|dev| is_same(&dev.path, path)) {
            return Ok(());
        }
        self.change(|file| file.devs.retain(|dev| !is_same(&dev.path, path)))
    }

    /// Changes the file as it is now, so that what was written by hand meanwhile stays.
    fn change(&mut self, change: impl FnOnce(&mut File)) -> Result<(), GrantsError> {
        let mut file = read(&self.path)?;
        change(&mut file);
        write(&self.path, &file)?;
        self.file = file;
        Ok(())
    }
}

/// Returns whether two paths lead to one file, by their letters or through links.
pub(crate) fn is_same(a: &Path, b: &Path) -> bool {
    let real = |path: &Path| fs::canonicalize(path).ok();
    a == b || real(a).is_some_and(|real_a| real(b) == Some(real_a))
}

fn read(path: &Path) -> Result<File, GrantsError> {
    let io = |source| GrantsError::Io {
        path: path.to_owned(),
        source,
    };
    match fs::metadata(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(File::default()),
        Err(error) => return Err(io(error)),
        Ok(metadata) if metadata.len() > FILE_LEN_MAX => {
            return Err(io(io::Error::other("the grants file is larger than 4 MiB")));
        }
        Ok(_) => {}
    }
    let text = fs::read_to_string(path).map_err(io)?;
    toml::from_str(&text).map_err(|error| GrantsError::Toml {
        path: path.to_owned(),
        message: error.message().to_owned(),
    })
}

/// Writes the file for its user alone, whole or not at all.
fn write(path: &Path, file: &File) -> Result<(), GrantsError> {
    let io = |source| GrantsError::Io {
        path: path.to_owned(),
        source,
    };
    let text = toml::to_string(file).map_err(|error| GrantsError::Toml {
        path: path.to_owned(),
        message: error.to_string(),
    })?;
    let head = "# What the user granted to tools. Written by apex; see `apex tool grant`.\n\n";
    apex_sys::private::replace(path, &[head.as_bytes(), text.as_bytes()]).map_err(io)
}

/// The rights of a running tool: looked at by each import, changed while it runs.
#[derive(Clone, Debug)]
pub struct Rights {
    live: Arc<Mutex<Held>>,
}

/// What a tool may do, and what the user has not answered.
#[derive(Debug)]
enum Held {
    Rights {
        granted: Vec<Want>,
        open: Vec<Want>,
        denied: Vec<Want>,
    },
    Revoked,
}

impl Held {
    fn new(manifest: &Manifest, standing: Standing) -> Self {
        let wants = manifest.wants.iter().cloned();
        let (optional, needed) = wants.partition(|want| want.is_optional);
        let mut granted: Vec<Want> = needed;
        let (mut open, mut denied) = (Vec::new(), Vec::new());
        match standing {
            Standing::Answered(Extent::All) | Standing::GrantedDev => granted.extend(optional),
            Standing::Answered(Extent::Needed) => open = optional,
            Standing::Answered(Extent::Least) => denied = optional,
            Standing::Answered(Extent::None) | Standing::Changed | Standing::Unknown => {
                return Self::Revoked;
            }
        }
        Self::Rights {
            granted,
            open,
            denied,
        }
    }
}

/// Why a tool may not do something.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Denial {
    /// Whether the user may still allow it.
    pub is_pending: bool,
    /// Why, in words.
    pub why: String,
}

impl Rights {
    /// Returns the rights of a tool that stands so with the user.
    #[must_use]
    pub fn new(manifest: &Manifest, standing: Standing) -> Self {
        Self {
            live: Arc::new(Mutex::new(Held::new(manifest, standing))),
        }
    }

    /// Returns no rights.
    #[must_use]
    pub fn none() -> Self {
        Self {
            live: Arc::new(Mutex::new(Held::Revoked)),
        }
    }

    /// Changes the rights, for everybody who holds them.
    pub fn change(&self, manifest: &Manifest, standing: Standing) {
        *lock(&self.live) = Held::new(manifest, standing);
    }

    /// Takes all rights back, for everybody who holds them.
    pub fn revoke(&self) {
        *lock(&self.live) = Held::Revoked;
    }

    /// Returns whether they were taken back.
    #[must_use]
    pub fn is_revoked(&self) -> bool {
        matches!(*lock(&self.live), Held::Revoked)
    }

    /// Returns the rights of a kind that it has now.
    #[must_use]
    pub fn granted(&self, cap: Cap) -> Vec<Want> {
        match &*lock(&self.live) {
            Held::Rights { granted, .. } => {
                let of_kind = granted.iter().filter(|want| want.cap == cap);
                of_kind.cloned().collect()
            }
            Held::Revoked => Vec::new(),
        }
    }

    /// Checks one right on a subject: `buffer:NAME`, `meta`, `layout`, a path, or nothing.
    ///
    /// # Errors
    /// [`Denial`].
    pub fn check(&self, cap: Cap, subject: &str) -> Result<(), Denial> {
        self.check_as(cap, subject, subject)
    }

    /// Checks a permission for a buffer that the tool identified by id. A denial has the buffer's
    /// name only if the tool may read it.
    pub(crate) fn check_buffer(&self, cap: Cap, id: BufferId, name: &str) -> Result<(), Denial> {
        let subject = format!("buffer:{name}");
        self.check(cap, &subject).or_else(|denial| {
            if self.check(Cap::Follow, &subject).is_ok() {
                return Err(denial);
            }
            self.check_as(cap, &subject, &format!("buffer {id}"))
        })
    }

    /// Like [`Self::check`], but a denial says `label` instead of the subject.
    pub(crate) fn check_as(&self, cap: Cap, subject: &str, label: &str) -> Result<(), Denial> {
        self.check_by(cap, label, |want| want.covers(cap, subject))
    }

    /// Checks the right to run a program.
    ///
    /// # Errors
    /// [`Denial`].
    pub fn check_run(&self, program: &Program) -> Result<(), Denial> {
        let subject = program.to_string();
        self.check_by(Cap::Run, &subject, |want| want.covers_run(program))
    }

    /// Checks the permission to run a program, and returns whether the manifest marks it as running
    /// project code. A marked permission takes precedence over an unmarked one. A denial says
    /// `label` for the program.
    pub(crate) fn needs_trust(&self, program: &Program, label: &str) -> Result<bool, Denial> {
        let is_marked = |want: &Want| want.covers_project_run(program);
        let is_covered = |want: &Want| is_marked(want) || want.covers_run(program);
        self.check_by(Cap::Run, label, is_covered)?;
        Ok(self.granted(Cap::Run).iter().any(is_marked))
    }

    fn check_by(
        &self,
        cap: Cap,
        subject: &str,
        is_covered: impl Fn(&Want) -> bool,
    ) -> Result<(), Denial> {
        let held = lock(&self.live);
        let Held::Rights {
            granted,
            open,
            denied,
        } = &*held
        else {
            return Err(Denial {
                is_pending: false,
                why: "the user revoked the grant".to_owned(),
            });
        };
        if granted.iter().any(&is_covered) {
            return Ok(());
        }
        let on = match subject {
            "" => String::new(),
            subject => format!(" on {subject}"),
        };
        let cap = cap.name();
        let is_pending = open.iter().any(&is_covered);
        let why = if is_pending {
            format!("the user has not yet granted the permission {cap}{on}")
        } else if denied.iter().any(is_covered) {
            format!("the user denied the permission {cap}{on}")
        } else {
            format!("the manifest asks for no right {cap}{on}")
        };
        Err(Denial { is_pending, why })
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    fn manifest(scope: &str) -> Manifest {
        Manifest::parse(&format!(
            "id = \"org.apex.t\"\nversion = \"1\"\nsummary = \"s\"\n\
             [[want]]\ncap = \"shard.propose\"\nscope = \"{scope}\"\n"
        ))
        .unwrap()
    }

    struct Dir(PathBuf);

    impl Dir {
        fn new() -> Self {
            let dir = std::env::temp_dir().join(format!("apex-grants-{}", uuid::Uuid::new_v4()));
            fs::create_dir(&dir).unwrap();
            Self(dir)
        }
    }

    impl Drop for Dir {
        fn drop(&mut self) {
            drop(fs::remove_dir_all(&self.0));
        }
    }

    #[test]
    fn a_grant_is_bound_to_bytes_and_wishes_and_survives_a_restart() {
        let dir = Dir::new();
        let file = dir.0.join("config/grants.toml");
        let tool = Path::new("/plugins/t.wasm");
        let asked = manifest("buffer:/a/*");
        let mut grants = Grants::read(&file).unwrap();
        assert_eq!(grants.standing(tool, &asked, "aa"), Standing::Unknown);
        grants.answer((&asked, "aa"), Extent::All).unwrap();
        let grants = Grants::read(&file).unwrap();
        assert_eq!(
            grants.standing(tool, &asked, "aa"),
            Standing::Answered(Extent::All)
        );
        assert_eq!(grants.standing(tool, &asked, "bb"), Standing::Changed);
        assert_eq!(
            grants.standing(tool, &manifest("buffer:*"), "aa"),
            Standing::Changed
        );
        assert_eq!(
            fs::metadata(&file).unwrap().permissions().mode() & 0o777,
            0o600
        );
    }

    #[test]
    fn a_development_grant_is_bound_to_a_path() {
        let dir = Dir::new();
        let mut grants = Grants::read(&dir.0.join("grants.toml")).unwrap();
        let tool = Path::new("/work/t.wasm");
        grants.grant_dev(tool).unwrap();
        let asked = manifest("buffer:*");
        assert_eq!(grants.standing(tool, &asked, "any"), Standing::GrantedDev);
        assert_eq!(
            grants.standing(Path::new("/x/t.wasm"), &asked, "any"),
            Standing::Unknown
        );
        grants.revoke("org.apex.t", tool).unwrap();
        assert_eq!(grants.standing(tool, &asked, "any"), Standing::Unknown);
    }

    #[test]
    fn a_broken_file_grants_nothing_and_is_not_overwritten() {
        let dir = Dir::new();
        let file = dir.0.join("grants.toml");
        let mut grants = Grants::none(&file);
        fs::write(&file, "not = [toml").unwrap();
        assert!(matches!(Grants::read(&file), Err(GrantsError::Toml { .. })));
        let asked = manifest("buffer:*");
        assert!(grants.answer((&asked, "aa"), Extent::All).is_err());
        assert_eq!(fs::read_to_string(&file).unwrap(), "not = [toml");
        assert_eq!(
            grants.standing(Path::new("/t.wasm"), &manifest("buffer:*"), "aa"),
            Standing::Unknown
        );
    }

    #[test]
    fn a_denied_tool_is_asked_about_again_when_it_is_another() {
        let dir = Dir::new();
        let mut grants = Grants::read(&dir.0.join("grants.toml")).unwrap();
        let (tool, asked) = (Path::new("/t.wasm"), manifest("buffer:*"));
        grants.answer((&asked, "aa"), Extent::All).unwrap();
        grants.answer((&asked, "aa"), Extent::None).unwrap();
        let denied = grants.standing(tool, &asked, "aa");
        assert!(!denied.is_granted() && !denied.is_open());
        assert_eq!(grants.standing(tool, &asked, "bb"), Standing::Unknown);
    }

    #[test]
    fn a_right_that_was_not_answered_is_told_from_a_denied_one() {
        let text = "id = \"a.b\"\nversion = \"1\"\nsummary = \"\"\n\
                    [[want]]\ncap = \"notify\"\noptional = true\n\
                    [[want]]\ncap = \"shard.follow\"\nscope = \"meta\"\n";
        let manifest = Manifest::parse(text).unwrap();
        let rights = Rights::new(&manifest, Standing::Answered(Extent::Needed));
        let held = rights.clone();
        let pending = || {
            held.check(Cap::Notify, "")
                .map_err(|denial| denial.is_pending)
        };
        assert_eq!(held.check(Cap::Follow, "meta"), Ok(()));
        assert_eq!(pending(), Err(true));
        rights.change(&manifest, Standing::Answered(Extent::Least));
        assert_eq!(pending(), Err(false));
        rights.change(&manifest, Standing::Answered(Extent::All));
        assert_eq!(pending(), Ok(()));
        let other = held.check(Cap::Propose, "buffer:x").unwrap_err();
        assert!(!other.is_pending);
    }

    #[test]
    fn a_revoked_right_ends_for_everybody_who_holds_it() {
        let rights = Rights::new(&manifest("buffer:/a/*"), Standing::GrantedDev);
        let held = rights.clone();
        assert_eq!(held.check(Cap::Propose, "buffer:/a/x"), Ok(()));
        assert!(
            held.check(Cap::Propose, "buffer:/b/x")
                .unwrap_err()
                .why
                .contains("shard.propose")
        );
        assert!(held.check(Cap::Put, "buffer:/a/x").is_err());
        rights.revoke();
        assert!(
            held.check(Cap::Propose, "buffer:/a/x")
                .unwrap_err()
                .why
                .contains("revoked")
        );
    }
}
