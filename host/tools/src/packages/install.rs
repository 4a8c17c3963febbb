//! Installed tools: copies in the user's plugin directory, pinned by hash in `plugins.lock`.
//!
//! Installing grants nothing. Permissions are granted as for any other tool.

pub(crate) mod previous;

use std::fs;
use std::io;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::filters::is_filter;
use super::manifest::Manifest;
use super::package::Package;
use super::packing::{self, is_manifest};
use super::script::{self, is_script};
use super::watch::{self, Contents};

/// The lock file, in the plugin directory.
const LOCK: &str = "plugins.lock";

/// The tools that were installed into a directory.
#[derive(Debug)]
pub(crate) struct Installed {
    dir: PathBuf,
    lock: Lock,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Lock {
    #[serde(default, rename = "tool", skip_serializing_if = "Vec::is_empty")]
    tools: Vec<Pin>,
}

/// One installed tool.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pin {
    /// The component's file name without its extension.
    pub name: String,
    /// The id in its manifest; none for a filter without one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The version in its manifest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// The hash of the component, in hex. It is empty for a link, whose target changes.
    pub sha256: String,
    /// The file or address that it was copied from, or the file that the link leads to.
    pub from: PathBuf,
}

impl Pin {
    /// Returns the address of a downloaded tool.
    pub(crate) fn address(&self) -> Option<&str> {
        self.from.to_str().filter(|_| self.from.is_relative())
    }
}

/// Why a tool was not installed or removed.
#[derive(Debug, thiserror::Error)]
pub enum InstallError {
    /// A component, manifest or lock file is missing or invalid.
    #[error("{}: {why}", path.display())]
    NoTool {
        /// The component or lock file.
        path: PathBuf,
        /// The problem.
        why: String,
    },
    /// No tool of this name was installed.
    #[error(
        "{name} was not installed by `apex tool install`; if you copied it into {}, delete it \
         there",
        dir.display()
    )]
    Unknown {
        /// The name.
        name: String,
        /// Where it would be.
        dir: PathBuf,
    },
    /// A file cannot be written or removed.
    #[error("{}: {source}", path.display())]
    Io {
        /// The file.
        path: PathBuf,
        /// Why.
        source: io::Error,
    },
}

impl InstallError {
    fn invalid(path: &Path, why: impl Into<String>) -> Self {
        let (path, why) = (path.to_owned(), why.into());
        Self::NoTool { path, why }
    }

    fn io(path: &Path) -> impl FnOnce(io::Error) -> Self {
        let path = path.to_owned();
        |source| Self::Io { path, source }
    }
}

impl Installed {
    /// Returns what was installed into a directory, which need not exist.
    ///
    /// # Errors
    /// Its lock cannot be read.
    pub(crate) fn read(dir: &Path) -> Result<Self, InstallError> {
        let path = dir.join(LOCK);
        let tools = match path.try_exists() {
            Ok(false) => Vec::new(),
            _ => pins_in(&path)?,
        };
        let (dir, lock) = (dir.to_owned(), Lock { tools });
        Ok(Self { dir, lock })
    }

    /// Makes other downloads into the directory wait until the returned file is closed.
    pub(crate) fn lock_directory(dir: &Path) -> Result<fs::File, InstallError> {
        apex_sys::private::create_dir(dir)
            .and_then(|()| fs::File::open(dir))
            .and_then(|file| file.lock().map(|()| file))
            .map_err(InstallError::io(dir))
    }

    pub(crate) fn pins(&self) -> &[Pin] {
        &self.lock.tools
    }

    pub(crate) fn path_of(&self, name: &str) -> PathBuf {
        let pin = self.pins().iter().find(|pin| pin.name == name);
        let is_script = match pin {
            Some(pin) if pin.sha256.is_empty() && is_manifest(&pin.from) => {
                return self.path_as(name, false).with_extension(packing::EXTENSION);
            }
            Some(pin) if pin.address().is_none() => is_script(&pin.from),
            // An address need not tell.
            _ => !self.path_as(name, false).exists() && self.path_as(name, true).exists(),
        };
        self.path_as(name, is_script)
    }

