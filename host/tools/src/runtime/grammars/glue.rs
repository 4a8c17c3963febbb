//! The two small modules that are instantiated before and after a grammar.

use wasm_encoder::{
    BlockType, CodeSection, ConstExpr, DataSection, EntityType, ExportKind, ExportSection,
    Function, FunctionSection, GlobalSection, HeapType, ImportSection, InstructionSink, Module,
    StartSection, TypeSection, ValType,
};

use super::engine::{
    ADD_GRAMMAR, ANY_MEMORY, ANY_TABLE, ENGINE, End, GLOBALS, GRAMMAR, INITIALIZERS, LANGUAGE,
    MEMORY, TABLE, global,
};
use super::side_module::SideModule;

const PAGE_LEN: u32 = 1 << 16;
/// A scanner keeps little on its stack.
const STACK_LEN: u32 = 4 * PAGE_LEN;

/// What a grammar adds to the engine's memory and table. In memory, its stack comes first, then its
/// data, and then its description.
pub(super) struct Room {
    start: End,
    pub(super) end: End,
    data: u32,
    description: u32,
}

impl Room {
    /// Returns `None` if it would not fit into 32 bits.
    pub(super) fn new(start: End, module: &SideModule, description_len: usize) -> Option<Self> {
        let data = start.page.checked_mul(PAGE_LEN)?.checked_add(STACK_LEN)?;
        let description = data.checked_add(module.memory_len)?;
        let end = End {
            page: description
                .checked_add(description_len.try_into().ok()?)?
                .div_ceil(PAGE_LEN),
            element: start.element.checked_add(module.table_len)?,
        };
        Some(Self {
            start,
            end,
            data,
            description,
        })
    }
}

/// Returns the module that makes the room. It traps if that does not start where it is expected.
pub(super) fn place(room: &Room) -> Vec<u8> {
    let Room {
        start, end, data, ..
    } = *room;
    let mut types = TypeSection::new();
    types.ty().function([], []);
    let mut imports = ImportSection::new();
    imports
        .import(ENGINE, MEMORY, ANY_MEMORY)
        .import(ENGINE, TABLE, ANY_TABLE);

    let (mut globals, mut exports) = (GlobalSection::new(), ExportSection::new());
    for (name, value) in GLOBALS.into_iter().zip([data, start.element, data]) {
        exports.export(name, ExportKind::Global, globals.len());
        globals.global(global(name), &ConstExpr::i32_const(value.cast_signed()));
    }

    let mut grow = Function::new([]);
    let mut code = grow.instructions();
    code.i32_const((end.page - start.page).cast_signed())
        .memory_grow(0);
    expect(&mut code, start.page);
    code.ref_null(HeapType::FUNC)
        .i32_const((end.element - start.element).cast_signed())
        .table_grow(0);
    expect(&mut code, start.element);
    code.end();

    let mut module = Module::new();
    module
        .section(&types)
        .section(&imports)
        .section(FunctionSection::new().function(0));
    module
        .section(&globals)
        .section(&exports)
        .section(&StartSection { function_index: 0 });
    module.section(CodeSection::new().function(&grow));
    module.finish()
}

/// Traps unless the value on the stack is this one.
fn expect(code: &mut InstructionSink<'_>, value: u32) {
    code.i32_const(value.cast_signed())
        .i32_ne()
        .if_(BlockType::Empty)
        .unreachable()
        .end();
}

/// Returns the module that initializes a grammar and hands it to the engine.
pub(super) fn register(room: &Room, initializer_count: usize, description: &str) -> Vec<u8> {
    let mut types = TypeSection::new();
    let mut function_type = |parameters: &[ValType], results: &[ValType]| {
        types
            .ty()
            .function(parameters.iter().copied(), results.iter().copied());
        types.len() - 1
    };
    let procedure = function_type(&[], &[]);
    let initializers = INITIALIZERS.iter().take(initializer_count);
    let mut functions = Vec::from_iter(initializers.map(|name| (GRAMMAR, *name, procedure)));
    functions.push((GRAMMAR, LANGUAGE, function_type(&[], &[ValType::I32])));
    functions.push((ENGINE, ADD_GRAMMAR, function_type(&[ValType::I32; 3], &[])));

    let mut imports = ImportSection::new();
    for (from, name, index) in functions {
        imports.import(from, name, EntityType::Function(index));
    }
    let (add_grammar, own) = (imports.len() - 1, imports.len());
    imports.import(ENGINE, MEMORY, ANY_MEMORY);

    // The last of these calls leaves the grammar's address on the stack.
    let mut start = Function::new([]);
    let mut code = start.instructions();
    for function in 0..add_grammar {
        code.call(function);
    }
    let address = room.description.cast_signed();
    let len = i32::try_from(description.len()).expect("it fits into its room");
    code.i32_const(address)
        .i32_const(len)
        .call(add_grammar)
        .end();

    let mut module = Module::new();
    module
        .section(&types)
        .section(&imports)
        .section(FunctionSection::new().function(procedure));
    module.section(&StartSection {
        function_index: own,
    });
    module.section(CodeSection::new().function(&start));
    module.section(DataSection::new().active(
        0,
        &ConstExpr::i32_const(address),
        description.bytes(),
    ));
    module.finish()
}
