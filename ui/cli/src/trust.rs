//! `apex trust`: decides which projects' code tools may run, and whose files a tool may change.

use apex_replica::model::access::{Access, AccessKind};
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::trust::Action;
use apex_replica::protocol::typed::Lines;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::output::Output;
use crate::place::name_parser;

/// Lets tools run a project's code, such as its prettier and prettier configuration.
///
/// The project is the nearest version control root at or above DIR, else the nearest directory with
/// a build manifest, else DIR itself. Repositories nested inside it are separate projects.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// A directory in the project. Defaults to the current directory.
    #[arg(value_name = "DIR", value_parser = name_parser(), conflicts_with = "list")]
    directory: Option<String>,
    /// Decides only whether this tool may read and change the project's files. No code is trusted.
    #[arg(long, value_name = "TOOL", group = "tool", conflicts_with = "list")]
    files: Option<String>,
    /// Decides whether this tool may connect to the `HOST:PORT` that is given in place of DIR.
    #[arg(long, value_name = "TOOL", group = "tool", requires = "directory")]
    connect: Option<String>,
    /// Decides whether this tool may read everything under DIR, which need not be a project.
    #[arg(long, value_name = "TOOL", group = "tool", requires = "directory")]
    read: Option<String>,
    /// Like --read, but also for changing and deleting.
    #[arg(long, value_name = "TOOL", group = "tool", requires = "directory")]
    change: Option<String>,
    /// Decides whether this tool may use the secret file that is given in place of DIR. The name
    /// `mcp` stands for `apex mcp`.
    #[arg(long, value_name = "TOOL", group = "tool", requires = "directory")]
    secret: Option<String>,
    /// Lists the trusted and denied projects.
    #[arg(long, group = "action")]
    list: bool,
    /// Forgets the decision and stops the programs that depended on it. Tools may ask again.
    #[arg(long, group = "action")]
    revoke: bool,
    /// Refuses to trust the project. Tools no longer ask.
    #[arg(long, group = "action")]
    deny: bool,
}

impl Arguments {
    /// Returns the tool that a decision about a host, a folder or a file is for.
    fn requester(&self) -> Option<(String, AccessKind)> {
        let flags = [
            (&self.connect, AccessKind::Connect),
            (&self.read, AccessKind::Read),
            (&self.change, AccessKind::Change),
            (&self.secret, AccessKind::Secret),
        ];
        flags
            .into_iter()
            .find_map(|(tool, kind)| Some((tool.clone()?, kind)))
    }
}

/// Sends the request and prints the daemon's reply.
pub(super) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let action = match (arguments.revoke, arguments.deny) {
        (true, _) => Action::Revoke,
        (_, true) => Action::Deny,
        _ => Action::Trust,
    };
    let named = arguments
        .directory
        .as_deref()
        .filter(|name| !name.is_empty());
    let request = if arguments.list {
        DaemonRequest::list_trust()
    } else if let Some((tool, kind)) = arguments.requester() {
        let target = match (kind, named) {
            (AccessKind::Connect, _) | (_, None) => named.unwrap_or_default().into(),
            (_, Some(path)) => context.absolute(path)?,
        };
        DaemonRequest::set_access(tool, Access { kind, target }, action)
    } else {
        let directory = context.absolute(named.unwrap_or("."))?;
        DaemonRequest::set_trust(arguments.files.clone(), action, directory, named.is_some())
    };
    let what = "the trust request";
    let mut asker = Asker::connect(context, Missing::Start).await?;
    let Lines(lines) = asker.ask_typed(what, request).await?;
    lines.iter().try_for_each(|line| output.line(line))
}