    pub(crate) fn path_as(&self, name: &str, is_script: bool) -> PathBuf {
        let extension = if is_script { script::EXTENSION } else { "wasm" };
        self.dir.join(format!("{name}.{extension}"))
    }

    /// Copies a script, or a component with its manifest, into the directory, in place of the tool
    /// of the same name. `from` is the file, or a folder with one such file in it.
    ///
    /// # Errors
    /// [`InstallError`]; the tool that was there stays.
    pub(crate) fn copy(&mut self, from: &Path) -> Result<(Pin, Option<Package>), InstallError> {
        let from = component_in(from)?;
        let invalid = |why: String| InstallError::invalid(&from, why);
        let name = from.file_stem().and_then(|name| name.to_str());
        let name = name.ok_or_else(|| invalid("its name is not UTF-8".into()))?;
        if from.parent() == Some(&self.dir) {
            return Err(invalid("it is already in the plugin directory".into()));
        }
        let contents = watch::read(&from).map_err(invalid)?;
        let package = if is_filter(&contents.bytes) {
            Package::of_filter(&from, &contents)
        } else {
            Package::of(&contents).map(Some)
        };
        let package = package.map_err(invalid)?;
        let manifest = package.as_ref().map(|package| &package.manifest);
        if !is_script(&from) && !contents.bytes.starts_with(b"\0asm") {
            return Err(invalid("not a WebAssembly file".into()));
        }
        let pin = Pin {
            name: name.to_owned(),
            id: manifest.map(|manifest| manifest.id.clone()),
            version: manifest.map(|manifest| manifest.version.clone()),
            sha256: contents.sha256,
            from: from.clone(),
        };
        let is_packed = manifest.is_some_and(|manifest| !manifest.data.is_empty());
        let has_file = !is_script(&from) && !is_packed && from.with_extension("toml").exists();
        let beside = contents.manifest.ok().filter(|_| has_file);
        self.store(pin.clone(), &contents.bytes, beside.as_deref())?;
        Ok((pin, package))
    }

    /// Installs a component with its separate manifest, and keeps the version that it replaces.
    pub(crate) fn store(
        &mut self,
        pin: Pin,
        bytes: &[u8],
        manifest: Option<&str>,
    ) -> Result<(), InstallError> {
        self.keep_previous(&pin)?;
        self.replace(pin, bytes, manifest)
    }

    /// An old manifest is removed, because it would hide an embedded one.
    fn replace(
        &mut self,
        pin: Pin,
        bytes: &[u8],
        manifest: Option<&str>,
    ) -> Result<(), InstallError> {
        let component = self.path_as(&pin.name, script::is_source(bytes));
        let old = self.pins().iter().find(|old| old.name == pin.name);
        let old = old.map(|old| self.path_of(&old.name));
        for replaced in old
            .iter()
            .chain([&component, &component.with_extension("toml")])
        {
            self.check_replaceable(replaced)?;
        }
        // The manifest comes first, so that the new component never has the old one.
        if let Some(text) = manifest {
            write(&component.with_extension("toml"), text.as_bytes())?;
        }
        write(&component, bytes)?;
        if manifest.is_none() && !is_script(&component) {
            remove_file(component.with_extension("toml"))?;
        }
        if let Some(other_kind) = old.filter(|old| *old != component && !is_manifest(old)) {
            remove_files(&other_kind)?;
        }
        self.pin(pin)
    }

    /// Refuses a script or a package that was written or edited in the directory, which may have no
    /// other copy.
    fn check_replaceable(&self, path: &Path) -> Result<(), InstallError> {
        // apex itself installs a manifest with data only inside a component.
        if !path.is_symlink() && packing::is_package(path) {
            let why = "this package was written here; move or delete it yourself first";
            return Err(InstallError::invalid(path, why));
        }

        let is_copy = |file: Contents| self.pins().iter().any(|pin| pin.sha256 == file.sha256);
        let is_source = is_script(path) && path.exists() && !path.is_symlink();
        if is_source && !watch::read(path).is_ok_and(is_copy) {
            let why = "this script was written or edited here; move or delete it yourself first";
            return Err(InstallError::invalid(path, why));
        }
        Ok(())
    }

