//! `apex ls`: the sessions, who is in them and leads them, and what is modified.

use std::fmt;

use apex_replica::ids::SERVER;
use apex_replica::model::registry::RegistryOp;
use apex_replica::protocol::{BufferInfo, SessionInfo};
use serde::Serialize;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::output::{Output, table};
use crate::status::{kind_name, warn_of_damage};

/// Lists the sessions with their projects, clients and modified buffers, and warns about damaged
/// state.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Lists the buffers instead, without tags: those of all projects, or of the --session.
    #[arg(long)]
    pub(super) buffers: bool,
    /// Prints the sessions, then one line whenever a session is created, renamed or deleted.
    #[arg(long, conflicts_with = "buffers")]
    follow: bool,
    /// Prints JSON.
    #[arg(long)]
    json: bool,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let mut asker = Asker::connect(context, Missing::Fail).await?;
    warn_of_damage(&mut asker).await?;
    if arguments.follow {
        return asker
            .follow_registry(|op, old| {
                let Some(change) = ChangeJson::new(op, old) else {
                    return Ok(());
                };
                if arguments.json {
                    output.json_line(&change)?;
                } else {
                    output.line(&change)?;
                }
                output.flush()
            })
            .await;
    }
    if arguments.buffers {
        let mut buffers = Vec::new();
        for session in asker.listed_sessions(context).await? {
            buffers.extend(asker.buffers(&session).await?);
        }
        buffers.retain(|buffer| !buffer.name.is_empty());
        if arguments.json {
            return output.json(&buffers.iter().map(BufferJson::new).collect::<Vec<_>>());
        }
        return output.text(&buffers_text(&buffers));
    }
    let mut sessions = asker.sessions().await?;
    if arguments.json {
        return output.json(&sessions.iter().map(SessionJson::new).collect::<Vec<_>>());
    }
    for info in &mut sessions {
        for name in info.modified.iter_mut().chain(&mut info.project) {
            *name = output.field(name);
        }
    }
    output.text(&sessions_text(&sessions))
}

/// Something that happened to a session.
#[derive(Serialize)]
struct ChangeJson<'a> {
    event: &'static str,
    id: String,
    /// Of an ended session, the one that it had.
    label: &'a str,
    /// The label before, where it has another one.
    #[serde(skip_serializing_if = "Option::is_none")]
    old_label: Option<&'a str>,
}

impl<'a> ChangeJson<'a> {
    fn new(op: &'a RegistryOp, old: &'a str) -> Option<Self> {
        let (event, session, label, old_label) = match op {
            RegistryOp::SessionNew { session, label } => ("new", session, label.as_str(), None),
            RegistryOp::SessionRename { session, label } => {
                ("renamed", session, label.as_str(), Some(old))
            }
            RegistryOp::SessionDel(session) => ("ended", session, old, None),
            RegistryOp::SessionAssigned(_) => return None,
        };
        let id = session.to_string();
        Some(Self {
            event,
            id,
            label,
            old_label,
        })
    }
}

impl fmt::Display for ChangeJson<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            event, id, label, ..
        } = self;
        write!(f, "{event:7}  {id}  {label}")?;
        match self.old_label {
            Some(old) => write!(f, ", which was {old}"),
            None => Ok(()),
        }
    }
}

#[derive(Serialize)]
struct SessionJson<'a> {
    label: &'a str,
    id: String,
    windows: u64,
    attachments: Vec<AttachmentJson<'a>>,
    /// The attachment that leads; 0 is the daemon.
    leader: u64,
    modified: &'a [String],
    project: Option<&'a str>,
}

#[derive(Serialize)]
struct AttachmentJson<'a> {
    id: u64,
    kind: &'static str,
    name: &'a str,
    is_leading: bool,
}

impl<'a> SessionJson<'a> {
    fn new(info: &'a SessionInfo) -> Self {
        let attachments: Vec<_> = info
            .attachments
            .iter()
            .map(|(id, kind, name, is_leading)| AttachmentJson {
                id: id.raw(),
                kind: kind_name(*kind),
                name,
                is_leading: *is_leading,
            })
            .collect();
        let leader = attachments.iter().find(|attachment| attachment.is_leading);
        Self {
            label: &info.label,
            id: info.id.to_string(),
            windows: info.windows,
            leader: leader.map_or(SERVER.raw(), |leader| leader.id),
            attachments,
            modified: &info.modified,
            project: info.project.as_deref(),
        }
    }
}

#[derive(Serialize)]
struct BufferJson<'a> {
    id: u64,
    name: &'a str,
    version: u64,
    /// In code points.
    len: u64,
    is_modified: bool,
    leader: u64,
}

