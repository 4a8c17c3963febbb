//! `apex web start`, `status`, `stop` and `revoke`.

use std::fs;
use std::io::Read as _;
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use apex_core::ids::RequestId;
use apex_core::protocol::request::{DaemonRequest, TypedDaemonRequest};
use apex_core::protocol::{ClientMessage, ServerMessage};
use apex_tests::harness::home::{Patience, program, text};
use apex_tests::harness::sshd::Sshd;
use apex_tests::harness::{Ended, Home};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;

use super::client::{Link, User, own_headers, request};

#[test]
fn each_session_has_its_own_gateway_and_status_shows_no_secret() {
    let user = User::new();
    assert_eq!(user.status(), json!([]));
    fs::create_dir(user.0.path().join("config/apex")).unwrap();
    fs::write(user.0.path().join("config/apex/keys.toml"), "# mine").unwrap();
    let link = user.start(&["--name", "Ada"]);
    let login = link.log_in();
    let (mut socket, greeting) = login.connect();
    socket.ping();
    assert_eq!(
        [&greeting["session"], &greeting["name"], &greeting["keys"]],
        ["main", "Ada", "# mine"]
    );
    let viewer = user.start(&["--read-only"]);
    let status = user.0.ok(&["web", "status"]);
    let rows: Vec<Vec<&str>> = status
        .lines()
        .map(|it| {
            it.split("  ")
                .map(str::trim)
                .filter(|it| !it.is_empty())
                .collect()
        })
        .collect();
    assert_eq!(
        rows[0],
        [format!(
            "session \"main\" is served at http://{}/",
            link.host
        )]
    );
    assert_eq!(rows[2], [&link.id, "Ada", "full", "30 days", "1 page open"]);
    assert_eq!(
        [rows[3][0], rows[3][2], rows[3][4]],
        [&viewer.id, "read-only", "unused link"]
    );

    let other = user.start(&["--session", "other"]);
    assert_ne!(other.host, link.host);
    assert_eq!(link.post(&other.body()).status, 401);
    let (_, cookie) = login.cookie.split_once('=').unwrap();
    for secret in [&link.token, &viewer.token, &login.key, cookie] {
        assert!(!user.status().to_string().contains(secret));
        assert!(!has_file_with(&user.0, secret));
    }
    let stopped = user
        .0
        .json(&["--session", "other", "web", "stop", "--json"]);
    assert_eq!(
        stopped,
        json!({ "stopped": [{ "session": "other", "ssh": null }] })
    );
    socket.ping();
}

