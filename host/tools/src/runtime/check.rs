//! `apex tool check`: finds what would go wrong once a tool is installed.

mod trial;

use std::path::Path;
use std::sync::Arc;

use apex_daemon::config::Paths;
use wasmtime::component::Component;
use wasmtime::component::types::ComponentItem;

use super::loader::{Loader, about_file};
use super::{ask, grammars};
use crate::limits;
use crate::log::visible;
use crate::packages::depot::{self, Depot};
use crate::packages::package::Package;
use crate::packages::share::{self, Arguments};
use crate::packages::watch;
use crate::permissions::calls::CALLS;
use crate::permissions::capability::Cap;

/// The capabilities that have no use besides their functions in [`CALLS`].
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
    let contents = watch::read(component).map_err(|why| about_file(component, &why))?;
    if let Ok(package) = Package::of(&contents)
        && package.is_only_data(&contents.bytes)
    {
        return Ok(package.manifest.list(package.manifest.title(), []));
    }

    let (_loader, loaded) = Loader::load_file(cache_dir, component)?;
    let loaded = Arc::new(loaded);
    let manifest = &loaded.manifest;
    let mut lines = manifest.list(manifest.title(), &manifest.wants);
    lines.extend(manifest.clamped.iter().cloned());
    if manifest.has_grammars() {
        let checked = ask::run_alone(ask::answer(&loaded, grammars::SAMPLE_SERVICE, ""))?;
        let invalid = |why: String| about_file(component, &visible(&why, limits::LOG_LINE_LEN_MAX));
        return checked.map(|_| lines).map_err(invalid);
    }
    if !loaded.is_script() {
        lines.extend(compare(
            &manifest.wants_caps(),
            &calls(loaded.pre.component()),
        ));
    }

    let name = component.file_stem().unwrap_or_default().to_string_lossy();
    lines.extend(trial::findings(&name, &loaded)?);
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

/// Installs what a granted package needs into a directory, and checks its grammars.
///
/// # Errors
/// A message that is safe to print on a terminal.
pub fn set_up(cache_dir: &Path, file: &Path, sha256: &str, directory: &Path) -> Result<(), String> {
    let check = |package: &Package, depot: &Depot| {
        let loader = Loader::new(cache_dir).map_err(|error| error.to_string())?;
        let loaded = Arc::new(loader.load_grammars(file, package, depot)?);
        ask::run_alone(ask::answer(&loaded, grammars::SAMPLE_SERVICE, ""))?.map(drop)
    };
    depot::set_up(file, sha256, directory, &check)
}

/// Returns the functions of the interface that a component imports.
fn calls(component: &Component) -> Vec<String> {
    let engine = component.engine();
    let mut calls = Vec::new();
    for (name, item) in component.component_type().imports(engine) {
        let interface = name.strip_prefix("apex:tool/");
        let interface = interface.and_then(|name| name.split('@').next());
        if let (Some(interface), ComponentItem::ComponentInstance(instance)) = (interface, item.ty)
        {
            let functions = instance.exports(engine);
            calls.extend(functions.map(|(name, _)| format!("{interface}.{name}")));
        }
    }
    calls
}

/// Returns what the imports say about the permissions. They prove that a function is not called,
/// but never that it is.
fn compare(wants: &[Cap], imports: &[String]) -> Vec<String> {
    let is_imported = |function: &str| imports.iter().any(|name| name == function);
    let imported = || CALLS.iter().filter(|(function, _)| is_imported(function));
    let mut lines = Vec::new();

    // A runtime such as Python's imports whole interfaces, whatever the tool does with them.
    let mut of_session = CALLS
        .iter()
        .filter(|(function, _)| function.starts_with("session."));
    let is_selective = of_session
        .clone()
        .any(|(function, _)| is_imported(function))
        && !of_session.all(|(function, _)| is_imported(function));
    if is_selective {
        for (function, needs) in imported() {
            for caps in needs
                .iter()
                .filter(|caps| !caps.iter().any(|cap| wants.contains(cap)))
            {
                let names = Vec::from_iter(caps.iter().map(|cap| cap.name())).join(" or ");
                lines.push(format!(
                    "it imports {function}; a call needs the permission {names}"
                ));
            }
        }
    }

    for want in wants.iter().filter(|want| FULLY_LISTED.contains(want)) {
        if !imported().any(|(_, needs)| needs.concat().contains(want)) {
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

    fn compare(wants: &[Cap], imports: &[&str]) -> Vec<String> {
        super::compare(
            wants,
            &Vec::from_iter(imports.iter().map(|&name| name.into())),
        )
    }

    #[test]
    fn a_function_that_is_not_imported_is_not_called() {
        let imports = ["session.read", "desk.notify"];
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
        let everything = Vec::from_iter(CALLS.iter().map(|(function, _)| *function));
        assert!(compare(&[], &everything).is_empty());
        assert!(compare(&[Cap::Run], &["project.check-program"]).is_empty());
        // These also govern events, the locations in pickers and WASI.
        assert!(compare(&[Cap::Follow, Cap::Get, Cap::Open, Cap::ReadDir], &[]).is_empty());
    }
}
