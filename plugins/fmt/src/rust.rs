//! Reads what a Rust project specifies about formatting.

use toml::de::DeValue;

use crate::config::{ConfigFile, Lookup, nearest, parse, value};

const RUSTFMT_NAMES: [&str; 2] = [".rustfmt.toml", "rustfmt.toml"];

/// Returns the package's edition, as `cargo fmt` does, or else the one in rustfmt's configuration.
pub(crate) fn edition(lookup: Lookup<'_>) -> Result<Option<String>, String> {
    let mut is_package = false;
    for file in lookup("Cargo.toml")? {
        let manifest = parse(&file, "Cargo.toml")?;
        if !is_package && value(&manifest, "package").is_some() {
            is_package = true;
            match value(&manifest, "package.edition") {
                Some(DeValue::String(edition)) => return Ok(Some(edition.to_string())),
                // `edition.workspace = true`
                Some(_) => {}
                None => break,
            }
        }
        if let Some(edition) = string(&manifest, "workspace.package.edition") {
            return Ok(Some(edition));
        }
    }
    let configured = match nearest(lookup, &RUSTFMT_NAMES)? {
        Some(file) => string(&parse(&file, "rustfmt.toml")?, "edition"),
        None => None,
    };
    // This is Cargo's default for a package without an edition.
    Ok(configured.or_else(|| is_package.then(|| "2015".into())))
}

/// Returns rustfmt's `ignore` list as an ignore file. rustfmt does not apply it to standard input.
pub(crate) fn ignore_file(lookup: Lookup<'_>) -> Result<Option<ConfigFile>, String> {
    let Some(file) = nearest(lookup, &RUSTFMT_NAMES)? else {
        return Ok(None);
    };
    let config = parse(&file, "rustfmt.toml")?;
    let list = value(&config, "ignore").and_then(DeValue::as_array);
    let patterns: Vec<&str> = list
        .into_iter()
        .flat_map(|list| list.iter())
        .filter_map(|item| item.get_ref().as_str())
        .map(|pattern| if pattern == "/" { "*" } else { pattern })
        .collect();
    Ok(Some(ConfigFile {
        directory: file.directory.clone(),
        text: patterns.join("\n"),
    }))
}

/// Returns whether the project may select a toolchain by path. rustup would then run a program of
/// the project's choice as `rustfmt`.
pub(crate) fn has_custom_toolchain(lookup: Lookup<'_>) -> Result<bool, String> {
    let Some(file) = nearest(lookup, &["rust-toolchain", "rust-toolchain.toml"])? else {
        return Ok(false);
    };
    let is_channel = |name: &str| {
        name.chars()
            .all(|c| c.is_ascii_alphanumeric() || "._-".contains(c))
    };
    Ok(match parse(&file, "rust-toolchain") {
        Ok(config) => {
            value(&config, "toolchain").is_none_or(|toolchain| !toolchain.is_table())
                || value(&config, "toolchain.path").is_some()
                || string(&config, "toolchain.channel").is_some_and(|name| !is_channel(&name))
        }
        // The older format is just the toolchain's name.
        Err(_) => !is_channel(file.text.trim()),
    })
}

fn string(table: &DeValue<'_>, path: &str) -> Option<String> {
    value(table, path)?.as_str().map(str::to_owned)
}
