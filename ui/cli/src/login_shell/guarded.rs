//! Finds a second shell that the login scripts start only in a terminal.
//!
//! apex cannot follow them there, because with a terminal, scripts also attach to the user's tmux.
//! So it reads them as text, in order to say that it has missed that shell.

use std::fs;
use std::path::Path;

const SHELLS: [&str; 7] = ["bash", "fish", "ksh", "nu", "tcsh", "xonsh", "zsh"];
/// Parts of the conditions that hold in a plain login, but not in apex's.
const CONDITIONS: [&str; 6] = [
    "-t 0",
    "-t 1",
    "-t 2",
    "tty -s",
    "SSH_TTY",
    "_EXECUTION_STRING",
];
/// How many lines above an `exec` its condition may be.
const CONDITION_DISTANCE_MAX: usize = 5;

/// Returns the name of such a shell in the scripts of the user's own `shell`.
pub(super) fn find(home: &Path, shell: &Path) -> Option<&'static str> {
    let scripts: &[&str] = match shell.file_name()?.to_str()? {
        "bash" => &[".bash_profile", ".bash_login", ".profile", ".bashrc"],
        "zsh" => &[".zprofile", ".zshrc", ".zlogin"],
        "sh" | "dash" | "ksh" => &[".profile"],
        _ => &[],
    };

    scripts.iter().find_map(|name| {
        let bytes = fs::read(home.join(name)).ok()?;
        find_in(&String::from_utf8_lossy(&bytes))
    })
}

fn find_in(script: &str) -> Option<&'static str> {
    let is_command = |line: &&str| !line.starts_with('#') && !line.starts_with("alias ");
    let lines = Vec::from_iter(script.lines().map(str::trim).filter(is_command));

    for (index, line) in lines.iter().enumerate() {
        let Some((_, command)) = line.split_once("exec ") else {
            continue;
        };
        let near = lines[index.saturating_sub(CONDITION_DISTANCE_MAX)..=index].join("\n");
        let needs_terminal = CONDITIONS.iter().any(|condition| near.contains(condition));
        let is_deliberate = near.contains(super::VARIABLE);
        if !needs_terminal || is_deliberate {
            continue;
        }

        // `exec $SHELL` follows an assignment.
        let program = command.split_whitespace().next().unwrap_or_default();
        let text = if program.contains("SHELL") {
            &near
        } else {
            program
        };
        let mut words = text.rsplit(|c: char| !c.is_alphanumeric() && c != '.');
        let shell = words.find_map(|word| SHELLS.into_iter().find(|shell| *shell == word));
        if shell.is_some() {
            return shell;
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_shell_behind_a_test_for_a_terminal_is_found() {
        for (script, expected) in [
            ("[ -t 1 ] && exec zsh -l", Some("zsh")),
            (
                "if [[ -z $BASH_EXECUTION_STRING ]]\nthen\n exec fish\nfi",
                Some("fish"),
            ),
            (
                "[ -n \"$SSH_TTY\" ] && SHELL=~/bin/zsh && exec \"$SHELL\"",
                Some("zsh"),
            ),
            ("exec zsh", None),
            ("# [ -t 1 ] && exec zsh", None),
            ("[ -t 1 ] && exec tmux new zsh", None),
            ("[ -t 0 ] && stty -ixon\nalias again='exec zsh'", None),
            ("[ -z \"$APEX_LOGIN\" ] && [ -t 1 ] && exec zsh", None),
        ] {
            assert_eq!(find_in(script), expected, "{script}");
        }
    }
}
