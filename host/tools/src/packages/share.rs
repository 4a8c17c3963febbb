//! Packs, publishes, finds and downloads tools for `apex tool`, in a process of its own.
//!
//! Nothing is written until a download is complete, verified and loadable, so a failure leaves the
//! installed version alone. The daemon notices the new file like any other.

mod catalogue;
mod contents;
mod index;
mod packed;
mod progress;
mod search;

use std::collections::BTreeMap;
use std::fs::Permissions;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use apex_daemon::config::Paths;
use apex_oci::{Source, Transfer};
use apex_replica::protocol::catalogue::ListedTool;
use apex_sys::file::read_bounded;

use self::catalogue::{Catalogues, Offer, check_name};
use self::index::IndexEntry;
use self::packed::{LoadCheck, Packed};
use self::progress::Progress;
use super::install::{Installed, Pin, component_in, pins_in};
use super::manifest::Manifest;
use super::package::Package;
use super::request::Request;
use super::{packing, script, watch};
use crate::log::visible;
use crate::permissions::capability::Permission;
use crate::permissions::grants::Grants;
use crate::permissions::prompt::plain;
use crate::{hash, limits};

/// Each failure is only printed, so none needs a type of its own.
type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;

struct Context<'a> {
    paths: &'a Paths,
    check: LoadCheck<'a>,
}

/// The arguments of `apexd share`, which `apex tool` documents.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    Pack {
        place: PathBuf,
        out: Option<PathBuf>,
    },
    Publish {
        address: String,
        place: PathBuf,
    },
    Install {
        address: String,
        #[arg(long)]
        name: Option<String>,
        #[arg(long)]
        sha256: Option<String>,
    },
    Update {
        names: Vec<String>,
    },
    Sync {
        lock: Option<PathBuf>,
    },
    Languages,
    Themes,
    Search {
        words: Vec<String>,
        #[arg(long)]
        file: Vec<PathBuf>,
        #[arg(long)]
        json: bool,
    },
    Get {
        name: String,
    },
    Index {
        directory: PathBuf,
    },
}

/// Runs a command, printing its results as they happen.
/// An error message is safe to print on a terminal.
pub(crate) fn execute(
    paths: &Paths,
    arguments: &Arguments,
    check: LoadCheck<'_>,
) -> std::result::Result<(), String> {
    let cx = &Context { paths, check };
    let (verb, result) = match &arguments.command {
        Command::Pack { place, out } => ("pack the tool", pack(cx, place, out.as_deref())),
        Command::Publish { address, place } => ("publish the tool", publish(cx, address, place)),
        Command::Install {
            address,
            name,
            sha256,
        } => {
            let result = install(cx, address, name.as_deref(), sha256.as_deref());
            ("install the tool", result)
        }
        Command::Update { names } => ("update", update(cx, names)),
        Command::Sync { lock } => ("sync", sync(cx, lock.as_deref())),
        Command::Search { words, file, json } => ("search", search(paths, file, words, *json)),
        Command::Get { name } => ("install the tool", get(cx, name)),
        Command::Index { directory } => ("write the index", write_index(cx, directory)),
        Command::Languages => ("list the languages", contents::languages(paths)),
        Command::Themes => ("list the themes", contents::themes(paths)),
    };
    result.map_err(|error| printable(&format!("apex: cannot {verb}: {error}")))
}

fn pack(cx: &Context<'_>, place: &Path, out: Option<&Path>) -> Result {
    let file = component_in(place)?;
    let Packed { bytes, package } = Packed::pack(&file, cx.check)?;
    let ending = if script::is_script(&file) {
        script::EXTENSION
    } else {
        "wasm"
    };
    let out = std::path::absolute(out.unwrap_or(&file.with_extension(ending)))?;
    if out.extension().is_none_or(|extension| extension != ending) {
        return Err(format!("{} must end in .{ending}", out.display()).into());
    }
    let permissions = file.metadata()?.permissions();
    // A script is its own source, which may be a link or open in an editor.
    if !std::fs::read(&out).is_ok_and(|old| old == bytes) {
        write(&out, &bytes, permissions)?;
    }
    say(&format!(
        "packed {}, sha256 {}",
        out.display(),
        package.sha256
    ))
}

