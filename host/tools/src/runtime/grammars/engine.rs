//! Reads the component of the bundled highlighter, and extends it with the imports of grammars.

use std::collections::BTreeMap;
use std::ops::Range;

use wasm_encoder::{
    ComponentImportSection, ComponentSection as _, ComponentTypeRef, CoreTypeSection, EntityType,
    GlobalType, InstanceSection, MemoryType, ModuleArg, ModuleType, RefType, TableType, ValType,
};
use wasmparser::{ExternalKind, Instance, Parser, Payload, TypeRef};

/// The engine's function that takes a grammar and the address and length of its description.
pub(super) const ADD_GRAMMAR: &str = "apex_add_grammar";
/// The names under which a module imports from the engine, its place and its grammar.
pub(super) const ENGINE: &str = "env";
pub(super) const PLACE: &str = "place";
pub(super) const GRAMMAR: &str = "grammar";
pub(super) const MEMORY: &str = "memory";
pub(super) const TABLE: &str = "__indirect_function_table";
/// What a side module imports from its place. Only the last changes.
pub(super) const GLOBALS: [&str; 3] = ["__memory_base", "__table_base", "__stack_pointer"];
/// What it exports.
pub(super) const LANGUAGE: &str = "language";
pub(super) const INITIALIZERS: [&str; 2] = ["initialize-first", "initialize-second"];

/// Any memory or table fits these.
pub(super) const ANY_MEMORY: MemoryType = MemoryType {
    minimum: 0,
    maximum: None,
    memory64: false,
    shared: false,
    page_size_log2: None,
};
pub(super) const ANY_TABLE: TableType = TableType {
    element_type: RefType::FUNCREF,
    table64: false,
    minimum: 0,
    maximum: None,
    shared: false,
};

/// The first page of memory and the first element of the table that nothing uses.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct End {
    pub(super) page: u32,
    pub(super) element: u32,
}

/// A function whose parameters and results are all 32-bit integers.
#[derive(Clone, Copy, Debug)]
struct Signature {
    parameter_count: usize,
    result_count: usize,
}

/// The core module that has the engine's code.
#[derive(Default)]
struct Main<'a> {
    end: End,
    /// The C functions that it exports.
    functions: BTreeMap<&'a str, Signature>,
}

pub(in crate::runtime) struct Engine<'a> {
    bytes: &'a [u8],
    main: Main<'a>,
    main_instance: u32,
    module_count: u32,
    instance_count: u32,
    type_count: u32,
}

impl<'a> Engine<'a> {
    /// Returns `None` unless the bytes are a component that can take grammars.
    pub(in crate::runtime) fn read(bytes: &'a [u8]) -> Option<Self> {
        let (mut main, mut main_instance) = (None, None);
        let (mut module_count, mut instance_count, mut type_count) = (0, 0, 0);
        let mut depth = 0;
        for payload in Parser::new(0).parse_all(bytes) {
            match payload.ok()? {
                Payload::Version { .. } => depth += 1,
                Payload::End(_) => depth -= 1,
                _ if depth > 1 => {}
                Payload::ModuleSection {
                    unchecked_range, ..
                } => {
                    let module = Main::read(bytes.get(indices(&unchecked_range))?)?;
                    if module.functions.contains_key(ADD_GRAMMAR) {
                        main = Some((module_count, module));
                    }
                    module_count += 1;
                }
                Payload::InstanceSection(instances) => {
                    for instance in instances {
                        if let Instance::Instantiate { module_index, .. } = instance.ok()?
                            && main
                                .as_ref()
                                .is_some_and(|(index, _)| *index == module_index)
                        {
                            main_instance = Some(instance_count);
                        }
                        instance_count += 1;
                    }
                }
                Payload::CoreTypeSection(types) => type_count += types.count(),
                _ => {}
            }
        }

        Some(Self {
            bytes,
            main: main?.1,
            main_instance: main_instance?,
            module_count,
            instance_count,
            type_count,
        })
    }

    pub(super) const fn end(&self) -> End {
        self.main.end
    }

    pub(super) fn has_function(&self, name: &str) -> bool {
        self.main.functions.contains_key(name)
    }

    /// Returns the component with the imports and instances for a number of grammars.
    pub(in crate::runtime) fn extended(&self, grammar_count: usize) -> Vec<u8> {
        let mut types = CoreTypeSection::new();
        for module in [self.place_type(), self.grammar_type(), self.register_type()] {
            types.ty().module(&module);
        }

        let (mut imports, mut instances) = (ComponentImportSection::new(), InstanceSection::new());
        let engine = (ENGINE, ModuleArg::Instance(self.main_instance));
        for index in 0..grammar_count {
            // Each module gets the instance that was made just before its own.
            let sources = [None, Some(PLACE), Some(GRAMMAR)];
            for ((name, source), kind) in import_names(index).iter().zip(sources).zip(0..) {
                let previous = ModuleArg::Instance(self.instance_count + instances.len() - 1);
                let arguments = [Some(engine), source.map(|source| (source, previous))];
                let arguments = Vec::from_iter(arguments.into_iter().flatten());
                instances.instantiate(self.module_count + imports.len(), arguments);
                imports.import(
                    name.as_str(),
                    ComponentTypeRef::Module(self.type_count + kind),
                );
            }
        }

        let mut component = self.bytes.to_vec();
        types.append_to_component(&mut component);
        imports.append_to_component(&mut component);
        instances.append_to_component(&mut component);
        component
    }

