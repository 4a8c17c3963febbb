//! `apex history`: the stored versions of files, for scripts.

mod timeline;

use std::io::{self, IsTerminal as _};
use std::path::Path;

use apex_replica::ids::WindowId;
use apex_replica::protocol::ErrorCode;
use apex_replica::protocol::exec::{Mode, Submission};
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::timeline::Since;
use apex_replica::protocol::typed::{Lines, Payload, Typed};
use apex_replica::protocol::versions::VersionRequest;
use apex_replica::stored::history::Remark;
use apex_replica::text::name;
use serde::Serialize;
use serde_json::json;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;
use crate::output::{Output, complain, confirm, table};
use crate::place::name_parser;
use crate::project::Subject;
use crate::window::exec;

pub(super) const NAME: &str = "history";
const WHAT: &str = "the history request";

/// Lists, prints and restores earlier versions of files.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    #[command(subcommand)]
    action: Option<Action>,
    /// Short for `list FILE`.
    #[arg(value_parser = name_parser())]
    file: Option<String>,
    /// Prints JSON.
    #[arg(long, global = true)]
    json: bool,
}

impl Arguments {
    /// Returns the file or the project that the command is about.
    pub(super) fn subject(&self, context: &Context) -> Result<Subject, CliError> {
        let name = match &self.action {
            None => self.file.as_ref(),
            Some(Action::List { file } | Action::Show { file, .. }) => Some(file),
            Some(Action::Forget { path, .. }) => path.as_ref(),
            Some(Action::Restore(restore)) => {
                restore.names.first().or(Some(&restore.project.directory))
            }
            Some(
                Action::Since { project, .. }
                | Action::Mark { project, .. }
                | Action::Timeline { project }
                | Action::Undo(timeline::Undo { project, .. })
                | Action::Finish(timeline::Finish { project, .. }),
            ) => Some(&project.directory),
        };
        Ok(match name {
            Some(name) => Subject::Path(context.absolute(name)?),
            None => Subject::Nothing,
        })
    }

    /// Returns whether the word `history` is meant as a file to open.
    pub(super) fn names_a_file(&self) -> bool {
        self.action.is_none() && !self.json && (self.file.is_none() || Path::new(NAME).exists())
    }
}

#[derive(Debug, clap::Subcommand)]
enum Action {
    /// Lists a file's versions, newest first.
    #[command(alias = "ls")]
    List {
        /// The file, which may have been deleted.
        #[arg(value_parser = name_parser())]
        file: String,
    },
    /// Prints the exact contents of a version.
    Show {
        /// The file.
        #[arg(value_parser = name_parser())]
        file: String,
        /// An id from `apex history list`.
        id: u64,
    },
    Restore(Restore),
    /// Lists the project's files that have changed since a time or a mark.
    Since {
        /// The name of a mark, or a time such as 1h, 14:30 or 2026-03-01.
        when: String,
        #[command(flatten)]
        project: Project,
    },
    /// Names the present moment in the project. Without a name, lists the marks.
    Mark {
        /// Up to 64 bytes. An existing mark of this name moves.
        #[arg(value_name = "NAME")]
        label: Option<String>,
        #[command(flatten)]
        project: Project,
    },
    /// Lists the project's operations, newest first.
    Timeline {
        #[command(flatten)]
        project: Project,
    },
    Undo(timeline::Undo),
    Finish(timeline::Finish),
    /// Erases all versions of a file, or of the files under a directory.
    Forget {
        /// The file or directory.
        #[arg(value_parser = name_parser(), required_unless_present = "secrets")]
        path: Option<String>,
        /// Erases those of all secret files instead.
        #[arg(long, conflicts_with = "path")]
        secrets: bool,
        /// Does not ask first. Required without a terminal.
        #[arg(long, short)]
        yes: bool,
    },
}

#[derive(Debug, clap::Args)]
struct Project {
    /// A directory in the project.
    #[arg(long, short = 'C', value_name = "DIR", default_value = ".", value_parser = name_parser())]
    directory: String,
}