    fn pin(&mut self, pin: Pin) -> Result<(), InstallError> {
        self.lock.tools.retain(|tool| tool.name != pin.name);
        self.lock.tools.push(pin);
        self.lock.tools.sort_by(|a, b| a.name.cmp(&b.name));
        self.write_lock()
    }

    /// Links a tool under development into the directory, in place of an installed one. Returns the
    /// path of the link to the component.
    ///
    /// # Errors
    /// The tool does not exist, or a file that was not installed has its name.
    pub(crate) fn link(&mut self, component: &Path) -> Result<PathBuf, InstallError> {
        let invalid = |why: &str| InstallError::invalid(component, why);
        let name = component
            .file_name()
            .filter(|_| {
                is_component(component)
                    || is_script(component)
                    || watch::is_lone_manifest(component)
            })
            .ok_or_else(|| {
                invalid("the file name must end in .wasm or .js, or be a package's manifest")
            })?;
        if !component.is_file() {
            return Err(invalid("there is no such file; build it first"));
        }
        let manifest = component.with_extension("toml");
        let text = watch::read(component).and_then(|contents| contents.manifest);
        if text.is_err() && !manifest.is_file() && !is_script(component) {
            let why = format!("there is no manifest {} beside it", manifest.display());
            return Err(invalid(&why));
        }
        let link = self.dir.join(name);
        let name = component.file_stem().unwrap_or_default().to_string_lossy();
        if self.lock.tools.iter().any(|tool| tool.name == name) {
            for file in files_of(&self.path_of(&name)) {
                self.check_replaceable(&file)?;
            }
            remove_files(&self.path_of(&name))?;
            self.drop_previous(&name)?;
        }
        for end in extensions(component) {
            let path = link.with_extension(end);
            fs::create_dir_all(&self.dir)
                .and_then(|()| symlink(component.with_extension(end), &path))
                .map_err(InstallError::io(&path))?;
        }
        let manifest = text.ok().and_then(|text| Manifest::parse(&text).ok());
        self.pin(Pin {
            name: name.into_owned(),
            id: manifest.map(|manifest| manifest.id),
            version: None,
            sha256: String::new(),
            from: component.to_owned(),
        })?;
        Ok(link)
    }

    /// Removes an installed tool, and returns its pin and its path.
    ///
    /// # Errors
    /// [`InstallError`].
    pub(crate) fn remove(&mut self, name: &str) -> Result<(Pin, PathBuf), InstallError> {
        let found = self.lock.tools.iter().position(|tool| tool.name == name);
        let Some(index) = found else {
            let (name, dir) = (name.to_owned(), self.dir.clone());
            return Err(InstallError::Unknown { name, dir });
        };
        let component = self.path_of(name);
        for file in files_of(&component) {
            self.check_replaceable(&file)?;
        }
        remove_files(&component)?;
        let pin = self.lock.tools.remove(index);
        self.write_lock()?;
        self.drop_previous(name)?;
        Ok((pin, component))
    }

    fn write_lock(&self) -> Result<(), InstallError> {
        let path = self.dir.join(LOCK);
        let text = toml::to_string(&self.lock);
        let text = text.map_err(|error| InstallError::invalid(&path, error.to_string()))?;
        let head = "# What `apex tool install` put here. Written by apex.\n\n";
        write(&path, format!("{head}{text}").as_bytes())
    }
}

