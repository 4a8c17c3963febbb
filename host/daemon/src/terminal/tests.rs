//! Counts the inspections that follow a key in a real shell.

use super::*;

/// The count for three seconds of fast polling.
const POLLED: usize = 121;

struct Shell(Terminal);

impl Shell {
    async fn at_prompt() -> Self {
        let run = Run {
            directory: "/".into(),
            command: String::new(),
            input: String::new(),
            environment: Vec::new(),
        };
        let environment = [("SHELL", "/bin/sh"), ("ENV", ""), ("PS1", "$ ")]
            .map(|(name, value)| (name, value.as_ref()));
        let mut terminal = start(&run, &environment, ((80, 24), 10)).unwrap();
        terminal.follow_commands(Mailbox::new(|_| true), "/".into(), false);

        let mut shell = Self(terminal);
        shell.wait(|terminal| terminal.steady_group.is_some()).await;
        shell
    }

    async fn wait(&mut self, is_done: impl Fn(&Terminal) -> bool) {
        loop {
            self.0.read(READ_LEN_MAX, true);
            self.0.inspect();
            if is_done(&self.0) {
                return;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }

    /// Enters a command, and waits for it to print `ready`.
    async fn run(&mut self, command: &str) {
        let line = format!("printf rea%s dy; {command}\r");
        self.0.keys().put(line.as_bytes()).unwrap();
        self.wait(|terminal| terminal.screen.cursor_line(true).ends_with("ready"))
            .await;
    }

    /// Types a letter as if the terminal had been at rest, and returns how many polls follow.
    async fn poll_count(mut self) -> usize {
        let terminal = &mut self.0;
        let start = Instant::now();
        terminal.polling = Polling::new(start - Duration::from_secs(10));
        terminal.polling.note_poll(start);

        terminal.keys().put(b"x").unwrap();
        while !terminal.screen.cursor_line(true).contains('x') {
            terminal.program.readable().await;
            terminal.read(READ_LEN_MAX, false);
        }

        let mut count = 0;
        while let Some(next) = terminal.polling.next(false) {
            terminal.polling.note_poll(next.max(terminal.read_at));
            count += 1;
        }
        self.0.parent.terminate(self.0.program.pid).await;
        count
    }
}

#[tokio::test]
async fn a_letter_at_a_prompt_is_followed_by_one_look() {
    assert_eq!(Shell::at_prompt().await.poll_count().await, 1);
}

#[tokio::test]
async fn a_letter_for_a_job_is_followed_by_one_look() {
    let mut shell = Shell::at_prompt().await;
    shell.run("cat").await;
    shell.wait(|terminal| terminal.steady_group.is_some()).await;
    assert_eq!(shell.poll_count().await, 1);
}

#[tokio::test]
async fn a_letter_that_comes_with_another_foreground_group_is_polled() {
    let mut shell = Shell::at_prompt().await;
    shell.0.steady_group = Some(Pid::INIT);
    assert_eq!(shell.poll_count().await, POLLED);
}

#[tokio::test]
async fn a_letter_for_a_command_in_the_shell_itself_is_polled() {
    let mut shell = Shell::at_prompt().await;
    shell.run("while :; do :; done").await;
    assert_eq!(shell.poll_count().await, POLLED);
}

#[tokio::test]
async fn a_letter_that_a_ui_may_predict_is_polled() {
    let shell = Shell::at_prompt().await;
    let mut meta = Meta::default();
    meta.settings
        .insert("terminal.predict".into(), "slow-links".into());
    shell.0.shared.update(&meta);
    assert_eq!(shell.poll_count().await, POLLED);
}
