//! Enforces project trust for one tool in one session, and tracks the questions that it caused.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_daemon::project;
use apex_daemon::storage::files::name_of;
use apex_daemon::trust::{TrustStatus, TrustStore};
use apex_replica::model::access::{Access, AccessKind};
use apex_replica::text::name::quote;
use tokio::sync::watch;

use super::prompt::plain;

/// The most open questions of one tool. Another one replaces the oldest.
const QUESTION_COUNT_MAX: usize = 16;

/// The reason why a tool needs the user's consent in a project.
#[derive(Clone, Debug)]
pub(crate) enum Need {
    /// It runs this program, which can run the project's code. The project must be trusted.
    Program(String),
    /// It accesses the project's files. The user can allow that without trusting the project.
    Files { may_change: bool },
}

/// The subject of a decision.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Topic {
    /// The code of the project with this root.
    Code(PathBuf),
    /// This tool's access to the project's files.
    Files(PathBuf),
    /// A host or folder that this tool has asked for.
    Access(Access),
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum TrustError {
    /// The cause is omitted: it may quote the file, which lists the user's other projects.
    #[error("invalid trust file; run `apex trust --list` to see why")]
    InvalidFile,
    #[error("{message}")]
    Untrusted {
        message: String,
        root: PathBuf,
        cause: Cause,
    },
}

/// Why a tool lacks consent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    Undecided,
    /// Also undecided, but only a command of the user's raises the question: the directory is not a
    /// project, or the tool needs only the files of a project that the user distrusts.
    Unasked,
    Denied,
}

impl Need {
    pub(crate) fn program(name: &str) -> Self {
        Self::Program(plain(name, 100))
    }

    pub(crate) fn topic(&self, root: &Path) -> Topic {
        match self {
            Self::Program(_) => Topic::Code(root.into()),
            Self::Files { .. } => Topic::Files(root.into()),
        }
    }

    /// Returns the line that tells the user what a tool needs consent for.
    pub(crate) fn reason(&self, tool: &str) -> String {
        match self {
            Self::Program(program) if program == tool => format!("trusting it starts {program}"),
            Self::Program(program) => format!("{tool} wants to run {program}"),
            Self::Files { may_change: true } => format!("{tool} wants to change files"),
            Self::Files { may_change: false } => format!("{tool} wants to read files"),
        }
    }

    fn refusal(&self, tool: &str, shown: &Path) -> String {
        let shown = shown.display();
        match self {
            Self::Program(program) => format!(
                "project is not trusted; run `apex trust` in {shown} to let {program} run its code"
            ),
            Self::Files { .. } => format!(
                "{} without your consent; run `apex trust --files {}` in {shown} to allow it",
                self.reason(tool),
                quote(tool)
            ),
        }
    }
}

/// Returns the root of a canonical directory if the tool has consent there. `given` is the
/// directory before links were resolved; an error shows no other path.
pub(crate) fn check(
    store: Option<&TrustStore>,
    (tool, need): (&str, &Need),
    directory: &Path,
    given: &Path,
) -> Result<PathBuf, TrustError> {
    let project = project::root(directory);
    let root = project.unwrap_or(directory);
    let cause = match lack(store, tool, &need.topic(root))? {
        None => return Ok(root.into()),
        Some(Cause::Undecided) if project.is_none() => Cause::Unasked,
        Some(cause) => cause,
    };
    let shown = if given.starts_with(root) { root } else { given };
    Err(TrustError::Untrusted {
        message: need.refusal(tool, shown),
        root: root.into(),
        cause,
    })
}

/// Checks that the user has allowed a tool a secret file. The error calls it `given`.
pub(crate) fn check_secret(
    store: Option<&TrustStore>,
    tool: &str,
    canonical: &Path,
    given: &Path,
) -> Result<(), String> {
    let access = |path: &Path| Access {
        kind: AccessKind::Secret,
        target: name_of(path),
    };
    if matches!(
        lack(store, tool, &Topic::Access(access(canonical))),
        Ok(None)
    ) {
        return Ok(());
    }

    let arguments = access(given).arguments(tool);
    let given = given.display();
    Err(format!(
        "{given} is a secret file; run `apex trust {arguments}` to allow it"
    ))
}

