//! Filters: WebAssembly programs that commands run by their names, alone and in pipes.

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpListener};

use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::request::ProcessRequest;
use apex_core::protocol::{Answer, Run, Takeover};
use apex_tests::harness::home::{built, program, text};
use apex_tests::harness::{Ended, Home, Peer};

use crate::e2e::wait_end;

/// A module of WASI's first preview that ends with the code 7.
const SEVEN: &[u8] = b"\0asm\x01\0\0\0\
    \x01\x08\x02\x60\x01\x7f\0\x60\0\0\
    \x02\x24\x01\x16wasi_snapshot_preview1\x09proc_exit\0\0\
    \x03\x02\x01\x01\
    \x05\x03\x01\0\x01\
    \x07\x13\x02\x06memory\x02\0\x06_start\0\x01\
    \x0a\x08\x01\x06\0\x41\x07\x10\0\x0b";

/// Runs a command in the user's files, and waits until what it printed ends so.
#[track_caller]
fn run(ui: &mut Peer, home: &Home, command: &str, end: &str) {
    let directory = text(&home.files()).to_owned();
    let answer = ui.ask(ProcessRequest::Run(Run {
        directory,
        command: command.into(),
        input: "read\n".into(),
        environment: Vec::new(),
    }));
    assert!(matches!(answer, Ok(Answer::Started(_))), "{answer:?}");
    wait_end(ui, &home.files().join("+Errors"), end);
}

#[test]
fn a_program_in_plugins_is_a_command_and_part_of_pipes_with_the_rights_that_were_granted() {
    let home = Home::new();
    let _daemon = home.daemon();
    home.file("a.txt", b"in a file\n");
    // One needs no right, and so no manifest; the other one asks for the directory.
    fs::write(home.plugins().join("loud.wasm"), built("upper", "wasm")).unwrap();
    fs::write(home.plugins().join("seven.wasm"), SEVEN).unwrap();
    home.install("upper");
    for name in ["loud", "seven"] {
        let tool = home.wait_tool(name, |tool| tool["state"] == "filter");
        assert!(tool["note"].as_str().unwrap().contains(&format!("|{name}")));
    }
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    run(&mut ui, &home, "loud | tr A-Z b-za | loud", "SFBE\n");
    run(
        &mut ui,
        &home,
        "seven; echo ended with $?",
        "ended with 7\n",
    );
    // What it is told is told to it alone, and is no file that it has.
    run(&mut ui, &home, "loud --help; echo helped $?", "helped 1\n");
    // Nobody gave it a file.
    run(
        &mut ui,
        &home,
        "loud a.txt; echo ended with $?",
        "ended with 1\n",
    );
    home.wait_tool("upper", |tool| tool["state"] == "waiting");
    let refused = "  Read everything under the current directory: \
                   reads the files that it is given\nended with 126\n";
    run(&mut ui, &home, "upper a.txt; echo ended with $?", refused);
    home.ok(&["tool", "grant", "upper"]);
    run(&mut ui, &home, "upper a.txt", "IN A FILE\n");
    run(
        &mut ui,
        &home,
        "upper ../plugins/upper.toml; echo $?",
        "\n1\n",
    );
    home.ok(&["tool", "revoke", "upper"]);
    run(&mut ui, &home, "upper a.txt; echo again $?", "again 126\n");
    fs::remove_file(home.plugins().join("loud.wasm")).unwrap();
    // The list is as of a look at the directory.
    assert!(home.tool("loud").is_none());
    run(&mut ui, &home, "loud; echo gone $?", "gone 127\n");
}

/// Answers one request at an address of its own; what it answers is the request's first line and
/// its host.
fn serve() -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    std::thread::spawn(move || {
        let (mut stream, _) = listener.accept().unwrap();
        drop(listener);
        let lines = BufReader::new(&stream).lines().map(Result::unwrap);
        let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
        let host = head.iter().find(|line| line.starts_with("host: "));
        let text = format!("{}, {}", head[0], host.unwrap());
        let len = text.len();
        write!(
            stream,
            "HTTP/1.1 200 OK\r\nContent-Length: {len}\r\n\r\n{text}"
        )
        .unwrap();
    });
    address
}

