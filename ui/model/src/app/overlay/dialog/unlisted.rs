//! Asks the daemon about a path in a picker's query that no item spells out. The file may be
//! ignored, outside the project, or named through `~`, `..` or a symbolic link.

use apex_commands::exec::path::join;
use apex_replica::ids::RequestId;
use apex_replica::protocol::request::FileRequest;
use apex_replica::protocol::shell::{Mention, Origin};
use apex_replica::protocol::typed::Lines;

use crate::app::part::Reply;
use crate::app::workspace::Workspace;
use crate::app::workspace::session::Asked;

/// The state of the lookup for one query.
#[derive(Debug, Default)]
pub(super) enum Lookup {
    #[default]
    Unsent,
    Waiting(Asked<Lines>),
    Done,
}

impl Lookup {
    pub(super) fn start(
        ws: &mut Workspace,
        directory: &str,
        paths: &[String],
        is_folder: bool,
    ) -> Self {
        let absolute = |name: &String| {
            let path = if name.starts_with("~/") {
                name.clone()
            } else {
                join(directory, name)
            };
            // With a final slash, a file does not match.
            if is_folder && !path.ends_with('/') {
                path + "/"
            } else {
                path
            }
        };
        let names: Vec<_> = paths.iter().map(absolute).collect();
        if names.is_empty() {
            return Self::Done;
        }

        // With a line, a directory does not match.
        let has_line = !is_folder;
        let mention = (Mention { names, has_line }, Origin::default());
        let request = FileRequest::locate(directory.into(), vec![mention]);
        Self::Waiting(ws.session.ask_typed(request))
    }

    /// Returns the file, if this is the awaited reply and the file exists.
    pub(super) fn on_reply(&mut self, request: RequestId, answer: &Reply) -> Option<String> {
        let codec = match self {
            Self::Waiting(asked) if asked.id == request => asked.codec,
            _ => return None,
        };
        *self = Self::Done;

        let Lines(lines) = codec.decode(answer.as_ref().ok()?).ok()?;
        lines.into_iter().nth(1)
    }
}

/// Returns the folders that a name can mean in a project. A bare one can also be beside it.
pub(super) fn folders(root: &str, name: &str) -> Vec<String> {
    if name.starts_with(['/', '~']) {
        return vec![name.into()];
    }
    let parent = |folder: &str| {
        let above = folder.trim_end_matches('/').rsplit_once('/');
        format!("{}/", above.map_or("", |(above, _)| above))
    };
    let path = format!("{name}/");
    let (mut folder, mut rest) = (root.to_owned(), path.as_str());
    while let Some(below) = rest.strip_prefix("../") {
        (folder, rest) = (parent(&folder), below);
    }
    let beside = (!name.starts_with('.')).then(|| join(&parent(root), rest));
    Vec::from_iter(beside.into_iter().chain([join(&folder, rest)]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_is_named_from_the_project_or_beside_it() {
        assert_eq!(folders("/a/b/", "c"), ["/a/c/", "/a/b/c/"]);
        assert_eq!(folders("/a/b/", "../c"), ["/a/c/"]);
        assert_eq!(folders("/a/b/", "./c"), ["/a/b/c/"]);
        assert_eq!(folders("/a/b/", "../../.."), ["/"]);
        assert_eq!(folders("/a/b/", "~/c"), ["~/c"]);
    }
}
