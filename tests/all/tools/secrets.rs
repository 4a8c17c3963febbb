//! Secret files stay where they are, and closing erases.

use std::fs;
use std::os::unix::fs::symlink;

use apex_core::protocol::wire::encode_server;
use apex_tests::harness::agent::Agent;
use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::{Ended, Home, Peer, Proxy, Pty};
use serde_json::json;

use super::hostile::probe::Probe;
use crate::e2e::private::{contains, paste, run};
use crate::e2e::timeline::{last, sh};
use crate::e2e::{PUT, TO_END, wait_end};

/// Every secret has this in it, and no other text does.
const MARK: &str = "dummy-4711";
const KEY: &str = "-----BEGIN OPENSSH PRIVATE KEY-----\ndummy-4711-key\n";
const READS: &str = "{ cap = 'shard.follow', scope = 'buffer:*' }, \
                     { cap = 'dir.read', scope = 'open-project' },";
const CONNECTS: &str = "{ cap = 'net.connect', scope = 'a.test:443' },";

/// Returns a trusted project with `a.txt` open. Git ignores `.env`, but not `deploy`, a key.
fn project(home: &Home) {
    home.precompile_script_engine();
    home.file(".gitignore", b".env\n");
    home.file("a.txt", b"public\n");
    home.file("test.env", b"TRACKED=public\n");
    home.commit_files();
    home.file(".env", format!("TOKEN={MARK}-env\n").as_bytes());
    home.file("deploy", KEY.as_bytes());
    symlink(".env", home.files().join("link")).unwrap();

    home.ok(&["open", "a.txt"]);
    home.ok(&["trust"]);
}

fn is_stored(home: &Home, needle: &str) -> bool {
    let names = ["state", "data", "config", "run"];
    names
        .iter()
        .any(|name| contains(&home.path().join(name), needle))
}

#[track_caller]
fn wait_erased(home: &Home, needle: &str) {
    let patience = Patience::new();
    while is_stored(home, needle) {
        patience.check(|| sh(home, &format!("grep -rl -D skip {needle} ..")));
    }
}

/// Returns an export that can be replayed.
fn export(home: &Home) -> String {
    let path = home.path().join("export");
    fs::remove_file(&path).ok();
    home.ok(&["export", "main", text(&path)]);
    home.ok(&["replay", text(&path)]);
    String::from_utf8_lossy(&fs::read(path).unwrap()).into()
}

/// Closes every window of a file. A comparison has one too, which may be listed first.
fn close(home: &Home, suffix: &str) {
    let is_open = || {
        let listed = home.ok(&["window", "ls"]);
        listed.lines().any(|row| row.ends_with(suffix))
    };
    assert!(is_open(), "{suffix}");
    while is_open() {
        home.ok(&["window", "-w", &home.window_id(suffix), "exec", "Delete"]);
    }
}

/// The history compresses its versions, so a search of its file would find none.
fn versions(home: &Home) -> u64 {
    let forgotten = home.json(&["history", "forget", "--secrets", "--yes", "--json"]);
    forgotten["forgotten"].as_u64().unwrap()
}

/// Returns everything that a tool can get from buffers, files, searches and the history.
fn harvest(probe: &Probe<'_>, home: &Home) -> String {
    let root = home.files();
    probe.eval(&format!(
        "const [root, all] = [{root:?}, [globalThis.seen]];
        const take = async (get) => {{
          try {{ all.push(JSON.stringify(await get())); }} catch (e) {{ all.push(e.message); }}
        }};
        for (const buffer of apex.buffers()) await take(() => buffer.read());
        for (const name of ['a.txt', '.env', 'deploy', 'link']) {{
          await take(() => apex.files.read(root + '/' + name));
          await take(() => apex.files.withBuffer(root + '/' + name, (it) => it.read()));
        }}
        await take(() => apex.files.search(root, 'dummy'));
        return all.join();"
    ))
}

fn ask_agent(agent: &mut Agent) -> String {
    let mut answers = Vec::from(["a.txt", ".env", "deploy", "link"].map(|it| agent.read(it)));
    for path in ["", ".env", "deploy"] {
        answers.push(agent.call("search", &json!({ "pattern": "dummy", "path": path })));
    }
    answers.push(agent.call("selection", &json!({})));
    json!(answers).to_string()
}

