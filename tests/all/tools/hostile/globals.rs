//! The globals of scripts, and what they learn about the machine.

use std::fs;

use apex_tests::harness::Home;

use super::probe::{Probe, open};

#[test]
fn scripts_have_the_globals_of_the_web_and_only_their_own_variables() {
    let home = Home::new();
    let _daemon = home.daemon_of(|it| _ = it.env("TZ", "CET-1CEST,M3.5.0,M10.5.0/3"));
    open(&home);
    let wants = "{ cap = 'env', scope = 'TZ' }, { cap = 'shard.propose', scope = 'buffer:*' }";
    let probe = Probe::start(&home, "One", wants);
    let is_lazy = "return 'get' in Object.getOwnPropertyDescriptor(globalThis, 'URL')";
    probe.check(is_lazy, "true");
    for case in include_str!("globals.txt").split("\n\n").skip(1) {
        let (body, expected) = case.trim().rsplit_once('\n').unwrap();
        probe.check(body, expected);
    }
    for unsupported in [
        "NumberFormat('en', { signDisplay: 'always' })",
        "DateTimeFormat('en', { era: 'short' })",
    ] {
        let body = format!("try {{ Intl.{unsupported} }} catch (error) {{ return error.name }}");
        probe.check(&body, "RangeError");
    }
    probe.check("return apex.env('TZ').slice(0, 3)", "CET");
    probe.refuses(&[("apex.env('HOME')", 1), ("apex.env('TZ\\0')", 4)]);

    let file = home.path().join("config/apex/tools/one.toml");
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    fs::write(&file, "[a]\nb = [1, 2020-01-02]").unwrap();
    probe.check(
        "return JSON.stringify(apex.parsedConfig())",
        r#"{"a":{"b":[1,"2020-01-02"]}}"#,
    );
    fs::write(&file, "\nkey = 'hidden").unwrap();
    let error = probe.eval("try { apex.parsedConfig() } catch (error) { return error }");
    assert!(
        error.contains("one.toml:2: ") && !error.contains("hidden"),
        "{error}"
    );

    probe.eval("await call.window.setTag('tests', '3 passed')");
    let window = home.window_id("a.txt");
    assert!(
        home.ok(&["window", "-w", &window, "tag"])
            .contains("3 passed")
    );
}
