//! Echo handling: detects password prompts, and removes the echo of input that is already shown.
//!
//! The pty keeps echo on, because a program signals a password prompt by turning it off.

use std::collections::VecDeque;

use apex_ui_model::win::Mode;

/// Bytes of output after which an echo is no longer expected. The kernel drops echo when the
/// program floods the pty.
const SEARCH_LEN_MAX: usize = 512 << 10;

/// Who echoes the input of a pty.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Echoing {
    /// The terminal driver, possibly in the middle of other output.
    Kernel,
    /// The program, if it wants to: the pty is in raw mode.
    Program,
    Off,
}

impl Echoing {
    /// Returns the input mode, given the last line of output. In raw mode only that line
    /// distinguishes a line editor from a password prompt, for example of sudo inside ssh.
    pub(super) fn mode(self, prompt: &str) -> Mode {
        match self {
            Self::Off => Mode::Hidden,
            Self::Program if asks_for_secret(prompt) => Mode::Hidden,
            Self::Program | Self::Kernel => Mode::Lines,
        }
    }
}

pub(super) fn asks_for_secret(prompt: &str) -> bool {
    let prompt = prompt.trim_end_matches([' ', '*', '•']).to_lowercase();
    let is_named = ["password", "passphrase"]
        .iter()
        .any(|word| prompt.contains(word));
    // IPython's prompts end in a colon too.
    let is_repl = prompt.starts_with("in [") || prompt.ends_with("...:");
    let is_shell = prompt.ends_with(['$', '#', '%']);
    (prompt.ends_with([':', '：']) && !is_repl) || (is_named && !is_shell)
}

/// Removes expected echo from a program's output.
#[derive(Debug, Default)]
pub(super) struct EchoFilter {
    /// The lines that were sent and not echoed yet.
    expected: VecDeque<(String, Echoing)>,
    /// Output that may be the start of the next echo.
    withheld: String,
    searched_len: usize,
}

impl EchoFilter {
    pub(super) fn expect(&mut self, input: &str, echoing: Echoing) {
        if echoing != Echoing::Off {
            let lines = input.split_inclusive('\n');
            self.expected
                .extend(lines.map(|line| (line.to_owned(), echoing)));
            self.searched_len = 0;
        }
    }

    /// Returns the part of the next output that is not echo.
    pub(super) fn filter(&mut self, output: &str) -> String {
        let output = std::mem::take(&mut self.withheld) + output;
        let (mut shown, mut rest) = (String::new(), output.as_str());
        while let Some((line, echoing)) = self.expected.front() {
            let may_start = |at: &usize| *at == 0 || *echoing == Echoing::Kernel;
            if let Some(at) = rest.find(line.as_str()).filter(may_start) {
                shown.push_str(&rest[..at]);
                rest = &rest[at + line.len()..];
                self.expected.pop_front();
                continue;
            }
            self.searched_len += rest.len();
            let partial = (rest.len().saturating_sub(line.len())..=rest.len())
                .filter(may_start)
                .find(|at| rest.get(*at..).is_some_and(|end| line.starts_with(end)));
            match partial.filter(|_| self.searched_len <= SEARCH_LEN_MAX) {
                Some(at) => (self.withheld, rest) = (rest[at..].to_owned(), &rest[..at]),
                None => self.expected.clear(),
            }
            break;
        }
        shown + rest
    }

    /// Stops expecting echo, and returns the output that was withheld.
    pub(super) fn give_up(&mut self) -> String {
        std::mem::take(self).withheld
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn echo_is_removed_once_however_the_output_is_split() {
        for (input, echoing, output, expect) in [
            ("é\n", Echoing::Kernel, "é\né\n", "é\n"),
            (
                "ls\npwd\n",
                Echoing::Kernel,
                "all\nls\n$ pwd\n/\n",
                "all\n$ /\n",
            ),
            ("lost\n", Echoing::Kernel, "hello", "hello"),
            ("1+1\n", Echoing::Program, "1+1\n2\n", "2\n"),
            ("y\n", Echoing::Program, "ready\n", "ready\n"),
            ("yes\n", Echoing::Program, "yeah\n", "yeah\n"),
            ("a\n", Echoing::Off, "a\n", "a\n"),
        ] {
            for (at, _) in output.char_indices() {
                let mut filter = EchoFilter::default();
                filter.expect(input, echoing);
                let shown = filter.filter(&output[..at]) + &filter.filter(&output[at..]);
                assert_eq!(
                    shown + &filter.give_up(),
                    expect,
                    "{output:?} split at {at}"
                );
            }
        }
    }

    #[test]
    fn the_prompt_decides_only_in_raw_mode() {
        for (echoing, prompt, expect) in [
            (Echoing::Off, "", Mode::Hidden),
            (Echoing::Kernel, "Password: ", Mode::Lines),
            (Echoing::Program, "[sudo] Passwort für a: ***", Mode::Hidden),
            (Echoing::Program, "? Your password ", Mode::Hidden),
            (Echoing::Program, "~/.password-store$ ", Mode::Lines),
            (Echoing::Program, ">>> ", Mode::Lines),
            (Echoing::Program, "In [1]: ", Mode::Lines),
        ] {
            assert_eq!(echoing.mode(prompt), expect, "{prompt}");
        }
    }
}