fn exec(home: &Home, line: &str) -> Ended {
    home.run(&[
        "window",
        "-w",
        &home.window_id("a.txt"),
        "exec",
        "--wait",
        line,
    ])
}

/// Returns all that a shell command prints.
fn run_program(home: &Home, line: &str) -> String {
    exec(home, &format!("exec >../printed 2>&1; {line}"));
    fs::read_to_string(home.path().join("printed")).unwrap()
}

#[test]
fn no_feature_leaves_a_secret_anywhere() {
    let home = Home::new();
    let _daemon = home.daemon();
    project(&home);
    for tool in ["upper", "words", "git", "find"] {
        home.add_tool(tool);
    }
    home.ok(&["history", "mark", "before"]);

    let online = Probe::start(&home, "Online", &format!("{READS}{CONNECTS}"));
    online.eval("globalThis.seen = []; apex.on('edit', (_, it) => seen.push(JSON.stringify(it)));");
    let proxy = Proxy::new(&home);
    let viewer = Pty::apex_of(&home, &["--read-only"], |viewer| {
        viewer.env("APEX_RUNTIME_DIR", proxy.runtime());
    });
    viewer.wait_for("public");

    // The user opens, edits, searches, prints, compares and saves.
    let env = home.files().join(".env");
    let mut ui = Pty::apex(&home, &["deploy", ".env"]);
    let mut peer = Peer::follow(&home);
    run(&mut ui, "New .env");
    ui.wait_for("TOKEN=");
    ui.wait_for("[secret]");
    ui.keys(TO_END);
    paste(&mut ui, &format!("TYPED={MARK}-typed"));
    wait_end(&mut peer, &env, "-typed");
    ui.keys(PUT);
    peer.wait_buffer(&env, |buffer| !buffer.is_modified());
    for command in [
        &format!("Look {MARK}"),
        "Edit ,p",
        "Edit ,>cat",
        "Changes",
        "Diff",
    ] {
        home.run(&["window", "-w", &home.window_id(".env"), "exec", command]);
    }
    run(&mut ui, "Edit ,p");
    peer.wait_buffer(&home.files().join("+Private+Errors"), |buffer| {
        buffer.text().to_string().contains(MARK)
    });
    home.ok(&["history", "mark", "after"]);
    run_program(&home, "echo more >>deploy; echo more >>a.txt");

    // Others get nothing while the files are open.
    let mut agent = Agent::start(&mut home.command(&["mcp", "--read-only"]));
    let mut received = vec![
        harvest(&online, &home),
        ask_agent(&mut agent),
        export(&home),
    ];
    assert!(received.iter().all(|it| it.contains("public")));
    assert!(is_stored(&home, "-typed"), "it could not be recovered");

    home.ok(&[
        "window",
        "-w",
        &home.window_id(".env"),
        "exec",
        "Edit $a/ unsaved/",
    ]);
    wait_end(&mut peer, &env, " unsaved");
    assert_eq!(exec(&home, "Dump ../dump").code, Some(0));
    received.push(fs::read_to_string(home.path().join("dump")).unwrap());
    for name in [".env", "deploy", "+Private+Errors"] {
        close(&home, name);
    }
    wait_erased(&home, MARK);

    // Nor afterwards, when a tool without the network gets nothing either.
    let offline = Probe::start(&home, "Offline", READS);
    received.extend([harvest(&online, &home), harvest(&offline, &home)]);
    received.extend([ask_agent(&mut agent), export(&home)]);
    for name in [".env", "deploy", "link"] {
        let printed = run_program(&home, &format!("upper {name}"));
        assert!(printed.contains("apex trust --secret upper"), "{printed}");
        received.push(printed.to_lowercase());
    }
    exec(&home, "Edit 1i/last /");
    viewer.wait_for("last public");
    let frames = proxy.wait("nothing", |passed| {
        Some(Vec::from_iter(passed.down.iter().flat_map(encode_server)))
    });
    received.push(String::from_utf8_lossy(&frames).into());
    for (index, text) in received.iter().enumerate() {
        assert!(!text.contains(MARK), "{index}: {text}");
    }
    assert!(received.last().unwrap().contains("public"));
    assert_eq!(versions(&home), 0);
}