#[test]
fn the_browser_gets_a_private_file_in_place_of_the_token() {
    let user = User::new();
    user.0.add_program(
        "browser",
        "#!/bin/sh\necho \"$*\" > url.tmp && mv url.tmp url\n",
    );
    let link = Link::new(&user.run(&["start", "--json"], &[("BROWSER", "browser")]));
    let (url, patience) = (user.0.files().join("url"), Patience::new());
    while !url.exists() {
        patience.check(|| "the browser was not started".into());
    }
    let url = fs::read_to_string(url).unwrap();
    assert!(!url.contains(&link.token));
    let page = Path::new(url.trim().strip_prefix("file://").unwrap());
    assert!(fs::read_to_string(page).unwrap().contains(&link.token));
    assert_eq!(page.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    link.log_in();
    assert!(!page.exists());
}

#[test]
fn a_file_is_sent_with_brotli_only_to_a_browser_that_accepts_it() {
    let user = User::new();
    for (name, text) in [("apex.wasm", "plain"), ("apex.wasm.br", "packed")] {
        fs::write(user.0.path().join("page").join(name), text).unwrap();
    }
    let host = &user.start(&[]).host;
    let get = |more: &str| request(host, "GET /apex.wasm", &(own_headers(host) + more), "");
    let packed = get("Accept-Encoding: gzip, br\r\n");
    assert_eq!(packed.header("content-encoding"), "br");
    assert_eq!(packed.body, b"packed");
    assert_eq!(get("").body, b"plain");
    for (accepted, is_packed) in [
        ("gzip;q=0.9, BR ; q=0.5", true),
        ("*", true),
        ("*, br;q=0", false),
    ] {
        let response = get(&format!("Accept-Encoding: {accepted}\r\n"));
        assert_eq!(response.body == b"packed", is_packed, "{accepted}");
    }
}

#[test]
fn files_are_compressed_validated_and_confined() {
    let user = User::new();
    let host = &user.start(&[]).host;
    let get = |path: &str, more: &str| {
        request(
            host,
            &format!("GET {path}"),
            &(own_headers(host) + more),
            "",
        )
    };
    let (plain, packed) = (get("/", ""), get("/?x", "Accept-Encoding: br, gzip\r\n"));
    let mut unpacked = Vec::new();
    flate2::read::GzDecoder::new(&packed.body[..])
        .read_to_end(&mut unpacked)
        .unwrap();
    assert_eq!(unpacked, plain.body);
    let version = plain.header("etag").trim_start_matches("w/");
    assert!(String::from_utf8(unpacked).unwrap().contains(version));
    assert_eq!(
        get("/", &format!("If-None-Match: W/{version}\r\n")).status,
        304
    );
    assert_eq!(get("/", "If-None-Match: W/\"old\"\r\n").status, 200);
    assert_eq!(
        get("/", &format!("Cookie: a={}\r\n", "a".repeat(60_000))).status,
        200
    );
    for path in [
        "/../page/index.html",
        "/%2e%2e/page/index.html",
        "//index.html",
        "/<b>",
    ] {
        assert!([400, 404].contains(&get(path, "").status), "{path}");
    }
    let refused = request(host, "DELETE /", &own_headers(host), "");
    assert_eq!(
        (refused.status, refused.header("allow")),
        (405, "get, head")
    );
    for response in [plain, get("/missing", "")] {
        let policy = response.header("content-security-policy");
        assert!(policy.starts_with("default-src 'none'; ") && !policy.contains("'unsafe-"));
        assert!(policy.contains("frame-ancestors 'none'"));
        assert_eq!(response.header("cross-origin-opener-policy"), "same-origin");
        assert_eq!(
            response.header("cross-origin-embedder-policy"),
            "require-corp"
        );
    }
}

#[test]
fn bad_options_are_explained_and_start_nothing() {
    let user = User::new();
    user.0.file("junk", b"junk");
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = taken.local_addr().unwrap().port().to_string();
    for (options, expected) in [
        (&["--address", "0.0.0.0"][..], "requires TLS"),
        (&["--url", "http://box.example"], "expected https://"),
        (&["--cert", "junk", "--key", "junk"], "not a certificate"),
        (&["--cert", "none", "--key", "junk"], "cannot read"),
        (&["--port", &port], "cannot listen on"),
    ] {
        let ended = user.run(&[&["start"], options].concat(), &[]);
        assert_eq!(ended.code, Some(1), "{options:?}");
        assert!(ended.stderr.contains(expected), "{}", ended.stderr);
    }
    let ended = user.run(&["start"], &[("APEX_WEB_ASSETS", "none")]);
    assert!(
        ended.stderr.contains("cargo xtask run web start"),
        "{}",
        ended.stderr
    );
    assert_eq!(user.status(), json!([]));
    let hosts = std::thread::scope(|scope| {
        [(); 3]
            .map(|()| scope.spawn(|| user.start(&[])))
            .map(|it| it.join().unwrap().host)
    });
    assert!(
        hosts.iter().all(|host| *host == hosts[0]),
        "simultaneous starts share a gateway"
    );
    let ended = user.run(&["start", "--port", &port], &[]);
    assert!(
        ended.stderr.contains("run `apex web stop` first"),
        "{}",
        ended.stderr
    );
}

#[test]
fn a_remote_session_is_served_through_ssh() {
    let (user, there) = (User::new(), Home::new());
    let sshd = Sshd::start(&there, "");
    sshd.on_login("seq 100000; printf x");
    let (ssh, label) = (sshd.ssh(), "it's a \\ $(name)");
    let run = |words: &[&str]| {
        let words = [words, &["--ssh", Sshd::HOST, "--session", label, "--json"]].concat();
        user.run(&words, &[("APEX_SSH", text(&ssh))])
    };
    let (mut socket, greeting) = Link::new(&run(&["start"])).log_in().connect();
    assert_eq!(greeting["remote"], true);
    let (request, query) = (RequestId::new(1), DaemonRequest::ListSessions);
    socket.say(&ClientMessage::request(request, query));
    let sessions = socket.wait(|message| match message {
        ServerMessage::Reply {
            answer: Ok(answer), ..
        } => TypedDaemonRequest::list_sessions().decode(&answer).ok(),
        _ => None,
    });
    assert_eq!(sessions[0].label, label);
    assert!(!user.0.socket().exists(), "no daemon runs on this side");
    Link::new(&run(&["start", "--read-only"]))
        .log_in()
        .connect()
        .0
        .ping();
    let file = there.path().join("download");
    fs::write(&file, "from afar").unwrap();
    let mut files = Link::new(&run(&["start"]))
        .log_in()
        .knock_at("/ws?transfer");
    files.transfer(&json!({ "read": file }), "", "from afar");
    sshd.cut();
    assert_eq!(socket.close_code(), 4502);
    drop(sshd);
    assert_eq!(run(&["stop"]).code, Some(0));
    assert_eq!(user.status(), json!([]));
}

fn has_file_with(home: &Home, secret: &str) -> bool {
    let [state, run] = ["state", "run"].map(|name| home.path().join(name));
    let words = ["-rqF", "-D", "skip", secret, text(&state), text(&run)];
    Ended::new(home.program(Path::new("grep"), &words).output().unwrap()).code == Some(0)
}

#[test]
fn the_port_stays_reserved_after_a_stop_or_a_kill_until_it_is_released() {
    let user = User::new();
    let host = user.start(&[]).host;
    let (_, port) = host.split_once(':').unwrap();

    user.0.ok(&["web", "stop"]);
    assert!(TcpListener::bind(&host).is_err() && TcpStream::connect(&host).is_err());
    assert_eq!(user.start(&[]).host, host);

    let pid = user.status()[0]["pid"].as_i64().unwrap();
    kill_process(
        Pid::from_raw(pid.try_into().unwrap()).unwrap(),
        Signal::KILL,
    )
    .unwrap();
    let patience = Patience::new();
    while TcpStream::connect(&host).is_ok() {
        patience.check(|| "the port still accepts connections".into());
    }
    assert!(TcpListener::bind(&host).is_err());

    // Another session of the same user can have it, but only while it is not served.
    let other = ["--session", "other", "--port", port];
    assert_eq!(user.start(&other).host, host);
    assert_eq!(user.run(&["start", "--port", port], &[]).code, Some(1));
    user.0.ok(&["web", "stop", "--all"]);
    assert!(TcpListener::bind(&host).is_err());

    user.0.ok(&["web", "stop", "--release"]);
    TcpListener::bind(&host).unwrap();
}

/// Makes the user's gateway one of an earlier installation, which is a copy of this one.
fn start_outdated(user: &User) -> Link {
    let earlier = user.0.path().join("earlier");
    for name in ["apex", "apex-gateway"] {
        user.0.install_program(&program(name), &earlier.join(name));
    }
    user.0.ok(&["new", "main"]);

    let mut start = (user.0).program(&earlier.join("apex"), &["web", "start", "--json"]);
    start.env("APEX_WEB_ASSETS", "../page");
    Link::new(&Ended::new(start.output().unwrap()))
}

#[test]
fn logins_pass_to_the_gateway_of_an_upgrade_but_end_with_a_stop() {
    let user = User::new();
    let login = start_outdated(&user).log_in();
    let (socket, _) = login.connect();
    let outdated = user.status()[0]["pid"].clone();

    assert_eq!(user.run(&["renew"], &[]).code, Some(0));
    assert_ne!(user.status()[0]["pid"], outdated);
    assert_eq!(socket.close_code(), 1001);
    login.connect().0.ping();

    user.0.ok(&["web", "stop"]);
    assert_eq!(user.start(&[]).host, login.host);
    assert_eq!(login.refusal(), 4401);
}

#[test]
fn an_upgrade_ends_the_logins_if_the_port_was_not_reserved_in_between() {
    let user = User::new();
    let login = start_outdated(&user).log_in();
    let (_, port) = login.host.split_once(':').unwrap();

    // Without its socket, the reservation ends instead of passing the port on.
    fs::remove_file(user.0.path().join(format!("state/apex/web/port-{port}"))).unwrap();
    user.start(&[]);
    assert_eq!(user.status()[0]["logins"], json!([]));
}