fn write(path: &Path, bytes: &[u8], permissions: Permissions) -> Result {
    apex_sys::private::replace(path, &[bytes])
        .and_then(|()| std::fs::set_permissions(path, permissions))
        .map_err(|error| format!("{}: {error}", path.display()).into())
}

fn write_index(cx: &Context<'_>, directory: &Path) -> Result {
    let mut files = BTreeMap::new();
    directory
        .read_dir()
        .map_err(|error| format!("{}: {error}", directory.display()))?;
    for path in watch::tool_files(&[directory.to_owned()]) {
        let name = path
            .file_stem()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned();
        if let Some(other) = files.insert(name, path) {
            return Err(
                format!("two tools have the name of {}; remove one", other.display()).into(),
            );
        }
    }
    let first = files
        .values()
        .next()
        .ok_or("the directory has no NAME.js or NAME.wasm")?;
    // Anyone who may read the tools may read their index.
    let permissions = first.metadata()?.permissions();
    let entries = files.iter().map(|(name, path)| {
        index_entry(cx, name, path).map_err(|why| format!("{}: {why}", path.display()).into())
    });
    let text = index::encode(entries.collect::<Result<_>>()?)?;
    if text.len() as u64 > index::LEN_MAX {
        return Err(format!(
            "it would exceed {} MiB; split the catalogue",
            index::LEN_MAX >> 20
        )
        .into());
    }
    let out = std::path::absolute(directory.join(index::FILE))?;
    write(&out, text.as_bytes(), permissions)?;
    say(&format!(
        "wrote {}: {}",
        out.display(),
        Vec::from_iter(files.into_keys()).join(", ")
    ))
}

fn index_entry(cx: &Context<'_>, name: &str, path: &Path) -> Result<IndexEntry> {
    check_name(name).map_err(|rule| format!("a name has {rule}"))?;
    if packing::is_manifest(path) {
        return Err("a catalogue has only packed tools; run `apex tool pack` on it".into());
    }
    let bytes = read_bounded(path, limits::COMPONENT_LEN_MAX)?;
    let package = Packed::verify(name, bytes, None, cx.check)?.package;
    Ok(IndexEntry {
        name: name.into(),
        file: path
            .file_name()
            .unwrap_or_default()
            .to_string_lossy()
            .into(),
        sha256: package.sha256,
        manifest: package.manifest_text,
    })
}

fn search(paths: &Paths, files: &[PathBuf], words: &[String], is_json: bool) -> Result {
    let listing = search::search(paths, files, &words.join(" "))?;
    let text = if is_json {
        serde_json::to_string(&listing)?
    } else {
        complain(&listing.problems)?;
        let describe = |it: &ListedTool| {
            format!(
                "{} ({})\n  {}",
                it.name,
                it.label(),
                it.details().join("\n  ")
            )
        };
        Vec::from_iter(listing.tools.iter().map(describe)).join("\n\n")
    };

    if !text.is_empty()
        && let Err(error) = writeln!(io::stdout(), "{text}")
        && error.kind() != io::ErrorKind::BrokenPipe
    {
        return Err(error.into());
    }
    // The JSON has a field for the problems.
    if !is_json && !listing.problems.is_empty() {
        return Err("the list is incomplete; correct the problems above".into());
    }
    if text.is_empty() {
        return Err("no tool matches; `apex tool search` alone lists all".into());
    }
    Ok(())
}

fn get(cx: &Context<'_>, name: &str) -> Result {
    let catalogues = Catalogues::read(cx.paths);
    let Some(offer) = catalogues.offers.get(name) else {
        complain(&catalogues.problems)?;
        return Err(
            format!("{name} is not a file and is in no catalogue; see `apex tool search`").into(),
        );
    };
    accept(cx, name, offer)
}

/// Installs a tool if it is exactly what its catalogue has described.
fn accept(cx: &Context<'_>, name: &str, offer: &Offer) -> Result {
    let (bytes, from) = if offer.source.starts_with('/') {
        let file = Path::new(&offer.source);
        let bytes = match packing::is_manifest(file) {
            true => watch::read(file).map(|contents| contents.bytes.to_vec()),
            false => read_bounded(file, limits::COMPONENT_LEN_MAX).map_err(|it| it.to_string()),
        };
        (
            bytes.map_err(|error| format!("{}: {error}", offer.source))?,
            offer.source.clone(),
        )
    } else {
        download(name, &offer.source.parse()?)?
    };
    if hash::sha256(&bytes) != offer.package.sha256 {
        let advice = "if its owner has changed it, they must run `apex tool index`";
        return Err(format!("{from} has the wrong digest for its catalogue; {advice}").into());
    }
    let packed = Packed::verify(name, bytes, None, cx.check)?;
    if packed.package.manifest != offer.package.manifest {
        let catalogue = &offer.catalogue;
        return Err(format!(
            "its manifest is not the one in the catalogue {catalogue}; tell that catalogue's owner"
        )
        .into());
    }
    store(cx.paths, name, from, &packed)
}