/// Returns `None` if the tool has consent. A decision about the tool precedes the project's trust.
pub(crate) fn lack(
    store: Option<&TrustStore>,
    tool: &str,
    topic: &Topic,
) -> Result<Option<Cause>, TrustError> {
    use TrustStatus::{Denied, Trusted, Undecided};
    let Some(store) = store else {
        return Ok(Some(Cause::Denied));
    };
    let decisions = match topic {
        Topic::Code(root) => (Ok(Undecided), store.status(root)),
        Topic::Files(root) => (store.file_status(tool, root), store.status(root)),
        Topic::Access(access) => {
            let own = store.access(tool).map(|answers| answers.status(access));
            (own, Ok(Undecided))
        }
    };
    let (Ok(own), Ok(project)) = decisions else {
        return Err(TrustError::InvalidFile);
    };
    Ok(match (own, project) {
        (Trusted, _) | (Undecided, Trusted) => None,
        (Undecided, Undecided) => Some(Cause::Undecided),
        (Undecided, Denied) if matches!(topic, Topic::Files(_)) => Some(Cause::Unasked),
        (Denied, _) | (Undecided, Denied) => Some(Cause::Denied),
    })
}

/// A tool's open questions, of type `Q`, and the decisions that answer them.
pub(crate) struct TrustGate<Q> {
    store: Option<TrustStore>,
    tool: Arc<str>,
    changes: Option<watch::Receiver<()>>,
    questions: Vec<(Topic, Q)>,
    /// The refusals that came without a question, oldest first.
    refused: Vec<Topic>,
}

impl<Q> TrustGate<Q> {
    pub(crate) fn new(store: Option<TrustStore>, tool: Arc<str>) -> Self {
        Self {
            changes: store.as_ref().map(TrustStore::subscribe),
            store,
            tool,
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

    pub(crate) fn is_asking(&self, topic: &Topic) -> bool {
        self.questions.iter().any(|(open, _)| open == topic)
    }

    /// Records a new question, and returns the one that it displaces.
    pub(crate) fn asked(&mut self, topic: Topic, question: Q) -> Option<Q> {
        self.questions.push((topic, question));
        (self.questions.len() > QUESTION_COUNT_MAX).then(|| self.questions.remove(0).1)
    }

    /// Notes a refusal, so that the tool can be told if the user decides otherwise.
    pub(crate) fn refused(&mut self, topic: Topic) {
        self.refused.retain(|other| *other != topic);
        self.refused.push(topic);
        if self.refused.len() > QUESTION_COUNT_MAX {
            self.refused.remove(0);
        }
    }

    /// Removes and returns the refusals that the user has taken back.
    pub(crate) fn take_reconsidered(&mut self) -> Vec<Topic> {
        let refused = std::mem::take(&mut self.refused).into_iter();
        let (allowed, refused) = refused.partition(|topic| self.lack(topic).is_none());
        self.refused = refused;
        allowed
    }

    /// Returns whether the project's code may run.
    pub(crate) fn is_trusted(&self, root: &Path) -> bool {
        self.lack(&Topic::Code(root.into())).is_none()
    }

    /// Removes and returns the answered questions, each with whether the answer is yes.
    pub(crate) fn take_answered(&mut self) -> Vec<(Topic, bool, Q)> {
        let mut answered = Vec::new();
        for (topic, question) in std::mem::take(&mut self.questions) {
            match self.lack(&topic) {
                Some(Cause::Undecided) => self.questions.push((topic, question)),
                cause => answered.push((topic, cause.is_none(), question)),
            }
        }
        answered
    }

    fn lack(&self, topic: &Topic) -> Option<Cause> {
        lack(self.store.as_ref(), &self.tool, topic).unwrap_or(Some(Cause::Undecided))
    }
}
