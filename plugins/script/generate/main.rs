//! Generates everything that depends on the list of interfaces, so that a new function in `wit/`
//! reaches JavaScript without any change here.

mod bindings;
mod declarations;

use std::error::Error;
use std::path::PathBuf;
use std::{env, fs};

use wit_parser::{InterfaceId, Resolve, Result_, Type, TypeDefKind, WorldItem};

const WIT: &str = "../sdks/rust/wit";

/// The interfaces of the world `full-tool`.
struct World {
    resolve: Resolve,
    imports: Vec<InterfaceId>,
    exports: Vec<InterfaceId>,
}

impl World {
    fn read() -> Result<Self, Box<dyn Error>> {
        let mut resolve = Resolve::new();
        let (package, _) = resolve.push_dir(WIT)?;
        let world = &resolve.worlds[resolve.select_world(&[package], Some("full-tool"))?];
        let interface = |item: &WorldItem| match item {
            WorldItem::Interface { id, .. } => Some(*id),
            _ => None,
        };
        Ok(Self {
            imports: world.imports.values().filter_map(interface).collect(),
            exports: world.exports.values().filter_map(interface).collect(),
            resolve,
        })
    }

    fn name(&self, interface: InterfaceId) -> &str {
        let name = self.resolve.interfaces[interface].name.as_deref();
        name.expect("the world has no inline interface")
    }

    /// Returns a function's return type if it is a `result`, whose error JavaScript throws.
    fn as_result(&self, returned: Option<Type>) -> Option<&Result_> {
        let Some(Type::Id(id)) = returned else {
            return None;
        };
        match &self.resolve.types[id].kind {
            TypeDefKind::Result(result) => Some(result),
            _ => None,
        }
    }
}

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed={WIT}");
    println!("cargo::rerun-if-changed=sdk");
    println!("cargo::rerun-if-changed=web");
    let (world, out) = (World::read()?, PathBuf::from(env::var("OUT_DIR")?));
    fs::write(out.join("imports.rs"), bindings::imports(&world))?;
    fs::write(out.join("exports.rs"), bindings::exports(&world))?;
    fs::write(out.join("wit.d.ts"), declarations::generate(&world))?;
    fs::write(out.join("sdk.rs"), sdk_files()?)?;
    Ok(())
}

/// Returns a Rust array of the paths and texts of the SDK's modules.
fn sdk_files() -> Result<String, Box<dyn Error>> {
    let mut files = Vec::new();
    for entry in fs::read_dir("sdk")?.chain(fs::read_dir("web")?) {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "js") {
            files.push((path.clone(), fs::read_to_string(path)?));
        }
    }
    files.sort();
    Ok(format!("{files:?}"))
}