/// Restores versions into their buffers, as one edit that Undo takes back.
#[derive(Debug, clap::Args)]
struct Restore {
    /// A file and a version's id. With --since, files and directories (default: the whole project).
    #[arg(value_name = "FILE [ID]", value_parser = name_parser())]
    names: Vec<String>,
    /// Takes back the changes since this time or mark. New files are kept.
    #[arg(long, value_name = "WHEN")]
    since: Option<String>,
    /// Saves the files too. Without it, only deleted files are written.
    #[arg(long)]
    save: bool,
    #[command(flatten)]
    project: Project,
}

#[derive(Clone, Serialize)]
struct Restored {
    path: String,
    id: u64,
}

struct History<'a> {
    following: Following,
    context: &'a Context,
    output: &'a mut Output,
    is_json: bool,
}

pub(super) async fn run(
    context: &Context,
    arguments: Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let is_file = |name: &str| Path::new(name).symlink_metadata().is_ok();
    let list = |name: &str| Action::List { file: name.into() };
    let action = match (arguments.action, arguments.file) {
        // These words were the names of files first.
        (Some(Action::Timeline { project }), None)
            if project.directory == "." && is_file("timeline") =>
        {
            list("timeline")
        }
        (Some(Action::Undo(undo)), None) if undo.id.is_none() && is_file("undo") => list("undo"),
        (Some(Action::Finish(finish)), None) if finish.id.is_none() && is_file("finish") => {
            list("finish")
        }
        (Some(action), None) => action,
        (None, Some(file)) => Action::List { file },
        _ => {
            let message = "give either a file or a command, such as `apex history since today`";
            return Err(CliError::Usage(message.into()));
        }
    };
    let mut asker = Asker::connect(context, Missing::Start).await?;
    asker.check_session(context).await?;
    let mut history = History {
        following: Following::join(asker, context, NAME).await?,
        context,
        output,
        is_json: arguments.json,
    };
    let result = match action {
        Action::List { file } => history.list(&file).await,
        Action::Show { file, id } => history.show(&file, id).await,
        Action::Restore(restore) => history.restore(&restore).await,
        Action::Since { when, project } => history.since(&when, &project).await,
        Action::Mark {
            label: Some(name),
            project,
        } => history.mark(name, &project).await,
        Action::Mark {
            label: None,
            project,
        } => history.list_marks(&project).await,
        Action::Timeline { project } => timeline::list(&mut history, &project).await,
        Action::Undo(undo) => timeline::undo(&mut history, undo).await,
        Action::Finish(finish) => timeline::finish(&mut history, finish).await,
        Action::Forget { path, yes, .. } => history.forget(path.as_deref(), yes).await,
    };
    result.and(history.following.leave().await)
}

