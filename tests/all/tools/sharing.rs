//! Packing, publishing and downloading tools, with a real registry on loopback.

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::path::PathBuf;
use std::process::{Child, Stdio};

use apex_tests::harness::home::{built, text, toolchains};
use apex_tests::harness::{Ended, Home, Pty};
use serde_json::json;

/// The user `test` with the password `secret`, for the registry and for Docker's configuration.
const HTPASSWD: &str = "test:$2b$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW";
const LOGIN: &str = "dGVzdDpzZWNyZXQ=";
const WRONG_LOGIN: &str = "dGVzdDp3cm9uZw==";

struct Registry {
    process: Child,
    host: String,
    home: Home,
}

impl Registry {
    /// A secure registry has TLS and requires a login.
    fn start(is_secure: bool) -> Self {
        let home = Home::new();
        let certificate = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes \
            -keyout key -out cert -subj /CN=test -addext subjectAltName=IP:127.0.0.1 \
            -addext basicConstraints=CA:FALSE";
        let arguments: Vec<_> = certificate.split(' ').collect();
        let mut openssl = home.program("openssl".as_ref(), &arguments);
        assert!(openssl.output().unwrap().status.success());
        let mut config = json!({
            "version": "0.1",
            "storage": { "filesystem": { "rootdirectory": home.files() } },
            "http": { "addr": "127.0.0.1:0" },
        });
        if is_secure {
            let users = home.file("users", HTPASSWD.as_bytes());
            config["auth"] = json!({ "htpasswd": { "realm": "test", "path": users } });
            config["http"]["tls"] = json!({ "certificate": "cert", "key": "key" });
        }
        home.file("config", config.to_string().as_bytes());
        let program = toolchains().join("bin/docker-registry");
        let mut command = home.program(&program, &["serve", "config"]);
        let mut process = command
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let mut log = BufReader::new(process.stderr.take().unwrap())
            .lines()
            .map_while(Result::ok);
        let host = log.find_map(|line| {
            Some(
                line.split_once("listening on ")?
                    .1
                    .split(['"', ','])
                    .next()?
                    .to_owned(),
            )
        });
        std::thread::spawn(move || log.count());
        Self {
            process,
            host: host.unwrap(),
            home,
        }
    }

    fn address(&self) -> String {
        format!("oci://{}/tools/shared:stable", self.host)
    }

    fn log_in(&self, user: &Home, login: &str) {
        let config = json!({ "auths": { &self.host: { "auth": login } } });
        user.file("config.json", config.to_string().as_bytes());
    }

    fn tool(&self, user: &Home, arguments: &[&str]) -> Ended {
        let mut command = user.command(&["tool"]);
        command.env("SSL_CERT_FILE", self.home.files().join("cert"));
        command
            .env("DOCKER_CONFIG", user.files())
            .env("NO_PROXY", "127.0.0.1");
        Ended::new(command.args(arguments).output().unwrap())
    }

    #[track_caller]
    fn ok(&self, user: &Home, arguments: &[&str]) -> String {
        let ended = self.tool(user, arguments);
        assert_eq!(ended.code, Some(0), "{}", ended.stderr);
        ended.text()
    }

    #[track_caller]
    fn fails(&self, user: &Home, arguments: &[&str], message: &str) {
        let ended = self.tool(user, arguments);
        assert!(
            ended.code == Some(1) && ended.stderr.contains(message),
            "{}",
            ended.stderr
        );
    }
}

impl Drop for Registry {
    fn drop(&mut self) {
        drop(self.process.kill());
        drop(self.process.wait());
    }
}

/// Writes a tool's two files. Version 2 also requests `notify`.
fn write_tool(home: &Home, version: u32) -> PathBuf {
    let extra = if version == 2 {
        ", { cap = 'notify' }"
    } else {
        ""
    };
    let manifest = format!(
        "id = 'org.example.shared'\nversion = '{version}'\nsummary = ''\n\
         want = [{{ cap = 'shard.follow', scope = 'buffer:*' }}{extra}]"
    );
    home.file("shared.toml", manifest.as_bytes());
    home.file("shared.wasm", &built("watch", "wasm"))
}

