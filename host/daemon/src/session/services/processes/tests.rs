//! Drives the process service with real shell commands.

use apex_replica::model::entry::AttachmentKind;
use apex_replica::replica::authority::Output;
use tokio::sync::mpsc::UnboundedReceiver;

use super::*;

struct Rig {
    ctx: Context,
    client: Reply,
    processes: Processes,
    events: UnboundedReceiver<Event>,
}

impl Rig {
    fn new() -> Self {
        let (mut ctx, (mailbox, events)) = (Context::for_test(), Mailbox::channel());
        let client = ctx.attach(1, AttachmentKind::Tool);
        let processes = Processes::new(mailbox, Launcher::default(), ToolHandle::new().0, None);
        Self {
            ctx,
            client,
            processes,
            events,
        }
    }

    fn request(&mut self, request: ProcessRequest) {
        self.processes
            .request(&mut self.ctx, self.client.clone(), request);
    }

    /// Runs until every command has finished, and returns the text of a window.
    async fn finish(&mut self, window: &str) -> String {
        while self.processes.count() > 0 {
            let event = self.events.recv().await.unwrap();
            self.processes.event(&mut self.ctx, event);
            for output in std::mem::take(&mut self.ctx.out) {
                match output {
                    Output::Decided(id, outcome) => self.ctx.decided(id, &outcome),
                    other => self.ctx.out.push(other),
                }
            }
        }
        let mut buffers = self.ctx.state().buffers();
        let found = buffers.find(|(_, buffer)| buffer.name() == window);
        found.unwrap().1.text().to_string()
    }
}

fn run(command: &str) -> Run {
    Run {
        directory: "/".into(),
        command: command.into(),
        input: String::new(),
        environment: Vec::new(),
    }
}

#[tokio::test]
async fn a_pipe_answers_with_its_output_and_shows_its_errors() {
    let mut rig = Rig::new();
    rig.request(ProcessRequest::Pipe(Pipe {
        directory: "/".into(),
        command: "echo $APEX_SESSION; echo oops >&2".into(),
        environment: Vec::new(),
        input: None,
        output: PipeOutput::Answer,
    }));
    assert_eq!(rig.finish("/+Errors").await, "oops\n");
    let expected = [Ok(Answer::Text("test\n".into())), Ok(Answer::Exited(0))];
    assert_eq!(rig.ctx.answers(&rig.client)[1..], expected);
}

#[tokio::test]
async fn a_build_replaces_the_previous_one() {
    let mut rig = Rig::new();
    for command in ["echo old; sleep 100", "echo new", ""] {
        rig.request(ProcessRequest::Build(run(command)));
    }
    let text = rig.finish(&Destination::Build.window("/")).await;
    assert_eq!(text, "$ echo new\nnew\n\nBuild succeeded: exit status 0\n");
}

#[tokio::test]
async fn assigned_variables_reach_later_commands() {
    let mut rig = Rig::new();
    let launcher = &rig.processes.launcher;
    let environment = launcher.environment(&Context::for_test(), &Reply::NOBODY, "/");
    let names = vec!["a".into()];
    let answer = variables::assign(&launcher.environments, &environment, &run("a=b"), names).await;
    assert_eq!(answer, Ok(Answer::Done));
    rig.request(ProcessRequest::Run(run("echo $a")));
    assert_eq!(rig.finish("/+Errors").await, "b\n");
}

#[test]
fn only_a_failed_command_reports_its_exit() {
    let message = |command, code| Destination::Errors.exit_message(command, code);
    assert_eq!(message("true", 0), "");
    assert_eq!(message("a\nb", 3), "a: exit status 3\n");
    assert_eq!(message("a", 137), "a: killed by signal 9\n");
}