impl History<'_> {
    async fn list(&mut self, file: &str) -> Result<(), CliError> {
        let path = self.context.absolute(file)?;
        let versions = self.ask(VersionRequest::list(path)).await?;
        let rows = versions.iter().cloned().map(|it| {
            let size = format!("+{} -{}", it.added, it.removed);
            [it.id.to_string(), it.time, it.author, it.reason, size]
        });
        self.print(&versions, rows)
    }

    async fn show(&mut self, file: &str, id: u64) -> Result<(), CliError> {
        let path = self.context.absolute(file)?;
        let contents = self.ask(VersionRequest::read(path, id)).await?;
        if self.is_json {
            let encoding = contents.encoding.as_deref().unwrap_or("utf-8");
            self.output
                .json(&json!({"id": id, "encoding": encoding, "text": contents.text()}))
        } else if io::stdout().is_terminal() {
            self.output.text(&contents.text())
        } else {
            self.output.bytes(&contents.bytes)
        }
    }

    async fn since(&mut self, when: &str, project: &Project) -> Result<(), CliError> {
        let Since {
            changes, problems, ..
        } = self.changes(when, project).await?;
        let rows = changes.files.iter().map(|it| {
            let size = format!("+{} -{}", it.added, it.removed);
            [
                it.status().into(),
                size,
                it.authors.join(", "),
                it.path.clone(),
            ]
        });
        let unstored = problems.iter().map(|it| {
            [
                "unstored".into(),
                String::new(),
                it.reason.clone(),
                it.path.clone(),
            ]
        });
        let value = json!({
            "root": changes.root,
            "since": changes.since,
            "files": changes.files,
            "problems": problems,
        });
        self.print(&value, rows.chain(unstored))
    }

    async fn changes(&mut self, when: &str, project: &Project) -> Result<Since, CliError> {
        let directory = self.context.absolute(&project.directory)?;
        self.ask(VersionRequest::changes(directory, when.into()))
            .await
    }

    async fn restore(&mut self, restore: &Restore) -> Result<(), CliError> {
        let Some(when) = &restore.since else {
            let versions = [self.named_version(&restore.names)?];
            self.restore_in_buffers(&versions, restore.save).await?;
            return self.print_restored(&versions);
        };
        let mut since = self.changes(when, &restore.project).await?;
        let named = self.resolve(&restore.names).await?;
        let mut versions = select(&mut since, &named, when)?;
        let Since {
            changes,
            mut problems,
            has_snapshot,
        } = since;
        if has_snapshot && restore.save {
            problems = timeline::restore(self, &changes.root, when, &named).await?;
            versions.retain(|it| !problems.iter().any(|failed| failed.path == it.path));
            // The snapshot lacks a file that was both created and deleted since.
            let rest = versions.iter().filter(|it| {
                changes
                    .files
                    .iter()
                    .any(|file| file.path == it.path && file.before.is_none())
            });
            self.restore_in_buffers(&Vec::from_iter(rest.cloned()), true)
                .await?;
        } else {
            self.restore_in_buffers(&versions, restore.save).await?;
        }
        if !has_snapshot && named.is_empty() && io::stderr().is_terminal() {
            complain("apex: that time has no snapshot, so only known files were compared\n");
        }
        self.print_restored(&versions)?;
        timeline::check_complete(&problems)
    }

    fn print_restored(&mut self, versions: &[Restored]) -> Result<(), CliError> {
        self.print(&versions, versions.iter().map(|it| [it.path.clone()]))
    }

    async fn restore_in_buffers(
        &mut self,
        versions: &[Restored],
        saves: bool,
    ) -> Result<(), CliError> {
        if !versions.is_empty() {
            let mut text = String::from(if saves {
                "History -save"
            } else {
                "History restore"
            });
            text.extend(
                versions
                    .iter()
                    .map(|it| format!(" {} {}", it.id, name::one_word(&it.path))),
            );
            let submission = Submission {
                window: WindowId::new(0),
                text,
                mode: Mode::BuiltIn,
            };
            exec::run(
                &mut self.following,
                submission,
                &mut Output::new(io::sink()),
            )
            .await?;
        }
        Ok(())
    }

    fn named_version(&self, names: &[String]) -> Result<Restored, CliError> {
        let usage = || CliError::Usage("give a file and a version's id, or use --since".into());
        let [file, id] = names else {
            return Err(usage());
        };
        let id = id.parse().map_err(|_| usage())?;
        let path = self.context.absolute(file)?;
        Ok(Restored { path, id })
    }

    /// Returns canonical paths, as the daemon's answers have them.
    async fn resolve(&mut self, names: &[String]) -> Result<Vec<String>, CliError> {
        let paths = names.iter().map(|it| self.context.absolute(it));
        let Typed { request, codec } =
            DaemonRequest::resolve_paths(paths.collect::<Result<_, _>>()?);
        let answer = self.following.ask(WHAT, request).await?;
        match codec.decode(&answer) {
            Ok(Lines(paths)) if paths.len() == names.len() => Ok(paths),
            _ => Err(CliError::Unexpected(WHAT)),
        }
    }

    async fn mark(&mut self, name: String, project: &Project) -> Result<(), CliError> {
        let directory = self.context.absolute(&project.directory)?;
        let mut result = json!({"name": name});
        let Typed { request, codec } = VersionRequest::mark(directory, name);
        let answer = self.following.ask(WHAT, request).await?;

        // A daemon without the timeline takes no snapshot, and sends no summary.
        let summary = codec.decode(&answer).unwrap_or_default();
        if summary.skipped_count > 0 {
            result["skipped_count"] = summary.skipped_count.into();
            result["skipped"] = json!(summary.skipped);
        }
        self.print(
            &result,
            timeline::skipped_lines(&summary)
                .into_iter()
                .map(|line| [line]),
        )
    }

    async fn list_marks(&mut self, project: &Project) -> Result<(), CliError> {
        let directory = self.context.absolute(&project.directory)?;
        let marks = self.ask(VersionRequest::marks(directory)).await?;
        self.print(
            &marks,
            marks
                .iter()
                .cloned()
                .map(|it| [it.time, it.author, it.name]),
        )
    }

    /// No name stands for all secret files.
    async fn forget(&mut self, name: Option<&str>, is_confirmed: bool) -> Result<(), CliError> {
        // An unset shell variable must not stand for the working directory.
        if name == Some("") {
            return Err(CliError::Usage(
                "the path is empty; nothing was forgotten".into(),
            ));
        }
        let path = name.map(|name| self.context.absolute(name)).transpose()?;
        let subject = path.as_deref().unwrap_or("secret files");
        let is_confirmed =
            is_confirmed || confirm(&format!("erase all versions of {subject}?"))? == Some(true);
        if !is_confirmed {
            return Err(CliError::Usage(
                "nothing was forgotten; confirm with --yes".into(),
            ));
        }
        let request = path.map_or_else(VersionRequest::forget_secrets, VersionRequest::forget);
        let count = self.ask(request).await?;
        self.print(
            &json!({"forgotten": count}),
            [[format!("versions forgotten: {count}")]],
        )
    }

    async fn ask<T: Payload>(&mut self, request: Typed<VersionRequest, T>) -> Result<T, CliError> {
        self.following.ask_typed(WHAT, request).await
    }

    fn print<const N: usize>(
        &mut self,
        value: &impl Serialize,
        rows: impl IntoIterator<Item = [String; N]>,
    ) -> Result<(), CliError> {
        if self.is_json {
            return self.output.json(value);
        }
        self.output.text(&table(&Vec::from_iter(rows)))
    }
}