/// Reads a lock file.
pub(crate) fn pins_in(path: &Path) -> Result<Vec<Pin>, InstallError> {
    let unreadable = |why: String| InstallError::invalid(path, why);
    let invalid = |why: &str| unreadable(format!("invalid lock file: {why}; fix or remove it"));
    let text = fs::read_to_string(path).map_err(|error| unreadable(error.to_string()))?;
    let lock: Lock = toml::from_str(&text).map_err(|error| invalid(error.message()))?;
    if let Some(Pin { name, .. }) = lock
        .tools
        .iter()
        .find(|pin| pin.name.contains('/') || pin.name.trim_matches('.').is_empty())
    {
        let why = format!("the name {name:?} leaves the plugin directory");
        return Err(invalid(&why));
    }
    Ok(lock.tools)
}

/// Returns a path itself. For a directory `NAME`, returns its only package with data, or else its
/// only component, or else `NAME.js`.
pub(crate) fn component_in(place: &Path) -> Result<PathBuf, InstallError> {
    let with_component = |manifest: &Path| match manifest.with_extension("wasm") {
        component if component.exists() => component,
        _ => manifest.to_owned(),
    };
    if !place.is_dir() {
        return Ok(if is_manifest(place) {
            with_component(place)
        } else {
            place.to_owned()
        });
    }
    let invalid = |why: &str| InstallError::invalid(place, why);
    let files = fs::read_dir(place).map_err(InstallError::io(place))?;
    let paths = Vec::from_iter(files.filter_map(|file| Some(file.ok()?.path())));
    if let [manifest] = Vec::from_iter(paths.iter().filter(|it| packing::is_package(it)))[..] {
        return Ok(with_component(manifest));
    }

    let mut found = paths.into_iter().filter(|path| is_component(path));
    let name = place.file_name().unwrap_or_default();
    let script = place.join(name).with_added_extension(script::EXTENSION);
    match (found.next(), found.next()) {
        (Some(path), None) => Ok(path),
        (None, _) if script.is_file() => Ok(script),
        (None, _) => Err(invalid("it has no component NAME.wasm; build it first")),
        (Some(_), Some(_)) => Err(invalid(
            "it has several components; specify which one to install",
        )),
    }
}

fn is_component(path: &Path) -> bool {
    path.extension().is_some_and(|ending| ending == "wasm")
}

/// Returns the extensions of a tool's files, the manifest first.
fn extensions(tool: &Path) -> &'static [&'static str] {
    if is_script(tool) {
        &[script::EXTENSION]
    } else if is_manifest(tool) {
        &[packing::EXTENSION]
    } else {
        &["toml", "wasm"]
    }
}

/// Removes the files of a tool, if they are there.
fn remove_files(tool: &Path) -> Result<(), InstallError> {
    files_of(tool).into_iter().try_for_each(remove_file)
}

fn files_of(tool: &Path) -> Vec<PathBuf> {
    Vec::from_iter(extensions(tool).iter().map(|end| tool.with_extension(end)))
}

fn remove_file(path: PathBuf) -> Result<(), InstallError> {
    match fs::remove_file(&path) {
        Err(source) if source.kind() != io::ErrorKind::NotFound => {
            Err(InstallError::Io { path, source })
        }
        _ => Ok(()),
    }
}

