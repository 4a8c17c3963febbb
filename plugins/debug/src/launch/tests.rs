//! Tests of the steps that need no daemon.

use apex_sdk::program::Program;
use runners::environment::{self, Environment};
use runners::lenient::read;
use runners::tasks_file::TasksFile;
use runners::variables::Variables;
use runners::vscode::parse;
use serde_json::{Value, json};

use super::adapters::Adapters;
use super::configuration::Configuration;
use super::testing::Start;
use super::{Plan, c, cargo, plain, remote, target, vscode};

fn adapters() -> Adapters {
    Adapters::with("").unwrap()
}

fn configuration(keys: &Value) -> apex_sdk::Result<Configuration> {
    let base = json!({"name": "Run", "type": "go", "request": "launch", "linux": keys});
    Configuration::new(vscode::for_platform(&base, "linux"), &adapters()).map(|it| it.0)
}

fn variables(file: &str) -> Variables {
    Variables {
        folder: "/p".into(),
        file: file.into(),
        environment: [("HOME".into(), "/h".into())].into(),
        platform: "linux",
        answers: [("input:a".into(), file.into())].into(),
        ..Variables::default()
    }
}

#[test]
fn files_may_have_comments_trailing_commas_and_a_byte_order_mark() {
    let text = "\u{feff}// a\r\n{\"a\": [\"http://b/*\", /* c */],}";
    assert_eq!(parse(text), Ok(json!({"a": ["http://b/*"]})));
    assert_eq!(parse("// nothing"), Ok(Value::Null));
    assert!(parse("{\n\"a\": ]}").unwrap_err().starts_with("2:6: "));
    assert!(parse("[]").is_err());
    assert!(parse(&"[".repeat(100_000)).is_err());
}

