//! Registry logins and outages, with scripted registries on loopback.

use std::fs;
use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt as _;
use std::sync::{Arc, Mutex};

use apex_tests::harness::{Ended, Home};
use serde_json::{Value, json};

/// `me:a:b` and `helper:secret` in Base64.
const STORED: &str = "bWU6YTpi";
const FROM_HELPER: &str = "aGVscGVyOnNlY3JldA==";
const BASIC: &str = "401 No\r\nWWW-Authenticate: Basic realm=\"test\"\r\n\r\n";
const BEARER: &str = "401 No\r\nWWW-Authenticate: Basic realm=\"test\"\r\n\
    WWW-Authenticate: bearer realm=\"http://@/token?a=b\", service=\"a, b\"\r\n\r\n";
const OK: &str = "200 OK\r\n\r\n";
/// The answer to an accepted login, which ends the installation.
const MISSING: &str = "404 Missing\r\n\r\n";

struct Server {
    host: String,
    requests: Arc<Mutex<Vec<String>>>,
}

impl Server {
    /// `answer` turns a request into a status, headers and a body. `@` stands for the host.
    fn start(answer: impl Fn(&str) -> String + Send + 'static) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let host = listener.local_addr().unwrap().to_string();
        let requests = Arc::<Mutex<Vec<String>>>::default();
        let (own, log) = (host.clone(), Arc::clone(&requests));
        std::thread::spawn(move || {
            for mut stream in listener.incoming().flatten() {
                let Ok(request) = receive(&stream) else {
                    continue;
                };
                let reply = answer(&request).replace('@', &own);
                log.lock().unwrap().push(request);
                let reply = reply.replacen("\r\n", "\r\nConnection: close\r\n", 1);
                drop(stream.write_all(format!("HTTP/1.1 {reply}").as_bytes()));
            }
        });
        Self { host, requests }
    }

    fn take_requests(&self) -> String {
        std::mem::take(&mut *self.requests.lock().unwrap()).concat()
    }
}

fn receive(stream: &TcpStream) -> io::Result<String> {
    let (mut reader, mut request) = (BufReader::new(stream), String::new());
    // The client tries TLS first.
    if !reader.fill_buf()?.starts_with(b"GET") && !reader.buffer().starts_with(b"P") {
        return Err(io::ErrorKind::InvalidData.into());
    }
    while reader.read_line(&mut request)? > 2 {}
    let len = request
        .lines()
        .find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
    reader.take(len.unwrap_or(0)).read_to_string(&mut request)?;
    Ok(request)
}

/// Returns the error of an installation. `@` in the configuration stands for the host.
fn install(home: &Home, host: &str, config: &Value) -> String {
    home.file(
        "config.json",
        config.to_string().replace('@', host).as_bytes(),
    );
    let mut command = home.command(&["tool", "install", &format!("oci://{host}/me/tool:1")]);
    command
        .env("DOCKER_CONFIG", home.files())
        .env("PATH", home.files());
    command
        .env("NO_PROXY", "127.0.0.1")
        .env_remove("DOCKER_AUTH_CONFIG");
    Ended::new(command.output().unwrap()).stderr
}

#[test]
fn the_login_is_the_one_that_docker_would_use() {
    let home = Home::new();
    for (name, script) in [
        (
            "good",
            r#"echo '{"Username": "helper", "Secret": "secret"}'"#,
        ),
        (
            "empty",
            "echo credentials not found in native keychain; exit 1",
        ),
    ] {
        let script = format!("#!/bin/sh\n{script}\n");
        let path = home.file(&format!("docker-credential-{name}"), script.as_bytes());
        fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
    }
    let server = Server::start(|request| match request.contains("authorization:") {
        true => MISSING.into(),
        false => BASIC.into(),
    });
    let with_entry = |mut config: Value| {
        config["auths"] = json!({ "@": { "auth": STORED } });
        config
    };
    let fields = json!({ "auth": "", "identitytoken": "", "username": "me", "password": "a:b" });
    for (config, expected) in [
        (json!({ "auths": null, "credsStore": "" }), None),
        (
            json!({ "auths": { "@": {}, "other.invalid": { "auth": STORED } } }),
            None,
        ),
        (
            json!({ "auths": { "https://@/v2/": { "auth": STORED } } }),
            Some(STORED),
        ),
        (json!({ "auths": { "@/v1/": fields } }), Some(STORED)),
        (with_entry(json!({ "credsStore": "" })), Some(STORED)),
        (
            with_entry(json!({ "credSstore": "good" })),
            Some(FROM_HELPER),
        ),
        (with_entry(json!({ "credsStore": "empty" })), None),
        (with_entry(json!({ "credsStore": "absent" })), Some(STORED)),
        (
            json!({ "credsStore": "empty", "credHelpers": { "@": "good" } }),
            Some(FROM_HELPER),
        ),
        (
            with_entry(json!({ "credsStore": "good", "credHelpers": { "@": "" } })),
            Some(STORED),
        ),
    ] {
        let error = install(&home, &server.host, &config);
        let requests = server.take_requests();
        let sent = requests
            .lines()
            .find_map(|line| line.strip_prefix("authorization: Basic "));
        assert_eq!(sent, expected, "{config}: {error}");
        assert_eq!(
            error.contains("login is missing"),
            expected.is_none(),
            "{error}"
        );
        let is_warned = error.contains("docker-credential-absent is not installed");
        assert_eq!(is_warned, config["credsStore"] == "absent", "{error}");
    }
}

