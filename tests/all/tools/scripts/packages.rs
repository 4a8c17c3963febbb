//! Popular npm packages work in a script when they are added as the manual says.

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::{env, fs, thread};

use apex_tests::harness::home::{Ended, text};
use apex_tests::harness::{Home, is_left_to_long};
use serde::Deserialize;

use super::{Author, HEADER};

const CASES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/data/npm-packages.toml");

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    version: String,
    imports: String,
    /// The body of an async function.
    code: String,
    result: String,
}

/// Runs npm or Node.js with the tester's own configuration, which may name a registry.
fn run(home: &Home, program: &Path, arguments: &[&str]) -> String {
    let mut command = home.program(program, arguments);
    command.current_dir(home.path().join("project"));
    command.env("HOME", env::var_os("HOME").unwrap());
    let ended = Ended::new(command.output().unwrap());
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
    ended.text()
}

/// Answers with the method, the target and the body of the request.
fn echo(mut stream: &TcpStream) {
    let mut reader = BufReader::new(stream);
    let lines = reader.by_ref().lines().map(Result::unwrap);
    let head = Vec::from_iter(lines.take_while(|line| !line.is_empty()));
    let body_len = head.iter().find_map(|line| {
        let line = line.to_lowercase();
        line.strip_prefix("content-length: ")?.parse().ok()
    });
    let mut body = String::new();
    let mut rest = reader.take(body_len.unwrap_or(0));
    rest.read_to_string(&mut body).unwrap();

    let request = head[0].trim_end_matches("HTTP/1.1");
    let json = serde_json::json!({ "echo": format!("{request}{body}").trim() });
    let head = "HTTP/1.1 200 OK\r\ncontent-type: application/json\r\nconnection: close";
    write!(stream, "{head}\r\n\r\n{json}").unwrap();
}

#[test]
fn popular_packages_work_once_they_are_bundled() {
    let cases = fs::read_to_string(CASES).unwrap();
    let cases: BTreeMap<String, Case> = toml::from_str(&cases).unwrap();
    if is_left_to_long("languages") {
        return;
    }

    let author = Author::new("one\n");
    let home = &author.home;
    home.git(&["init", "-q"]);
    fs::create_dir_all(home.files().join("src")).unwrap();
    home.file("src/b.md", b"two\n");

    let project = home.path().join("project");
    fs::create_dir(&project).unwrap();
    fs::write(project.join("package.json"), "{}").unwrap();
    let pinned = cases
        .iter()
        .map(|(name, it)| format!("{name}@{}", it.version));
    let pinned = Vec::from_iter(pinned);
    let mut install = vec!["install", "--ignore-scripts", "esbuild", "@jspm/core"];
    install.extend(pinned.iter().map(String::as_str));
    run(home, Path::new("npm"), &install);

    let server = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = server.local_addr().unwrap();
    thread::spawn(move || server.incoming().for_each(|it| echo(&it.unwrap())));

    let wants = format!(
        "{{ cap = 'net.connect', scope = '{address}' }}, \
         {{ cap = 'dir.read', scope = 'open-project' }}"
    );
    let header = HEADER.replace("WANTS", &wants).replace("LIMITS", "");
    let root = home.files();
    let bundler = home.path().join("data/apex/plugins/bundle.mjs");
    for (index, (name, case)) in cases.iter().enumerate() {
        let (Case { imports, code, .. }, command) = (case, format!("Try{index}"));
        let source = format!(
            "{header}{imports}
            const ROOT = {root:?}, SERVER = 'http://{address}';
            const attempt = async () => {{ {code} }};
            apex.command('{command}', '', async (call) => call.print(String(await attempt())));"
        );
        fs::write(project.join("main.js"), source).unwrap();
        let bundle = run(home, Path::new("node"), &[text(&bundler), "main.js"]);

        let file = home.plugins().join(format!("t{index}.js"));
        fs::write(file, bundle).unwrap();
        home.ok(&["tool", "grant", &format!("t{index}")]);
        author.wait_command(&command);
        let printed = author.exec(&command).map(|it| it.trim_end().to_owned());
        assert_eq!(printed.as_ref(), Ok(&case.result), "{name}");
    }
}