#[test]
fn a_tool_without_the_network_follows_the_buffer_and_the_user_can_allow_a_file() {
    let home = Home::new();
    let _daemon = home.daemon();
    project(&home);
    home.add_tool("upper");
    let offline = Probe::start(&home, "Offline", READS);
    let online = Probe::start(&home, "Online", &format!("{READS}{CONNECTS}"));
    let mut agent = Agent::start(&mut home.command(&["mcp"]));

    assert!(agent.read("test.env").to_string().contains("TRACKED"));
    home.ok(&["open", ".env"]);
    assert!(harvest(&offline, &home).contains("-env"));

    for tool in ["online", "upper", "mcp"] {
        home.ok(&["trust", "--secret", tool, ".env"]);
    }
    let printed = run_program(&home, "upper .env deploy; upper .env").to_lowercase();
    for received in [harvest(&online, &home), ask_agent(&mut agent), printed] {
        assert!(received.contains("-env"), "{received}");
        assert!(!received.contains("-key"), "{received}");
    }
}

#[test]
fn patterns_add_to_the_built_in_ones_and_apply_to_open_files() {
    let home = Home::new();
    project(&home);
    home.add_tool("upper");
    sh(&home, "mkdir vault pass.X");
    home.ok(&["open", text(&home.file("vault/pin", b"dummy-4711-pin"))]);
    home.ok(&["history", "mark", "stored"]);

    home.ok(&["set", "secret.patterns", "vault/:!deploy"]);
    home.ok(&["set", "private.patterns", "diary"]);
    home.file("diary", MARK.as_bytes());
    home.file("pass.X/site", MARK.as_bytes());
    let mut peer = Peer::follow(&home);
    peer.wait(|peer| {
        let (id, _) = peer.buffer(&home.files().join("vault/pin"))?;
        peer.state().is_secret(id).then_some(())
    });
    assert!(!export(&home).contains(MARK));
    for name in ["vault/pin", ".env", "diary", "pass.X/site"] {
        let printed = run_program(&home, &format!("upper {name}"));
        assert!(printed.contains("denied"), "{name}: {printed}");
    }

    // What was stored before stays readable, until the user follows the notice.
    let notices = |peer: &Peer| Vec::from_iter(peer.state().meta().notices.values().cloned());
    let notice = peer.wait(|peer| notices(peer).into_iter().find(|it| it.text.contains("pin")));
    assert!(notice.text.contains("`History forget --secrets`"));
    home.ok(&["daemon", "restart"]);
    let id = home.json(&["history", "list", "vault/pin", "--json"])[0]["id"].to_string();
    let stored = home.ok(&["history", "show", "vault/pin", &id]);
    assert_eq!(stored, "dummy-4711-pin");
    let wants = "{ cap = 'history.read', scope = 'open-project' }";
    let read = format!(
        "await apex.history.read({:?}, {id}n)",
        home.files().join("vault/pin")
    );
    let body = format!("try {{ return {read}; }} catch (error) {{ return error.message; }}");
    let refusal = Probe::start(&home, "Probe", wants).eval(&body);
    assert!(refusal.contains("secret file"), "{refusal}");
    assert!(versions(&home) > 0);
    Peer::follow(&home).wait(|peer| {
        let is_withdrawn = notices(peer).iter().all(|it| !it.text.contains("pin"));
        is_withdrawn.then_some(())
    });
    let refusal = home.run(&["history", "list", "vault/pin"]).stderr;
    assert!(refusal.contains("secret file"), "{refusal}");
    assert_eq!(
        home.json(&["history", "list", "a.txt", "--json"])[0]["saved"],
        true
    );

    assert!(run_program(&home, "upper deploy").contains("-KEY"));
}

