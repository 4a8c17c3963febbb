//! Downloads a grammar from npm's registry. That needs neither npm nor Node.js.

use std::io::{self, Read as _};
use std::path::{Component, Path, PathBuf};
use std::{env, fs};

use apex_oci::Transfer;
use apex_sys::private;
use flate2::read::GzDecoder;

use crate::hash::sha256;
use crate::limits;
use crate::packages::grammar::Archive;

const REGISTRY: &str = "https://registry.npmjs.org";

/// Unpacks an archive's grammars, queries and licence into a directory.
pub(super) fn fetch(archive: &Archive, directory: &Path) -> Result<(), String> {
    let (name, version) = (&archive.release.name, &archive.release.version);
    let base = name.rsplit('/').next().unwrap_or_default();
    let address = format!("{}/{name}/-/{base}-{version}.tgz", registry());

    let transfer = Transfer {
        len_max: limits::GRAMMAR_LEN_MAX,
        progress: &mut |_, _| {},
    };
    let download = address
        .parse()
        .and_then(|it| apex_oci::download(&it, transfer));
    let bytes = download.map_err(|why| why.to_string())?.bytes;

    let found = sha256(&bytes);
    if found != archive.sha256 {
        return Err(format!(
            "its sha256 is {found}, which is not the one in the manifest"
        ));
    }
    unpack(&bytes, directory).map_err(|why| format!("its archive cannot be unpacked: {why}"))
}

/// Returns the registry that npm would use outside any project.
fn registry() -> String {
    let of_user = || {
        let text = fs::read_to_string(env::home_dir()?.join(".npmrc")).ok()?;
        let mut settings = text.lines().filter_map(|line| line.split_once('='));
        Some(
            settings
                .rfind(|(key, _)| key.trim() == "registry")?
                .1
                .to_owned(),
        )
    };
    let variables = ["npm_config_registry", "NPM_CONFIG_REGISTRY"];
    let chosen = variables
        .iter()
        .find_map(|name| env::var(name).ok())
        .or_else(of_user);
    chosen
        .as_deref()
        .unwrap_or(REGISTRY)
        .trim()
        .trim_end_matches('/')
        .into()
}

fn unpack(archive: &[u8], directory: &Path) -> io::Result<()> {
    for entry in tar::Archive::new(GzDecoder::new(archive)).entries()? {
        let entry = entry?;
        // Every path starts with one folder, usually `package`.
        let path: PathBuf = entry.path()?.components().skip(1).collect();
        let stays_inside = path
            .components()
            .all(|it| matches!(it, Component::Normal(_)));
        let is_wanted = path
            .extension()
            .is_some_and(|end| end == "wasm" || end == "scm")
            || path.to_string_lossy().starts_with("LICEN");
        if !(entry.header().entry_type().is_file() && stays_inside && is_wanted) {
            continue;
        }

        let mut contents = Vec::new();
        entry
            .take(limits::GRAMMAR_LEN_MAX)
            .read_to_end(&mut contents)?;
        let file = directory.join(path);
        private::create_dir(file.parent().unwrap_or(directory))?;
        private::replace(&file, &[&contents])?;
    }
    Ok(())
}
