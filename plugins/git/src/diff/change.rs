//! Names the two versions of a changed file. This module does not call apex.

use crate::path::Path;
use crate::status::{Item, NO_FILE, Section};

const REGULAR: &str = "100644";
const SUBMODULE: &str = "160000";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Version {
    pub mode: String,
    /// None for the file on disk.
    pub object: Option<String>,
}

impl Version {
    fn new(mode: &str, object: &str) -> Self {
        Self {
            mode: mode.into(),
            object: object.contains(|it| it != '0').then(|| object.into()),
        }
    }

    pub fn is_missing(&self) -> bool {
        self.mode == NO_FILE
    }

    pub fn is_regular(&self) -> bool {
        self.mode.starts_with("100")
    }

    pub fn is_submodule(&self) -> bool {
        self.mode == SUBMODULE
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    pub path: Path,
    /// The earlier path of a renamed file.
    pub origin: Option<Path>,
    /// Git's letter for the change, such as `M`.
    pub letter: char,
    pub before: Version,
    pub after: Version,
}

impl Change {
    pub fn of(item: &Item) -> Self {
        let [first, second] = [0, 1].map(|it| Version::new(&item.modes[it], &item.objects[it]));
        let [before, after] = match item.section {
            Section::Conflicts | Section::Staged => [first, second],
            Section::Changed => [second, Version::new(&item.modes[2], "")],
            Section::Untracked => [NO_FILE, REGULAR].map(|mode| Version::new(mode, "")),
        };
        Self {
            path: item.path.clone(),
            origin: item.origin.clone(),
            letter: item.letter,
            before,
            after,
        }
    }

    /// Parses the output of `git diff --raw -z`.
    pub fn parse_all(output: &[u8]) -> Vec<Self> {
        let mut records = output.split(|byte| *byte == 0);
        std::iter::from_fn(|| Self::parse(&mut records)).collect()
    }

    pub fn old_path(&self) -> &Path {
        self.origin.as_ref().unwrap_or(&self.path)
    }

    fn parse<'a>(records: &mut impl Iterator<Item = &'a [u8]>) -> Option<Self> {
        let header = str::from_utf8(records.next()?).ok()?.strip_prefix(':')?;
        let [old_mode, new_mode, old, new, kind] = Vec::from_iter(header.split(' '))[..] else {
            return None;
        };
        let mut path = || records.next().map(|it| Path(it.into()));
        let origin = if kind.starts_with('R') { path() } else { None };
        Some(Self {
            path: path()?,
            origin,
            letter: kind.chars().next()?,
            before: Version::new(old_mode, old),
            after: Version::new(new_mode, new),
        })
    }
}
