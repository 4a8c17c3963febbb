//! What a comparison shows, with its texts, labels and commands.

use apex_sdk::comparisons::{Comparison, Content, Side};
use apex_sdk::{BufferId, Error, Result, files};

use crate::buffer::Loaded;
use crate::diff::change::Change;
use crate::diff::sides::{self, Form, Sides};
use crate::file::File;
use crate::panel::Selection;
use crate::path::Path;
use crate::repository::Repository;
use crate::status::{Item, Section, Status};
use crate::windows::Kind;
use crate::{index, staged};

#[derive(Clone, PartialEq, Eq)]
pub enum Subject {
    /// A row of the status panel, or none if nothing has changed.
    Row(Option<Item>),
    /// The unstaged changes of a buffer.
    Buffer(BufferId, Path),
    /// A file of the review panel.
    Reviewed {
        change: Change,
        labels: [String; 2],
        /// Whether the file on disk is the new version, so that its buffer can be shown.
        is_on_disk: bool,
        /// Whether it is shown beside a commit message.
        is_staged: bool,
    },
    /// One side of such a file, whole.
    Version {
        change: Change,
        labels: [String; 2],
        is_before: bool,
    },
    /// A text of the review panel, such as a commit's message.
    Note(String),
}

pub struct Shown {
    pub subject: Subject,
    pub sides: Sides,
    pub loaded: Option<Loaded>,
}

impl Shown {
    /// Reads a subject's texts. If that fails, the reason takes their place.
    pub async fn load(at: Repository, subject: Subject) -> Self {
        let mut loaded = None;
        let sides = match &subject {
            Subject::Row(None) => Ok(plain("No changes")),
            Subject::Row(Some(item)) => {
                let mut sides = Sides::of_item(&at, item).await;
                if let Ok(stored) = &mut sides
                    && let Some((buffer, editable)) = make_editable(&at, item, stored).await
                {
                    loaded = Some(buffer);
                    *stored = editable;
                }
                sides
            }
            Subject::Note(text) => Ok(plain(text)),
            Subject::Version {
                change, is_before, ..
            } => {
                let both = Sides::of_change(&at, change).await;
                both.map(|both| only_side(both, *is_before))
            }
            Subject::Buffer(id, _) => {
                let baseline = index::fetch(*id, None).await;
                baseline.and_then(|it| Sides::of_buffer(*id, &it))
            }
            Subject::Reviewed {
                change, is_on_disk, ..
            } => {
                if *is_on_disk
                    && change.after.is_regular()
                    && let Ok((buffer, sides)) = compare_buffer(&at, change).await
                {
                    loaded = Some(buffer);
                    Ok(sides)
                } else {
                    Sides::of_change(&at, change).await
                }
            }
        };
        Self {
            subject,
            sides: sides.unwrap_or_else(Sides::failure),
            loaded,
        }
    }

    /// Returns the label and the command of each button that a hunk has.
    pub fn hunk_buttons(&self) -> &'static [(&'static str, &'static str)] {
        let section = match &self.subject {
            _ if self.sides.form == Form::Note => return &[],
            Subject::Row(Some(item)) => item.section,
            Subject::Buffer(..) => Section::Changed,
            Subject::Row(None)
            | Subject::Reviewed { .. }
            | Subject::Version { .. }
            | Subject::Note(_) => return &[],
        };
        match section {
            Section::Conflicts => &[],
            Section::Staged => &[("Unstage", "UnstageHunk")],
            Section::Changed | Section::Untracked => {
                &[("Stage", "StageHunk"), ("Discard", "Git discard")]
            }
        }
    }

    pub fn options(&self, at: &Repository, name: &str, line: usize) -> Comparison {
        let [mut before, mut after] = self.subject.labels(self.sides.form);
        if self.sides.is_resolution {
            after = "on disk".into();
        }
        if let Some(path) = self.subject.path() {
            let path = path.to_string();
            after += &format!(": {}", path.rsplit('/').next().unwrap_or_default());
        }
        // Equal sides with equal labels are drawn as one text.
        if matches!(self.subject, Subject::Version { .. }) {
            before.clone_from(&after);
        }

        let content = match self.sides.form {
            Form::Buffer(id) => Content::Buffer(id),
            _ => Content::Text(self.sides.after.clone()),
        };
        // Only a comparison without a panel leaves the focused document on the screen.
        let is_staged = matches!(
            self.subject,
            Subject::Reviewed {
                is_staged: true,
                ..
            }
        );
        let panel = self.subject.panel().filter(|_| !is_staged);
        let commands = self
            .subject
            .commands()
            .iter()
            .chain(&["Git back", "GitOpen"]);
        // A note has no language, and a private file's path would hide it from this tool.
        let path = self
            .subject
            .path()
            .filter(|_| self.sides.form != Form::Note);
        Comparison {
            name: name.into(),
            path: path.map_or(String::new(), |it| format!("{}/{it}", at.root)),
            before: Side {
                label: before,
                content: Content::Text(self.sides.before.clone()),
            },
            after: Side {
                label: after,
                content,
            },
            line: line as u32,
            panel: panel.map_or(String::new(), |it| it.name(&at.root)),
            commands: commands.map(|it| (*it).into()).collect(),
        }
    }
}

impl Subject {
    pub fn path(&self) -> Option<&Path> {
        match self {
            Self::Row(item) => item.as_ref().map(|it| &it.path),
            Self::Buffer(_, path) => Some(path),
            Self::Reviewed { change, .. } | Self::Version { change, .. } => Some(&change.path),
            Self::Note(_) => None,
        }
    }

