//! Chooses and starts a project's build command.

use apex_core::exec::path::join;
use apex_core::model::proposal::Change;
use apex_core::model::records::{LAST_BUILD, PathDigest};
use apex_core::protocol::v2::extension::shell::BUILD_WINDOW;
use apex_core::protocol::v2::{ErrorCode, ErrorMessage, Run};
use apex_core::replica::authority::Asker;

use super::run::Destination;
use super::{OnDecided, Session};
use crate::storage::files::path_of;

/// The setting with the command for projects that have not been given one.
const DEFAULT_SETTING: &str = "build.command";

/// The usual command for each kind of project, by a file in its root.
const CONVENTIONS: &[(&str, &str)] = &[
    ("Cargo.toml", "cargo build"),
    ("go.mod", "go build ./..."),
    ("Makefile", "make"),
    ("package.json", "npm run build"),
    ("pom.xml", "mvn compile"),
    ("gradlew", "./gradlew build"),
    ("build.zig", "zig build"),
];

pub(super) fn start(session: &mut Session, asker: Asker, mut run: Run) {
    let last = LAST_BUILD.at(PathDigest::of(&run.directory));
    if run.command.is_empty() {
        let meta = session.authority.node().state().meta();
        let default = meta.settings.get(DEFAULT_SETTING).map(String::as_str);
        let configured = last.get(meta).or(default).map(String::from);
        let Some(command) = configured.or_else(|| conventional(&run.directory)) else {
            let message = format!(
                "no build command yet; run `Build COMMAND` once for {}",
                run.directory
            );
            return session.answer(asker, Err(ErrorMessage::new(ErrorCode::NotFound, message)));
        };
        run.command = command;
    } else {
        session.append_meta(last.set(&run.command).into());
        session.settle();
    }
    let name = join(&run.directory, BUILD_WINDOW);
    session.commands.supersede(&name);
    // Appending to an emptied window leaves its cursor at the end, where it follows the output.
    let clear = Change::Board {
        name: name.clone(),
        text: String::new(),
        column: None,
    };
    let heading = Change::Append {
        name,
        text: format!("$ {}\n", run.command),
    };
    for change in [clear, heading] {
        session.propose(vec![change], OnDecided::Tell("the start of a build"));
    }
    session.start_command(asker, &run.into(), Destination::Build);
}

fn conventional(root: &str) -> Option<String> {
    let found = CONVENTIONS
        .iter()
        .find(|(file, _)| path_of(root).join(file).exists());
    found.map(|(_, command)| (*command).into())
}
