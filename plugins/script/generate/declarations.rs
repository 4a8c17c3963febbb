//! Writes the TypeScript declarations of the modules `apex:tool/NAME@VERSION`.

use heck::{ToLowerCamelCase as _, ToUpperCamelCase as _};
use wit_parser::{Docs, Function, InterfaceId, Type, TypeDefKind, TypeId, TypeOwner};

use crate::World;

const HEAD: &str = "\
// The interfaces of apex as JavaScript modules. Generated from the WIT files; do not edit.
// A function whose WIT result is an error throws an Error with that record as its `payload`.
";

pub fn generate(world: &World) -> String {
    let interfaces = world.imports.iter().chain(&world.exports);
    let modules: String = interfaces.map(|id| module(world, *id)).collect();
    format!("{HEAD}{modules}")
}

fn module(world: &World, id: InterfaceId) -> String {
    let interface = &world.resolve.interfaces[id];
    let types = interface.types.iter();
    let mut body: String = types.map(|(name, of)| named(world, name, *of)).collect();
    let is_export = world.exports.contains(&id);
    if is_export {
        body += "  export interface Exports {\n";
    }
    for function in interface.functions.values() {
        let (name, signature) = (
            function.name.to_lower_camel_case(),
            signature(world, function),
        );
        body += &comment(&function.docs, if is_export { "    " } else { "  " });
        body += &match name.as_str() {
            _ if is_export => format!("    {name}{signature};\n"),
            // A reserved word can be exported, but not declared.
            "delete" => {
                format!("  function {name}_{signature};\n  export {{ {name}_ as {name} }};\n")
            }
            _ => format!("  export function {name}{signature};\n"),
        };
    }
    if is_export {
        body += "  }\n";
    }
    let (docs, name) = (comment(&interface.docs, ""), module_name(world, id));
    format!("\n{docs}declare module {name:?} {{\n{body}}}\n")
}

fn module_name(world: &World, id: InterfaceId) -> String {
    world.resolve.id_of(id).expect("the interface has a name")
}

fn signature(world: &World, function: &Function) -> String {
    let parameters = function.params.iter().map(|parameter| {
        let name = parameter.name.to_lower_camel_case();
        format!("{name}: {}", type_of(world, parameter.ty))
    });
    let returned = world.as_result(function.result);
    let returned = returned.map_or(function.result, |result| result.ok);
    let returned = returned.map_or("void".into(), |it| type_of(world, it));
    format!("({}): {returned}", Vec::from_iter(parameters).join(", "))
}

/// Returns the declaration of a type in an interface.
fn named(world: &World, name: &str, id: TypeId) -> String {
    let (definition, name) = (&world.resolve.types[id], name.to_upper_camel_case());
    let declaration = match &definition.kind {
        TypeDefKind::Record(record) => {
            let fields = record.fields.iter().map(|field| {
                let (docs, name) = (
                    comment(&field.docs, "    "),
                    field.name.to_lower_camel_case(),
                );
                format!("{docs}    {name}: {};\n", type_of(world, field.ty))
            });
            format!("interface {name} {{\n{}  }}", String::from_iter(fields))
        }
        TypeDefKind::Variant(variant) => {
            let cases = variant.cases.iter().map(|case| {
                let docs = comment(&case.docs, "    ");
                format!("{docs}    | {}\n", tagged(world, &case.name, case.ty))
            });
            format!("type {name} =\n{};", String::from_iter(cases).trim_end())
        }
        TypeDefKind::Enum(choices) => {
            let cases = choices.cases.iter().map(|case| {
                let docs = comment(&case.docs, "    ");
                format!("{docs}    | {:?}\n", case.name)
            });
            format!("type {name} =\n{};", String::from_iter(cases).trim_end())
        }
        TypeDefKind::Flags(set) => {
            let flags = set.flags.iter().map(|flag| {
                let docs = comment(&flag.docs, "    ");
                format!("{docs}    {}?: boolean;\n", flag.name.to_lower_camel_case())
            });
            format!("interface {name} {{\n{}  }}", String::from_iter(flags))
        }
        TypeDefKind::Type(aliased) => {
            let imported = match aliased {
                Type::Id(id) => match world.resolve.types[*id].owner {
                    TypeOwner::Interface(owner) => Some(module_name(world, owner)),
                    _ => None,
                },
                _ => None,
            };
            let prefix = imported.map(|it| format!("import({it:?})."));
            let (prefix, aliased) = (prefix.unwrap_or_default(), type_of(world, *aliased));
            format!("type {name} = {prefix}{aliased};")
        }
        kind => panic!("the engine cannot declare a named {} yet", kind.as_str()),
    };
    format!(
        "{}  export {declaration}\n",
        comment(&definition.docs, "  ")
    )
}

fn type_of(world: &World, of: Type) -> String {
    let definition = match of {
        Type::Id(id) => &world.resolve.types[id],
        Type::Bool => return "boolean".into(),
        Type::U64 | Type::S64 => return "bigint".into(),
        Type::String | Type::Char => return "string".into(),
        _ => return "number".into(),
    };
    if let Some(name) = &definition.name {
        return name.to_upper_camel_case();
    }
    match &definition.kind {
        TypeDefKind::List(Type::U8) => "Uint8Array".into(),
        TypeDefKind::List(item) => format!("Array<{}>", type_of(world, *item)),
        TypeDefKind::Option(value) => format!("{} | null", type_of(world, *value)),
        TypeDefKind::Result(result) => {
            let ok = tagged(world, "ok", result.ok);
            format!("{ok} | {}", tagged(world, "err", result.err))
        }
        TypeDefKind::Tuple(tuple) => {
            let items = tuple.types.iter().map(|item| type_of(world, *item));
            format!("[{}]", Vec::from_iter(items).join(", "))
        }
        kind => panic!("the engine cannot declare a {} yet", kind.as_str()),
    }
}

fn tagged(world: &World, tag: &str, payload: Option<Type>) -> String {
    let payload = payload.map(|it| format!("; val: {}", type_of(world, it)));
    format!("{{ tag: {tag:?}{} }}", payload.unwrap_or_default())
}

fn comment(docs: &Docs, indent: &str) -> String {
    let text = docs.contents.as_deref().unwrap_or_default();
    let text = text.trim().replace("*/", "*\\/");
    match Vec::from_iter(text.lines()).as_slice() {
        [] => String::new(),
        [line] => format!("{indent}/** {line} */\n"),
        lines => {
            let line = |line: &&str| format!("{indent} * {line}").trim_end().to_owned() + "\n";
            let lines: String = lines.iter().map(line).collect();
            format!("{indent}/**\n{lines}{indent} */\n")
        }
    }
}
