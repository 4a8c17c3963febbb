//! Enforces project trust for one tool in one session, and tracks the questions that it caused.

use std::path::{Path, PathBuf};

use tokio::sync::watch;

use crate::project;
use crate::tools::log::visible;
use crate::trust::{TrustStatus, TrustStore};

/// The most open questions of one tool. Another one replaces the oldest.
const QUESTION_COUNT_MAX: usize = 16;

#[derive(Debug, thiserror::Error)]
pub(crate) enum TrustError {
    /// The cause is omitted: it may quote the file, which lists the user's other projects.
    #[error("invalid trust file; run `apex trust --list` to see why")]
    InvalidFile,
    #[error(
        "project is not trusted; run `apex trust` in {} to let {program} run its code",
        shown.display()
    )]
    Untrusted {
        shown: PathBuf,
        program: String,
        /// The directory that a decision applies to.
        root: PathBuf,
        cause: Cause,
    },
}

/// Why a directory is not trusted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    Undecided,
    /// Also undecided, but tools may not ask about a directory such as the user's home.
    NotProject,
    Denied,
}

/// Returns the line that tells the user why a tool needs trust.
pub(crate) fn reason(tool: &str, program: &str) -> String {
    format!("{tool} wants to run {program}")
}

/// Returns the trusted root of a canonical directory. `given` is the directory before links were
/// resolved; an error shows no other path.
pub(crate) fn check(
    store: Option<&TrustStore>,
    directory: &Path,
    given: &Path,
    program: &str,
) -> Result<PathBuf, TrustError> {
    let project = project::root(directory);
    let root = project.unwrap_or(directory);
    let status = store.map_or(Ok(TrustStatus::Denied), |store| store.status(root));
    let status = status.map_err(|_| TrustError::InvalidFile)?;
    if status == TrustStatus::Trusted {
        return Ok(root.into());
    }
    Err(TrustError::Untrusted {
        shown: if given.starts_with(root) { root } else { given }.into(),
        program: visible(program, 100),
        root: root.into(),
        cause: match (status, project) {
            (TrustStatus::Undecided, Some(_)) => Cause::Undecided,
            (TrustStatus::Undecided, None) => Cause::NotProject,
            _ => Cause::Denied,
        },
    })
}

/// A tool's open questions, of type `Q`, and the changes of trust that answer them.
pub(crate) struct TrustGate<Q> {
    store: Option<TrustStore>,
    changes: Option<watch::Receiver<()>>,
    questions: Vec<(PathBuf, Q)>,
    /// The roots in which the tool was refused without a question, oldest first.
    refused: Vec<PathBuf>,
}

impl<Q> TrustGate<Q> {
    pub(crate) fn new(store: Option<TrustStore>) -> Self {
        Self {
            changes: store.as_ref().map(TrustStore::subscribe),
            store,
            questions: Vec::new(),
            refused: Vec::new(),
        }
    }

    /// Waits until the user changes a decision.
    pub(crate) async fn changed(&mut self) {
        if let Some(changes) = &mut self.changes
            && changes.changed().await.is_ok()
        {
            return;
        }
        std::future::pending::<()>().await;
    }

    pub(crate) fn is_asking(&self, root: &Path) -> bool {
        self.questions.iter().any(|(open, _)| open == root)
    }

    /// Records a new question, and returns the one that it displaces.
    pub(crate) fn asked(&mut self, root: PathBuf, question: Q) -> Option<Q> {
        self.questions.push((root, question));
        (self.questions.len() > QUESTION_COUNT_MAX).then(|| self.questions.remove(0).1)
    }

    /// Notes a refusal, so that the tool can be told if the user decides otherwise.
    pub(crate) fn refused(&mut self, root: PathBuf) {
        self.refused.retain(|other| *other != root);
        self.refused.push(root);
        if self.refused.len() > QUESTION_COUNT_MAX {
            self.refused.remove(0);
        }
    }

    /// Removes and returns the refused roots that are now trusted.
    pub(crate) fn take_reconsidered(&mut self) -> Vec<PathBuf> {
        let refused = std::mem::take(&mut self.refused).into_iter();
        let (trusted, refused) = refused.partition(|root| self.is_trusted(root));
        self.refused = refused;
        trusted
    }

    pub(crate) fn is_trusted(&self, root: &Path) -> bool {
        self.status(root) == TrustStatus::Trusted
    }

    /// Removes and returns the answered questions, each with its root and whether that is trusted.
    pub(crate) fn take_answered(&mut self) -> Vec<(PathBuf, bool, Q)> {
        let mut answered = Vec::new();
        for (root, question) in std::mem::take(&mut self.questions) {
            match self.status(&root) {
                TrustStatus::Undecided => self.questions.push((root, question)),
                status => answered.push((root, status == TrustStatus::Trusted, question)),
            }
        }
        answered
    }

    fn status(&self, root: &Path) -> TrustStatus {
        let status = self.store.as_ref().and_then(|it| it.status(root).ok());
        status.unwrap_or(TrustStatus::Undecided)
    }
}
