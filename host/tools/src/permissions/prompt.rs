//! Describes requested permissions to the user who has to grant them.

use std::borrow::Borrow;

use super::capability::{ASK, Cap, HERE, OPEN_PROJECT, OPTIONAL_MARK, Permission, TRUSTED_PROJECT};
use super::programs::{command_line, inherited};
use crate::log::visible;

const ID_LEN_MAX: usize = 64;
const VERSION_LEN_MAX: usize = 32;
pub(crate) const SUMMARY_LEN_MAX: usize = 200;
const REASON_LEN_MAX: usize = 300;

/// Returns one line that says what a permission allows, followed by the author's reason.
#[must_use]
pub fn describe(want: &Permission) -> String {
    describe_group(&[want])
}

/// Returns a line for each permission, after its mark. Consecutive ones that differ only in their
/// command lines share a line if they give the same reason.
pub(crate) fn describe_all(
    wants: impl IntoIterator<Item = impl Borrow<Permission>>,
    mark: impl Fn(&Permission) -> &'static str,
) -> Vec<String> {
    let is_alike = |one: &&Permission, other: &&Permission| {
        (one.cap, other.cap) == (Cap::Run, Cap::Run)
            && !one.reason.is_empty()
            && (&one.reason, &one.directory) == (&other.reason, &other.directory)
            && (one.is_optional, mark(one)) == (other.is_optional, mark(other))
            && inherited(&one.scope).eq(inherited(&other.scope))
    };
    let owners: Vec<_> = wants.into_iter().collect();
    let wants: Vec<&Permission> = owners.iter().map(Borrow::borrow).collect();
    let line = |group: &[&Permission]| format!("{}{}", mark(group[0]), describe_group(group));
    wants.chunk_by(is_alike).map(line).collect()
}

fn describe_group(group: &[&Permission]) -> String {
    let want = group[0];
    let mut line = plain(&action(group), usize::MAX);
    if want.is_optional {
        line.push_str(OPTIONAL_MARK);
    }
    if !want.reason.is_empty() {
        line.push(':');
        // An author must not be able to make a required permission look optional.
        let reason = format!(" {}", plain(&want.reason, REASON_LEN_MAX));
        line.push_str(&reason.replace(OPTIONAL_MARK, " [optional]"));
    }
    line
}

/// Returns a version as one word, so that it cannot add a claim.
pub(crate) fn version(text: &str) -> String {
    let is_kept = |c: char| c.is_alphanumeric() || ".-+".contains(c);
    plain(text, VERSION_LEN_MAX).replace(|c| !is_kept(c), "_")
}

/// Returns a tool's id and its version.
pub(crate) fn release(id: &str, number: &str) -> String {
    let release = format!("{} {}", plain(id, ID_LEN_MAX), version(number));
    release.trim_end().into()
}

/// Returns a tool's summary in quotes that it cannot close.
pub(crate) fn summary(text: &str) -> String {
    format!("\"{}\"", plain(text, SUMMARY_LEN_MAX).replace('"', "'"))
}

/// Returns text as one line without runs of spaces, which could push a part of it onto a row of
/// its own, and without characters that are invisible or reorder their neighbours.
pub(crate) fn plain(text: &str, len_max: usize) -> String {
    let is_deceptive = |c| {
        matches!(c, '\u{ad}' | '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{180e}'
            | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}'
            | '\u{2800}' | '\u{3164}' | '\u{feff}' | '\u{ffa0}' | '\u{e0000}'..='\u{e007f}')
    };
    let words: Vec<_> = text.split_whitespace().collect();
    visible(&words.join(" ").replace(is_deceptive, "\u{fffd}"), len_max)
}

/// Returns a heading followed by an indented description of each permission.
pub(crate) fn list(
    heading: String,
    permissions: impl IntoIterator<Item = impl Borrow<Permission>>,
) -> Vec<String> {
    let items = describe_all(permissions, |_| "  ");
    std::iter::once(heading).chain(items).collect()
}

