//! Compares a component's imports with the permissions in its manifest.

use std::path::Path;

use apex_daemon::config::Paths;
use wasmtime::component::Component;
use wasmtime::component::types::ComponentItem;

use super::loader::Loader;
use crate::packages::package::Package;
use crate::packages::share::{self, Arguments};
use crate::permissions::capability::Cap;
use crate::permissions::prompt;

/// Which rights each function of the interface needs: one of them is enough.
const NEEDS: [(&str, &str, &[Cap]); 49] = [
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
    ("project", "check-program", &[Cap::Run]),
    ("project", "require-trust", &[Cap::Run]),
    ("editor", "execute", &[Cap::Follow, Cap::Propose, Cap::Put]),
    ("editor", "set-buffer-setting", &[Cap::Propose]),
    ("editor", "acquire-lease", &[Cap::Propose]),
    ("editor", "hook-put", &[Cap::Propose]),
    ("terminal", "read", &[Cap::Follow]),
    ("terminal", "send", &[Cap::Type]),
    ("services", "call", &[Cap::Call]),
    ("comparisons", "show", &[Cap::Propose]),
    ("comparisons", "update", &[Cap::Propose]),
    ("history", "store", &[Cap::WriteHistory]),
    ("history", "store-contents", &[Cap::WriteHistory]),
    ("history", "mark", &[Cap::WriteHistory]),
    ("history", "versions", &[Cap::ReadHistory]),
    ("history", "read", &[Cap::ReadHistory]),
    ("history", "snapshot", &[Cap::WriteHistory]),
    ("history", "snapshots", &[Cap::ReadHistory]),
    ("history", "changes", &[Cap::ReadHistory]),
    ("history", "changed-texts", &[Cap::ReadHistory]),
    ("history", "revert", &[Cap::ReadHistory]),
    ("programs", "apex-command", &[Cap::Run]),
    ("consoles", "show", &[Cap::Propose]),
    ("questions", "ask", &[Cap::Notify]),
    ("status", "set-segment", &[Cap::Notify]),
    ("prompts", "authenticate", &[Cap::Authenticate]),
    ("streams", "connect", &[Cap::ConnectProgram]),
    ("terminal", "open", &[Cap::OpenTerminal]),
    ("terminal", "open", &[Cap::Run]),
    ("diagnostics", "read", &[Cap::Diagnostics]),
    ("diagnostics", "watch", &[Cap::Diagnostics]),
    ("machine", "variable", &[Cap::Variable]),
];

/// The capabilities that have no use besides their functions in [`NEEDS`].
const FULLY_LISTED: [Cap; 10] = [
    Cap::Notify,
    Cap::Run,
    Cap::Type,
    Cap::Call,
    Cap::ReadHistory,
    Cap::WriteHistory,
    Cap::Authenticate,
    Cap::ConnectProgram,
    Cap::OpenTerminal,
    Cap::Diagnostics,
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
    lines.extend(compare(&manifest.wants_caps(), &calls));
    Ok(lines)
}

/// Runs a command of `apexd share`, checking that each tool loads in this version of apex.
///
/// # Errors
/// A message that is safe to print on a terminal.
pub fn share(paths: &Paths, arguments: &Arguments) -> Result<(), String> {
    let check = |script: Option<&Path>, bytes: &[u8], package: &Package| {
        let loader = Loader::new(&paths.cache_dir).map_err(|error| error.to_string())?;
        let loaded = match script {
            Some(file) => loader.load_package(file, Some(bytes), package),
            None => loader
                .load(bytes, &package.sha256, package.manifest.clone())
                .map_err(|error| error.to_string()),
        };
        loaded.map(drop)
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

/// Returns what the imports say about the permissions. They prove that a function is not called,
/// but never that it is.
fn compare(wants: &[Cap], imports: &[(String, String)]) -> Vec<String> {
    let is_imported = |interface: &str, function: &str| {
        let mut imports = imports.iter();
        imports.any(|(of, name)| of == interface && name == function)
    };
    let mut lines = Vec::new();
    // A runtime such as Python's imports whole interfaces, whatever the tool does with them.
    let session = NEEDS
        .iter()
        .filter(|(interface, ..)| *interface == "session");
    let found: Vec<_> = session.map(|(of, name, _)| is_imported(of, name)).collect();
    if found.contains(&true) && found.contains(&false) {
        for (interface, function, caps) in NEEDS {
            if is_imported(interface, function) && !caps.iter().any(|cap| wants.contains(cap)) {
                let names: Vec<&str> = caps.iter().map(|cap| cap.name()).collect();
                lines.push(format!(
                    "it imports {interface}.{function}; a call needs the permission {}",
                    names.join(" or ")
                ));
            }
        }
    }
    for want in wants.iter().filter(|want| FULLY_LISTED.contains(want)) {
        let mut users = NEEDS.iter().filter(|(.., caps)| caps.contains(want));
        if !users.any(|(interface, function, _)| is_imported(interface, function)) {
            let name = want.name();
            lines.push(format!(
                "it requests {name} but calls nothing that needs it"
            ));
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    fn compare(wants: &[Cap], imports: &[(&str, &str)]) -> Vec<String> {
        let imports = imports.iter().map(|&(of, name)| (of.into(), name.into()));
        super::compare(wants, &imports.collect::<Vec<_>>())
    }

    #[test]
    fn a_function_that_is_not_imported_is_not_called() {
        let imports = [("session", "read"), ("desk", "notify")];
        assert_eq!(
            compare(&[Cap::Follow, Cap::Run], &imports),
            [
                "it imports desk.notify; a call needs the permission notify",
                "it requests process.run but calls nothing that needs it",
            ]
        );
    }

    #[test]
    fn nothing_is_claimed_without_evidence() {
        let everything = NEEDS.map(|(interface, function, _)| (interface, function));
        assert!(compare(&[], &everything).is_empty());
        assert!(compare(&[Cap::Run], &[("project", "check-program")]).is_empty());
        // These also govern events, the locations in pickers and WASI.
        assert!(compare(&[Cap::Follow, Cap::Get, Cap::Open, Cap::ReadDir], &[]).is_empty());
    }
}
