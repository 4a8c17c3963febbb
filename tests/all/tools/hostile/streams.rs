//! Streamed responses, the bytes of programs, and connections to them.

use std::io::{BufRead as _, BufReader, ErrorKind, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::mpsc;
use std::thread;

use apex_tests::harness::home::text;

use super::probe::{Probe, RUN, session};

/// Returns a server's port, and a receiver of the paths that it has finished with.
fn serve() -> (u16, mpsc::Receiver<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    let (sender, finished) = mpsc::channel();
    thread::spawn(move || {
        for stream in listener.incoming().map_while(Result::ok) {
            let sender = sender.clone();
            thread::spawn(move || answer(stream).map(|path| sender.send(path)));
        }
    });
    (port, finished)
}

fn answer(mut stream: TcpStream) -> Option<String> {
    let lines = BufReader::new(&stream).lines().map_while(Result::ok);
    let head: String = lines.take_while(|line| !line.is_empty()).collect();
    let path = head.split(' ').nth(1)?;
    let response = match path {
        "/open" => "200 OK\r\n\r\nfirst".into(),
        "/cut" => "200 OK\r\nContent-Length: 9\r\n\r\nfirst".into(),
        "/long" => format!("200 OK\r\n\r\n{}", "x".repeat(9 << 20)),
        "/login" => format!("200 OK\r\n\r\n{}", head.contains("authorization")),
        _ => format!(
            "302 Found\r\nLocation: http://127.0.0.1:{}/login\r\n\r\n",
            &path[1..]
        ),
    };
    write!(stream, "HTTP/1.1 {response}").ok()?;
    if path == "/open" {
        stream.read_to_end(&mut Vec::new()).ok();
    }
    Some(path.into())
}

#[test]
fn a_response_arrives_in_pieces_and_only_from_granted_servers() {
    let home = session();
    let [(port, finished), (second, _), (denied, reached)] = [serve(), serve(), serve()];
    let wants =
        [port, second].map(|it| format!("{{ cap = 'net.connect', scope = '127.0.0.1:{it}' }},"));
    let probe = Probe::start(&home, "One", &wants.concat());
    probe.eval(&format!(
        "globalThis.get = (to, init) => fetch(`http://127.0.0.1:{port}/${{to}}`, init)"
    ));
    probe.check(
        "const stop = new AbortController();
         const reader = (await get('open', { signal: stop.signal })).body.getReader();
         const first = apex.decode((await reader.read()).value);
         stop.abort();
         return [first, await code(() => reader.read())]",
        "first,AbortError",
    );
    assert_eq!(finished.recv().unwrap(), "/open");
    probe.check(
        "return (await (await get('long')).bytes()).length >> 20",
        "9",
    );
    for (target, has_login) in [(port, "true"), (second, "false")] {
        let init = "{ headers: { Authorization: 'a' } }";
        probe.check(
            &format!("return (await get({target}, {init})).text()"),
            has_login,
        );
    }
    probe.refuses(&[
        (&format!("get({denied})"), 1),
        ("get('cut').then((it) => it.text())", 11),
        ("get('login', { headers: { a: 'b\\r\\nc: d' } })", 4),
        ("streams.pause(999n, true)", 3),
    ]);
    assert!(reached.try_recv().is_err());
    probe.check(
        "return code(async () => { for (let n = 0; n < 33; n++) await get('open') })",
        "6",
    );
}

#[test]
fn megabytes_pass_through_a_program_that_waits_while_it_is_paused() {
    let home = session();
    Probe::start(&home, "One", RUN).check(
        "let count = 0;
         const cat = apex.spawn(['sh', '-c', 'cat'], { onBytes: (it) => count += it.length });
         cat.pause();
         cat.write(new Uint8Array(3e6).fill(255));
         const input = 'é'.repeat(3e6);
         const { stdout } = await apex.run(['sh', '-c', 'cat'], { input });
         const early = count;
         cat.resume();
         await cat.drained();
         cat.end();
         await cat.exited;
         return [stdout === input, early, count]",
        "true,0,3000000",
    );
}

const SERVER: &str = "import socket
server = socket.create_server(('127.0.0.1', 0))
print(server.getsockname()[1], flush=True)
client = server.accept()[0]
server.close()
client.sendall(client.makefile('rb').read()[::-1])
client.close()
input()";

#[test]
fn a_tool_connects_only_to_its_own_programs() {
    let home = session();
    let wants = format!("{RUN} {{ cap = 'process.connect' }}");
    let probe = Probe::start(&home, "One", &wants);
    let port = probe.eval(&format!(
        "const argv = ['sh', '-c', 'python3 $0; exit', '{}'];
         const line = new Promise((onStdout) => globalThis.own = apex.spawn(argv, {{ onStdout }}));
         return globalThis.port = Number(await line)",
        text(&home.file("server.py", SERVER.as_bytes()))
    ));
    let through_cat = format!("apex.spawn(['sh', '-c', 'cat']).connect({port})");
    Probe::start(&home, "Two", &wants).refuses(&[
        (&format!("streams.connect(1n, {port}, 1000)"), 3),
        (&through_cat, 1),
    ]);
    probe.check(
        "const bytes = [];
         const link = await own.connect(port, { onBytes: (it) => bytes.push(...it) });
         link.write(Uint8Array.of(0, 255, 128));
         link.end();
         await link.closed;
         return bytes",
        "128,255,0",
    );
    let foreign = TcpListener::bind("127.0.0.1:0").unwrap();
    probe.refuses(&[
        (
            &format!("own.connect({})", foreign.local_addr().unwrap().port()),
            1,
        ),
        ("own.connect(65536)", 4),
        ("own.connect(port, { timeout: 60001 })", 6),
    ]);
    foreign.set_nonblocking(true).unwrap();
    assert_eq!(foreign.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
    Probe::start(&home, "Three", "").refuses(&[(&format!("streams.connect(1n, {port}, 1)"), 1)]);
}