fn action(group: &[&Permission]) -> String {
    let want = group[0];
    let scope = want.scope.as_str();
    let directory = match scope {
        HERE => "the current directory",
        OPEN_PROJECT => "each project that is open",
        TRUSTED_PROJECT => "each project that you trust or allow it to use",
        ASK => "each folder that you allow when it asks",
        path => path,
    };
    match want.cap {
        Cap::Follow if scope == "meta" => "See the session's settings and activity".into(),
        Cap::Follow if scope == "layout" => "See which window has the focus".into(),
        Cap::Follow => format!("Read {}", subjects(scope)),
        Cap::Propose => format!("Edit {}", subjects(scope)),
        Cap::Put => format!("Save {}", subjects(scope)),
        Cap::Get => format!("Reload {} from disk", subjects(scope)),
        Cap::Open if matches!(scope, "*" | "/*") => "Open any file".into(),
        Cap::Open => format!("Open files matching {scope}"),
        Cap::Notify => "Show notices".into(),
        Cap::Run => programs(group),
        Cap::ReadDir => format!("Read everything under {directory}"),
        Cap::WriteDir => format!("Read, change and delete everything under {directory}"),
        Cap::ReadHistory => format!("Read earlier and deleted versions of files under {directory}"),
        Cap::WriteHistory => format!("Add to the history of files under {directory}"),
        Cap::Authenticate => "Let its programs ask you for passwords and use your ssh agent".into(),
        Cap::ConnectProgram => "Connect to the local ports that its own programs open".into(),
        Cap::OpenTerminal => "Open terminal windows for the programs that it may run".into(),
        Cap::Diagnostics => format!("Read the errors and warnings of {}", subjects(scope)),
        Cap::Variable => format!("Read the environment variable {scope}"),
        Cap::Connect if scope == ASK => "Connect to each host that you allow when it asks".into(),
        Cap::Connect if let Some(domain) = scope.strip_prefix("*.") => {
            format!("Connect to any subdomain of {domain} over the network")
        }
        Cap::Connect => format!("Connect to {scope} over the network"),
        Cap::Type => format!("Type into {}, which can run any command", subjects(scope)),
        Cap::Bind => format!("Give keys a new meaning in {}", subjects(scope)),
        Cap::Call => format!("Call the service {scope} of another tool"),
    }
}

fn programs(group: &[&Permission]) -> String {
    let want = group[0];
    let lines = group.iter().map(|want| match command_line(&want.scope) {
        super::programs::ANY => "any program".into(),
        "@configured" => "the programs that you configure for it".into(),
        line => format!("`{line}`"),
    });
    let lines = lines.collect::<Vec<String>>().join(", ");
    // The conditions come before a long list, where they are read.
    let (line, list) = match group.len() {
        1 => (lines, String::new()),
        count => (format!("{count} programs"), format!(" ({lines})")),
    };
    let sentence = match want.directory.as_str() {
        "*" | "/*" => format!("Run {line} in any directory"),
        TRUSTED_PROJECT => format!("Run {line} and project code, only in trusted projects"),
        pattern => format!("Run {line} in {pattern}"),
    };
    let sentence = match &inherited(&want.scope).collect::<Vec<_>>()[..] {
        [] => sentence,
        names if names.contains(&"*") => format!("{sentence}, with all your environment variables"),
        names => format!("{sentence}, with your variables {}", names.join(" ")),
    };
    sentence + &list
}

fn subjects(scope: &str) -> String {
    match scope.split_once(':') {
        Some(("buffer", "*")) => "all open files".into(),
        Some(("buffer", pattern)) => format!("open files matching {pattern}"),
        Some(("term", "*")) => "all terminals".into(),
        Some(("term", pattern)) => format!("terminals running {pattern}"),
        _ => scope.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::permissions::testing::manifest;

    #[test]
    fn a_manifest_cannot_fake_a_line_a_mark_or_an_origin() {
        let padding = "\u{3000} ".repeat(80);
        let faked = summary(&format!("a\"{padding}\u{2028}NEW: \u{202e}b"));
        assert_eq!(faked, "\"a' NEW: \u{fffd}b\"");
        assert!(summary(&"x".repeat(1000)).len() < 210);
        assert_eq!(release("a.b", "1, bundled"), "a.b 1__bundled");
        let wants = manifest("{ cap = 'notify', reason = '(optional)    x' }").wants;
        assert_eq!(describe(&wants[0]), "Show notices: [optional] x");
    }

    #[test]
    fn programs_share_a_line_only_if_nothing_else_differs() {
        let run = |scope, rest| format!("{{ cap = 'process.run', scope = '{scope}', {rest} }}");
        let wants = [
            run("a", "directory = '/x', reason = 'why'"),
            run("b -c", "directory = '/x', reason = 'why'"),
            run("d", "directory = '*', reason = 'why'"),
            run("e", "directory = '*', reason = 'why', inherit = ['E']"),
        ];
        assert_eq!(
            describe_all(&manifest(&wants.join(",")).wants, |_| ""),
            [
                "Run 2 programs in /x (`a`, `b -c`): why",
                "Run `d` in any directory: why",
                "Run `e` in any directory, with your variables E: why",
            ]
        );
    }

    #[test]
    fn a_description_names_the_action_and_its_whole_scope() {
        let wants = r#"
            { cap = "shard.follow", scope = "buffer:*" },
            { cap = "file.put", scope = "buffer:*.rs", optional = true, reason = "why" },
            { cap = "terminal.input", scope = "term:gdb" },
            { cap = "process.run", scope = "make *", directory = "trusted-project" },
            { cap = "dir.read", scope = "." },
        "#;
        let lines: Vec<_> = manifest(wants).wants.iter().map(describe).collect();
        assert_eq!(
            lines,
            [
                "Read all open files",
                "Save open files matching *.rs (optional): why",
                "Type into terminals running gdb, which can run any command",
                "Run `make *` and project code, only in trusted projects",
                "Read everything under the current directory",
            ]
        );
    }
}