fn installed(home: &Home, name: &str) -> PathBuf {
    home.path().join("data/apex/plugins").join(name)
}

#[track_caller]
fn wait_running(home: &Home) {
    home.wait_tool("shared", |tool| tool["state"] == "running");
}

#[test]
fn a_script_is_packed_published_installed_updated_and_synced() {
    let registry = Registry::start(false);
    let [author, user, other] = [&registry.home, &Home::new(), &Home::new()];
    for home in [author, user, other] {
        home.precompile_script_engine();
    }
    let address = &registry.address();
    let source = |version| format!("// apex-tool\n// summary = ''\n// version = '{version}'\n");
    let publish = ["publish", address, "packed.js"];
    author.file("a.js", source(1).as_bytes());
    registry.ok(author, &["pack", "a.js", "--out", "packed.js"]);
    registry.ok(author, &publish);
    registry.ok(user, &["install", address]);
    author.file("packed.js", (source(2) + "let = = 1;").as_bytes());
    registry.fails(author, &publish, "SyntaxError");
    author.file("packed.js", source(2).as_bytes());
    registry.ok(author, &publish);
    registry.ok(other, &["sync", text(&installed(user, "plugins.lock"))]);
    registry.ok(user, &["update"]);
    let read = |home| fs::read_to_string(installed(home, "shared.js")).unwrap();
    assert_eq!([read(other), read(user)], [source(1), source(2)]);
    user.ok(&["tool", "remove", "shared"]);
    assert!(!installed(user, "shared.js").exists());
}

#[test]
fn a_tool_is_published_installed_updated_and_synced() {
    for is_secure in [false, true] {
        let registry = Registry::start(is_secure);
        let (author, user, other) = (&registry.home, &Home::new(), &Home::new());
        let address = &registry.address();
        write_tool(author, 1);
        if is_secure {
            registry.fails(author, &["publish", address], "login");
            registry.log_in(user, WRONG_LOGIN);
            registry.fails(user, &["install", address], "login");
            for home in [author, user, other] {
                registry.log_in(home, LOGIN);
            }
        }
        let published = registry.ok(author, &["publish", address]);
        user.ok(&["open", "a"]);
        let download = registry.tool(user, &["install", address]);
        assert!(
            download.stderr.contains("downloading shared"),
            "{}",
            download.stderr
        );
        assert!(user.ok(&["tool", "grants"]).contains("shared: asks"));
        user.ok(&["tool", "grant", "shared"]);
        wait_running(user);
        let lock = fs::read_to_string(installed(user, "plugins.lock")).unwrap();
        assert!(lock.contains(published.trim().strip_prefix("published ").unwrap()));
        assert_eq!(registry.ok(user, &["update"]), "shared is up to date\n");

        write_tool(author, 2);
        registry.ok(author, &["publish", address]);
        assert!(
            registry
                .ok(user, &["update"])
                .contains("\n  + notify\n`apex tool grant")
        );
        assert!(user.ok(&["tool", "grants"]).contains("shared: asks again"));
        let copy = other.file("plugins.lock", lock.as_bytes());
        assert!(
            registry
                .ok(other, &["sync", text(&copy)])
                .starts_with("installed shared 1,")
        );
        assert_eq!(
            fs::read_to_string(installed(other, "plugins.lock")).unwrap(),
            lock
        );
    }
}

/// Answers one request, claiming `len` bytes. Returns the URL.
fn serve(len: usize, body: Vec<u8>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/shared.wasm", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        let (mut stream, _) = listener.accept()?;
        BufReader::new(&stream)
            .lines()
            .map_while(Result::ok)
            .find(String::is_empty);
        write!(stream, "HTTP/1.1 200 OK\r\nContent-Length: {len}\r\n\r\n")?;
        stream.write_all(&body)
    });
    url
}