fn publish(cx: &Context<'_>, address: &str, place: &Path) -> Result {
    let destination: Source = address.parse()?;
    let packed = Packed::pack(&component_in(place)?, cx.check)?;
    let published = apex_oci::publish(&destination, packed.bytes);
    let published = published.map_err(|error| format!("{destination}: {error}"))?;
    say(&format!("published {published}"))
}

fn install(cx: &Context<'_>, address: &str, name: Option<&str>, sha256: Option<&str>) -> Result {
    let source: Source = address.parse()?;
    fetch(cx, name.unwrap_or(source.name()), &source, sha256)
}

fn update(cx: &Context<'_>, names: &[String]) -> Result {
    let mut pins = Installed::read(&cx.paths.plugins())?.pins().to_vec();
    let catalogues = Catalogues::read(cx.paths);
    complain(&catalogues.problems)?;
    let has_source = |pin: &Pin| pin.address().is_some() || catalogues.offer_for(pin).is_some();
    pins.retain(|pin| has_source(pin) && (names.is_empty() || names.contains(&pin.name)));
    let is_unknown = |name: &&String| pins.iter().all(|pin| pin.name != **name);
    if let Some(name) = names.iter().find(is_unknown) {
        return Err(format!(
            "{name} was not installed from a registry or URL, or from a catalogue"
        )
        .into());
    }
    if pins.is_empty() {
        return say("no tool was installed from a registry or URL, or from a catalogue");
    }
    for_each(&pins, |pin| {
        if let Some(offer) = catalogues.offer_for(pin) {
            return accept(cx, &pin.name, offer);
        }
        let source: Source = pin.address().unwrap_or_default().parse()?;
        fetch(cx, &pin.name, &source.unpinned(), None)
    })
}

fn sync(cx: &Context<'_>, lock: Option<&Path>) -> Result {
    let installed = Installed::read(&cx.paths.plugins())?;
    let pins = match lock {
        Some(lock) => pins_in(lock)?,
        None => installed.pins().to_vec(),
    };
    if pins.is_empty() {
        return say("the lock file lists no tools");
    }
    let catalogues = std::cell::LazyCell::new(|| Catalogues::read(cx.paths));
    for_each(&pins, |pin| {
        let (name, from) = (&pin.name, pin.from.display());
        let matches = |file: &Path| watch::read(file).is_ok_and(|file| file.sha256 == pin.sha256);
        if installed.pins().contains(pin) && matches(&installed.path_of(name)) {
            return say(&format!("{name} is up to date"));
        }
        match pin.address() {
            Some(address) => install(cx, address, Some(name), Some(&pin.sha256)),
            None if pin.sha256.is_empty() => say(&format!("skipped {name}, a link to {from}")),
            None => match catalogues.offers.get(name) {
                Some(offer) if offer.package.sha256 == pin.sha256 => accept(cx, name, offer),
                _ => Err(format!(
                    "it came from the file {from}; install it with `apex tool install`"
                )
                .into()),
            },
        }
    })
}

/// Runs `action` on every tool, even after a failure.
fn for_each(pins: &[Pin], action: impl Fn(&Pin) -> Result) -> Result {
    let mut failed = Vec::new();
    for pin in pins {
        if let Err(error) = action(pin) {
            let message = printable(&format!("apex: {}: {error}", pin.name));
            writeln!(io::stderr(), "{message}")?;
            failed.push(pin.name.as_str());
        }
    }
    if failed.is_empty() {
        return Ok(());
    }
    Err(format!("left unchanged: {}", failed.join(", ")).into())
}