fn write(path: &Path, bytes: &[u8]) -> Result<(), InstallError> {
    apex_sys::private::replace(path, &[bytes]).map_err(InstallError::io(path))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::permissions::testing::MANIFEST;
    use crate::testing::TempDir;

    #[test]
    fn a_script_replaces_an_installed_component_but_nothing_replaces_an_edited_script() {
        let home = TempDir::new();
        let (from, dir) = (home.path().join("x"), home.path().join("plugins"));
        fs::create_dir(&from).unwrap();
        let names = || {
            let names = fs::read_dir(&dir)
                .unwrap()
                .map(|it| it.unwrap().file_name());
            let mut names: Vec<_> = names
                .filter(|name| name != LOCK && name != previous::DIRECTORY)
                .collect();
            names.sort();
            names
        };
        let mut installed = Installed::read(&dir).unwrap();
        fs::write(from.join("x.js"), "// apex-tool\n// summary = ''").unwrap();
        assert_eq!(installed.copy(&from).unwrap().0.id.unwrap(), "local.x");
        fs::write(from.join("x.wasm"), b"\0asm").unwrap();
        fs::write(from.join("x.toml"), MANIFEST).unwrap();
        installed.copy(&from).unwrap();
        assert_eq!(names(), ["x.toml", "x.wasm"]);
        installed.copy(&from.join("x.js")).unwrap();
        assert_eq!(names(), ["x.js"]);
        assert!(installed.link(&from.join("x.js")).unwrap().is_symlink());
        installed.remove("x").unwrap();
        assert!(names().is_empty() && from.join("x.js").exists());
        installed.copy(&from.join("x.js")).unwrap();
        fs::write(dir.join("x.js"), "mine").unwrap();
        assert!(installed.remove("x").is_err());
        assert!(installed.copy(&from.join("x.js")).is_err());
        assert!(installed.link(&from.join("x.js")).is_err());
        assert_eq!(fs::read(dir.join("x.js")).unwrap(), b"mine");
    }

    #[test]
    fn a_tool_is_copied_pinned_replaced_and_removed() {
        let home = TempDir::new();
        let (from, dir) = (home.path().join("made"), home.path().join("plugins"));
        fs::create_dir(&from).unwrap();
        let install = || Installed::read(&dir).unwrap().copy(&from);
        let why = |error: InstallError| error.to_string();
        assert!(why(install().unwrap_err()).ends_with("build it first"));
        fs::write(from.join("x.wasm"), b"\0asm 1").unwrap();
        assert!(why(install().unwrap_err()).contains("it has no manifest"));
        fs::write(from.join("x.toml"), "id = 7").unwrap();
        assert!(why(install().unwrap_err()).contains("invalid manifest: "));
        assert!(!dir.exists(), "nothing is copied of what is no tool");
        fs::write(from.join("x.toml"), MANIFEST).unwrap();
        let (first, package) = install().unwrap();
        assert_eq!(package.unwrap().manifest.id, "a.b");
        fs::write(from.join("x.wasm"), b"\0asm 2").unwrap();
        let (second, _) = install().unwrap();
        assert_ne!(first.sha256, second.sha256);
        assert_eq!(fs::read(dir.join("x.wasm")).unwrap(), b"\0asm 2");
        let mut installed = Installed::read(&dir).unwrap();
        assert_eq!(installed.lock.tools, [second]);
        installed.remove("x").unwrap();
        assert!(!dir.join("x.wasm").exists() && !dir.join("x.toml").exists());
        let again = Installed::read(&dir).unwrap().remove("x").unwrap_err();
        assert!(why(again).starts_with("x was not installed by"));
        install().unwrap();
        let mut installed = Installed::read(&dir).unwrap();
        let link = installed.link(&from.join("x.wasm")).unwrap();
        assert!(link.is_symlink(), "in place of the copy");
        assert_eq!(fs::read(&link).unwrap(), b"\0asm 2");
        let manifest = fs::read_to_string(link.with_extension("toml"));
        assert_eq!(manifest.unwrap(), MANIFEST);
        assert_eq!(installed.remove("x").unwrap().0.from, from.join("x.wasm"));
        assert!(!link.exists() && from.join("x.wasm").exists());
        fs::write(&link, b"put there by hand").unwrap();
        assert!(installed.link(&from.join("x.wasm")).is_err());
        fs::remove_file(&link).unwrap();
        assert!(installed.link(&from.join("x.toml")).is_err() && installed.link(&from).is_err());
        fs::write(from.join("y.wasm"), b"text").unwrap();
        let alone = installed.link(&from.join("y.wasm")).unwrap_err();
        assert!(why(alone).contains("no manifest"));
        assert!(why(install().unwrap_err()).contains("several components"));
        let text = Installed::read(&dir).unwrap().copy(&from.join("y.wasm"));
        assert!(why(text.unwrap_err()).contains("y.wasm: "));
    }
}
