//! The shell script that runs a task's steps in its terminal.

use apex_sdk::program::Program;
use runners::shell;
use runners::tasks_file::TaskStep;

/// Opens a pipe without a name as descriptor 3, on which watchers report whether they are ready.
const OPEN_REPORTS: &str =
    r#"pipe=$(mktemp -u) && mkfifo -m 600 "$pipe" && exec 3<>"$pipe" && rm "$pipe" || exit"#;
/// Waits for one such report.
const AWAIT_REPORT: &str = r#"read -r code <&3 && [ "$code" = 0 ] || exit 1"#;

pub struct Script<'a> {
    pub label: &'a str,
    /// That of the terminal.
    pub directory: &'a str,
    /// Whether command lines must not be shown.
    pub has_password: bool,
}

impl Script<'_> {
    /// Runs the stages in turn until a step fails. A watcher runs beside the later stages, which
    /// start once it is ready.
    pub fn text(&self, steps: &[TaskStep]) -> String {
        let mut lines = vec![
            format!(r"printf '\033]2;%s\007' {}", printable(self.label)),
            // With a trap, the shell waits while an interrupted program cleans up.
            "trap 'exit 130' INT".into(),
        ];

        for stage in steps.chunk_by(|one, next| one.stage == next.stage) {
            let is_watcher = |step: &&TaskStep| step.is_background && step.label != self.label;
            let (watchers, others): (Vec<_>, Vec<_>) = stage.iter().partition(is_watcher);
            let is_last = steps
                .last()
                .is_some_and(|last| last.stage == stage[0].stage);

            let mut awaited_count = 0;
            for step in watchers {
                let Some(pattern) = step.ready_pattern.as_ref().filter(|_| !is_last) else {
                    lines.push(self.command(step) + " &");
                    continue;
                };
                if awaited_count == 0 {
                    lines.push(OPEN_REPORTS.into());
                }
                lines.push(self.reporting_command(step, pattern) + " &");
                awaited_count += 1;
            }

            // Only a program in the foreground can read the terminal.
            if let [only] = others[..] {
                lines.push(self.command(only) + " || exit");
            } else {
                for (index, step) in others.iter().enumerate() {
                    lines.push(format!("{} & job{index}=$!", self.command(step)));
                }
                lines.extend((0..others.len()).map(|index| format!("wait $job{index} || exit")));
            }
            lines.extend(vec![AWAIT_REPORT.into(); awaited_count]);
        }

        // A task without a command of its own lasts as long as its watchers.
        if steps.last().is_some_and(|step| step.label != self.label) {
            lines.push("wait".into());
        }
        lines.join("\n")
    }

    /// Returns a pipeline that runs a watcher, and reports when a line of its output matches.
    fn reporting_command(&self, step: &TaskStep, pattern: &str) -> String {
        // Python would hold back what it writes to a pipe.
        let watcher = format!("(export PYTHONUNBUFFERED=1; {}) 2>&1", self.command(step));
        let show = "tee -a /dev/stderr";

        // The first lines are this script's, and the command line in them can match the pattern.
        let own_count = if step.program.directory == self.directory {
            1
        } else {
            2
        };
        let plain = format!(r"sed -u '1,{own_count}d; s/\x1b\[[0-9;?]*[A-Za-z]//g'");

        // Perl's syntax is the closest to JavaScript's. `cat` keeps the watcher's pipe open.
        let search = format!("grep -aqP -e {}", shell::quote(pattern));
        let failure = say(&format!("{} has not printed its endsPattern", step.label));
        let report = format!("if {search}; then echo 0 >&3; else {failure}; echo 1 >&3; fi");
        format!("{watcher} | {show} | {plain} | {{ {report}; exec cat >/dev/null; }}")
    }

    fn command(&self, step: &TaskStep) -> String {
        let Program {
            words,
            directory,
            environment,
            ..
        } = &step.program;
        let line = match &words[..] {
            [_shell, option, line] if option == "-c" => line.clone(),
            _ => shell::join(words),
        };
        let is_hidden = self.has_password || resembles_location(&line);
        let shown = if is_hidden { &step.label } else { &line };

        let mut parts = vec![
            format!("cd {}", shell::quote(directory)),
            say(&format!("$ {shown}")),
        ];
        for (name, value) in environment {
            parts.push(format!(
                "export {}",
                shell::quote(&format!("{name}={value}"))
            ));
        }
        if directory == self.directory {
            return format!("({} && exec {})", parts.join(" && "), shell::join(words));
        }

        // These lines tell apex where the paths in the output start.
        let announce = |verb: &str| say(&format!("{verb} directory '{directory}'"));
        parts.extend([announce("Entering"), shell::join(words)]);
        let leave = announce("Leaving");
        format!("({}; code=$?; {leave}; exit $code)", parts.join(" && "))
    }
}