    /// Returns one side of a reviewed file.
    pub fn version(&self, is_before: bool) -> Result<Self> {
        let (Self::Reviewed { change, labels, .. } | Self::Version { change, labels, .. }) = self
        else {
            return Err(Error::failed(
                "this is not a file of a commit; choose one with `Git show` or `Git log`",
            ));
        };

        let path = &change.path;
        if is_before && change.before.is_missing() {
            return Err(Error::failed(format!(
                "{path} did not exist before this change"
            )));
        }
        if !is_before && change.after.is_missing() {
            return Err(Error::failed(format!("this change has deleted {path}")));
        }
        Ok(Self::Version {
            change: change.clone(),
            labels: labels.clone(),
            is_before,
        })
    }

    /// Returns what has become of a row of the status panel, if this is one.
    pub fn row_in(&self, status: &Status) -> Option<Self> {
        let next = match self {
            Self::Row(Some(item)) => Selection::item(item).successor(status),
            Self::Row(None) => status.items.first(),
            _ => return None,
        };
        Some(Self::Row(next.cloned()))
    }

    pub fn panel(&self) -> Option<Kind> {
        match self {
            Self::Row(_) => Some(Kind::Status),
            Self::Buffer(..) => None,
            Self::Reviewed { .. } | Self::Version { .. } | Self::Note(_) => Some(Kind::Review),
        }
    }

    fn commands(&self) -> &'static [&'static str] {
        match self {
            Self::Row(None) | Self::Version { .. } => &[],
            Self::Row(Some(item)) => match item.section {
                Section::Conflicts => &[],
                Section::Staged => &["UnstageHunk", "Unstage", "Commit"],
                Section::Changed | Section::Untracked => {
                    &["StageHunk", "Git discard", "Stage", "Commit"]
                }
            },
            Self::Buffer(..) => &["Git"],
            Self::Reviewed {
                is_staged: true, ..
            } => &["Git seen"],
            Self::Reviewed { .. } => &["Git seen", "Git show", "Git before"],
            Self::Note(_) => &["Git seen"],
        }
    }

    fn labels(&self, form: Form) -> [String; 2] {
        let file = match form {
            Form::Buffer(_) => "working copy",
            Form::Note | Form::Utf8 | Form::Latin1 => "on disk",
        };
        match self {
            Self::Row(None) => ["status", "status"].map(String::from),
            Self::Note(_) => ["message", "message"].map(String::from),
            Self::Buffer(..) => ["staged", file].map(String::from),
            Self::Reviewed { change, labels, .. } => with_modes(labels.clone(), change),
            Self::Version {
                labels, is_before, ..
            } => {
                let label = &labels[usize::from(!is_before)];
                [label.clone(), label.clone()]
            }
            Self::Row(Some(item)) => {
                let labels = match item.section {
                    Section::Conflicts => ["ours", "theirs"],
                    Section::Staged => ["HEAD", "staged"],
                    Section::Changed | Section::Untracked => ["staged", file],
                };
                with_modes(labels.map(String::from), &Change::of(item))
            }
        }
    }
}

/// A text that both sides have is drawn plainly, and not as added lines.
fn plain(text: &str) -> Sides {
    only_side(Sides::note(text), false)
}

/// Gives both sides the text of one, so that it is drawn whole.
fn only_side(mut sides: Sides, is_before: bool) -> Sides {
    // A note has no old side.
    if is_before && sides.form != Form::Note {
        sides.after.clone_from(&sides.before);
    } else {
        sides.before.clone_from(&sides.after);
    }
    sides
}

/// Puts a file's buffer in the place of its text on disk, if their lines are the same.
async fn make_editable(at: &Repository, item: &Item, stored: &Sides) -> Option<(Loaded, Sides)> {
    let is_on_disk = matches!(item.section, Section::Changed | Section::Untracked);
    if !is_on_disk || !Change::of(item).after.is_regular() {
        return None;
    }
    let name = at.absolute(&item.path).ok()?;
    let before = stored.before_beside(&files::read(&name).ok()?)?;

    let loaded = Loaded::new(&name).await.ok()?;
    let file = File::of(&loaded.current().await.ok()?).ok()?;
    // The buffer of an untracked link is that of its target.
    if file.repository != *at || file.path != item.path || file.encoding.is_some() {
        return None;
    }
    let sides = Sides {
        before,
        form: Form::Buffer(loaded.0),
        ..Sides::default()
    };
    Some((loaded, sides))
}

async fn compare_buffer(at: &Repository, change: &Change) -> Result<(Loaded, Sides)> {
    sides::check_public(at, change)?;
    let name = at.absolute(&change.path)?;
    staged::as_text(files::read(&name)?.as_bytes())?;
    let loaded = Loaded::new(&name).await?;
    let sides = match &change.before.object {
        Some(old) => Sides::of_buffer(loaded.0, &index::fetch_object(loaded.0, old).await?)?,
        None => Sides {
            form: Form::Buffer(loaded.0),
            ..Sides::default()
        },
    };
    Ok((loaded, sides))
}

/// Adds the differences that the texts do not show.
fn with_modes([mut before, mut after]: [String; 2], change: &Change) -> [String; 2] {
    if change.before.is_missing() {
        before += ", no file";
    } else if change.after.is_missing() {
        after += ", deleted";
    } else if change.before.mode != change.after.mode {
        before += &format!(", mode {}", change.before.mode);
        after += &format!(", mode {}", change.after.mode);
    }
    [before, after]
}