/// Keeps the changes at or under some paths, and returns the versions that take them back.
fn select(since: &mut Since, named: &[String], when: &str) -> Result<Vec<Restored>, CliError> {
    let (files, problems) = (&mut since.changes.files, &mut since.problems);
    let is_under = |path: &str, name: &String| Path::new(path).starts_with(name);
    // A problem can be that of a whole directory.
    let concerns =
        |it: &Remark, name: &String| is_under(&it.path, name) || is_under(name, &it.path);
    let is_changed = |name: &String| {
        files.iter().any(|it| is_under(&it.path, name))
            || problems.iter().any(|it| concerns(it, name))
    };
    if let Some(name) = named.iter().find(|name| !is_changed(name)) {
        let message = format!("{name} has no changes since {when}; nothing was restored");
        return Err(exec::failure(ErrorCode::NotFound, &message));
    }
    if !named.is_empty() {
        files.retain(|it| named.iter().any(|name| is_under(&it.path, name)));
        problems.retain(|it| named.iter().any(|name| concerns(it, name)));
    }
    let mut versions = Vec::new();
    for file in files {
        let path = file.path.clone();
        match file.before {
            Some(id) => versions.push(Restored { path, id }),
            None if !file.deleted => complain(&format!("apex: kept the new file {path}\n")),
            None if named.contains(&path) => versions.push(Restored {
                path,
                id: file.after,
            }),
            None => {}
        }
    }
    Ok(versions)
}
