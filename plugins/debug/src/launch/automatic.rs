//! Configurations for a file, a test or a process that has none.

use apex_sdk::program::Program;
use apex_sdk::{Error, Result, files};
use runners::Runners;
use serde_json::{Value, json};

use super::variables::Variables;
use super::workspace::Workspace;
use super::{c, path, python};

const C_EXTENSIONS: [&str; 6] = [".c", ".C", ".cc", ".cpp", ".cxx", ".c++"];

pub async fn file(workspace: &Workspace<'_>, file: &str) -> Result<Value> {
    let name = path::name(file);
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
        ".py" if name.starts_with("test_") || name.ends_with("_test.py") => {
            let source = Runners::built_in().source(file).map_err(Error::failed)?;
            pytest(workspace, &source.package.directory, vec![file.into()]).await?
        }
        // Relative imports work only in a module.
        ".py" if text.lines().any(|it| it.starts_with("from .")) => {
            let top = path::having("__init__.py", &directory, &workspace.folder).last();
            let cwd = path::parent(&top.unwrap_or(directory));
            let module = file[cwd.len()..].trim_matches('/').trim_end_matches(".py");
            json!({"type": "debugpy", "module": module.replace('/', "."), "cwd": cwd})
        }
        extension if extension == ".py" || is_script => json!({"type": "debugpy", "program": file}),
        ".go" => {
            let is_package = is_below("go.mod") && !text.contains("//go:build ignore");
            let program = if is_package { &directory } else { file };
            json!({"type": "go", "mode": "auto", "program": program})
        }
        ".rs" => rust(workspace, file).await?,
        extension if C_EXTENSIONS.contains(&extension) => {
            let (program, cwd) = c::build(workspace, file).await?;
            json!({"type": "lldb", "program": program, "cwd": cwd})
        }
        _ => return Err(unsupported()),
    };
    Ok(launch(name, configuration))
}

pub async fn test(workspace: &Workspace<'_>, at: &Variables, text: &str) -> Result<Value> {
    let extension = path::extension(&at.file);
    if C_EXTENSIONS.contains(&extension) {
        let mut configuration = file(workspace, &at.file).await?;
        // Other frameworks with a TEST macro would refuse the flag, but ignore the variable.
        if let Some(name) = c::google_test(text, at.line) {
            configuration["env"] = json!({"GTEST_FILTER": name});
        }
        return Ok(configuration);
    }
    if ![".py", ".go", ".rs"].contains(&extension) {
        return Err(unsupported());
    }
    let source = Runners::built_in()
        .source(&at.file)
        .map_err(Error::failed)?;
    let missing = || Error::failed("there is no test at the cursor; move into one, or use Debug");
    let test = source.test_at(text, at.line).ok_or_else(missing)?;
    let name = test
        .names
        .last()
        .cloned()
        .unwrap_or(path::name(&at.file).into());
    let directory = &source.package.directory;
    let mut arguments = source.package.arguments(&[test]);
    let configuration = match extension {
        ".py" => pytest(workspace, directory, arguments).await?,
        ".go" => {
            let rename = |it: String| {
                it.strip_prefix('-')
                    .map_or(it.clone(), |it| format!("-test.{it}"))
            };
            let arguments: Vec<String> = arguments.into_iter().map(rename).collect();
            json!({"type": "go", "mode": "test", "program": directory, "args": arguments})
        }
        _ => {
            arguments.push("--nocapture".into());
            cargo("test", directory, arguments)
        }
    };
    Ok(launch(&name, configuration))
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
    let mut configuration = match path::extension(file) {
        _ if name.to_lowercase().starts_with("python") => json!({"type": "debugpy"}),
        ".go" => json!({"type": "go"}),
        ".rs" => json!({"type": "lldb", "sourceLanguages": ["rust"]}),
        _ => json!({"type": "lldb"}),
    };
    configuration["name"] = format!("{name} ({pid})").into();
    configuration["request"] = "attach".into();
    configuration["processId"] = pid.into();
    Ok(configuration)
}

fn launch(name: &str, mut configuration: Value) -> Value {
    configuration["name"] = name.into();
    configuration["request"] = "launch".into();
    configuration
}

fn unsupported() -> Error {
    Error::failed("there is nothing to debug here; open a Python, Go, Rust, C or C++ source file")
}

async fn pytest(workspace: &Workspace<'_>, cwd: &str, mut args: Vec<String>) -> Result<Value> {
    let python = python::interpreter(cwd);
    if python::locate(workspace, &python, "pytest").await.is_none() {
        let message = format!("pytest is not installed; run `{python} -m pip install pytest`");
        return Err(Error::failed(message));
    }
    args.insert(0, "--capture=no".into());
    // Coverage replaces the debugger's trace function, and xdist's workers have none.
    for (plugin, off) in [("pytest_cov", "--no-cov"), ("xdist", "-n0")] {
        if python::locate(workspace, &python, plugin).await.is_some() {
            args.insert(0, off.into());
        }
    }
    Ok(json!({"type": "debugpy", "module": "pytest", "args": args, "cwd": cwd}))
}

async fn rust(workspace: &Workspace<'_>, file: &str) -> Result<Value> {
    let Some(target) = runners::cargo::target_of(file) else {
        let program = workspace.build_directory(&workspace.folder).await? + "/program";
        let words = ["rustc", "-g", "--edition=2021", "-o", &program, file];
        workspace
            .build(&Program::new(&words, &workspace.folder))
            .await?;
        return Ok(json!({"type": "lldb", "program": program, "sourceLanguages": ["rust"]}));
    };
    Ok(match target.kind {
        "lib" => cargo("build", &target.directory, vec!["--bins".into()]),
        "test" | "bench" => cargo("test", &target.directory, target.arguments()),
        _ => cargo("build", &target.directory, target.arguments()),
    })
}

fn cargo(verb: &str, cwd: &str, mut args: Vec<String>) -> Value {
    args.insert(0, verb.into());
    // These are cargo's defaults, so only a project that has changed them is built again.
    let env = json!({"CARGO_PROFILE_DEV_DEBUG": "true", "CARGO_PROFILE_TEST_DEBUG": "true"});
    json!({"type": "lldb", "cargo": {"args": args, "cwd": cwd, "env": env}, "cwd": cwd})
}
