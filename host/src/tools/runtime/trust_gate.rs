//! Enforces project trust for one tool in one session, and tracks the questions that it caused.

use std::collections::{BTreeMap, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_core::ids::SERVER;
use apex_core::model::records::{PathDigest, Question, Record, TRUST_QUESTION};
use tokio::sync::watch;

use super::bindings::wit::types::{Error, Event, Other};
use super::bindings::{Entry, code, error};
use super::guest::{Identity, Wish};
use crate::project;
use crate::storage::files::name_of;
use crate::tools::log::visible;
use crate::trust::{TrustStatus, TrustStore};

/// Most open questions of one tool. Another one replaces the oldest.
const QUESTION_COUNT_MAX: usize = 16;
/// The notice level of a warning.
const WARNING: u8 = 2;

/// Returns the trusted root of a canonical directory. If the user has not decided, queues a
/// question in `requests`. `given` is the directory before links were resolved; an error shows no
/// other path.
pub(super) fn check(
    store: Option<&TrustStore>,
    directory: &Path,
    given: &Path,
    program: &str,
    requests: &mut Vec<Wish>,
) -> Result<PathBuf, Error> {
    let project = project::root(directory);
    let root = project.unwrap_or(directory).to_owned();
    let status = store.map_or(Ok(TrustStatus::Denied), |store| store.status(&root));
    let program = visible(program, 100);
    let message = format!(
        "project is not trusted; run `apex trust` in {} to let {program} run its code",
        if given.starts_with(&root) {
            &root
        } else {
            given
        }
        .display()
    );
    // The cause may quote the file, which lists the user's other projects.
    let unusable = "invalid trust file; run `apex trust --list` to see why";
    match status.map_err(|_| error(code::FAILED, unusable))? {
        TrustStatus::Trusted => Ok(root),
        TrustStatus::Undecided if project.is_some() => {
            requests.push(Wish::AskTrust { root, program });
            Err(Error {
                retry: true,
                ..error(code::PENDING_GRANT, message)
            })
        }
        TrustStatus::Undecided | TrustStatus::Denied => Err(error(code::NOT_GRANTED, message)),
    }
}

/// What a tool has at stake when trust changes.
#[derive(Debug, Default)]
pub(super) struct TrustGate {
    changes: Option<watch::Receiver<()>>,
    questions: VecDeque<OpenQuestion>,
    /// The roots of running programs that required trust, by process id.
    programs: BTreeMap<u64, PathBuf>,
}

#[derive(Debug)]
struct OpenQuestion {
    root: PathBuf,
    record: Record<Question<'static>, String>,
    notice: u64,
}

impl TrustGate {
    pub(super) fn new(store: Option<&TrustStore>) -> Self {
        Self {
            changes: store.map(TrustStore::subscribe),
            ..Self::default()
        }
    }

    /// Waits until the user changes a decision.
    pub(super) async fn changed(&mut self) {
        if let Some(changes) = &mut self.changes
            && changes.changed().await.is_ok()
        {
            return;
        }
        std::future::pending::<()>().await;
    }

    /// Returns the requests that publish a question, unless it is already open. The notice reaches
    /// clients that have no `+Trust` window.
    pub(super) fn ask(&mut self, root: PathBuf, program: &str, identity: &Identity) -> Vec<Wish> {
        if self.questions.iter().any(|open| open.root == root) {
            return Vec::new();
        }
        let name = name_of(&root);
        let reason = format!("{} wants to run {program}", identity.tool);
        let record = TRUST_QUESTION.at((PathDigest::of(&name), &identity.tool));
        let question = record.set(Question {
            root: &name,
            reason: &reason,
        });
        let notice = identity.counters.next_notice();
        let detail = format!("{reason} in {name}");
        let detail = visible(&detail, apex_core::limits::MESSAGE_LEN_MAX / 2);
        // The top row of an 80-column screen shows 36 characters of the first line.
        let text = format!("untrusted project: run `apex trust`\n{detail}");
        let mut requests = vec![
            Wish::Set(question),
            Wish::Notify {
                number: notice,
                level: WARNING,
                text,
            },
        ];
        self.questions.push_back(OpenQuestion {
            root,
            record,
            notice,
        });
        if self.questions.len() > QUESTION_COUNT_MAX {
            requests.extend(
                self.questions
                    .pop_front()
                    .iter()
                    .flat_map(OpenQuestion::withdraw),
            );
        }
        requests
    }

    /// Records a new program, and the root that must stay trusted while it runs, if any.
    pub(super) fn started(&mut self, id: u64, root: Option<PathBuf>) {
        self.programs.extend(root.map(|root| (id, root)));
    }

    pub(super) fn exited(&mut self, id: u64) {
        self.programs.remove(&id);
    }

    /// Queues requests that withdraw answered questions and kill programs that lost their trust.
    /// Returns the answers as events for the tool.
    pub(super) fn review(
        &mut self,
        identity: &Identity,
        requests: &mut Vec<Wish>,
    ) -> Vec<Arc<Entry>> {
        let status = |root: &Path| {
            let status = identity
                .trust
                .as_ref()
                .and_then(|store| store.status(root).ok());
            status.unwrap_or(TrustStatus::Undecided)
        };
        let untrusted = self
            .programs
            .extract_if(.., |_, root| status(root) != TrustStatus::Trusted);
        requests.extend(untrusted.map(|(id, _)| Wish::Kill(id)));
        let mut events = Vec::new();
        self.questions.retain(|question| {
            let status = status(&question.root);
            if status != TrustStatus::Undecided {
                requests.extend(question.withdraw());
                events.push(Arc::new(question.answer(status)));
            }
            status == TrustStatus::Undecided
        });
        events
    }
}

impl OpenQuestion {
    fn withdraw(&self) -> [Wish; 2] {
        [Wish::Set(self.record.clear()), Wish::Clear(self.notice)]
    }

    fn answer(&self, status: TrustStatus) -> Entry {
        let is_trusted = status == TrustStatus::Trusted;
        let body = serde_json::json!({ "root": name_of(&self.root), "trusted": is_trusted });
        Entry {
            shard: "meta".into(),
            seq: 0,
            author: SERVER.raw(),
            event: Event::Other(Other {
                kind: "trust".into(),
                schema: 1,
                body: body.to_string(),
            }),
        }
    }
}