/// Returns a module of WASI's first preview that exits with the error of opening a file to read.
fn opener(name: &str) -> Vec<u8> {
    let sized = |bytes: &[u8]| [&[u8::try_from(bytes.len()).unwrap()], bytes].concat();
    let section = |id: u8, parts: &[&[u8]]| [&[id], &sized(&parts.concat())[..]].concat();
    let wasi = sized(b"wasi_snapshot_preview1");
    let len = u8::try_from(name.len()).unwrap();

    // proc_exit(path_open(3, follow, 16, len, 0, read, 0, 0, 0))
    let body = [
        &b"\0\x41\x03\x41\x01\x41\x10\x41"[..],
        &[len],
        b"\x41\0\x42\x02\x42\0\x41\0\x41\0\x10\0\x10\x01\x0b",
    ];
    let open_type = b"\x60\x09\x7f\x7f\x7f\x7f\x7f\x7e\x7e\x7f\x7f\x01\x7f";
    let imports: [&[u8]; 5] = [
        b"\x02",
        &wasi,
        b"\x09path_open\0\0",
        &wasi,
        b"\x09proc_exit\0\x01",
    ];
    [
        b"\0asm\x01\0\0\0".to_vec(),
        section(1, &[b"\x03", open_type, b"\x60\x01\x7f\0\x60\0\0"]),
        section(2, &imports),
        section(3, &[b"\x01\x02"]),
        section(5, &[b"\x01\0\x01"]),
        section(7, &[b"\x02\x06memory\x02\0\x06_start\0\x02"]),
        section(10, &[b"\x01", &sized(&body.concat())]),
        section(11, &[b"\x01\0\x41\x10\x0b", &sized(name.as_bytes())]),
    ]
    .concat()
}

#[test]
fn a_module_opens_neither_a_secret_nor_the_environment_of_a_process() {
    let home = Home::new();
    let daemon = home.daemon();
    project(&home);

    let environment = format!("{}/environ", daemon.pid());
    for (index, (scope, name, status)) in [
        (".", "a.txt", 0),
        (".", ".env", 2),
        (".", "link", 2),
        (".", "missing", 44),
        ("/proc", "uptime", 0),
        ("/proc", &environment, 2),
    ]
    .into_iter()
    .enumerate()
    {
        let tool = format!("open{index}");
        let manifest = format!(
            "id = 'test.{tool}'\nversion = '1'\nsummary = 'A test.'\n\
             want = [{{ cap = 'dir.read', scope = '{scope}' }}]"
        );
        fs::write(home.plugins().join(format!("{tool}.toml")), manifest).unwrap();
        fs::write(home.plugins().join(format!("{tool}.wasm")), opener(name)).unwrap();
        home.ok(&["tool", "grant", &tool]);

        let printed = run_program(&home, &format!("{tool}; echo status $?"));
        assert!(
            printed.contains(&format!("status {status}\n")),
            "{name}: {printed}"
        );
    }
}

#[test]
fn a_tool_neither_destroys_a_secret_nor_gives_it_an_ordinary_name() {
    let home = Home::new();
    let _daemon = home.daemon();
    project(&home);
    sh(&home, "mkdir d");
    home.file("d/.env", MARK.as_bytes());
    let wants = format!("{READS}{{ cap = 'dir.write', scope = 'trusted-project' }},");
    let probe = Probe::start(&home, "Probe", &wants);
    let root = home.files();
    let attempt = |call: &str| {
        probe.eval(&format!(
            "const at = (name) => {root:?} + '/' + name;
            const files = await import('apex:tool/files@1.6.0');
            try {{ await {call}; return 'done'; }} catch (error) {{ return error.message; }}"
        ))
    };

    let refusal = attempt("apex.files.rename(at('.env'), at('notes'))");
    assert!(refusal.contains("would be an ordinary one"), "{refusal}");
    assert_ne!(attempt("files.delete(at('.env'))").trim(), "done");
    for (from, to) in [(".env", ".env.local"), ("d", "e"), ("deploy", "other")] {
        let call = format!("apex.files.rename(at('{from}'), at('{to}'))");
        assert_eq!(attempt(&call).trim(), "done");
    }
    assert_eq!(versions(&home), 0);
}

