//! Lists and reads theme files, in apex's directory and in Helix's.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

use apex_config::settings;
use apex_ui_model::theme::{self, Files, Location};

use crate::config;

pub(crate) const FILES: Files<'static> = Files::new(list, read);

const FILE_LEN_MAX: u64 = 1 << 20;

/// Where Helix's packages put its runtime directory, relative to the executable's directory.
const HELIX_RUNTIMES: [&str; 6] = [
    "runtime",
    "../lib/helix/runtime",
    "../lib64/helix/runtime",
    "../share/helix/runtime",
    "../libexec/helix/runtime",
    "../libexec/runtime",
];

/// Returns a warning if a setting names a theme that cannot be used on this machine.
/// `packaged` has the name and the text of each package's theme.
pub fn warning(key: &str, value: &str, packaged: &[(String, String)]) -> Option<String> {
    let files = FILES.with_packaged(packaged);
    let loaded = (key == settings::THEME).then(|| theme::load(value, false, files))?;
    loaded.err().map(|error| error.to_string())
}

fn list() -> Vec<Location> {
    let own = config::directory();
    let helix = own.as_ref().map(|own| own.with_file_name("helix"));
    let helix = helix
        .into_iter()
        .flat_map(|helix| [helix.clone(), helix.join("runtime")])
        .chain(env::var_os("HELIX_RUNTIME").map(PathBuf::from))
        .chain(installed_helix_runtime());
    let own = own.iter().flat_map(|own| themes_in(own, false));
    own.chain(helix.flat_map(|helix| themes_in(&helix, true)))
        .collect()
}

/// Returns the runtime directory of the Helix on `PATH`.
fn installed_helix_runtime() -> Option<PathBuf> {
    let path = env::var_os("PATH")?;
    env::split_paths(&path)
        .filter(|directory| directory.is_absolute())
        .flat_map(|directory| ["hx", "helix"].map(|name| directory.join(name)))
        .filter_map(|program| program.canonicalize().ok())
        .flat_map(|program| HELIX_RUNTIMES.map(|runtime| program.with_file_name(runtime)))
        .find(|runtime| runtime.join("themes").is_dir())
}

fn themes_in(parent: &Path, is_helix: bool) -> Vec<Location> {
    let entries = fs::read_dir(parent.join("themes")).into_iter().flatten();
    entries
        .filter_map(|entry| Location::new(entry.ok()?.path().to_str()?, is_helix))
        .collect()
}

fn read(path: &str) -> io::Result<String> {
    let file = fs::metadata(path)?;
    if !file.is_file() || file.len() > FILE_LEN_MAX {
        return Err(io::Error::other(
            "it must be a regular file of at most 1 MiB",
        ));
    }
    Ok(config::decode(&fs::read(path)?))
}
