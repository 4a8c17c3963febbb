//! Checks that a file is a grammar, and gives its imports and exports the names of all grammars.

use wasm_encoder::{EntityType, ExportKind, ExportSection, ImportSection, Module, RawSection};
use wasmparser::{
    Dylink0Subsection, ExportSectionReader, ImportSectionReader, KnownCustom, MemInfo, Parser,
    Payload, TypeRef,
};

use super::engine::{
    ANY_MEMORY, ANY_TABLE, ENGINE, Engine, GLOBALS, INITIALIZERS, LANGUAGE, MEMORY, PLACE, TABLE,
    global, indices,
};
use crate::log::visible;

/// The functions that prepare a side module's data, in the order in which they must run.
const OWN_INITIALIZERS: [&str; 2] = ["__wasm_apply_data_relocs", "__wasm_call_ctors"];
const REBUILD: &str = "build it with `tree-sitter build --wasm` of version 0.22 or later";

pub(super) struct SideModule {
    pub(super) renamed: Vec<u8>,
    pub(super) memory_len: u32,
    pub(super) table_len: u32,
    pub(super) initializer_count: usize,
}

impl SideModule {
    pub(super) fn new(bytes: &[u8], engine: &Engine<'_>) -> Result<Self, String> {
        if !Parser::is_core_wasm(bytes) {
            return Err(format!("it is not a WebAssembly module; {REBUILD}"));
        }

        let (mut module, mut needs, mut initializer_count) = (Module::new(), None, 0);
        for payload in Parser::new(0).parse_all(bytes) {
            match payload.map_err(|why| damaged(&why))? {
                Payload::CustomSection(section) => needs = needs.or_else(|| memory_needs(&section)),
                Payload::ImportSection(_) if needs.is_none() => break,
                Payload::ImportSection(imports) => {
                    _ = module.section(&renamed_imports(imports, engine)?);
                }
                Payload::ExportSection(exports) => {
                    let (exports, count) = renamed_exports(exports)?;
                    module.section(&exports);
                    initializer_count = count;
                }
                other => {
                    if let Some((id, range)) = other.as_section() {
                        let data = bytes
                            .get(indices(&range))
                            .ok_or("it is incomplete; download it again")?;
                        module.section(&RawSection { id, data });
                    }
                }
            }
        }

        let needs = needs.filter(|_| initializer_count > 0);
        let needs = needs.ok_or_else(|| format!("it is not a side module; {REBUILD}"))?;
        Ok(Self {
            renamed: module.finish(),
            memory_len: needs.memory_size,
            table_len: needs.table_size,
            initializer_count,
        })
    }
}

fn memory_needs(section: &wasmparser::CustomSectionReader<'_>) -> Option<MemInfo> {
    let KnownCustom::Dylink0(parts) = section.as_known() else {
        return None;
    };
    parts.into_iter().find_map(|part| match part {
        Ok(Dylink0Subsection::MemInfo(needs)) => Some(needs),
        _ => None,
    })
}

fn renamed_imports(
    imports: ImportSectionReader<'_>,
    engine: &Engine<'_>,
) -> Result<ImportSection, String> {
    let mut section = ImportSection::new();
    for import in imports.into_imports() {
        let import = import.map_err(|why| damaged(&why))?;
        let name = import.name;
        match import.ty {
            TypeRef::Memory(_) => section.import(ENGINE, MEMORY, ANY_MEMORY),
            TypeRef::Table(_) => section.import(ENGINE, TABLE, ANY_TABLE),
            TypeRef::Global(_) if GLOBALS.contains(&name) => {
                section.import(PLACE, name, global(name))
            }
            TypeRef::Func(index) if engine.has_function(name) => {
                section.import(ENGINE, name, EntityType::Function(index))
            }
            _ => {
                return Err(format!(
                    "it needs {}, which grammars do not get",
                    visible(name, 100)
                ));
            }
        };
    }
    Ok(section)
}

/// Also returns the number of initializers. If it has only one, that is exported twice.
fn renamed_exports(exports: ExportSectionReader<'_>) -> Result<(ExportSection, usize), String> {
    let exports = Vec::from_iter(exports.into_iter().flatten());
    let is_language =
        |name: &str| name.starts_with("tree_sitter_") && !name.contains("_external_scanner_");
    let language = exports.iter().find(|it| is_language(it.name));
    let language = language.ok_or_else(|| format!("it exports no tree_sitter_NAME; {REBUILD}"))?;

    let index_of = |name: &&str| Some(exports.iter().find(|it| it.name == *name)?.index);
    let initializers = Vec::from_iter(OWN_INITIALIZERS.iter().filter_map(index_of));

    let mut section = ExportSection::new();
    section.export(LANGUAGE, ExportKind::Func, language.index);
    for (name, index) in INITIALIZERS.iter().zip(initializers.iter().cycle()) {
        section.export(name, ExportKind::Func, *index);
    }
    Ok((section, initializers.len()))
}

fn damaged(error: &wasmparser::BinaryReaderError) -> String {
    format!(
        "it is damaged ({}); download or build it again",
        error.message()
    )
}