    /// Returns the type of a module that may import anything of the engine's.
    fn client_type(&self) -> ModuleType {
        let mut module = ModuleType::new();
        module.import(ENGINE, MEMORY, ANY_MEMORY.into());
        module.import(ENGINE, TABLE, ANY_TABLE.into());
        for (name, signature) in &self.main.functions {
            let function = function(
                &mut module,
                signature.parameter_count,
                signature.result_count,
            );
            module.import(ENGINE, name, function);
        }
        module
    }

    fn place_type(&self) -> ModuleType {
        let mut module = self.client_type();
        for name in GLOBALS {
            module.export(name, global(name).into());
        }
        module
    }

    fn grammar_type(&self) -> ModuleType {
        let mut module = self.client_type();
        for name in GLOBALS {
            module.import(PLACE, name, global(name).into());
        }
        for (name, function) in grammar_exports(&mut module) {
            module.export(name, function);
        }
        module
    }

    fn register_type(&self) -> ModuleType {
        let mut module = self.client_type();
        for (name, function) in grammar_exports(&mut module) {
            module.import(GRAMMAR, name, function);
        }
        module
    }
}

impl<'a> Main<'a> {
    fn read(module: &'a [u8]) -> Option<Self> {
        let mut main = Self::default();
        let (mut signatures, mut type_of_function) = (Vec::new(), Vec::new());
        for payload in Parser::new(0).parse_all(module) {
            match payload.ok()? {
                Payload::TypeSection(types) => {
                    for function in types.into_iter_err_on_gc_types() {
                        signatures.push(Signature::of(&function.ok()?));
                    }
                }
                Payload::ImportSection(imports) => {
                    for import in imports.into_imports() {
                        if let TypeRef::Func(index) = import.ok()?.ty {
                            type_of_function.push(index);
                        }
                    }
                }
                Payload::FunctionSection(types) => {
                    type_of_function.extend(types.into_iter().flatten());
                }
                Payload::TableSection(tables) => {
                    main.end.element = tables
                        .into_iter()
                        .next()?
                        .ok()?
                        .ty
                        .initial
                        .try_into()
                        .ok()?;
                }
                Payload::MemorySection(memories) => {
                    main.end.page = memories.into_iter().next()?.ok()?.initial.try_into().ok()?;
                }
                Payload::ExportSection(exports) => {
                    let is_c_name =
                        |name: &str| name.chars().all(|c| c.is_ascii_lowercase() || c == '_');
                    let exports = exports.into_iter().flatten();
                    for export in
                        exports.filter(|it| it.kind == ExternalKind::Func && is_c_name(it.name))
                    {
                        let index = *type_of_function.get(export.index as usize)?;
                        let signature = signatures.get(index as usize)?;
                        main.functions.extend(signature.map(|it| (export.name, it)));
                    }
                    break;
                }
                _ => {}
            }
        }
        Some(main)
    }
}

impl Signature {
    fn of(function: &wasmparser::FuncType) -> Option<Self> {
        let mut values = function.params().iter().chain(function.results());
        values
            .all(|it| *it == wasmparser::ValType::I32)
            .then_some(Self {
                parameter_count: function.params().len(),
                result_count: function.results().len(),
            })
    }
}

/// Returns the names of the three modules of the grammar with an index.
pub(super) fn import_names(index: usize) -> [String; 3] {
    [PLACE, GRAMMAR, "register"].map(|kind| format!("{kind}{index}"))
}

pub(super) fn global(name: &str) -> GlobalType {
    GlobalType {
        val_type: ValType::I32,
        mutable: GLOBALS.last() == Some(&name),
        shared: false,
    }
}

fn grammar_exports(module: &mut ModuleType) -> [(&'static str, EntityType); 3] {
    let initializer = function(module, 0, 0);
    let [first, second] = INITIALIZERS;
    [
        (LANGUAGE, function(module, 0, 1)),
        (first, initializer),
        (second, initializer),
    ]
}

/// Adds the type of a function to that of a module.
fn function(module: &mut ModuleType, parameter_count: usize, result_count: usize) -> EntityType {
    let index = module.type_count();
    let integers = |count| vec![ValType::I32; count];
    module
        .ty()
        .function(integers(parameter_count), integers(result_count));
    EntityType::Function(index)
}

/// Converts the offsets that the parser reports.
pub(super) fn indices(range: &Range<u64>) -> Range<usize> {
    let index = |offset| usize::try_from(offset).unwrap_or(usize::MAX);
    index(range.start)..index(range.end)
}
