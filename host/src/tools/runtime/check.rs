//! What a component calls, beside what its manifest asks for.

use std::path::Path;

use wasmtime::component::Component;
use wasmtime::component::types::ComponentItem;

use super::exports;
use super::loader::Loader;
use crate::config::Paths;
use crate::tools::packages::package::Package;
use crate::tools::packages::share::{self, Arguments};
use crate::tools::permissions::capability::Cap;
use crate::tools::permissions::prompt;

/// Which rights each function of the interface needs: one of them is enough.
const NEEDS: [(&str, &str, &[Cap]); 24] = [
    ("session", "buffers", &[Cap::Follow]),
    ("session", "buffer", &[Cap::Follow]),
    ("session", "read", &[Cap::Follow]),
    ("session", "lines", &[Cap::Follow]),
    ("session", "find", &[Cap::Follow]),
    ("session", "selection-of", &[Cap::Follow]),
    ("session", "address", &[Cap::Follow]),
    ("session", "follow", &[Cap::Follow]),
    ("positions", "to-line-column", &[Cap::Follow]),
    ("positions", "from-line-column", &[Cap::Follow]),
    (
        "proposals",
        "propose",
        &[Cap::Propose, Cap::Put, Cap::Get, Cap::Open],
    ),
    ("desk", "notify", &[Cap::Notify]),
    ("process", "start", &[Cap::Run]),
    ("programs", "is-installed", &[Cap::Run]),
    ("repository", "watch", &[Cap::Run]),
    ("project", "buffer-settings", &[Cap::Follow]),
    ("project", "config-files", &[Cap::Run]),
    ("project", "require-trust", &[Cap::Run]),
    ("editor", "execute", &[Cap::Follow, Cap::Propose, Cap::Put]),
    ("editor", "set-buffer-setting", &[Cap::Propose]),
    ("editor", "acquire-lease", &[Cap::Propose]),
    ("editor", "hook-put", &[Cap::Propose]),
    ("terminal", "read", &[Cap::Follow]),
    ("terminal", "send", &[Cap::Type]),
];

/// Returns what a component is, and what in its manifest does not fit it, one line each.
///
/// # Errors
/// Why apex would not take it, in words.
pub fn check(cache_dir: &Path, component: &Path) -> Result<Vec<String>, String> {
    let (_, loaded) = Loader::load_file(cache_dir, component)?;
    let calls = calls(loaded.pre.component());
    let manifest = &loaded.manifest;
    let mut lines = prompt::list(manifest.title(), &manifest.wants);
    lines.extend(manifest.clamped.iter().cloned());
    if loaded.is_script() {
        return Ok(lines);
    }
    let is_follower = exports::find(&loaded.pre, "follower").is_some();
    lines.extend(compare(&manifest.wants_caps(), &calls, is_follower));
    Ok(lines)
}

/// Runs a command of `apexd share`, checking that each tool loads in this version of apex.
///
/// # Errors
/// A message that is safe to print on a terminal.
pub fn share(paths: &Paths, arguments: &Arguments) -> Result<(), String> {
    let check = |bytes: &[u8], package: &Package| {
        let (loader, manifest) = (Loader::new(&paths.cache_dir), package.manifest.clone());
        let loaded = loader.and_then(|loader| loader.load(bytes, &package.sha256, manifest));
        loaded.map(drop).map_err(|error| error.to_string())
    };
    share::execute(paths, arguments, &check)
}

/// Returns the functions of the interface that a component imports.
fn calls(component: &Component) -> Vec<(String, String)> {
    let engine = component.engine();
    let mut calls = Vec::new();
    for (name, item) in component.component_type().imports(engine) {
        let interface = name.strip_prefix("apex:tool/");
        let interface = interface.and_then(|name| name.split('@').next());
        if let (Some(interface), ComponentItem::ComponentInstance(instance)) = (interface, item.ty)
        {
            let functions = instance.exports(engine);
            calls.extend(functions.map(|(name, _)| (interface.to_owned(), name.to_owned())));
        }
    }
    calls
}

/// Returns which rights are missing, and which are asked for without need.
fn compare(wants: &[Cap], calls: &[(String, String)], is_follower: bool) -> Vec<String> {
    let mut lines = Vec::new();
    let mut used: Vec<Cap> = Vec::new();
    if is_follower {
        used.push(Cap::Follow);
    }
    for (interface, function, caps) in NEEDS {
        let is_called = |(of, name): &(String, String)| of == interface && name == function;
        if !calls.iter().any(is_called) {
            continue;
        }
        used.extend(caps);
        if !caps.iter().any(|cap| wants.contains(cap)) {
            let names: Vec<&str> = caps.iter().map(|cap| cap.name()).collect();
            lines.push(format!(
                "it calls {interface}.{function}, which requires the permission {}; add a [[want]]",
                names.join(" or ")
            ));
        }
    }
    let known = NEEDS.iter().flat_map(|(.., caps)| caps.iter());
    let known: Vec<Cap> = known.copied().collect();
    for want in wants {
        if known.contains(want) && !used.contains(want) {
            let name = want.name();
            lines.push(format!(
                "it requests {name} but calls nothing that needs it"
            ));
        }
    }
    lines.dedup();
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_and_needless_rights_are_named() {
        let calls = [
            ("proposals", "propose"),
            ("desk", "notify"),
            ("desk", "log"),
        ]
        .map(|(interface, name)| (interface.to_owned(), name.to_owned()));
        assert!(compare(&[Cap::Put, Cap::Notify, Cap::Follow], &calls, true).is_empty());
        let lines = compare(&[Cap::Run, Cap::ReadDir], &calls, false);
        assert_eq!(
            lines,
            [
                "it calls proposals.propose, which requires the permission shard.propose or \
                 file.put or file.get or file.open; add a [[want]]",
                "it calls desk.notify, which requires the permission notify; add a [[want]]",
                "it requests process.run but calls nothing that needs it",
            ]
        );
    }
}