#[test]
fn a_program_makes_requests_to_the_hosts_of_its_rights_and_to_no_others() {
    let home = Home::new();
    let _daemon = home.daemon();
    let (given, other) = (serve(), serve());
    let port = given.port();
    home.install("fetch");
    let manifest = home.plugins().join("fetch.toml");
    let mut wanted = fs::read_to_string(&manifest).unwrap();
    wanted.push_str(&format!(
        "\n[[want]]\ncap = \"net.connect\"\nscope = \"localhost:{port}\"\n"
    ));
    fs::write(manifest, wanted).unwrap();
    home.wait_tool("fetch", |tool| tool["state"] == "waiting");
    home.ok(&["tool", "grant", "fetch"]);
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    let got = format!("200 GET /a?b HTTP/1.1, host: localhost:{port}\n");
    run(
        &mut ui,
        &home,
        &format!("fetch http://localhost:{port}/a?b"),
        &got,
    );
    let elsewhere = [
        format!("http://{other}/"),
        format!("http://localhost:{}/", other.port()),
        // A name that was not granted, although it resolves to the granted address.
        format!("http://127.1:{port}/"),
        format!("https://{other}/"),
    ];
    for (number, url) in elsewhere.iter().enumerate() {
        let denied = format!("ErrorCode::HttpRequestDenied\n{number}\n");
        run(
            &mut ui,
            &home,
            &format!("fetch {url}; echo {number}"),
            &denied,
        );
    }
    // Nobody listens there any more, but it may go there.
    let refused = "ErrorCode::ConnectionRefused\n";
    run(
        &mut ui,
        &home,
        &format!("fetch http://127.0.0.1:{port}/"),
        refused,
    );
}

/// A module whose `_start` tail-calls an empty function. It has two memories of `0x2000` pages,
/// which make 1 GiB together, plus `extra` pages.
fn two_memories(extra: u8) -> Vec<u8> {
    let head = b"\0asm\x01\0\0\0\x01\x04\x01\x60\0\0\x03\x03\x02\0\0\x05\x07\x02\0\x80\x40\0";
    let tail = b"\x40\x07\x0a\x01\x06_start\0\0\x0a\x09\x02\x04\0\x12\x01\x0b\x02\0\x0b";
    [&head[..], &[0x80 + extra], tail].concat()
}

#[test]
fn a_filter_can_make_tail_calls_and_its_memories_share_one_limit() {
    let home = Home::new();
    for extra in [0, 1] {
        let module = home.file("two.wasm", &two_memories(extra));
        let output = home
            .program(&program("apexd"), &["filter", text(&module)])
            .output()
            .unwrap();
        assert_eq!(output.status.success(), extra == 0, "{output:?}");
    }

    home.file(
        "two.toml",
        b"id = 'a.b'\nversion = '1'\nsummary = ''\nlimits.memory-mib = 1025",
    );
    let mut filter = home.program(&program("apexd"), &["filter", "two.wasm"]);
    assert!(filter.status().unwrap().success());
}

#[test]
fn permission_to_read_a_directory_does_not_prevent_writing_it() {
    let home = Home::new();
    let input = home.file("in", b"text");
    home.install("upper");
    let mut manifest = built("upper", "toml");
    manifest.extend(b"[[want]]\ncap = \"dir.write\"\nscope = \".\"\n");
    fs::write(home.plugins().join("upper.toml"), manifest).unwrap();
    home.ok(&["open", "in"]);
    home.ok(&["tool", "grant", "upper"]);
    let filter = home.plugins().join("upper.wasm");
    let output = home
        .program(
            &program("apexd"),
            &["filter", "--", text(&filter), "-o", "out", "in"],
        )
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    assert_eq!(fs::read(input.with_file_name("out")).unwrap(), b"TEXT");
}

#[test]
fn a_file_has_an_absolute_name_too_unless_that_would_hide_a_subdirectory() {
    let home = Home::new();
    home.install("upper");
    home.ok(&["tool", "grant", "upper"]);
    let filter = home.plugins().join("upper.wasm");
    let print = |name: &str| {
        let mut upper = home.program(&program("apexd"), &["filter", text(&filter), name]);
        Ended::new(upper.output().unwrap())
    };

    let outer = home.file("a.txt", b"outer");
    assert_eq!(print(text(&outer)).text(), "OUTER");
    let refused = print(text(&home.file(".env", b"dummy")));
    assert!(refused.stderr.contains("secret file"), "{}", refused.stderr);

    // As `app/a.txt` is in a project at `/app`.
    let inner = outer.strip_prefix("/").unwrap();
    fs::create_dir_all(home.files().join(inner.parent().unwrap())).unwrap();
    home.file(text(inner), b"inner");
    assert_eq!(print(text(inner)).text(), "INNER");
}
