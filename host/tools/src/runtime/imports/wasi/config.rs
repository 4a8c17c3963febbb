//! `wasi:config`, over the settings `tool.NAME.KEY`.

use apex_wasi::data::Data;
use wasmtime::component::{ComponentType, Linker, Lower};

use crate::runtime::guest::Guest;

/// The drafts differ only in their names.
const INTERFACES: [&str; 4] = [
    "wasi:config/store@0.2.0-rc.1",
    "wasi:config/store@0.2.0-draft-2024-09-27",
    "wasi:config/store@0.2.0-draft",
    "wasi:config/runtime@0.2.0-draft",
];

#[derive(ComponentType, Lower)]
#[component(variant)]
#[expect(dead_code, reason = "reading a setting cannot fail")]
enum Error {
    #[component(name = "upstream")]
    Upstream(String),
    #[component(name = "io")]
    Io(String),
}

pub(super) fn add_to_linker(linker: &mut Linker<Data>) -> wasmtime::Result<()> {
    for name in INTERFACES {
        let mut interface = linker.instance(name)?;
        interface.func_wrap("get", |store, (wanted,): (String,)| {
            let found = settings(store.data().own()).find(|(key, _)| *key == wanted);
            Ok((Ok::<_, Error>(found.map(|(_, value)| value)),))
        })?;
        interface.func_wrap("get-all", |store, (): ()| {
            Ok((Ok::<_, Error>(Vec::from_iter(settings(store.data().own()))),))
        })?;
    }
    Ok(())
}

fn settings(guest: &Guest) -> impl Iterator<Item = (String, String)> {
    let prefix = format!("tool.{}.", guest.identity.tool);
    let all = guest.state.meta().settings.iter();
    all.filter_map(move |(key, value)| Some((key.strip_prefix(&prefix)?.into(), value.clone())))
}
