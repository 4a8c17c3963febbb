//! The shell script that runs a task's steps in its terminal.

use apex_sdk::program::Program;
use runners::shell;
use runners::tasks_file::TaskStep;

pub struct Script<'a> {
    pub label: &'a str,
    /// That of the terminal.
    pub directory: &'a str,
    /// Whether command lines must not be shown.
    pub has_password: bool,
}

impl Script<'_> {
    /// Runs the stages in turn until a step fails. A watcher runs beside the later stages.
    pub fn text(&self, steps: &[TaskStep]) -> String {
        let mut lines = vec![
            format!(r"printf '\033]2;%s\007' {}", printable(self.label)),
            // With a trap, the shell waits while an interrupted program cleans up.
            "trap 'exit 130' INT".into(),
        ];

        for stage in steps.chunk_by(|one, next| one.stage == next.stage) {
            let is_watcher = |step: &&TaskStep| step.is_background && step.label != self.label;
            let (watchers, others): (Vec<_>, Vec<_>) = stage.iter().partition(is_watcher);
            lines.extend(watchers.iter().map(|step| self.command(step) + " &"));

            // Only a program in the foreground can read the terminal.
            if let [only] = others[..] {
                lines.push(self.command(only) + " || exit");
                continue;
            }
            for (index, step) in others.iter().enumerate() {
                lines.push(format!("{} & job{index}=$!", self.command(step)));
            }
            lines.extend((0..others.len()).map(|index| format!("wait $job{index} || exit")));
        }

        // A task without a command of its own lasts as long as its watchers.
        if steps.last().is_some_and(|step| step.label != self.label) {
            lines.push("wait".into());
        }
        lines.join("\n")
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
                stage: 0,
            });
            assert!(command.contains(&say(&format!("$ {shown}"))), "{command}");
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
