//! The project configuration that applies to one file.

pub use apex_sdk::project::ConfigFile;
use toml::de::{DeTable, DeValue};

/// Returns the configuration files with a given name, nearest first, or an error message.
pub type Lookup<'a> = &'a dyn Fn(&str) -> Result<Vec<ConfigFile>, String>;

/// Returns the nearest file that has one of these names. The first name wins a tie.
pub(crate) fn nearest(lookup: Lookup<'_>, names: &[&str]) -> Result<Option<ConfigFile>, String> {
    let mut found = Vec::new();
    for name in names.iter().rev() {
        found.extend(lookup(name)?);
    }
    Ok(found.into_iter().max_by_key(|file| file.directory.len()))
}

/// Parses a file of TOML. `name` is for the error message.
pub(crate) fn parse<'a>(file: &'a ConfigFile, name: &str) -> Result<DeValue<'a>, String> {
    match DeTable::parse(&file.text) {
        Ok(table) => Ok(DeValue::Table(table.into_inner())),
        Err(error) => Err(format!(
            "invalid {name} in {}: {}",
            file.directory,
            error.message()
        )),
    }
}

/// Returns the value of a dotted key.
pub(crate) fn value<'a, 'b>(table: &'a DeValue<'b>, path: &str) -> Option<&'a DeValue<'b>> {
    path.split('.')
        .try_fold(table, |table, key| Some(table.get(key)?.get_ref()))
}