#[test]
fn a_failed_download_leaves_the_installed_version_running() {
    let registry = Registry::start(false);
    let (home, address) = (&registry.home, &registry.address());
    let file = write_tool(home, 1);
    let unpacked = fs::read(&file).unwrap();
    let hash = registry
        .ok(home, &["pack"])
        .split_whitespace()
        .last()
        .unwrap()
        .to_owned();
    let packed = fs::read(&file).unwrap();
    let whole = |bytes: &[u8]| serve(bytes.len(), bytes.to_vec());
    registry.ok(home, &["install", &whole(&packed), "--sha256", &hash]);
    home.ok(&["open", "a"]);
    home.ok(&["tool", "grant", "shared"]);
    let lock = fs::read_to_string(installed(home, "plugins.lock")).unwrap();

    let mut newer = packed.clone();
    let name = b"apex:tool/session@1.";
    for at in (0..packed.len()).filter(|at| packed[*at..].starts_with(name)) {
        newer[at + name.len()] = b'9';
    }
    registry.ok(home, &["publish", address]);
    home.file(
        &format!("docker/registry/v2/blobs/sha256/{}/{hash}/data", &hash[..2]),
        &newer,
    );
    for (source, message) in [
        (address.clone(), "wrong digest"),
        (format!("{address}2"), "not found"),
        (serve(packed.len(), packed[..999].to_vec()), "interrupted"),
        (serve(1 << 30, Vec::new()), "larger than the limit"),
        (whole(b"<html>"), "not a WebAssembly file"),
        (whole(&unpacked), "no embedded manifest"),
        (whole(&newer), "newer interface apex:tool@1.9"),
    ] {
        registry.fails(home, &["install", &source], message);
    }
    registry.fails(
        home,
        &["install", &whole(&newer), "--sha256", &hash],
        "wrong digest",
    );
    registry.fails(
        home,
        &["install", address, "--name", "../x"],
        "invalid tool name",
    );
    home.file("lock", lock.replace("\"shared\"", "\"../x\"").as_bytes());
    registry.fails(home, &["sync", "lock"], "leaves the plugin directory");
    assert!(fs::read(installed(home, "shared.wasm")).unwrap() == packed);
    assert_eq!(
        fs::read_to_string(installed(home, "plugins.lock")).unwrap(),
        lock
    );
    wait_running(home);
}

#[test]
fn dev_swaps_in_each_build_and_a_download_does_not_inherit_its_grant() {
    let registry = Registry::start(false);
    let home = &Home::new();
    let build = |version: u32| {
        let packed = write_tool(&registry.home, version);
        registry.ok(&registry.home, &["pack"]);
        home.file("source", &fs::read(packed).unwrap());
    };
    write_tool(home, 1);
    home.file("Makefile", b"all:\n\tcp source shared.wasm\n");
    home.ok(&["open", "a"]);
    let dev = Pty::apex(home, &["tool", "dev"]);
    dev.wait_for("the build failed");
    build(1);
    wait_running(home);
    let first = home.tool("shared").unwrap()["sha256"].clone();
    build(2);
    home.wait_tool("shared", |tool| {
        tool["state"] == "running" && tool["sha256"] != first
    });
    let log = home.ok(&["tool", "log", "shared"]);
    dev.wait_for(
        &log.lines()
            .last()
            .unwrap()
            .chars()
            .take(40)
            .collect::<String>(),
    );
    dev.kill();

    registry.ok(&registry.home, &["publish", &registry.address()]);
    registry.ok(home, &["install", &registry.address()]);
    assert!(home.ok(&["tool", "grants"]).contains("shared: asks"));
    assert!(home.files().join("shared.toml").is_file());
}
