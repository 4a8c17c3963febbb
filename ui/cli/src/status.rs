//! `apex status`: how the daemon, its sessions and its tools do.

use apex_replica::model::entry::AttachmentKind;
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::{AttachmentFigures, Figures, Latencies, SessionFigures, ToolInfo};
use serde::Serialize;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::output::{Output, complain, table};
use crate::tools::ToolJson;

/// Shows statistics for the daemon, its sessions and its tools, and warns about damaged state.
///
/// WRITTEN and SYNCED are journal latencies in microseconds (median and 99th percentile). A written
/// edit survives a daemon crash; a synced edit also survives a power loss. QUEUED is the number of
/// bytes waiting to be sent to a client, and MOST is its peak. A snapshot counts as 1 MiB.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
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
    let figures = figures(&mut asker).await?;
    warn_of_damage(&mut asker).await?;
    if arguments.json {
        return output.json(&FiguresJson::new(&figures));
    }
    output.text(&text(&figures))
}

/// Returns the daemon's statistics.
pub(super) async fn figures(asker: &mut Asker) -> Result<Figures, CliError> {
    let what = "the statistics request";
    asker.ask_typed(what, DaemonRequest::statistics()).await
}

/// Prints the daemon's warnings about damaged state to standard error.
pub(super) async fn warn_of_damage(asker: &mut Asker) -> Result<(), CliError> {
    for warning in asker.status().await?.warnings {
        complain(&format!("apex: warning: {warning}\n"));
    }
    Ok(())
}

#[derive(Serialize)]
struct FiguresJson<'a> {
    build: &'a str,
    process: u32,
    socket: &'a str,
    uptime_ms: u64,
    connections: u64,
    sessions: Vec<SessionJson<'a>>,
    tools: Vec<ToolJson<'a>>,
}

#[derive(Serialize)]
struct SessionJson<'a> {
    label: &'a str,
    id: String,
    attachments: Vec<AttachmentJson<'a>>,
    commands: u64,
    journal_len: u64,
    written: Latencies,
    synced: Latencies,
}

#[derive(Serialize)]
struct AttachmentJson<'a> {
    id: u64,
    kind: &'static str,
    name: &'a str,
    is_leading: bool,
    /// In bytes; null without a connection by a socket.
    queue_len: Option<u64>,
    queue_len_max: Option<u64>,
}

impl<'a> FiguresJson<'a> {
    fn new(figures: &'a Figures) -> Self {
        Self {
            build: &figures.build,
            process: figures.process,
            socket: &figures.socket,
            uptime_ms: figures.uptime_ms,
            connections: figures.connections,
            sessions: figures.sessions.iter().map(SessionJson::new).collect(),
            tools: figures.tools.iter().map(ToolJson::new).collect(),
        }
    }
}

impl<'a> SessionJson<'a> {
    fn new(figures: &'a SessionFigures) -> Self {
        let attachments = figures.attachments.iter();
        Self {
            label: &figures.label,
            id: figures.id.to_string(),
            attachments: attachments.map(AttachmentJson::new).collect(),
            commands: figures.commands,
            journal_len: figures.journal_len,
            written: figures.written,
            synced: figures.synced,
        }
    }
}

impl<'a> AttachmentJson<'a> {
    fn new(figures: &'a AttachmentFigures) -> Self {
        Self {
            id: figures.id.raw(),
            kind: kind_name(figures.kind),
            name: &figures.name,
            is_leading: figures.is_leading,
            queue_len: figures.queue.map(|queue| queue.len),
            queue_len_max: figures.queue.map(|queue| queue.len_max),
        }
    }
}

fn text(figures: &Figures) -> String {
    let mut text = format!(
        "{} runs for {} s as process {}, at {}\n",
        figures.build,
        figures.uptime_ms / 1000,
        figures.process,
        figures.socket
    );
    let tables = [
        sessions_text(&figures.sessions),
        attachments_text(&figures.sessions),
        tools_text(&figures.tools),
    ];
    for table in tables.iter().filter(|table| table.lines().count() > 1) {
        text.push('\n');
        text.push_str(table);
    }
    text
}