/// Returns whether `NextError` could take a part of a command line for a place in a file.
fn resembles_location(line: &str) -> bool {
    const BEFORE_NUMBER: [&str; 5] = [":", ": ", ":[", "(", " line "];

    line.match_indices(char::is_numeric).any(|(at, _)| {
        let mut names = BEFORE_NUMBER
            .iter()
            .filter_map(|mark| line[..at].strip_suffix(mark));
        names.any(|before| {
            let name = before.rsplit(' ').next().unwrap_or_default();
            name.contains(char::is_alphabetic)
        })
    })
}

/// Returns a command that prints a faint line.
fn say(text: &str) -> String {
    format!(r"printf '\033[2m%s\033[m\n' {}", printable(text))
}

fn printable(text: &str) -> String {
    shell::quote(&text.replace(char::is_control, " "))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs steps, each with its stage and directory. Returns the output and the exit code.
    fn run(label: &str, steps: &[(usize, &str, &[&str])]) -> (String, Option<i32>) {
        let steps = steps.iter().map(|(stage, directory, words)| TaskStep {
            label: "step".into(),
            program: Program::new(words, directory).variables(&[("A".into(), "'$(a)".into())]),
            is_background: false,
            ready_pattern: None,
            stage: *stage,
        });
        let script = Script {
            label,
            directory: "/",
            has_password: true,
        };

        let text = script.text(&Vec::from_iter(steps));
        let output = std::process::Command::new("sh")
            .args(["-c", &text])
            .output()
            .unwrap();
        let text = String::from_utf8(output.stdout).unwrap();
        (
            text.replace("\x1b[2m$ step\x1b[m\n", ""),
            output.status.code(),
        )
    }

    #[test]
    fn steps_stop_at_a_failure_and_their_words_stay_text() {
        let (text, code) = run(
            "$(c)\x07",
            &[
                (0, "/", &["printenv", "A"]),
                (1, "/", &["echo", "`b`;\n*"]),
                (2, "/dev", &["sh", "-c", "exit 3"]),
                (3, "/", &["echo", "never"]),
            ],
        );

        let announced = "\x1b[2mEntering directory '/dev'\x1b[m\n\x1b[2mLeaving directory '/dev'";
        assert_eq!(
            text,
            format!("\x1b]2;$(c) \x07'$(a)\n`b`;\n*\n{announced}\x1b[m\n")
        );
        assert_eq!(code, Some(3));
    }

    #[test]
    fn a_command_line_that_resembles_an_error_is_shown_as_its_label() {
        let script = Script {
            label: "",
            directory: "/",
            has_password: false,
        };
        for (line, shown) in [
            ("rspec a_spec.rb:12", "step"),
            ("echo 'a.ts(1,2): x'", "step"),
            ("echo a.sh: line 3", "step"),
            ("serve -p 80:8080 -j4", "serve -p 80:8080 -j4"),
        ] {
            let command = script.command(&TaskStep {
                label: "step".into(),
                program: Program::new(&["sh", "-c", line], "/"),
                is_background: false,
                ready_pattern: None,
                stage: 0,
            });
            assert!(command.contains(&say(&format!("$ {shown}"))), "{command}");
        }
    }

    #[test]
    fn a_later_stage_starts_only_once_a_watcher_is_ready() {
        let step = |stage, line: &str| TaskStep {
            label: format!("step {stage}"),
            program: Program::new(&["sh", "-c", line], "/"),
            is_background: stage == 0,
            ready_pattern: Some(r"ready in \d+".into()),
            stage,
        };
        let script = Script {
            label: "step 1",
            directory: "/",
            has_password: false,
        };

        for (watcher, code) in [
            (r"printf 'ready in \033[1m12\n'; seq 30000", 7),
            ("echo starting # ready in 1", 1),
        ] {
            let text = script.text(&[step(0, watcher), step(1, "exit 7")]);
            let mut shell = std::process::Command::new("sh");
            let output = shell.args(["-c", &text]).output().unwrap();

            assert_eq!(output.status.code(), Some(code), "{text}");
            let last = if code == 7 { "\n30000\n" } else { "starting\n" };
            assert!(output.stderr.ends_with(last.as_bytes()), "{text}");
        }
    }

    #[test]
    fn the_steps_of_one_stage_run_at_the_same_time() {
        let path = std::env::temp_dir().join(format!("task-{}", std::process::id()));
        let pipe = path.to_str().unwrap();

        // Neither end of a pipe opens without the other.
        let (text, code) = run(
            "",
            &[
                (0, "/", &["mkfifo", pipe]),
                (1, "/", &["cat", pipe]),
                (1, "/", &["sh", "-c", r#"echo both >"$0""#, pipe]),
                (2, "/", &["rm", pipe]),
            ],
        );
        assert!(text.ends_with("both\n") && code == Some(0), "{text}");
    }
}