impl<'a> BufferJson<'a> {
    fn new(info: &'a BufferInfo) -> Self {
        Self {
            id: info.id.raw(),
            name: &info.name,
            version: info.version.raw(),
            len: info.len,
            is_modified: info.is_modified,
            leader: info.leader.raw(),
        }
    }
}

fn sessions_text(sessions: &[SessionInfo]) -> String {
    let mut text = String::new();
    for session in sessions {
        let windows = count(session.windows, "window");
        text.push_str(&format!("{}  {windows}  {}\n", session.label, session.id));
        if let Some(root) = &session.project {
            text.push_str(&format!("    project {root}\n"));
        }
        let mut rows: Vec<[String; 4]> = Vec::new();
        for (id, kind, name, is_leading) in &session.attachments {
            let leads = if *is_leading { "leads" } else { "" };
            rows.push([
                format!("    {id}"),
                kind_name(*kind).into(),
                name.clone(),
                leads.into(),
            ]);
        }
        if !session
            .attachments
            .iter()
            .any(|(.., is_leading)| *is_leading)
        {
            rows.insert(
                0,
                [
                    format!("    {SERVER}"),
                    "apexd".into(),
                    "".into(),
                    "leads".into(),
                ],
            );
        }
        text.push_str(&table(&rows));
        for name in &session.modified {
            text.push_str(&format!("    modified {name}\n"));
        }
    }
    text
}

fn buffers_text(buffers: &[BufferInfo]) -> String {
    let mut rows = vec![["ID", "VERSION", "LENGTH", "LEADER", "", "NAME"].map(String::from)];
    rows.extend(buffers.iter().map(|buffer| {
        [
            buffer.id.to_string(),
            buffer.version.to_string(),
            buffer.len.to_string(),
            buffer.leader.to_string(),
            if buffer.is_modified {
                "modified".into()
            } else {
                String::new()
            },
            buffer.name.clone(),
        ]
    }));
    table(&rows)
}

fn count(number: u64, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

#[cfg(test)]
mod tests {
    use super::*;
    use apex_replica::ids::{AttachmentId, BufferId, SessionId, Version};
    use apex_replica::model::entry::AttachmentKind;

    fn sessions() -> Vec<SessionInfo> {
        let id = SessionId("00000000-0000-0000-0000-000000000007".parse().unwrap());
        let tool = |leads| {
            (
                AttachmentId::new(2),
                AttachmentKind::Tool,
                "tidy".into(),
                leads,
            )
        };
        let ui = (
            AttachmentId::new(11),
            AttachmentKind::Ui,
            "apex@host".into(),
            true,
        );
        vec![
            SessionInfo {
                id,
                label: "main".into(),
                attachments: vec![tool(false), ui],
                windows: 3,
                modified: vec!["/src/a b.rs".into()],
                project: Some("/src/".into()),
                recency: 0,
            },
            SessionInfo {
                id,
                label: "other".into(),
                project: None,
                recency: 0,
                attachments: vec![tool(false)],
                windows: 1,
                modified: Vec::new(),
            },
        ]
    }

    #[test]
    fn sessions_are_listed_with_who_leads_and_what_is_modified() {
        assert_eq!(
            sessions_text(&sessions()),
            "main  3 windows  00000000-0000-0000-0000-000000000007\n    \
             project /src/\n    \
             2   tool  tidy\n    \
             11  ui    apex@host  leads\n    \
             modified /src/a b.rs\n\
             other  1 window  00000000-0000-0000-0000-000000000007\n    \
             0  apexd        leads\n    \
             2  tool   tidy\n"
        );
    }

    #[test]
    fn sessions_are_data_as_json() {
        let sessions = sessions();
        let json = serde_json::to_value(SessionJson::new(&sessions[0])).unwrap();
        assert_eq!(
            json,
            serde_json::json!({
                "label": "main",
                "id": "00000000-0000-0000-0000-000000000007",
                "project": "/src/",
                "windows": 3,
                "leader": 11,
                "attachments": [
                    { "id": 2, "kind": "tool", "name": "tidy", "is_leading": false },
                    { "id": 11, "kind": "ui", "name": "apex@host", "is_leading": true },
                ],
                "modified": ["/src/a b.rs"],
            })
        );
        let led_by_the_daemon = serde_json::to_value(SessionJson::new(&sessions[1])).unwrap();
        assert_eq!(led_by_the_daemon["leader"], 0);
    }

    #[test]
    fn buffers_are_listed_with_their_ids() {
        let buffer = BufferInfo {
            id: BufferId::new(5),
            name: "/a".into(),
            version: Version::new(2),
            len: 12,
            is_modified: true,
            leader: AttachmentId::new(3),
        };
        assert_eq!(
            buffers_text(&[buffer]),
            "ID  VERSION  LENGTH  LEADER            NAME\n\
             5   2        12      3       modified  /a\n"
        );
    }
}
