//! Tests of the built-in servers, and of the tables that change them.

use super::*;
use crate::document::SourceFile;

fn server(name: &str, user: &str, project: &str) -> Rc<ServerConfig> {
    let servers = parse(&[], user, project).unwrap();
    servers.into_iter().find(|it| it.name == name).unwrap()
}

#[test]
fn the_manifest_permits_every_built_in_command() {
    let servers = parse(&[], "", "").unwrap();
    assert!(servers.len() >= 40);
    for server in servers {
        let lines = [server.command.join(" "), server.yields_to.clone()];
        for line in lines.iter().filter(|line| !line.is_empty()) {
            let scope = format!("scope = \"{line}\"");
            assert!(include_str!("../../lsp.toml").contains(&scope), "{scope}");
        }
        assert!(!server.install.is_empty(), "{}", server.name);
    }
}

#[test]
fn every_server_leaves_formatting_to_the_projects_own_formatter_unless_told_otherwise() {
    let file = |formatter: &str| SourceFile {
        formatter: formatter.into(),
        is_formatter_own: true,
        ..SourceFile::default()
    };
    for server in parse(&[], "", "").unwrap() {
        assert!(
            server.yields_formatting(&file("own"), |_| false),
            "{}",
            server.name
        );
        assert!(!server.yields_formatting(&file(server.program()), |_| true));
    }
    for told in ["yields-to = ''", "format-on-put = true"] {
        let server = server("vtsls", &format!("[server.vtsls]\n{told}"), "");
        assert!(!server.yields_formatting(&file("prettier"), |_| true));
    }
}

#[test]
fn the_project_overrides_the_user_who_overrides_the_built_in_keys() {
    let user = "[server.gopls]\r\nenabled = false\r\n\
                [server.rust-analyzer.settings]\r\ncheck.command = 'clippy'\r\ncargo.all = 1\r\n";
    let project = "server.rust-analyzer.settings.rust-analyzer.cargo.all = 2";
    assert!(!server("gopls", user, "").enabled);
    let config = server("rust-analyzer", user, project);
    assert_eq!(config.command, ["rust-analyzer"]);
    let expected = json!({"check": {"command": "clippy"}, "cargo": {"all": 2}});
    assert_eq!(*config.section("rust-analyzer"), expected);
    assert_eq!(config.initialization_options, expected);
    assert!(config.section("other").is_null());
    assert_eq!(server("clangd", user, project).settings(), None);
}

#[test]
fn settings_mean_the_same_under_any_name_and_with_or_without_their_section() {
    let command = "['uv', 'run', '/bin/vscode-json-language-server', '--stdio']";
    for name in ["vscode-json-language-server", "json", "mine"] {
        for key in ["format.enable", "json.format.enable"] {
            let user = format!("[server.{name}]\ncommand = {command}\nsettings.{key} = false");
            let config = server(name, &user, "");
            let expected = json!({"validate": {"enable": true}, "format": {"enable": false}});
            assert_eq!(*config.section("json"), expected, "{user}");
            let options = json!({"provideFormatter": true, "format": {"enable": false}});
            assert_eq!(config.initialization_options, options, "{user}");
        }
    }
    let user = "[server.mine]\ncommand = ['env', 'A=/b', 'odd-ls']\nsettings.a = 1";
    for section in ["a", "mine.a", "odd-ls.a"] {
        assert_eq!(server("mine", user, "").section(section), 1);
    }
}

#[test]
fn an_interpreter_applies_unless_the_user_has_chosen_one() {
    let path = |name, user, key| {
        let config = server(name, user, "").with_interpreter("/p/python");
        config.section(key).clone()
    };
    assert_eq!(path("pyright", "", "python.pythonPath"), "/p/python");
    let chosen = "server.pylsp.settings.plugins.jedi.environment = '/own'";
    assert_eq!(
        path("pylsp", chosen, "pylsp.plugins.jedi.environment"),
        "/own"
    );
    let jedi = server("jedi-language-server", "", "").with_interpreter("/p/python");
    let options = json!({"workspace": {"environmentPath": "/p/python"}});
    assert_eq!(jedi.initialization_options, options);
}

#[test]
fn each_server_gets_the_language_ids_that_it_knows() {
    let user = "server.clangd.files = ['*.inc']\n[server.mine]\ncommand = ['x']\nfiles = ['*.y']";
    let json = "vscode-json-language-server";
    for (name, path, language, expected) in [
        (json, "/p/a.json", "json", "json"),
        (json, "/p/tsconfig.app.json", "json", "jsonc"),
        (json, "/p/.vscode/settings.json", "json", "jsonc"),
        (json, "/p/a.jsonl", "json", ""),
        ("gopls", "/p/go.work", "gomod", "go.work"),
        ("terraform-ls", "/p/a.tf", "hcl", "terraform"),
        ("terraform-ls", "/p/a.nomad", "hcl", ""),
        ("tsc", "/p/a.jsx", "javascript", "javascriptreact"),
        ("clangd", "/p/a.inc", "", "c"),
        ("mine", "/p/a.y", "", "y"),
        ("mine", "/p/tsconfig.json", "json", "jsonc"),
        ("mine", "/p/Makefile", "make", "makefile"),
        ("mine", "/p/a.bat", "batch", "bat"),
    ] {
        let file = SourceFile {
            path: path.into(),
            language: language.into(),
            ..SourceFile::default()
        };
        assert_eq!(
            server(name, user, "").language_id(&file),
            expected,
            "{path}"
        );
    }
}

#[test]
fn errors_name_the_place_and_the_cause() {
    for (text, cause) in [
        ("[server.a]\ncomand = []", "unknown field `comand`"),
        ("[server.a]\ncommand = 'a'", "expected a sequence"),
        ("\n[server.a]\nfiles = ['*']", "a needs a command"),
        ("\n[servers.a]", "unknown field `servers`"),
    ] {
        for (error, place) in [
            (
                parse(&[], text, "").unwrap_err(),
                "tools/lsp.toml: line 2: ",
            ),
            (parse(&[], "", text).unwrap_err(), ".apex/settings.toml: "),
        ] {
            assert!(error.starts_with(place) && error.contains(cause), "{error}");
        }
    }
}
