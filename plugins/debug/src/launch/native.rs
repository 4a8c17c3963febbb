//! C, C++ and Rust, with lldb-dap or gdb. Either can serve a configuration for the other.

use apex_sdk::program::{Process, Program};
use apex_sdk::{ChildEvent, Error, Result, terminal};
use runners::environment::Environment;
use runners::fields::{Text, debugger_command};
use runners::vscode::{list, text};
use runners::{lenient, lenient_types};
use serde::Serialize;
use serde_json::{Value, json};

use super::adapters::{Adapter, Adapters};
use super::cargo::{self, Cargo};
use super::configuration::Configuration;
use super::path;
use super::plan::{IdleTerminal, Plan};
use super::workspace::{self, Workspace};

/// The fields that the four types of configuration have in common.
#[derive(Default)]
struct Debuggee {
    path: Option<String>,
    arguments: Vec<String>,
    cwd: String,
    environment: Environment,
    pid: Option<u32>,
    /// The address of a gdbserver.
    server: Option<String>,
    stops_at_entry: bool,
    source_map: Vec<(String, String)>,
    /// The directory of Rust's pretty printers.
    printers: Option<String>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct LldbArguments {
    program: Option<String>,
    args: Vec<String>,
    cwd: String,
    /// Each is `NAME=VALUE`.
    env: Vec<String>,
    pid: Option<u32>,
    init_commands: Vec<String>,
    attach_commands: Option<[String; 1]>,
    stop_on_entry: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    source_map: Vec<(String, String)>,
    run_in_terminal: bool,
}

#[derive(Serialize)]
#[serde(untagged, rename_all_fields = "camelCase")]
enum GdbArguments {
    Attach {
        pid: Option<u32>,
        target: Option<String>,
    },
    Launch {
        program: Option<String>,
        args: Vec<String>,
        cwd: String,
        env: Environment,
        stop_at_beginning_of_main_subprogram: bool,
    },
}

lenient_types! {
    /// A value of cppdbg's `sourceFileMap`.
    struct SourceMapping {
        editor_path: Text,
    }
}

pub async fn plan(
    workspace: &Workspace<'_>,
    adapters: &Adapters,
    mut configuration: Configuration,
) -> Result<Plan> {
    let mode = configuration
        .take("MIMode")?
        .unwrap_or(configuration.kind.clone());
    let [lldb, gdb] = ["lldb-dap", "gdb"].map(|it| adapters.built_in(it));
    let lldb_command = workspace.command(lldb).await;
    if lldb_command.is_none() || !lldb.types.contains(&mode) {
        let named: Option<String> = configuration.take("miDebuggerPath gdbpath")?;
        let found = workspace
            .command(gdb)
            .await
            .map(|mut it| it.words.remove(0));
        for name in named
            .iter()
            .chain([found.as_ref().unwrap_or(&gdb.command[0])])
        {
            let command = Program::new(&[name], &workspace.folder);
            if let Ok(version) = workspace::output(&command.clone().arguments(&gdb.check)).await {
                let program = Debuggee::build(workspace, &mut configuration).await?;
                let command = command.arguments(&gdb.command[1..]);
                return with_gdb(workspace, (gdb, command), &version, program, configuration).await;
            }
            let warning = format!("{name} is missing or has no DAP, so another debugger is used");
            configuration.warnings.push(warning);
        }
    }
    let missing = || Error::failed(lldb.missing().message + ", or install gdb 14 or later");
    let command = lldb_command.ok_or_else(missing)?;
    let program = Debuggee::build(workspace, &mut configuration).await?;
    with_lldb((lldb, command), program, configuration)
}

impl Debuggee {
    async fn build(workspace: &Workspace<'_>, configuration: &mut Configuration) -> Result<Self> {
        let mut program = Self::read(&workspace.folder, configuration)?;
        program.pid = program.pid.or(configuration.take_pid(workspace).await?);
        let languages: Vec<String> = configuration.take_or_default("sourceLanguages")?;
        let has_crate = path::having("Cargo.toml", &program.cwd, &workspace.folder).count() > 0;
        if has_crate || configuration.has("cargo") || languages.contains(&"rust".into()) {
            let sysroot = workspace.output(&["rustc", "--print", "sysroot"]).await;
            program.printers = sysroot.ok().map(|it| it + "/lib/rustlib/etc");
        }
        if let Some(cargo) = configuration.take("cargo")? {
            let artifact = cargo::build(workspace, &Cargo::new(&cargo)).await?;
            program.path.take_if(|it| it.ends_with("${cargo:program}"));
            program.path.get_or_insert(artifact.program);
            program.arguments.splice(..0, artifact.arguments);
            program
                .environment
                .insert("CARGO_MANIFEST_DIR".into(), artifact.package);
        }
        let set = configuration.take_environment(&workspace.folder, &workspace.environment)?;
        program.environment.extend(set);
        match &program.path {
            _ if configuration.is_attach => Ok(program),
            Some(path) if workspace.is_installed(path) => Ok(program),
            Some(path) => {
                Err(configuration.error(&format!("there is no program {path}; build it")))
            }
            None => Err(configuration.error("\"program\" is missing")),
        }
    }

