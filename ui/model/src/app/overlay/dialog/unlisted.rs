//! Asks the daemon about a path in a picker's query that no item spells out. The file may be
//! ignored, outside the project, or named through `~`, `..` or a symbolic link.

use apex_commands::exec::path::join;
use apex_replica::ids::RequestId;
use apex_replica::protocol::v2::Answer;
use apex_replica::protocol::v2::extension::Request;
use apex_replica::protocol::v2::extension::shell::{Mention, ShellRequest};

use crate::app::part::Reply;
use crate::app::workspace::Workspace;

/// The state of the lookup for one query.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Lookup {
    #[default]
    Unsent,
    Waiting(RequestId),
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
        let request = ShellRequest::Locate {
            directory: directory.into(),
            // With a line, a directory does not match.
            mentions: vec![Mention {
                names,
                has_line: !is_folder,
            }],
        };
        let id = ws.session.ask(Request::Shell(request));
        Self::Waiting(id)
    }

    /// Returns the file, if this is the awaited reply and the file exists.
    pub(super) fn on_reply<'a>(
        &mut self,
        request: RequestId,
        answer: &'a Reply,
    ) -> Option<&'a String> {
        if *self != Self::Waiting(request) {
            return None;
        }
        *self = Self::Done;
        match answer {
            Ok(Answer::Lines(lines)) => lines.get(1),
            _ => None,
        }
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