fn sessions_text(sessions: &[SessionFigures]) -> String {
    let latencies = |of: Latencies| format!("{} {}", of.p50_us, of.p99_us);
    let mut rows = vec![["SESSION", "COMMANDS", "KIB", "WRITTEN", "SYNCED"].map(String::from)];
    rows.extend(sessions.iter().map(|session| {
        [
            session.label.clone(),
            session.commands.to_string(),
            session.journal_len.div_ceil(1024).to_string(),
            latencies(session.written),
            latencies(session.synced),
        ]
    }));
    table(&rows)
}

fn attachments_text(sessions: &[SessionFigures]) -> String {
    let mut rows = vec![["SESSION", "ID", "KIND", "QUEUED", "MOST", "NAME"].map(String::from)];
    for session in sessions {
        rows.extend(session.attachments.iter().map(|attachment| {
            let queue = attachment.queue;
            [
                session.label.clone(),
                attachment.id.to_string(),
                kind_name(attachment.kind).into(),
                queue.map_or("-".into(), |queue| queue.len.to_string()),
                queue.map_or("-".into(), |queue| queue.len_max.to_string()),
                attachment.name.clone(),
            ]
        }));
    }
    table(&rows)
}

fn tools_text(tools: &[ToolInfo]) -> String {
    let mut rows = vec![["TOOL", "STATE"].map(String::from)];
    rows.extend(
        tools
            .iter()
            .map(|tool| [tool.name.clone(), tool.state.name().into()]),
    );
    table(&rows)
}

pub(super) const fn kind_name(kind: AttachmentKind) -> &'static str {
    match kind {
        AttachmentKind::Ui => "ui",
        AttachmentKind::Tool => "tool",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use apex_replica::ids::{AttachmentId, SessionId};
    use apex_replica::protocol::QueueFigures;

    fn figures() -> Figures {
        let attachment = |id, kind, name: &str, queue| AttachmentFigures {
            id: AttachmentId::new(id),
            kind,
            name: name.into(),
            is_leading: id == 1,
            queue,
        };
        let queue = QueueFigures {
            len: 0,
            len_max: 5120,
        };
        let latencies = |p50_us| Latencies {
            count: 7,
            p50_us,
            p99_us: 4000,
        };
        Figures {
            build: "apexd 0.1.0".into(),
            process: 4711,
            socket: "/run/apexd.sock".into(),
            uptime_ms: 12_345,
            connections: 2,
            sessions: vec![SessionFigures {
                id: SessionId("00000000-0000-0000-0000-000000000007".parse().unwrap()),
                label: "main".into(),
                attachments: vec![
                    attachment(1, AttachmentKind::Ui, "apex@vm", Some(queue)),
                    attachment(2, AttachmentKind::Tool, "tidy", None),
                ],
                commands: 1,
                journal_len: 1025,
                written: latencies(80),
                synced: latencies(900),
            }],
            tools: Vec::new(),
        }
    }

    #[test]
    fn figures_are_tables_and_empty_ones_are_left_out() {
        assert_eq!(
            text(&figures()),
            "apexd 0.1.0 runs for 12 s as process 4711, at /run/apexd.sock\n\
             \n\
             SESSION  COMMANDS  KIB  WRITTEN  SYNCED\n\
             main     1         2    80 4000  900 4000\n\
             \n\
             SESSION  ID  KIND  QUEUED  MOST  NAME\n\
             main     1   ui    0       5120  apex@vm\n\
             main     2   tool  -       -     tidy\n"
        );
    }

    #[test]
    fn figures_are_data_as_json() {
        let json = serde_json::to_value(FiguresJson::new(&figures())).unwrap();
        let session = &json["sessions"][0];
        assert_eq!(
            (&json["process"], &json["uptime_ms"]),
            (&4711.into(), &12_345.into())
        );
        assert_eq!(session["synced"]["p50_us"], 900);
        assert_eq!(session["attachments"][0]["queue_len_max"], 5120);
        assert!(session["attachments"][1]["queue_len"].is_null());
    }
}