#[test]
fn configurations_are_offered_or_found_by_name() {
    let file = json!({"configurations": [{"name": "a"}], "compounds": [{"name": "b"}]});
    let offers = |name| {
        target::offers(&read(&file), name, &adapters())
            .map(|it| it.into_iter().map(|it| it.0).collect())
    };
    assert_eq!(offers(""), Ok("ab".to_owned()));
    assert_eq!(offers("b"), Ok("b".to_owned()));
    assert!(
        offers("c")
            .unwrap_err()
            .message
            .contains(r#"takes "a", "b", `file [ARGUMENTS]`"#)
    );
}

#[test]
fn what_is_unsupported_is_named() {
    for (keys, word) in [
        (json!({"type": "chrome"}), "\"chrome\""),
        (json!({"type": "node", "processId": 1}), "\"processId\""),
        (json!({"type": 1}), "\"type\""),
        (json!({"request": "custom"}), "\"custom\""),
        (json!({"pipeTransport": {"a": 1}}), "\"pipeTransport\""),
        (json!({"configurations": ["a"]}), "compounds"),
    ] {
        assert!(configuration(&keys).err().unwrap().message.contains(word));
    }
    let keys = json!({"postDebugTask": "a", "console": "b", "blank": [], "stopOnEntry": true});
    let adapter = Program::new(&["dlv"], "/p");
    let plan = Plan::new(
        adapters().built_in("dlv"),
        adapter,
        json!({"pid": null}),
        configuration(&keys).unwrap(),
    );
    assert_eq!(plan.arguments, json!({"stopOnEntry": true}));
    assert_eq!(
        plan.warnings,
        ["\"postDebugTask\" is not supported with dlv, and has no effect"]
    );
}

#[test]
fn arguments_and_environments_have_several_forms() {
    for keys in [
        json!({"args": ["a b", 1], "env": {"A": "b=c"}}),
        json!({"args": "'a b' 1", "env": ["A=b=c"]}),
        json!({"args": "a\\ b 1", "environment": [{"name": "A", "value": "b=c"}]}),
    ] {
        let mut configuration = configuration(&keys).unwrap();
        assert_eq!(configuration.take_words("args").unwrap(), ["a b", "1"]);
        let set = configuration.take_environment("/p", &Environment::new());
        assert_eq!(json!(set.unwrap()), json!({"A": "b=c"}));
    }
}

#[test]
fn null_unsets_a_variable_unless_it_is_inherited() {
    let mut configuration = configuration(&json!({"env": {"A": null, "HOME": null}})).unwrap();
    configuration.environment.insert("A".into(), "a".into());
    let set = configuration.take_environment("/p", &variables("").environment);
    assert_eq!(json!(set.unwrap()), json!({"HOME": ""}));
    assert_eq!(
        configuration.warnings,
        ["HOME cannot be unset, so it is empty"]
    );
}

#[test]
fn env_files_have_quotes_comments_and_references() {
    let read = |text| {
        let mut set = Environment::new();
        environment::read(text, &variables("").environment, &mut set).map(|()| json!(set))
    };
    let text =
        "\u{feff}# a\r\nexport A = b c # d\nB='${A}' # e\nC=\"${A}\\n\\\"\n#\"\nD=${HOME}#$x";
    let expected = json!({"A": "b c", "B": "${A}", "C": "b c\n\"\n#", "D": "/h#$x"});
    assert_eq!(read(text), Ok(expected));
    assert_eq!(read("\nsecret"), Err("line 2 is not NAME=VALUE".into()));
    assert_eq!(read("A='b\nc"), Err("line 1 has an unclosed quote".into()));
}

#[test]
fn variables_are_expanded_once() {
    let at = variables("/p/a.d/${cwd}.b.py");
    for (text, expected) in [
        ("${workspaceFolder}${/}${relativeFileDirname}", "/p/a.d"),
        (
            "${fileBasenameNoExtension} ${fileExtname}:${lineNumber}",
            "${cwd}.b .py:1",
        ),
        (
            "${userHome}${env:UNSET} ${frame.pc} ${",
            "/h ${frame.pc} ${",
        ),
    ] {
        assert_eq!(
            at.expand(&json!({"a": [text]})),
            Ok(json!({"a": [expected]}))
        );
    }
    for text in ["${file}", "${command:cmake.launchTargetPath}", "${input:b}"] {
        assert!(
            variables("")
                .expand_text(text)
                .unwrap_err()
                .message
                .contains(text)
        );
    }
}

#[test]
fn tasks_run_after_their_dependencies_and_take_file_names_as_text() {
    let name = "/p/a 'b\" $(c);.c";
    let line = "printf %s/ ${file} \"${file}\" '${file}'";
    let file = json!({"tasks": [
        {"label": "all", "dependsOn": ["a", "b"]},
        {"label": "a", "type": "shell", "command": line, "args": ["${input:a}", "x y"],
            "dependsOn": "b"},
        {"label": "b", "command": "make", "options": {"cwd": "b"}, "dependsOn": "all"},
    ]});
    let tasks: TasksFile = read(&file);
    let steps = tasks.steps("all", &variables(name)).unwrap();
    let commands = Vec::from_iter(steps.into_iter().map(|step| step.program));
    assert_eq!(commands.len(), 2);
    assert_eq!(commands[0].directory, "/p/b");
    let output = std::process::Command::new("sh")
        .args(&commands[1].words[1..])
        .output();
    assert_eq!(
        output.unwrap().stdout,
        (format!("{name}/").repeat(4) + "x y/").as_bytes()
    );
    assert!(tasks.steps("c", &variables(name)).is_err());

    let nested = json!({"label": "a", "type": "shell", "command": "echo \"$(wc ${file})\""});
    let tasks: TasksFile = read(&json!({"tasks": [nested]}));
    assert!(tasks.steps("a", &variables(name)).is_err());
    let steps = tasks.steps("a", &variables("/p/a.c")).unwrap();
    assert_eq!(steps[0].program.words[2], "echo \"$(wc /p/a.c)\"");
}

#[test]
fn dependencies_share_a_stage_unless_they_are_in_sequence() {
    let task = |label| json!({"label": label, "command": label});
    for (order, expected) in [("parallel", [0, 0, 1]), ("sequence", [0, 1, 2])] {
        let needs = json!(["a", {"type": "npm", "script": "b"}]);
        let all =
            json!({"label": "all", "command": "c", "dependsOn": needs, "dependsOrder": order});
        let file: TasksFile = read(&json!({"tasks": [task("a"), all]}));

        let steps = file.steps("all", &variables("")).unwrap();
        assert_eq!(
            Vec::from_iter(steps.iter().map(|step| step.stage)),
            expected
        );
    }
}

#[test]
fn a_problem_matcher_says_when_a_task_is_ready() {
    let tsc = Some(r"Watching for file changes\.");
    let ends = |pattern| json!({"base": "$tsc-watch", "background": {"endsPattern": pattern}});
    for (matcher, expected) in [
        (json!("$tsc-watch"), tsc),
        (json!({"base": "$tsc-watch"}), tsc),
        (ends(json!("up")), Some("up")),
        (json!(["$gcc", ends(json!({"regexp": "up"}))]), Some("up")),
        (json!([]), None),
    ] {
        let task = json!({"label": "a", "command": "a", "problemMatcher": matcher});
        let file: TasksFile = read(&json!({"tasks": [task]}));

        let steps = file.steps("a", &variables("")).unwrap();
        assert_eq!(steps[0].ready_pattern.as_deref(), expected);
    }
}

#[test]
fn a_task_has_several_forms_and_runs_beside_bad_ones() {
    let file = json!({"options": 1, "linux": {"options": {"env": {"JOBS": 2}}}, "tasks": [
        null,
        {"label": 7, "group": "build"},
        {"label": "a", "type": null, "isBackground": "no", "linux": {"command": "make"},
            "args": [1, {"value": "b c", "quoting": "strong"}]},
    ]});
    let steps = read::<TasksFile>(&file).steps("a", &variables("")).unwrap();

    assert_eq!(steps[0].program.words, ["make", "1", "b c"]);
    assert_eq!(steps[0].program.environment, [("JOBS".into(), "2".into())]);
}

#[test]
fn unknown_keys_reach_the_adapter_unchanged() {
    let own = json!({"a": [1.5, null, {"b": false}]});
    let entry = json!({"name": "Run", "type": "toy", "request": "launch", "own": own});
    let file: vscode::LaunchFile = read(&json!({"configurations": [3, entry], "inputs": 1}));
    let adapters = Adapters::with(include_str!("../../fixtures/config-1.toml")).unwrap();

    let found = file.entries().nth(1).unwrap();
    let (configuration, adapter) = Configuration::new(found.json.clone(), &adapters).unwrap();
    let plan = Plan::new(
        adapter,
        Program::new(&["toy"], "/p"),
        json!({}),
        configuration,
    );

    assert_eq!(plan.arguments, json!({"own": own}));
}

#[test]
fn cargo_only_builds() {
    for (given, expected) in [
        (
            json!(["run", "--bin", "test", "--", "a"]),
            "cargo build --bin test",
        ),
        (
            json!({"args": ["test", "--no-run", "--lib", "--", "a"]}),
            "cargo test --lib --no-run",
        ),
    ] {
        let (command, arguments) = cargo::command(&cargo::Cargo::new(&given), "/p");
        assert_eq!(command.words[..4].join(" "), expected);
        assert_eq!(arguments, ["a"]);
    }
}

#[test]
fn cargo_must_build_one_matching_program() {
    let line = |kind: &str| {
        let target = json!({"name": "a_b", "kind": [kind]});
        json!({"executable": kind, "target": target, "profile": {"test": kind == "test"}})
    };
    let report = format!("{}\nnoise\n{}", line("bin"), line("test"));
    assert_eq!(
        cargo::select(&report, &read(&Value::Null), true),
        Ok(read(&line("test")))
    );
    let filter = json!({"name": "a-b", "kind": "bin"});
    assert_eq!(
        cargo::select(&report, &read(&filter), false),
        Ok(read(&line("bin")))
    );
    assert!(cargo::select(&report, &read(&Value::Null), false).is_err());
}

#[test]
fn a_c_file_leads_to_its_program_and_its_test() {
    let target = |kind, file| json!({"type": kind, "sources": [{"path": file}]});
    let main = target("EXECUTABLE", "main.c");
    let one = format!("{main}{}", target("STATIC_LIBRARY", "lib.c"));
    let two = format!("{}{one}", target("EXECUTABLE", "test.c"));
    assert_eq!(
        c::executable(&two, "/p", "/p/main.c"),
        Ok(Some(read(&main)))
    );
    assert_eq!(c::executable(&one, "/p", "/p/lib.c"), Ok(Some(read(&main))));
    assert_eq!(c::executable(&two, "/p", "/p/other.c"), Ok(None));
    assert!(c::executable(&two, "/p", "/p/lib.c").is_err());
    let text = "TEST(A, B) {}\nTEST_F(C, D) {\n  f(a, b);\n}\nTEST(E, F) {}";
    assert_eq!(c::google_test(text, 2).unwrap(), "C.D");
}

#[test]
fn every_address_in_a_configuration_is_found() {
    for (keys, expected) in [
        (json!({"port": 1}), ""),
        (json!({"mode": "remote"}), "connect to localhost:2345"),
        (json!({"type": "node"}), "connect to localhost:9229"),
        (
            json!({"type": "node", "address": "a", "port": 1}),
            "connect to a:1",
        ),
        (
            json!({"type": "python", "connect": {"host": "a", "port": 1}}),
            "connect to a:1",
        ),
        (
            json!({"type": "python", "listen": {"host": "127.0.0.1", "port": 1}}),
            "",
        ),
        (
            json!({"type": "python", "listen": {"host": "::", "port": 1}}),
            "listen on :::1",
        ),
        (json!({"type": "gdb", "target": "12"}), ""),
        (json!({"type": "gdb", "target": ":1"}), "connect to :1"),
        (
            json!({"type": "cppdbg", "miDebuggerServerAddress": "a:1"}),
            "connect to a:1",
        ),
        (
            json!({"type": "gdb", "setupCommands": [{"text": "target  remote a:1"}]}),
            "connect to a:1",
        ),
        (
            json!({"type": "lldb", "initCommands": ["?gdb-remote a:1"]}),
            "connect to a:1",
        ),
        (
            json!({"type": "lldb", "gdb-remote-port": 1}),
            "connect to localhost:1",
        ),
    ] {
        let mut configuration = configuration(&keys).unwrap();
        configuration.is_attach = true;
        let all = remote::addresses(&configuration).into_iter();
        let found = String::from_iter(all.map(|(verb, it)| format!("{verb} {it}")));
        assert_eq!(found, expected, "{keys}");
    }
}

#[test]
fn a_probe_reports_empty_arguments_and_any_value() {
    let output = "noise apex-probe\0/p\x003\0t\0\0A=b\0A=c\nd\0B-C=\0\0apex-probe\nok";
    let expected = Start {
        directory: "/p".into(),
        words: vec!["t".into(), String::new(), "A=b".into()],
        environment: [("A".into(), "c\nd".into()), ("B-C".into(), String::new())].into(),
    };
    assert_eq!(Start::parse(output), Some(expected));
    assert_eq!(Start::parse(&output[..30]), None);
}

#[test]
fn the_program_of_node_becomes_absolute_if_it_is_a_file() {
    let cwd = env!("CARGO_MANIFEST_DIR");
    let file = format!("{cwd}/src/lib.rs");
    for (program, expected) in [("./src/lib.rs", &*file), (&file, &file), ("jest", "jest")] {
        let mut node = configuration(&json!({"program": program})).unwrap();
        plain::adapt_to_node(&mut node, cwd).unwrap();
        assert_eq!(node.keys["program"], expected);
    }
}
