//! Commands that read part of a buffer or return their output, and files used without a window.

use apex_replica::ids::{ProcessId, RequestId, Version};
use apex_replica::limits::YIELD_LEN_MAX;
use apex_replica::protocol::request::{FileRequest, ProcessRequest};
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage, Pipe, PipeInput, PipeOutput};
use apex_replica::replica::buffers;
use apex_replica::text::Span;

use super::harness::Editor;
use crate::storage::disk::testing::assert_fails;

/// The text that a request returned, and its last reply.
type Output = Result<(String, Answer), ErrorMessage>;

fn exited(text: &str, code: i32) -> Output {
    Ok((text.into(), Answer::Exited(code)))
}

impl Editor {
    fn part(&self, q0: u64, q1: u64) -> Option<PipeInput> {
        Some(PipeInput {
            buffer: self.id,
            version: self.buffer().version(),
            at: Span::new(q0, q1),
        })
    }

    fn type_over(&mut self, at: Span, text: &str) {
        let node = self.ui.node();
        let group = node.new_group();
        buffers::select(node, self.view, at).unwrap();
        buffers::type_text(node, self.view, text, group).unwrap();
    }

    async fn start(
        &mut self,
        command: &str,
        input: Option<PipeInput>,
        output: PipeOutput,
    ) -> Result<(RequestId, ProcessId), ErrorMessage> {
        let pipe = Pipe {
            directory: self.daemon.root(),
            command: command.into(),
            environment: vec![("samfile".into(), "/the file".into())],
            input,
            output,
        };
        let message = ProcessRequest::Pipe(pipe);
        let request = self.ui.request(message).await;
        match self.ui.reply(request).await? {
            Answer::Started(process) => Ok((request, process)),
            other => panic!("{other:?}"),
        }
    }

    async fn output(&mut self, request: RequestId) -> Output {
        let mut text = String::new();
        loop {
            match self.ui.reply(request).await? {
                Answer::Text(piece) => text.push_str(&piece),
                last => return Ok((text, last)),
            }
        }
    }

    async fn pipe(&mut self, command: &str, input: Option<PipeInput>) -> Output {
        let (request, _) = self.start(command, input, PipeOutput::Answer).await?;
        self.output(request).await
    }

    async fn read(&mut self, path: &str) -> Result<String, ErrorMessage> {
        let message = FileRequest::Read {
            directory: self.daemon.root(),
            path: path.into(),
        };
        let request = self.ui.request(message).await;
        Ok(self.output(request).await?.0)
    }

    /// Waits until the error window contains `part`, and returns its text.
    async fn errors_with(&mut self, part: &str) -> String {
        let daemon = &self.daemon;
        self.ui.until(|ui| ui.errors(daemon).contains(part)).await;
        self.ui.errors(daemon)
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_command_reads_a_part_and_its_output_is_separate_from_its_errors() {
    let mut editor = Editor::open("x\nc\nb\na\nx\n").await;
    let input = editor.part(2, 8);
    assert_eq!(editor.pipe("sort", input).await, exited("a\nb\nc\n", 0));
    let command = "wc -l; echo \"$samfile\" >&2; exit 3";
    let (count, last) = editor.pipe(command, input).await.unwrap();
    assert_eq!((count.trim(), last), ("3", Answer::Exited(3)));
    let errors = editor.errors_with("exit status 3").await;
    assert!(errors.starts_with("/the file\n"));
    let missing = editor.pipe("cat; nosuchcommand", None).await;
    assert_eq!(missing, exited("", 127));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn output_may_be_long_but_not_endless() {
    let text: String = (0..200_000).map(|n| format!("line {n} é\n")).collect();
    let mut editor = Editor::open(&text).await;
    let input = editor.part(0, editor.buffer().text().len());
    assert!(editor.pipe("cat", input).await == exited(&text, 0));
    let error = assert_fails(editor.pipe("yes", None).await, &YIELD_LEN_MAX.to_string());
    assert_eq!(error.code, ErrorCode::Limit);
    editor.errors_with("killed by signal 9").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_command_that_never_exits_is_killed_while_typing_continues() {
    let mut editor = Editor::open("one two").await;
    let (command, input) = ("cat; echo half; sleep 1000", editor.part(0, 3));
    let started = editor.start(command, input, PipeOutput::Answer).await;
    let (request, process) = started.unwrap();
    let mut printed = String::new();
    while printed != "onehalf\n" {
        match editor.ui.reply(request).await {
            Ok(Answer::Text(piece)) => printed.push_str(&piece),
            other => panic!("{other:?}"),
        }
    }
    editor.type_over(Span::at(7), " three");
    let kill = ProcessRequest::Kill(process);
    assert_eq!(editor.ui.ask(kill).await, Ok(Answer::Done));
    assert_eq!(editor.output(request).await, exited("", 143));
    assert_eq!(editor.text(), "one two three");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_part_is_found_in_a_newer_version_or_refused_as_changed() {
    let mut editor = Editor::open("one two").await;
    let input = editor.part(4, 7);
    editor.type_over(Span::at(0), "zero ");
    assert_eq!(editor.pipe("cat", input).await, exited("two", 0));
    editor.type_over(Span::new(10, 11), "-");
    let version = Version::new(99);
    for (input, code) in [
        (input, ErrorCode::Retry),
        (
            input.map(|it| PipeInput { version, ..it }),
            ErrorCode::Retry,
        ),
        (editor.part(4, 70), ErrorCode::BadOp),
    ] {
        assert_eq!(editor.pipe("cat", input).await.unwrap_err().code, code);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn output_may_go_to_the_error_window() {
    let mut editor = Editor::open("b\na\n").await;
    let sort = editor.start("sort; echo err >&2", editor.part(0, 4), PipeOutput::Errors);
    sort.await.unwrap();
    assert_eq!(editor.errors_with("err\n").await, "a\nb\nerr\n");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn files_are_read_and_parts_written_without_a_window() {
    let mut editor = Editor::open("one\ntwo\nthree\n").await;
    editor.daemon.write("other", b"\xc3\xa9\xff\n");
    assert_eq!(editor.read("file").await.unwrap(), "one\ntwo\nthree\n");
    assert!(editor.read("other").await.unwrap().starts_with('é'));
    let error = editor.read("none").await.unwrap_err();
    assert_eq!(error.code, ErrorCode::NotFound);
    for (name, code) in [
        ("part", None),
        ("other", Some(ErrorCode::ChangedOnDisk)),
        ("file", Some(ErrorCode::BadOp)),
    ] {
        let writing = editor.write_part(Span::new(4, 8), editor.daemon.path(name));
        assert_eq!(writing.await.err().map(|error| error.code), code);
    }
    assert_eq!(editor.daemon.read("part"), b"two\n");
}
