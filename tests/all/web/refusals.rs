//! The requests that the gateway must refuse.

use std::io::Read as _;
use std::path::Path;

use apex_core::ids::RequestId;
use apex_core::model::entry::AttachmentKind;
use apex_core::model::proposal::Change;
use apex_core::protocol::request::DaemonRequest;
use apex_core::protocol::{ClientMessage, ErrorCode, Hello, ServerMessage, SessionName, Takeover};
use apex_core::replica::client::Client;
use apex_core::text::Span;
use apex_core::text::edit::Splice;
use apex_tests::harness::home::Patience;
use serde_json::json;

use super::client::{Link, Login, User, open, own_headers, request};

const UNAUTHORIZED: u16 = 4401;

#[test]
fn a_missing_used_expired_or_revoked_token_is_refused() {
    let user = User::new();
    let (used, revoked, valid) = (user.start(&[]), user.start(&[]), user.start(&[]));
    let expired = user.start(&["--expires", "1"]);
    used.log_in();
    user.0.ok(&["web", "revoke", &revoked.id]);
    let patience = Patience::new();
    while user.status()[0]["links"].as_array().unwrap().len() > 1 {
        patience.check(|| "the link does not expire".into());
    }
    let missing = ["", "{}", r#"{"token":""}"#, r#"{"token":7}"#].map(String::from);
    for body in missing
        .into_iter()
        .chain([&used, &revoked, &expired].map(Link::body))
    {
        let response = valid.post(&body);
        assert_eq!(response.status, 401, "{body}");
        assert!(!response.head.contains("set-cookie"), "{body}");
    }
    assert_eq!(valid.post(&(valid.body() + &" ".repeat(1024))).status, 413);
    valid.log_in().connect().0.ping();
}

#[test]
fn a_socket_needs_the_cookie_and_the_key_of_one_login() {
    let user = User::new();
    let (login, other) = (user.start(&[]).log_in(), user.start(&[]).log_in());
    let unused = user.start(&[]);
    let (_, cookie_value) = login.cookie.split_once('=').unwrap();
    for (cookie, key) in [
        ("", ""),
        (login.cookie.as_str(), ""),
        ("", login.key.as_str()),
        (&login.cookie, cookie_value),
        (&format!("apex-0={}", login.key), &login.key),
        (&login.cookie, &other.key),
        (&login.cookie, &unused.token),
    ] {
        let forged = Login {
            cookie: cookie.into(),
            key: key.into(),
            ..login.clone()
        };
        assert_eq!(forged.refusal(), UNAUTHORIZED, "{cookie} {key}");
        for path in ["/share", "/logout"] {
            assert_eq!(forged.post(path, &own_headers(&login.host)).status, 401);
        }
    }
    login.connect().0.ping();
}

#[test]
fn a_page_shares_only_with_viewers_and_ends_only_its_own_login() {
    let user = User::new();
    let (owner, viewer) = (
        user.start(&[]).log_in(),
        user.start(&["--read-only"]).log_in(),
    );
    let own = own_headers(&owner.host);
    for path in ["/share", "/logout"] {
        let without_origin = format!("Host: {}\r\n", owner.host);
        assert_eq!(owner.post(path, &without_origin).status, 403);
    }
    assert_eq!(viewer.post("/share", &own).status, 403);
    assert_eq!(user.status()[0]["links"], json!([]));

    assert_eq!(owner.post("/share", &own).status, 200);
    assert_eq!(user.status()[0]["links"][0]["read_only"], json!(true));

    assert_eq!(viewer.post("/logout", &own).status, 200);
    assert_eq!(viewer.refusal(), UNAUTHORIZED);
    owner.connect().0.ping();

    assert_eq!(owner.post("/logout", &own).status, 200);
    assert_eq!(user.status()[0]["links"], json!([]));
}

#[test]
fn a_foreign_origin_or_host_is_refused_even_with_valid_secrets() {
    let user = User::new();
    let (login, link) = (user.start(&[]).log_in(), user.start(&[]));
    let host = &link.host;
    let (_, port) = host.split_once(':').unwrap();
    let rebound = own_headers(&format!("evil.example:{port}"));
    for headers in [
        format!("Host: {host}\r\n"),
        format!("Host: {host}\r\nOrigin: null\r\n"),
        format!("Host: {host}\r\nOrigin: http://evil.example\r\n"),
        format!("Host: {host}\r\nOrigin: http://127.0.0.1:1\r\n"),
        format!("Host: {host}\r\nOrigin: https://{host}\r\n"),
        format!("Host: {host}\r\nOrigin: http://{host}.evil.example\r\n"),
        format!("{}Origin: http://evil.example\r\n", own_headers(host)),
        format!("{rebound}X-Forwarded-Host: {host}\r\n"),
        format!("Origin: http://{host}\r\n"),
    ] {
        assert_eq!(login.upgrade(&headers).status, 403, "{headers}");
        assert_eq!(
            request(host, "POST /login", &headers, &link.body()).status,
            403,
            "{headers}"
        );
    }
    assert_eq!(
        request(host, "GET /", "Host: evil.example\r\n", "").status,
        403
    );
    // A tunnel changes the port.
    assert_eq!(login.upgrade(&own_headers("localhost:1")).status, 101);
    link.log_in();
}

#[test]
fn an_oversized_frame_closes_only_its_own_socket() {
    let user = User::new();
    let login = user.start(&[]).log_in();
    let (mut greedy, mut other) = (login.connect().0, login.connect().0);
    greedy.send(vec![0; (1 << 20) + 1]);
    assert_eq!(greedy.close_code(), 1009);
    let long_key = Login {
        key: "k".repeat((1 << 20) + 1),
        ..login
    };
    assert_eq!(long_key.refusal(), 1009);
    other.ping();
}

#[test]
fn connections_are_limited_without_locking_the_user_out() {
    let user = User::new();
    let editor = user.start(&[]).log_in();
    let viewer = user.start(&["--read-only"]).log_in();
    let mut viewers: Vec<_> = (0..16).map(|_| viewer.connect().0).collect();
    assert_eq!(viewer.refusal(), 1013);
    let mut idle: Vec<_> = (0..=64).map(|_| open(&editor.host)).collect();
    assert_eq!(idle[0].read(&mut [0]).unwrap(), 0, "the oldest is closed");
    editor.connect().0.ping();
    viewers[0].ping();
}

#[test]
fn failed_logins_are_limited_until_the_user_makes_a_new_link() {
    let user = User::new();
    let (login, link) = (user.start(&[]).log_in(), user.start(&[]));
    for _ in 0..10 {
        assert_eq!(link.post(r#"{"token":"guess"}"#).status, 401);
    }
    assert_eq!(link.post(&link.body()).status, 429);
    login.connect().0.ping();
    user.start(&[]).log_in();
}

#[test]
fn revoking_and_stopping_close_live_sockets() {
    let user = User::new();
    let (first, second) = (user.start(&[]), user.start(&[]));
    let (revoked, kept) = (first.log_in(), second.log_in());
    let (mut revoked_socket, mut kept_socket) = (revoked.connect().0, kept.connect().0);
    revoked_socket.ping();
    assert_eq!(
        user.0.json(&["web", "revoke", &first.id, "--json"]),
        json!({ "revoked": [first.id] })
    );
    assert_eq!(revoked_socket.close_code(), UNAUTHORIZED);
    assert_eq!(revoked.refusal(), UNAUTHORIZED);
    assert_eq!(user.0.run(&["web", "revoke", &first.id]).code, Some(3));
    kept_socket.ping();

    assert_eq!(
        user.0.ok(&["web", "stop"]),
        "stopped serving session \"main\"\n"
    );
    assert_eq!(kept_socket.close_code(), 1001);
    // Another user could have listened on the port meanwhile.
    let host = user.start(&[]).host;
    assert_eq!(Login { host, ..kept }.refusal(), UNAUTHORIZED);

    let socket = user.start(&[]).log_in().connect().0;
    user.0.ok(&["web", "revoke"]);
    assert_eq!(socket.close_code(), UNAUTHORIZED);
    assert_eq!(user.status()[0]["links"], json!([]));
}

#[test]
fn a_read_only_link_cannot_write_or_reach_another_session() {
    let user = User::new();
    user.0.ok(&["new", "secret"]);
    let (mut socket, greeting) = user.start(&["--read-only"]).log_in().connect();
    assert_eq!(greeting["readOnly"], true);
    assert_eq!(greeting.get("keys"), None);
    let (request, label) = (RequestId::new(1), "mine".into());
    socket.say(&ClientMessage::request(
        request,
        DaemonRequest::CreateSession(label),
    ));
    let answer = socket.wait(|message| match message {
        ServerMessage::Reply {
            request: id,
            answer,
        } if id == request => Some(answer),
        _ => None,
    });
    assert_eq!(answer.unwrap_err().code, ErrorCode::Denied);

    let path = user.0.file("a.txt", b"text\n");
    user.0.ok(&["open", "a.txt"]);
    let mut client = Client::new(Hello {
        session: SessionName::Label("secret".into()),
        kind: AttachmentKind::Ui,
        name: "intruder".into(),
        takeover: Takeover::Steal,
        is_follower: true,
        resume: None,
    });
    socket.say(&client.hello());
    socket.wait(|message| {
        drop(client.receive(message, &mut Vec::new()));
        client.node().map(drop)
    });
    let mut buffers = client.node().unwrap().state().buffers();
    let (buffer, text) = buffers
        .find(|(_, it)| Path::new(it.name()) == path)
        .unwrap();
    let (base, splices) = (text.version(), vec![Splice::new(Span::at(0), "changed ")]);
    drop(buffers);
    let (_, proposal) = client
        .propose(vec![Change::Edit {
            buffer,
            base,
            splices,
        }])
        .unwrap();
    socket.say(&proposal);
    let error = socket.wait(|message| match message {
        ServerMessage::Error { error, .. } => Some(error),
        ServerMessage::ProposeResult { outcome, .. } => panic!("{outcome:?}"),
        _ => None,
    });
    assert_eq!(error.code, ErrorCode::Denied);
    assert_eq!(user.0.ok(&["cat", "a.txt"]), "text\n");
}