fn fetch(cx: &Context<'_>, name: &str, source: &Source, sha256: Option<&str>) -> Result {
    check_name(name)
        .map_err(|rule| format!("invalid tool name {name:?}; give --name with {rule}"))?;
    let (bytes, from) = download(name, source)?;
    store(
        cx.paths,
        name,
        from,
        &Packed::verify(name, bytes, sha256, cx.check)?,
    )
}

/// Returns the bytes, and their address with its digest.
fn download(name: &str, source: &Source) -> Result<(Vec<u8>, String)> {
    let mut progress = Progress::new(name);
    let transfer = Transfer {
        len_max: limits::COMPONENT_LEN_MAX,
        progress: &mut |done, total| progress.show(done, total),
    };
    let download = apex_oci::download(source, transfer);
    drop(progress);
    let download = download.map_err(|error| format!("{source}: {error}"))?;
    Ok((download.bytes, download.source.to_string()))
}

fn store(paths: &Paths, name: &str, from: String, packed: &Packed) -> Result {
    let Packed { bytes, package } = packed;
    let pin = Pin {
        name: name.into(),
        id: Some(package.manifest.id.clone()),
        version: Some(package.manifest.version.clone()),
        sha256: package.sha256.clone(),
        from: from.into(),
    };
    let new = &package.manifest;
    let _lock = Installed::lock_directory(&paths.plugins())?;
    let mut installed = Installed::read(&paths.plugins())?;
    let path = installed.path_of(name);
    let old = watch::read(&path).ok();
    let is_same = old.as_ref().is_some_and(|old| old.sha256 == pin.sha256);
    if is_same && installed.pins().contains(&pin) {
        return say(&format!("{name} is up to date"));
    }
    let is_earlier_version = |old: &Pin| old.name == name && old.id == pin.id;
    if path.exists() && !is_same && !installed.pins().iter().any(is_earlier_version) {
        let (path, id) = (path.display(), &new.id);
        return Err(format!("{path} is not an installed version of {id}; remove it first").into());
    }
    let mut grants = Grants::read(&paths.grants())?;
    grants.revoke_dev(&path)?;
    let path = installed.path_as(name, script::is_source(bytes));
    grants.revoke_dev(&path)?;
    installed.store(pin, bytes, None)?;
    let (version, sha256) = (&new.version, &package.sha256);
    let old = old.and_then(|old| Package::of(&old).ok());
    let old = old.as_ref().map(|old| &old.manifest);
    let request = Request::new(package, &path, &paths.grants(), old);
    let lines = if let Some(old) = old {
        let before = &old.version;
        say(&format!(
            "updated {name} {before} to {version}, sha256 {sha256}"
        ))?;
        [request.details(), permission_changes(old, new)].concat()
    } else {
        say(&format!("installed {name} {version}, sha256 {sha256}"))?;
        request.lines()
    };
    // These lines are printable already, and no permission may be cut short.
    writeln!(io::stdout(), "{}", lines.join("\n"))?;
    if grants.status(&path, package).is_granted() {
        return say("granted before");
    }
    say(&format!("`apex tool grant {name}` lets this version run"))
}

fn permission_changes(old: &Manifest, new: &Manifest) -> Vec<String> {
    let without_reason = |want: &Permission| Permission {
        reason: String::new(),
        ..want.clone()
    };
    let mut lines = Vec::new();
    for (sign, this, other) in [('+', new, old), ('-', old, new)] {
        let others: Vec<Permission> = other.wants.iter().map(without_reason).collect();
        let differs = |want: &&Permission| !others.contains(&without_reason(want));
        let wants = this.wants.iter().filter(differs);

        let (mut data, others) = (this.data.describe(), other.data.describe());
        data.retain(|line| !others.contains(line));
        let changes = data.into_iter().chain(wants.map(ToString::to_string));
        lines.extend(changes.map(|line| format!("  {sign} {}", plain(&line, usize::MAX))));
    }
    if lines.is_empty() {
        lines.push("  its permissions are unchanged".into());
    }
    lines
}

fn say(line: &str) -> Result {
    Ok(writeln!(io::stdout(), "{}", printable(line))?)
}

fn complain(problems: &[String]) -> io::Result<()> {
    problems
        .iter()
        .try_for_each(|it| writeln!(io::stderr(), "apex: {}", plain(it, usize::MAX)))
}

fn printable(line: &str) -> String {
    visible(line, 4 * limits::MANIFEST_STRING_LEN_MAX)
}
