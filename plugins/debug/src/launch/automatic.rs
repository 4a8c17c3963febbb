//! Default targets for a file, a cursor or a process that has no configuration.

use apex_sdk::program::Program;
use apex_sdk::{Error, Result, files};
use runners::variables::Variables;
use runners::{Naming, Runners, cargo};
use serde_json::Value;

use super::adapters::Adapter;
use super::generated::{CargoBuild, Generated};
use super::testing::Chosen;
use super::workspace::Workspace;
use super::{c, path};

const C_EXTENSIONS: [&str; 6] = [".c", ".C", ".cc", ".cpp", ".cxx", ".c++"];

pub async fn file(workspace: &Workspace<'_>, file: &str) -> Result<Value> {
    let configuration = program(workspace, file).await?;
    Ok(configuration.launch(path::name(file)).into())
}

async fn program(workspace: &Workspace<'_>, file: &str) -> Result<Generated> {
    let directory = path::parent(file);
    let is_below = |name| {
        path::having(name, &directory, &workspace.folder)
            .next()
            .is_some()
    };
    let text = files::read(file).unwrap_or_default();
    let is_script = text
        .lines()
        .take(1)
        .any(|it| it.starts_with("#!") && it.contains("python"));
    let configuration = match path::extension(file) {
        // Relative imports work only in a module.
        ".py" if text.lines().any(|it| it.starts_with("from .")) => {
            let top = path::having("__init__.py", &directory, &workspace.folder).last();
            let cwd = path::parent(&top.unwrap_or(directory));
            let module = file[cwd.len()..].trim_matches('/').trim_end_matches(".py");
            Generated {
                module: Some(module.replace('/', ".")),
                cwd: Some(cwd),
                ..Generated::of_type("debugpy")
            }
        }
        extension if extension == ".py" || is_script => Generated {
            program: Some(file.into()),
            ..Generated::of_type("debugpy")
        },
        ".go" => {
            let is_package = is_below("go.mod") && !text.contains("//go:build ignore");
            let program = if is_package { &directory } else { file };
            Generated {
                mode: Some("auto"),
                program: Some(program.into()),
                ..Generated::of_type("go")
            }
        }
        ".rs" => rust(workspace, file).await?,
        _ if is_c(file) => {
            let (program, cwd) = c::build(workspace, file).await?;
            Generated {
                program: Some(program),
                cwd: Some(cwd),
                ..Generated::of_type("lldb")
            }
        }
        _ => {
            return Err(Error::failed(
                "there is nothing to debug here; open a Python, JavaScript, Go, Rust, C or C++ \
                 source file, or add an adapter (`Help debugging`)",
            ));
        }
    };
    Ok(configuration)
}

/// Returns the tests of a file whose name shows that it has some.
pub fn tests_in(runners: &Runners, file: &str) -> Option<Chosen> {
    let source = runners.source(file).ok()?;
    let runner = &source.package.runner;
    let is_target = || cargo::target_of(file).is_some_and(|it| matches!(it.kind, "test" | "bench"));
    let is_test = runner.suggests_tests(file) || runner.naming == Naming::Cargo && is_target();
    (is_test && runner.debug.is_some()).then(|| Chosen {
        tests: source.tests(&files::read(file).unwrap_or_default()),
        package: source.package.clone(),
    })
}

pub fn test_at(runners: &Runners, at: &Variables, text: &str) -> Result<Chosen> {
    let source = runners.source(&at.file).map_err(Error::failed)?;
    let missing = || Error::failed("there is no test at the cursor; move into one, or use `Debug`");
    Ok(Chosen {
        tests: vec![source.test_at(text, at.line).ok_or_else(missing)?],
        package: source.package,
    })
}

pub fn is_c(file: &str) -> bool {
    C_EXTENSIONS.contains(&path::extension(file))
}

pub async fn c_test(workspace: &Workspace<'_>, at: &Variables, text: &str) -> Result<Value> {
    let mut configuration = program(workspace, &at.file).await?;

    // Other frameworks with a TEST macro would refuse the flag, but ignore the variable.
    if let Some(name) = c::google_test(text, at.line) {
        configuration.env = Some([("GTEST_FILTER".into(), name)].into());
    }
    Ok(configuration.launch(path::name(&at.file)).into())
}

/// Returns the configuration for a file that an adapter's definition names.
pub fn defined(workspace: &Workspace<'_>, adapter: &Adapter, file: &str) -> Value {
    let configuration = Generated {
        program: Some(file.into()),
        ..Generated::of_type(&adapter.types[0])
    };
    let mut keys = configuration.launch(path::name(file));

    // Node runs only some TypeScript by itself, and only since version 22.18.
    let is_typed = [".ts", ".mts", ".cts", ".tsx", ".jsx"].contains(&path::extension(file));
    if adapter.types[0] == "node" && is_typed {
        let local = workspace.local_program("tsx", &path::parent(file));
        let tsx = local.or_else(|| workspace.is_installed("tsx").then(|| "tsx".into()));
        keys.insert("runtimeExecutable".into(), tsx.into());
    }
    keys.into()
}

/// A process's name shows whether it is Python. Only the current file suggests that it is Go.
pub async fn process(workspace: &Workspace<'_>, file: &str, pid: u32) -> Result<Value> {
    let line = workspace
        .output(&["ps", "-ww", "-o", "args=", "-p", &pid.to_string()])
        .await;
    if line.is_err() && workspace.is_installed("ps") {
        return Err(Error::failed(format!(
            "there is no process {pid}; `Debug attach` lists them"
        )));
    }
    let line = line?;
    let name = path::name(line.split(' ').next().unwrap_or_default());
    let is_python = name.to_lowercase().starts_with("python");

    let configuration = match (is_python, path::extension(file)) {
        (true, _) => Generated::of_type("debugpy"),
        (false, ".go") => Generated::of_type("go"),
        (false, ".rs") => Generated {
            source_languages: Some(&["rust"]),
            ..Generated::of_type("lldb")
        },
        (false, _) => Generated::of_type("lldb"),
    };
    Ok(configuration.attach(&format!("{name} ({pid})"), pid).into())
}

async fn rust(workspace: &Workspace<'_>, file: &str) -> Result<Generated> {
    let Some(target) = cargo::target_of(file) else {
        let program = workspace.build_directory(&workspace.folder).await? + "/program";
        let words = ["rustc", "-g", "--edition=2021", "-o", &program, file];
        workspace
            .build(&Program::new(&words, &workspace.folder))
            .await?;
        return Ok(Generated {
            program: Some(program),
            source_languages: Some(&["rust"]),
            ..Generated::of_type("lldb")
        });
    };
    Ok(match target.kind {
        "lib" => cargo_build(&target.directory, vec!["--bins".into()]),
        _ => cargo_build(&target.directory, target.arguments()),
    })
}

fn cargo_build(cwd: &str, mut args: Vec<String>) -> Generated {
    args.insert(0, "build".into());
    // This is cargo's default, so only a project that has changed it is built again.
    let env = [("CARGO_PROFILE_DEV_DEBUG".into(), "true".into())].into();

    Generated {
        cargo: Some(CargoBuild {
            args,
            cwd: cwd.into(),
            env,
        }),
        cwd: Some(cwd.into()),
        ..Generated::of_type("lldb")
    }
}
