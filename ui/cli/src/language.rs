//! `apex language`: builds, installs, lists and removes language packages.
//!
//! These are ordinary packages that have only a grammar, so `apex tool` does the installing,
//! publishing and locking.

mod build;
mod published;
mod recipe;
mod sample;

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::path::Path;

use apex_client::path::name_of;
use apex_replica::protocol::{ErrorCode, ErrorMessage, ToolOrder};
use apex_replica::settings::language;
use serde::{Deserialize, Serialize};

use self::build::Workshop;
use self::published::Published;
use self::recipe::{Recipe, canonical};
use crate::ask::Context;
use crate::error::CliError;
use crate::output::{Output, table};
use crate::tool::{self, apexd, installation, share};

pub(super) const NAME: &str = "language";

/// Adds, lists and removes tree-sitter languages.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, clap::Subcommand)]
enum Action {
    /// Downloads or builds grammars and installs them. Open files use them at once.
    ///
    /// Only a grammar that its authors do not publish as WebAssembly needs Rust and clang.
    Add {
        /// A name from `apex language ls`, a recipe (FILE.toml), a built package (FILE.wasm), or
        /// one published package (`oci://...` or `https://...`).
        #[arg(required = true, value_name = "LANGUAGE")]
        languages: Vec<OsString>,
    },
    /// Lists the installed languages, and those whose grammar apex can add.
    #[command(alias = "list")]
    Ls {
        /// Prints JSON.
        #[arg(long)]
        json: bool,
    },
    /// Removes a language's package.
    #[command(alias = "remove")]
    Rm {
        /// The language.
        name: String,
    },
}

/// A row of `apex language ls`. Only an installed language has a tool.
#[derive(Deserialize, Serialize)]
struct Entry {
    language: String,
    summary: String,
    tool: Option<String>,
    path: Option<String>,
    is_granted: bool,
}

/// An argument of `add`.
enum Source {
    Published(Published),
    Recipe(Box<Recipe>),
    /// The absolute path of a component.
    Package(String),
}

pub(super) async fn run(
    context: &Context,
    arguments: Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    share::require_local(context)?;
    match arguments.action {
        Action::Add { languages } => add(context, &languages, output).await,
        Action::Ls { json } => list(json, output).await,
        Action::Rm { name } => remove(context, &name, output).await,
    }
}

async fn add(context: &Context, words: &[OsString], output: &mut Output) -> Result<(), CliError> {
    if let [address] = words
        && share::is_address(address)
    {
        return share::Download::default().run(context, address);
    }
    // A mistake in the last word must not show only after minutes of building.
    let sources = words.iter().map(|word| source(context, word));
    for source in sources.collect::<Result<Vec<_>, _>>()? {
        match source {
            Source::Published(grammar) => {
                let failed =
                    |why| CliError::Tool(format!("cannot add {}: {why}", grammar.language));
                let workshop = Workshop::open().map_err(failed)?;
                let manifest = workshop.write_manifest(&grammar.language, &grammar.manifest);
                install(
                    context,
                    &grammar.language,
                    &manifest.map_err(failed)?,
                    output,
                )
                .await?;
            }
            Source::Recipe(recipe) => build_and_install(context, &recipe, output).await?,
            Source::Package(path) => {
                let lines = tool::request(context, ToolOrder::Install(path)).await?;
                lines.iter().try_for_each(|line| output.line(line))?;
            }
        }
    }
    Ok(())
}

fn source(context: &Context, word: &OsStr) -> Result<Source, CliError> {
    if share::is_address(word) {
        return Err(CliError::Usage("add a published package by itself".into()));
    }
    let extension = Path::new(word).extension().unwrap_or_default();
    let recipe = if extension.eq_ignore_ascii_case("wasm") {
        return tool::place(context, word).map(Source::Package);
    } else if extension.eq_ignore_ascii_case("toml") {
        Recipe::read(Path::new(&tool::place(context, word)?)).map_err(CliError::Tool)?
    } else {
        let name = canonical(&word.to_string_lossy());
        if let Some(grammar) = Published::all().find(|it| it.language == name) {
            return Ok(Source::Published(grammar));
        }
        let recipe = Recipe::bundled().find(|recipe| recipe.language == name);
        recipe.ok_or_else(|| {
            not_found(format!(
                "there is no recipe for {name}; see `apex language ls`, or write one and give \
                 its .toml file"
            ))
        })?
    };
    Ok(Source::Recipe(Box::new(recipe)))
}

