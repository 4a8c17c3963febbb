//! Writes the Rust code that connects wit-bindgen's types and functions to JavaScript. The macros
//! and traits that it uses are in `src/convert.rs`.

use heck::{
    ToLowerCamelCase as _, ToShoutySnakeCase as _, ToSnakeCase as _, ToUpperCamelCase as _,
};
use wit_parser::{Function, InterfaceId, LiveTypes, Type, TypeDefKind, TypeId, TypeOwner};

use crate::World;

/// Returns the conversions of all types, and the table of imports.
pub fn imports(world: &World) -> String {
    let functions = |id: InterfaceId| world.resolve.interfaces[id].functions.values();
    // wit-bindgen omits the types that no function uses.
    let mut used = LiveTypes::default();
    for &interface in world.imports.iter().chain(&world.exports) {
        functions(interface).for_each(|function| used.add_func(&world.resolve, function));
    }
    let mut code: String = used.iter().filter_map(|id| conversion(world, id)).collect();
    code += "#[expect(clippy::unit_arg, reason = \"some imports return nothing\")]\n";
    code += "pub const IMPORTS: &[(&str, &[(&str, Import)])] = &[\n";
    for &id in &world.imports {
        let entries: String = functions(id).map(|it| import(world, id, it)).collect();
        code += &format!("({:?}, &[\n{entries}]),\n", world.name(id));
    }
    code + "];\n"
}

pub fn exports(world: &World) -> String {
    let mut code = String::new();
    for &id in &world.exports {
        let functions = world.resolve.interfaces[id].functions.values();
        let methods: String = functions.map(|it| export(world, id, it)).collect();
        let module = module(world, id);
        code += &format!("impl {module}::Guest for Exports {{\n{methods}}}\n");
    }
    code
}

fn conversion(world: &World, id: TypeId) -> Option<String> {
    let (kind, members): (_, String) = match &world.resolve.types[id].kind {
        TypeDefKind::Record(record) => {
            let names = record.fields.iter().map(|field| &field.name);
            let field = |name: &String| {
                let (rust, js) = (name.to_snake_case(), name.to_lower_camel_case());
                format!("{rust} {js:?},")
            };
            ("record", names.map(field).collect())
        }
        TypeDefKind::Variant(variant) => {
            let cases = variant.cases.iter().map(|case| {
                let payload = if case.ty.is_some() { "(value)" } else { "" };
                let (rust, js) = (case.name.to_upper_camel_case(), &case.name);
                format!("{rust}{payload} {js:?},")
            });
            ("variant", cases.collect())
        }
        TypeDefKind::Enum(choices) => {
            let names = choices.cases.iter().map(|case| &case.name);
            let case = |name: &String| format!("{} {name:?},", name.to_upper_camel_case());
            ("enumeration", names.map(case).collect())
        }
        TypeDefKind::Flags(set) => {
            let flags = set.flags.iter().map(|flag| {
                let rust = flag.name.to_shouty_snake_case();
                format!("{rust} {:?},", flag.name.to_lower_camel_case())
            });
            ("flags", flags.collect())
        }
        _ => return None,
    };
    let name = rust_type(world, Some(Type::Id(id)));
    Some(format!("{kind}!({name}, {members});\n"))
}

fn import(world: &World, interface: InterfaceId, function: &Function) -> String {
    let (mut bindings, mut arguments) = (String::new(), String::new());
    for (index, parameter) in function.params.iter().enumerate() {
        let name = parameter.name.to_lower_camel_case();
        bindings += &format!("let p{index} = call.argument({index}, {name:?})?; ");
        arguments += &format!("Lend::lend(&p{index}), ");
    }
    let finish = match world.as_result(function.result) {
        Some(_) => "return_or_throw",
        None => "return_value",
    };
    let (js, rust) = (
        function.name.to_lower_camel_case(),
        function.name.to_snake_case(),
    );
    let path = format!("{}::{rust}", module(world, interface));
    format!("({js:?}, |call| {{ {bindings}call.{finish}({path}({arguments})) }}),\n")
}

fn export(world: &World, interface: InterfaceId, function: &Function) -> String {
    let (mut parameters, mut arguments) = (String::new(), String::new());
    for (index, parameter) in function.params.iter().enumerate() {
        parameters += &format!("p{index}: {}, ", rust_type(world, Some(parameter.ty)));
        arguments += &format!("&p{index}, ");
    }
    let call = match world.as_result(function.result) {
        Some(_) => "call",
        None => "call_or_default",
    };
    let returned = function.result.map(|it| rust_type(world, Some(it)));
    let returned = returned.map(|it| format!("-> {it}")).unwrap_or_default();
    let object = world.name(interface).to_lower_camel_case();
    let (js, rust) = (
        function.name.to_lower_camel_case(),
        function.name.to_snake_case(),
    );
    let body = format!("script::{call}({object:?}, {js:?}, &[{arguments}])");
    format!("fn {rust}({parameters}) {returned} {{ {body} }}\n")
}

fn module(world: &World, interface: InterfaceId) -> String {
    let is_export = world.exports.contains(&interface);
    let parent = if is_export { "exports" } else { "imports" };
    format!("{parent}::{}", world.name(interface).to_snake_case())
}

fn rust_type(world: &World, of: Option<Type>) -> String {
    let inner = |of: &Type| rust_type(world, Some(*of));
    let definition = match of {
        None => return "()".into(),
        Some(Type::Id(id)) => &world.resolve.types[id],
        Some(Type::String) => return "String".into(),
        Some(other) => return format!("{other:?}").to_lowercase().replace('s', "i"),
    };
    match (&definition.kind, definition.owner, &definition.name) {
        (TypeDefKind::Type(aliased), ..) => inner(aliased),
        (TypeDefKind::List(item), ..) => format!("Vec<{}>", inner(item)),
        (TypeDefKind::Option(value), ..) => format!("Option<{}>", inner(value)),
        (TypeDefKind::Result(result), ..) => {
            let (ok, err) = (rust_type(world, result.ok), rust_type(world, result.err));
            format!("Result<{ok}, {err}>")
        }
        (TypeDefKind::Tuple(tuple), ..) => {
            let items: Vec<_> = tuple.types.iter().map(inner).collect();
            format!("({},)", items.join(", "))
        }
        (_, TypeOwner::Interface(owner), Some(name)) => {
            format!("{}::{}", module(world, owner), name.to_upper_camel_case())
        }
        (kind, ..) => panic!("the engine cannot convert a {} yet", kind.as_str()),
    }
}