    fn read(folder: &str, configuration: &mut Configuration) -> Result<Self> {
        let mut program = Self {
            path: configuration.take_path("program executable", folder)?,
            arguments: configuration.take_words("args arguments")?,
            cwd: configuration
                .take_path("cwd", folder)?
                .unwrap_or(folder.into()),
            server: configuration.take("miDebuggerServerAddress")?,
            stops_at_entry: configuration
                .take_or_default("stopOnEntry stopAtEntry stopAtBeginningOfMainSubprogram")?,
            ..Self::default()
        };
        // In the type gdb, `target` is a program, a process or an address.
        configuration.take_all("remote");
        match configuration.take::<String>("target")? {
            Some(it) if !configuration.is_attach => program.path = Some(path::join(folder, &it)),
            Some(it) if it.parse::<u32>().is_ok() => program.pid = it.parse().ok(),
            address => program.server = program.server.or(address),
        }
        configuration.is_attach |= program.server.is_some();
        program.source_map = match configuration.take_or_default("sourceMap sourceFileMap")? {
            Value::Object(map) => (map.into_iter())
                .map(|(from, to)| {
                    let SourceMapping { editor_path } = lenient::read(&to);
                    (from, editor_path.or_shorthand(&to))
                })
                .collect(),
            pairs => list(&pairs)
                .iter()
                .map(|pair| (text(&pair[0]), text(&pair[1])))
                .collect(),
        };
        Ok(program)
    }
}

fn with_lldb(
    (adapter, command): (&Adapter, Program),
    program: Debuggee,
    mut configuration: Configuration,
) -> Result<Plan> {
    // Resizing the terminal must not stop the program. With `?`, a command prints only its errors.
    let mut commands = vec!["?process handle SIGWINCH -s false -n false -p true".into()];
    if let Some(printers) = program.printers {
        commands.push(format!(
            "?command script import \"{printers}/lldb_lookup.py\""
        ));
        commands.push(format!(
            "?command source -s true \"{printers}/lldb_commands\""
        ));
    }
    commands.extend(configuration.take_or_default::<Vec<String>>("initCommands")?);
    let env = program
        .environment
        .iter()
        .map(|(name, value)| format!("{name}={value}"));

    let arguments = LldbArguments {
        program: program.path,
        args: program.arguments,
        cwd: program.cwd,
        env: env.collect(),
        pid: program.pid,
        init_commands: commands,
        attach_commands: program
            .server
            .map(|address| [format!("gdb-remote {address}")]),
        stop_on_entry: program.stops_at_entry,
        source_map: program.source_map,
        run_in_terminal: !configuration.is_attach && !configuration.has("launchCommands"),
    };
    Ok(Plan::new(adapter, command, arguments, configuration))
}

async fn with_gdb(
    workspace: &Workspace<'_>,
    (adapter, mut command): (&Adapter, Program),
    version: &str,
    program: Debuggee,
    mut configuration: Configuration,
) -> Result<Plan> {
    let mut commands = Vec::new();
    if let Some(printers) = program.printers {
        commands.push(format!(
            "python import sys; sys.path.append({})",
            json!(printers)
        ));
        commands.push(format!("add-auto-load-safe-path {printers}"));
        commands.push(format!("directory {printers:?}"));
    }
    for (from, to) in &program.source_map {
        commands.push(format!("set substitute-path {from:?} {to:?}"));
    }
    for command in list(&configuration.take_or_default("setupCommands autorun")?) {
        match debugger_command(command).replace("-gdb-set ", "set ") {
            it if it == "-enable-pretty-printing" => {}
            it if it.starts_with('-') => configuration
                .warnings
                .push(format!("{it:?} is not supported")),
            it => commands.push(it),
        }
    }
    let mut terminal = None;
    let arguments = if configuration.is_attach {
        GdbArguments::Attach {
            pid: program.pid,
            target: program.server,
        }
    } else {
        let (idle, tty) = open_terminal(workspace).await?;
        terminal = Some(idle);
        // `set inferior-tty` would print a warning, because the terminal already has a session.
        commands.push(format!(
            r#"set exec-wrapper /bin/sh -c 'exec "$0" "$@" <>{tty} >&0 2>&0'"#
        ));
        // gdb replaces the whole environment.
        let mut env = workspace.environment.clone();
        env.extend(program.environment);
        let quoted = program.path.as_ref().map(|it| format!("{it:?}"));

        GdbArguments::Launch {
            // Only gdb 14 needs the name again, and in quotes.
            program: if version == "14" { quoted } else { None },
            args: program.arguments,
            cwd: program.cwd,
            env,
            stop_at_beginning_of_main_subprogram: program.stops_at_entry,
        }
    };
    command
        .words
        .extend(commands.into_iter().flat_map(|it| ["-iex".into(), it]));
    // Breakpoints are set before the launch, and need its symbols.
    command.words.extend(program.path);
    command.environment.push(("SHELL".into(), "/bin/sh".into()));
    Ok(Plan {
        terminal,
        ..Plan::new(adapter, command, arguments, configuration)
    })
}

/// Opens an idle terminal for gdb, which never asks for one, and returns its device.
async fn open_terminal(workspace: &Workspace<'_>) -> Result<(IdleTerminal, String)> {
    let status = workspace.build_directory(&workspace.folder).await? + "/status-";
    let script = r#"printf '\033]2;Program\007'; trap 'exit $(cat "$0$$"; rm "$0$$")' TERM
        sleep 2147483647 & wait"#;
    let idle = ["sh", "-c", script, &status].map(String::from);
    let mut running = Process::from_id(terminal::open(&idle, &workspace.folder, &[], None)?);
    if let ChildEvent::Stderr(why) = running.event().await {
        return Err(Error::failed(String::from_utf8_lossy(&why)));
    }
    let closed = || Error::failed("the program's terminal was closed");
    let pid = terminal::started(running.id())
        .ok_or_else(closed)?
        .pid
        .to_string();
    let name = workspace.output(&["ps", "-o", "tty=", "-p", &pid]).await?;
    let end = [
        "sh",
        "-c",
        r#"echo "$2" >"$0$1" && kill "$1""#,
        &status,
        &pid,
    ];
    let idle = IdleTerminal {
        process: running.release(),
        ender: Program::new(&end, &workspace.folder),
    };
    Ok((idle, format!("/dev/{name}")))
}
