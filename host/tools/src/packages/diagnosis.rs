//! Explains why apex cannot use a WebAssembly file, as far as its outline shows that.

use wasmparser::{BinaryReader, ImportSectionReader};

use super::sections::{self, COMPONENT_EXPORTS, COMPONENT_IMPORTS, MODULE_IMPORTS};
use crate::interface::NEWEST;
use crate::log::visible;

const MODULE_HEADER: &[u8] = b"\0asm\x01\0\0\0";
const WASI_MODULES: [&str; 2] = ["wasi_snapshot_preview1", "wasi_unstable"];
const NAME_LEN_MAX: usize = 100;

pub(crate) const NOT_WASM: &str =
    "not a WebAssembly component or module; build or download it again";
pub(crate) const CORE_MODULE: &str = "it is a core WebAssembly module, not a component; build it \
    for wasm32-wasip2, or wrap it with `wasm-tools component new`";

/// Finds the faults that no manifest can fix. Files that are not WebAssembly pass.
pub(crate) fn check(file: &[u8]) -> Result<(), String> {
    if file.starts_with(MODULE_HEADER) {
        check_module(file)
    } else if file.starts_with(b"\0asm") {
        check_component(file)
    } else {
        Ok(())
    }
}

fn check_module(file: &[u8]) -> Result<(), String> {
    let foreign = foreign_import(file);
    let is_for_apex = sections::mentions(file, MODULE_IMPORTS, b"apex:tool/");
    match foreign {
        Some(name) if !is_for_apex => Err(format!(
            "it is made for another host: it imports {name}, which is not a part of WASI; use a \
             build of it as a WASI command-line program"
        )),
        None if sections::exports_start(file) => Ok(()),
        None => Err(
            "it is a core WebAssembly module, not a component, and has no `_start`, so it \
             is probably a library; build it for wasm32-wasip2, as a program or a tool"
                .into(),
        ),
        Some(_) => Err(CORE_MODULE.into()),
    }
}

fn foreign_import(module: &[u8]) -> Option<String> {
    let section = sections::of(module).find(|section| section.id == MODULE_IMPORTS)?;
    let reader = ImportSectionReader::new(BinaryReader::new(section.body, 0)).ok()?;
    let mut imports = reader.into_imports().map_while(Result::ok);
    let import = imports.find(|import| !WASI_MODULES.contains(&import.module))?;
    Some(visible(
        &format!("{}.{}", import.module, import.name),
        NAME_LEN_MAX,
    ))
}

fn check_component(file: &[u8]) -> Result<(), String> {
    let exports = |name: &str| sections::mentions(file, COMPONENT_EXPORTS, name.as_bytes());
    if exports("apex:tool/lifecycle@") && imports_wasi_0_3(file) {
        return Err(
            "it is a tool that imports WASI 0.3, which only filters can use; build it with the \
             interfaces of WASI 0.2, for wasm32-wasip2"
                .into(),
        );
    }
    if exports("apex:tool/") || sections::exports_run(file) {
        return Ok(());
    }

    if exports("wasi:cli/run@") {
        return Err(
            "it needs a draft of WASI, or a version after 0.3; build it for WASI 0.2 or 0.3, with \
             current bindings"
                .into(),
        );
    }
    if exports("wasi:http/") {
        return Err("it is an HTTP server, not a tool or a program; use `wasmtime serve`".into());
    }
    Ok(())
}

fn imports_wasi_0_3(component: &[u8]) -> bool {
    let imports = sections::of(component).filter(|section| section.id == COMPONENT_IMPORTS);
    imports.map(|section| section.body).any(|body| {
        memchr::memmem::find_iter(body, "wasi:").any(|start| {
            let version = body[start..].split(|byte| *byte == b'@').nth(1);
            version.is_some_and(|version| version.starts_with(b"0.3."))
        })
    })
}

/// Fails for a component that was built for a later release.
pub(crate) fn check_interface(file: &[u8]) -> Result<(), String> {
    let (own_major, own_minor) = NEWEST;
    match sections::interface_version(file) {
        Some((major, minor)) if (major, minor) > NEWEST => Err(format!(
            "it needs the newer interface apex:tool@{major}.{minor}, and this apex has \
             {own_major}.{own_minor}; upgrade apex"
        )),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sized(bytes: &[u8]) -> Vec<u8> {
        [&[u8::try_from(bytes.len()).unwrap()], bytes].concat()
    }

    fn module(from: &str, export: &str) -> Vec<u8> {
        let imports = [b"\x01", &*sized(from.as_bytes()), b"\x01f\0\0"].concat();
        let exports = [b"\x01", &*sized(export.as_bytes()), b"\0\0"].concat();
        [
            MODULE_HEADER,
            b"\x02",
            &sized(&imports),
            b"\x07",
            &sized(&exports),
        ]
        .concat()
    }

    fn component(export: &str) -> Vec<u8> {
        [b"\0asm\x0d\0\x01\0\x0b", &*sized(export.as_bytes())].concat()
    }

    fn tool_importing(name: &str) -> Vec<u8> {
        let exports = component("apex:tool/lifecycle@1.5.0");
        [&*exports, b"\x0a", &sized(name.as_bytes())].concat()
    }

    #[test]
    fn each_kind_of_unusable_file_has_its_own_reason() {
        for (file, words) in [
            (module("dprint", "format"), "imports dprint.f"),
            (module("env", "_start"), "imports env.f"),
            (
                module("wasi_snapshot_preview1", "_initialize"),
                "no `_start`",
            ),
            (module("apex:tool/desk@1.4.0", "run"), "component new"),
            (component("wasi:cli/run@0.4.0"), "after 0.3"),
            (component("wasi:cli/run@0.3.0-rc-2026-03-15"), "a draft"),
            (tool_importing("wasi:cli/stdout@0.3.0"), "only filters"),
            (component("wasi:http/incoming-handler@0.2.0"), "HTTP server"),
        ] {
            let why = check(&sections::outline(&file)).unwrap_err();
            assert!(why.contains(words), "{why}");
        }
        assert_eq!(check(&component("wasi:cli/run@0.3.0")), Ok(()));
        assert_eq!(
            check(&tool_importing("wasi:io/poll@0.2.3 a:b/c@0.3.0")),
            Ok(())
        );
        for name in WASI_MODULES {
            assert_eq!(check(&module(name, "_start")), Ok(()));
        }
    }
}
