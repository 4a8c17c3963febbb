//! `apex compare`: shows a comparison and waits until it is closed, as git expects of a difftool.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, IsTerminal as _};
use std::os::unix::fs::FileTypeExt as _;

use apex_client::path::{name_of, path_of};
use apex_commands::exec::path::join;
use apex_replica::ids::WindowId;
use apex_replica::model::proposal::Change;
use apex_replica::protocol::comparison::{ComparisonRequest, Pairing, command_for, name_for};
use apex_replica::protocol::exec::{Mode, Submission};
use apex_replica::protocol::typed::Typed;
use apex_sys::private::Draft;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;
use crate::output::{Output, complain};
use crate::place::name_parser;
use crate::window::exec;
use crate::{launch, screen, wait};

pub(super) const NAME: &str = "compare";

/// Compares two files or two directories, and waits until the comparison is closed.
///
/// To use it with git, run `git difftool -y -x 'apex compare'`. The exit status does not depend on
/// whether the files differ.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The left side. /dev/null stands for a missing file.
    #[arg(value_parser = name_parser())]
    old: String,
    /// The right side.
    #[arg(value_parser = name_parser())]
    new: String,
}

pub(super) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let (old, _old_copy) = locate(context, &arguments.old)?;
    let (new, _new_copy) = locate(context, &arguments.new)?;
    let name = name_for(&old, &new);
    let paths = [old, new];
    let is_inside = !context.route.is_remote()
        && launch::enclosing_session().as_ref() == Some(&context.session);
    let mut asker = Asker::connect(context, Missing::Start).await?;
    let needs_ui = wait::needs_own_ui(&mut asker, context, is_inside).await?;
    let mut following = Following::join(asker, context, NAME).await?;
    following.begin_in(context).await?;
    let Typed { request, codec } = ComparisonRequest::pair(paths.clone());
    let answer = following.ask("the comparison", request).await?;
    if codec.decode(&answer) == Ok(Pairing::Directories(Vec::new())) {
        output.line("the directories have the same files")?;
        return following.leave().await;
    }
    let result = if needs_ui {
        following.leave().await?;
        let mut request = screen::Request::new(Vec::new());
        request.comparison = Some(paths);
        request.options.waits = true;
        request.has_input = true;
        let result = Box::pin(screen::run(context, request, output)).await;
        following = Following::join_existing(context, NAME).await?;
        result
    } else {
        Box::pin(in_running_ui(&mut following, &paths, is_inside, output)).await
    };
    // The UI may have exited without closing it, and git is about to delete its files.
    let left = following.node().state().windows_of_comparison(&name);
    if let Some(window) = left.first() {
        following.propose(vec![Change::Close(*window)]).await?;
    }
    following.leave().await?;
    result
}

/// Returns an argument's path. The daemon cannot read a pipe such as `<(sort a)`, so that is copied
/// to a file, which exists until it is dropped.
fn locate(context: &Context, name: &str) -> Result<(String, Option<Draft>), CliError> {
    let path = path_of(name);
    if context.route.is_remote() || !path.metadata().is_ok_and(|it| it.file_type().is_fifo()) {
        return Ok((join("/", &context.absolute(name)?), None));
    }
    let copy = Draft::create(&std::env::temp_dir().join(NAME)).map_err(CliError::System)?;
    let mut pipe = File::open(path).map_err(CliError::System)?;
    io::copy(&mut pipe, &mut copy.file()).map_err(CliError::System)?;
    Ok((name_of(copy.path()), Some(copy)))
}

async fn in_running_ui(
    following: &mut Following,
    [old, new]: &[String; 2],
    is_inside: bool,
    output: &mut Output,
) -> Result<(), CliError> {
    let name = name_for(old, new);
    let before = following.node().state().clone();
    let submission = Submission {
        window: WindowId::new(0),
        text: command_for(old, new),
        mode: Mode::BuiltIn,
    };
    exec::run(following, submission, output).await?;
    if !is_inside || io::stderr().is_terminal() {
        let session = &before.meta().label;
        complain(&format!(
            "apex: waiting until you close the comparison in session {session}\n"
        ));
    }
    tokio::select! {
        closed = until_closed(following, &name, is_inside) => closed,
        _ = tokio::signal::ctrl_c() => Err(CliError::from_status(130)),
    }
}

/// Waits for the comparison, and for the files that stay open because they were not saved.
async fn until_closed(
    following: &mut Following,
    name: &str,
    is_inside: bool,
) -> Result<(), CliError> {
    let mut opened = BTreeSet::new();
    loop {
        let state = following.node().state();
        opened.extend(state.buffers_of_comparison(name));
        let is_open = !state.windows_of_comparison(name).is_empty()
            || opened
                .iter()
                .any(|id| state.windows_of(*id).next().is_some());
        if !is_open || !is_inside && !wait::has_ui(following.node()) {
            return Ok(());
        }
        following.step().await?;
        while following.take_record().is_some() {}
    }
}