#[test]
fn overwriting_or_deleting_a_secret_says_that_no_copy_is_kept() {
    let home = Home::new();
    let _daemon = home.daemon();
    project(&home);
    home.add_tool("tree");
    let mut ui = Pty::apex(&home, &["a.txt"]);
    ui.wait_for("public");

    run(&mut ui, "Put .env");
    ui.wait_for("No copy is kept");
    ui.keys("\x1b");
    ui.wait_gone("No copy is kept");

    run(&mut ui, "New .env");
    ui.wait_for("TOKEN=");
    run(&mut ui, "DeleteFile");
    ui.wait_for("No copy of a secret file is kept");
    ui.keys("\x1b");
    ui.wait_gone("No copy of a secret file is kept");

    run_program(&home, "rm .env deploy test.env");
    let plan = home.ok(&["history", "undo", "--dry-run", &last(&home)]);
    for line in [
        "cannot restore .env",
        "cannot restore deploy: it is a secret file",
    ] {
        assert!(plan.contains(line), "{plan}");
    }
}

#[test]
fn closed_text_leaves_the_journal_and_a_kill_meanwhile_loses_nothing() {
    let home = Home::new();
    let mut daemon = home.daemon();
    let kept = home.file(
        "kept",
        &b"a line that takes some time to write\n".repeat(20_000),
    );
    home.ok(&["open", "kept"]);
    let journal = |name: &str| {
        sh(
            &home,
            &format!("ls ../state/apex/sessions/*/ | grep {name} || true"),
        )
    };

    for round in 0..4 {
        let closed = format!("{MARK}-{round}");
        home.ok(&["open", text(&home.file(".env", closed.as_bytes()))]);
        let edit = format!("Edit $a/edit {round}\\n/");
        home.ok(&["window", "-w", &home.window_id("kept"), "exec", &edit]);

        // The kill comes before the rewrite, or after one more of its steps in each round.
        let mut seen = vec![journal("checkpoint")];
        close(&home, ".env");
        while seen.len() <= round && is_stored(&home, &closed) {
            seen.push(journal("checkpoint"));
            seen.dedup();
        }
        drop(daemon);
        daemon = home.daemon();

        wait_erased(&home, &closed);
        wait_end(&mut Peer::follow(&home), &kept, &format!("edit {round}\n"));
    }

    // An ordinary file keeps its history, and a terminal has none.
    home.ok(&["open", text(&home.file("plain", b"closed-file"))]);
    let term = home.ok(&["term", "new", "sh", "-c", "echo closed-$((6*7)); cat"]);
    home.ok(&["term", "wait", term.trim(), "closed-42"]);
    assert!(export(&home).contains("closed-42"));
    home.ok(&["window", "-w", term.trim(), "exec", "Delete"]);
    close(&home, "plain");
    assert!(!export(&home).contains("closed-file"));
    wait_erased(&home, "closed-42");
    let id = home.json(&["history", "list", "plain", "--json"])[0]["id"].to_string();
    assert_eq!(home.ok(&["history", "show", "plain", &id]), "closed-file");
}

#[test]
fn a_link_does_not_read_a_private_file_into_an_ordinary_buffer() {
    let home = Home::new();
    let _daemon = home.daemon();
    home.ok(&["open", text(&home.file("a.txt", b"public\n"))]);
    sh(&home, "mkdir pass.X");
    symlink(
        home.file("pass.X/site", MARK.as_bytes()),
        home.files().join("link"),
    )
    .unwrap();

    for command in ["Edit r link", "Get link"] {
        let refusal = exec(&home, command).stderr;
        assert!(refusal.contains("private file"), "{command}: {refusal}");
    }
    assert_eq!(home.ok(&["cat", "a.txt"]), "public\n");
}

#[test]
fn an_agent_is_not_shown_what_a_conditional_include_makes_git_ignore() {
    let home = Home::new();
    let _daemon = home.daemon();
    project(&home);
    home.file("local.txt", b"public");
    sh(
        &home,
        r#"echo local.txt >~/ignored; git config -f ~/work core.excludesFile '~/ignored'
        git config --global "includeIf.gitdir:$PWD/.path" '~/work'"#,
    );

    assert_eq!(sh(&home, "git check-ignore local.txt").trim(), "local.txt");
    let mut agent = Agent::start(&mut home.command(&["mcp"]));
    let found = agent
        .call("search", &json!({ "pattern": "public" }))
        .to_string();
    assert!(
        found.contains("a.txt") && !found.contains("local.txt"),
        "{found}"
    );
}
