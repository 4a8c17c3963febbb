//! The `[errors.NAME]` tables of a session, in the form in which output is read with them.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::model::state::State;
use apex_replica::settings::conventions::{self, Base, Field, PositionForm, Topic};
use apex_replica::text::wildcard;

/// It owns its texts, because long output is read by a job.
#[derive(Debug, Default)]
pub(super) struct ErrorFormats {
    /// In the order in which to try them.
    pub(super) positions: Vec<PositionForm>,
    /// The characters that follow a file name in those, with which most of a line is passed over.
    pub(super) position_starts: Vec<char>,
    pub(super) frames: LinePatterns,
    pub(super) message_above: LinePatterns,
    /// In the order in which to try them.
    pub(super) bases: Vec<(LinePatterns, Base)>,
    /// The programs whose option `-C` names their working directory.
    pub(super) takes_directory: Vec<String>,
    pub(super) announcers: Vec<Announcer>,
}

/// How some programs say that they change their directory.
#[derive(Debug)]
pub(super) struct Announcer {
    /// A pattern for their names. Without one, the line need not name a program.
    pub(super) program: Option<String>,
    pub(super) entering: Vec<String>,
    pub(super) leaving: Vec<String>,
    /// The last line of a program that never says that it leaves.
    pub(super) finished: LinePatterns,
}

/// Wildcard patterns for a line without its indentation.
#[derive(Debug, Default)]
pub(super) struct LinePatterns(Vec<String>);

impl ErrorFormats {
    pub(super) fn of(state: &State) -> Self {
        Self::with_settings(&state.meta().settings)
    }

    pub(super) fn built_in() -> Self {
        Self::with_settings(&BTreeMap::new())
    }

    pub(super) fn with_settings(settings: &BTreeMap<String, String>) -> Self {
        let mut all = Self::default();
        for table in conventions::tables(settings, Topic::Errors) {
            let list = |field| Vec::from_iter(table.list(field).map(String::from));

            let forms = table.list(Field::Positions);
            all.positions.extend(forms.filter_map(PositionForm::parse));
            all.frames.0.extend(list(Field::Frames));
            all.message_above.0.extend(list(Field::MessageAbove));
            all.takes_directory.extend(list(Field::TakesDirectory));

            if let Some(base) = table.text(Field::RelativeTo).and_then(Base::parse) {
                all.bases.push((LinePatterns(list(Field::Lines)), base));
            }

            let announces = [Field::Entering, Field::Leaving, Field::Finished]
                .into_iter()
                .any(|field| table.text(field).is_some());
            if announces {
                all.announcers.push(Announcer {
                    program: table.text(Field::Program).map(String::from),
                    entering: list(Field::Entering),
                    leaving: list(Field::Leaving),
                    finished: LinePatterns(list(Field::Finished)),
                });
            }
        }

        let start = |form: &PositionForm| form.before_line.chars().next();
        all.position_starts = all.positions.iter().filter_map(start).collect();
        all.position_starts.sort_unstable();
        all.position_starts.dedup();
        all
    }
}

impl Announcer {
    pub(super) fn is_for(&self, program: &str) -> bool {
        let pattern = self.program.as_deref();
        pattern.is_none_or(|pattern| wildcard::matches(pattern, program))
    }

    pub(super) const fn never_leaves(&self) -> bool {
        self.program.is_some() && !self.finished.0.is_empty()
    }
}

impl LinePatterns {
    pub(super) fn matches(&self, line: &str) -> bool {
        let mut patterns = self.0.iter();
        patterns.any(|pattern| wildcard::matches(pattern, line.trim_start()))
    }
}