async fn build_and_install(
    context: &Context,
    recipe: &Recipe,
    output: &mut Output,
) -> Result<(), CliError> {
    let name = &recipe.language;
    let failed = |why: String| CliError::Tool(format!("cannot add {name}: {why}"));
    output.line(format_args!("building {}", recipe.summary()))?;
    output.flush()?;
    let workshop = Workshop::open().map_err(failed)?;
    let package = workshop.build(recipe).await.map_err(failed)?;
    recipe.sample.check(&package).await.map_err(failed)?;
    install(context, name, &package, output).await
}

/// The user has chosen the grammar, and apex its permissions, so it is granted without a question.
async fn install(
    context: &Context,
    name: &str,
    manifest: &Path,
    output: &mut Output,
) -> Result<(), CliError> {
    let tool = recipe::tool(name);
    tool::request(context, ToolOrder::Install(name_of(manifest))).await?;
    tool::request(context, ToolOrder::Grant(tool.clone())).await?;
    installation::follow(context, &tool, output).await?;
    output.line(format_args!("added {name} as the tool {tool}"))?;
    if language::named(name).is_none() {
        output.line(format_args!(
            "apex has no built-in file names for {name}; list yours as `extensions` under \
             [language.{name}] in settings.toml"
        ))?;
    }
    output.flush()
}

async fn list(json: bool, output: &mut Output) -> Result<(), CliError> {
    let mut entries = installed().await?;
    let recipes = Recipe::bundled().map(|it| (it.language.clone(), it.summary()));
    let published = Published::all().map(|it| (it.language, it.summary));
    for (language, summary) in BTreeMap::from_iter(recipes.chain(published)) {
        if entries.iter().all(|it| it.language != language) {
            entries.push(Entry {
                summary,
                language,
                tool: None,
                path: None,
                is_granted: false,
            });
        }
    }
    if json {
        return output.json(&entries);
    }
    let row = |entry: Entry| {
        let state = match (&entry.tool, entry.is_granted) {
            (None, _) => "available",
            (Some(_), true) => "installed",
            (Some(_), false) => "not granted",
        };
        let tool = entry.tool.unwrap_or_else(|| "-".into());
        [entry.language, state.into(), tool, entry.summary]
    };
    let mut rows = vec![["LANGUAGE", "STATE", "TOOL", "SUMMARY"].map(String::from)];
    rows.extend(entries.into_iter().map(row));
    output.text(&table(&rows))
}

async fn remove(context: &Context, name: &str, output: &mut Output) -> Result<(), CliError> {
    let (name, entries) = (canonical(name), installed().await?);
    let own = entries.into_iter().filter(|entry| entry.language == name);
    let tools = Vec::from_iter(own.filter_map(|entry| entry.tool));
    let [tool] = &tools[..] else {
        return Err(match tools.join(" and ") {
            none if none.is_empty() => {
                not_found(format!("{name} has no package; see `apex language ls`"))
            }
            tools => CliError::Tool(format!(
                "{tools} serve {name}; choose one with `apex tool remove`"
            )),
        });
    };
    let lines = tool::request(context, ToolOrder::Remove(tool.clone())).await?;
    lines.iter().try_for_each(|line| output.line(line))
}

async fn installed() -> Result<Vec<Entry>, CliError> {
    let lines = apexd::run(&["share", "languages"].map(Path::new)).await?;
    let entries: Result<_, _> = lines.lines().map(serde_json::from_str).collect();
    entries.map_err(|_| CliError::Unexpected("the request for the installed languages"))
}

fn not_found(message: String) -> CliError {
    CliError::Answer(ErrorMessage::new(ErrorCode::NotFound, message))
}
