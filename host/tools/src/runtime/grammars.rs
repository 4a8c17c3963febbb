//! Links a package's tree-sitter grammars into the engine of the bundled highlighter.
//!
//! A published grammar is a *side module*: it has no memory or table of its own, and calls a few C
//! functions. The engine's component is extended with three imported modules for each grammar,
//! which are instantiated in this order:
//!
//! 1. `place` grows the engine's memory and table, and exports where the new room starts.
//! 2. `grammar` is the side module, with the same names for its exports as any other.
//! 3. `register` initializes it, and hands it to the engine with its queries.
//!
//! The extended engine depends only on the number of grammars, so all packages share its code.

mod engine;
mod glue;
mod side_module;

use std::path::Path;

use apex_sys::file::read_bounded;
use serde_json::json;

pub(super) use self::engine::Engine;
use self::glue::Room;
use self::side_module::SideModule;
use crate::limits;
use crate::packages::depot::Depot;
use crate::packages::grammar::{Grammar, Needed};
use crate::packages::manifest::Manifest;
use crate::packages::sections;

/// The service with which the engine checks its grammars, and describes a text.
pub(super) const SAMPLE_SERVICE: &str = "sample";

/// A core module that the extended engine imports.
pub(super) struct Import {
    pub(super) name: String,
    pub(super) module: Vec<u8>,
}

/// Returns the modules for the grammars of the package with these bytes.
pub(super) fn imports(
    engine: &Engine<'_>,
    manifest: &Manifest,
    package: &[u8],
    depot: &Depot,
) -> Result<Vec<Import>, String> {
    let mut imports = Vec::new();
    let mut free = engine.end();
    for (index, (name, grammar)) in manifest.data.grammars.iter().enumerate() {
        let files = Files {
            grammar,
            package,
            depot,
        };
        let file = grammar.module(&name.0);
        let module = files.read(&file)?;
        let module = SideModule::new(&module, engine)
            .map_err(|why| format!("{} is not a usable grammar: {why}", file.path))?;

        let description = describe(&name.0, manifest, &files)?;
        let room = Room::new(free, &module, description.len())
            .ok_or_else(|| format!("{} asks for more memory than any tool has", file.path))?;
        free = room.end;

        let modules = [
            glue::place(&room),
            module.renamed,
            glue::register(&room, module.initializer_count, &description),
        ];
        let names = engine::import_names(index);
        imports.extend(
            names
                .into_iter()
                .zip(modules)
                .map(|(name, module)| Import { name, module }),
        );
    }
    Ok(imports)
}

/// Returns a grammar's name and queries, as the JSON that the engine reads.
fn describe(name: &str, manifest: &Manifest, files: &Files<'_>) -> Result<String, String> {
    let mut description = json!({
        "name": name,
        "is_served": manifest.languages.iter().any(|it| it == name),
        "first_pattern_wins": files.grammar.first_pattern_wins,
    });

    for query in files.grammar.queries() {
        let mut source = String::new();
        for file in &query.files {
            let text = String::from_utf8(files.read(file)?);
            let text = text.map_err(|_| format!("{} is not UTF-8; save it so", file.path))?;
            source.extend([text.trim_start_matches('\u{feff}'), "\n"]);
        }
        description[query.name] = (source + query.text).into();
    }
    Ok(description.to_string())
}

/// The files of one grammar.
struct Files<'a> {
    grammar: &'a Grammar,
    package: &'a [u8],
    depot: &'a Depot,
}

impl Files<'_> {
    /// An optional file that does not exist is empty.
    fn read(&self, file: &Needed) -> Result<Vec<u8>, String> {
        let in_depot = |directory: &Path| {
            read_bounded(&directory.join(&file.path), limits::GRAMMAR_LEN_MAX).ok()
        };
        let (contents, owner) = match &self.grammar.archive {
            Some(archive) => (in_depot(&self.depot.of_archive(archive)), archive.title()),
            None => (
                sections::file(self.package, &file.path).map(Vec::from),
                "the package".into(),
            ),
        };
        contents
            .or_else(|| file.is_optional.then(Vec::new))
            .ok_or_else(|| {
                format!(
                    "{owner} has no file {}; correct the grammar's table",
                    file.path
                )
            })
    }
}
