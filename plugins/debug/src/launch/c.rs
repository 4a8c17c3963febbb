//! Builds a C or C++ file that has no configuration.

use apex_sdk::program::Program;
use apex_sdk::{Error, Result};
use runners::{lenient, lenient_types};
use serde_json::{Deserializer, Value};

use super::path;
use super::workspace::Workspace;

lenient_types! {
    /// A reply of CMake's file API.
    pub struct CmakeTarget {
        name: String,
        #[serde(rename = "type")]
        kind: String,
        sources: Vec<CmakeFile>,
        artifacts: Vec<CmakeFile>,
    }

    struct CmakeFile {
        path: String,
    }

    /// The output of `ctest --show-only=json-v1`.
    struct CtestListing {
        tests: Vec<CtestTest>,
    }

    struct CtestTest {
        command: Vec<String>,
        properties: Vec<CtestProperty>,
    }

    struct CtestProperty {
        name: String,
        value: String,
    }
}

/// Returns the program, and the directory to run it in.
pub async fn build(workspace: &Workspace<'_>, file: &str) -> Result<(String, String)> {
    let directory = path::parent(file);
    if let Some(source) = path::having("CMakeLists.txt", &directory, &workspace.folder).last()
        && let Some(built) = build_with_cmake(workspace, &source, file).await?
    {
        return Ok(built);
    }
    let program = workspace.build_directory(&workspace.folder).await? + "/program";
    let (compiler, default, flags) = match path::extension(file) {
        ".c" => ("CC", "cc", "CFLAGS"),
        _ => ("CXX", "c++", "CXXFLAGS"),
    };
    let words = |name, default| shlex::split(workspace.variable(name).unwrap_or(default));
    let mut command = Program::new(&[], &directory);
    command
        .words
        .extend(words(compiler, default).unwrap_or_default());
    command.words.extend(words(flags, "").unwrap_or_default());
    command
        .words
        .extend(["-g", "-O0", "-o", &program, file, "-lm", "-pthread"].map(String::from));
    workspace.build(&command).await.inspect_err(|_| {
        (workspace.say)("A program of several files needs CMake or .vscode/launch.json.\n");
    })?;
    Ok((program, directory))
}

/// Returns none if the file is not part of the build.
async fn build_with_cmake(
    workspace: &Workspace<'_>,
    source: &str,
    file: &str,
) -> Result<Option<(String, String)>> {
    let build = workspace.build_directory(source).await? + "/cmake";
    let api = format!("{build}/.cmake/api/v1");
    let query = r#"mkdir -p "$0/query" && : > "$0/query/codemodel-v2""#;
    workspace.output(&["sh", "-c", query, &api]).await?;
    let configure = [
        "cmake",
        "-S",
        source,
        "-B",
        &build,
        "-DCMAKE_BUILD_TYPE=Debug",
    ];
    workspace.build(&Program::new(&configure, source)).await?;
    let reply = r#"find "$0/reply" -name 'target-*.json' -exec cat {} +"#;
    let targets = workspace.output(&["sh", "-c", reply, &api]).await?;
    let Some(target) = executable(&targets, source, file)? else {
        return Ok(None);
    };
    let compile = ["cmake", "--build", &build, "--target", &target.name];
    workspace.build(&Program::new(&compile, source)).await?;

    let artifact = target.artifacts.into_iter().next().unwrap_or_default();
    let program = path::join(&build, &artifact.path);
    let tests = workspace
        .output(&["ctest", "--show-only=json-v1", "--test-dir", &build])
        .await;
    let cwd = test_directory(&tests.unwrap_or_default(), &program).unwrap_or(source.into());
    Ok(Some((program, cwd)))
}

/// Returns where CTest runs a program, because tests read their data from there.
fn test_directory(tests: &str, program: &str) -> Option<String> {
    let CtestListing { tests } = lenient::read(&serde_json::from_str(tests).ok()?);
    let runs_program = |test: &CtestTest| test.command.first().is_some_and(|word| word == program);

    let mut properties = tests.into_iter().find(runs_program)?.properties.into_iter();
    let directory = properties.find(|property| property.name == "WORKING_DIRECTORY")?;
    Some(directory.value)
}

/// Finds the program that has the file or, for a library's file, the only program.
pub fn executable(targets: &str, source: &str, file: &str) -> Result<Option<CmakeTarget>> {
    let targets = Deserializer::from_str(targets)
        .into_iter::<Value>()
        .map_while(Result::ok)
        .map(|json| lenient::read::<CmakeTarget>(&json));
    let (mut programs, others): (Vec<_>, Vec<_>) =
        targets.partition(|target| target.kind == "EXECUTABLE");
    programs.sort_by(|one, other| one.name.cmp(&other.name));

    let has_file = |target: &CmakeTarget| {
        let mut sources = target.sources.iter();
        sources.any(|listed| path::join(source, &listed.path) == file)
    };
    match programs.iter().position(has_file) {
        Some(index) => Ok(Some(programs.remove(index))),
        None if !others.iter().any(has_file) => Ok(None),
        None if programs.len() == 1 => Ok(programs.pop()),
        None => Err(Error::failed(
            "this file is in a library; debug a program's or a test's file",
        )),
    }
}

/// Returns the name of the GoogleTest test that starts at or before a line.
pub fn google_test(text: &str, line: usize) -> Option<String> {
    let starts = text.lines().take(line + 1).filter_map(|line| {
        let (kind, rest) = line.trim().split_once('(')?;
        let (suite, name) = rest.split_once(')')?.0.split_once(',')?;
        match kind {
            "TEST" | "TEST_F" => Some(format!("{}.{}", suite.trim(), name.trim())),
            "TEST_P" => Some(format!("*{}.{}/*", suite.trim(), name.trim())),
            "TYPED_TEST" => Some(format!("{}/*.{}", suite.trim(), name.trim())),
            _ => None,
        }
    });
    starts.last()
}