#[test]
fn a_bearer_challenge_is_answered_at_any_request() {
    let home = Home::new();
    let query = "GET /token?a=b&service=a%2C+b&scope=repository%3Ame%2Ftool%3Apull ";
    for (challenged, key) in [
        ("/v2/ ", "token"),
        ("/manifests/", "access_token"),
        ("/blobs/", "token"),
    ] {
        let server = Server::start(move |request| match request {
            _ if request.contains(" /token") => format!("{OK}{}", json!({ key: "valid" })),
            _ if request.contains("Bearer valid") => MISSING.into(),
            _ if request.contains(challenged) => BEARER.into(),
            _ => manifest(),
        });
        for (entry, expected) in [
            (json!({}), query),
            (json!({ "auth": STORED }), STORED),
            (
                json!({ "auth": "bWU6", "identitytoken": "a+b" }),
                "&refresh_token=a%2Bb&",
            ),
            (json!({ "registrytoken": "valid" }), "Bearer valid"),
        ] {
            let error = install(&home, &server.host, &json!({ "auths": { "@": entry } }));
            let requests = server.take_requests();
            assert!(error.contains("not found"), "{challenged} {entry}: {error}");
            assert!(requests.contains(expected), "{entry}: {requests}");
        }
    }
}

fn manifest() -> String {
    let digest = format!("sha256:{}", "0".repeat(64));
    let blob = json!({ "mediaType": "application/wasm", "size": 1, "digest": digest });
    let manifest = json!({ "schemaVersion": 2, "config": blob, "layers": [blob] });
    format!("{OK}{manifest}")
}

#[test]
fn no_login_follows_a_redirect_to_another_host() {
    let home = Home::new();
    let other = Server::start(|request| match request.contains(" /second") {
        true => BEARER.into(),
        false => "307 Moved\r\nLocation: /second\r\n\r\n".into(),
    });
    for (challenge, entry) in [
        (BASIC, json!({ "auth": STORED })),
        (BEARER, json!({ "auth": STORED })),
        (BEARER, json!({ "identitytoken": STORED })),
        (BEARER, json!({ "registrytoken": STORED })),
    ] {
        let redirect = format!("307 Moved\r\nLocation: http://{}/first\r\n\r\n", other.host);
        let server = Server::start(move |request| match request.contains(STORED) {
            true => redirect.clone(),
            false => challenge.into(),
        });
        install(&home, &server.host, &json!({ "auths": { "@": entry } }));
        let requests = other.take_requests();
        assert!(requests.contains(" /second"), "{entry}: {requests}");
        assert!(
            !requests.contains(STORED) && !requests.contains(" /token"),
            "{requests}"
        );
    }
}

#[test]
fn an_outage_is_not_a_missing_login() {
    let home = Home::new();
    let check = |host: &str| {
        let error = install(&home, host, &json!({}));
        assert!(
            error.contains("unavailable") && !error.contains("login"),
            "{error}"
        );
    };
    for (failing, status) in [
        ("/v2/ ", 502),
        ("/token", 503),
        ("/token", 429),
        ("/blobs/", 500),
    ] {
        let server = Server::start(move |request| match request {
            _ if request.contains(failing) => format!("{status} Down\r\n\r\n"),
            _ if request.contains(" /token") => format!(r#"{OK}{{"token": "valid"}}"#),
            _ if request.contains("Bearer valid") => manifest(),
            _ => BEARER.into(),
        });
        check(&server.host);
    }
    // The local end of a connection has a port on which nothing listens.
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let stream = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
    let closed = stream.local_addr().unwrap().to_string();
    check(&closed);
    check(&Server::start(move |_| BEARER.replace('@', &closed)).host);
}
