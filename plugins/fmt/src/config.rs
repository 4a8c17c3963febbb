//! The project configuration that applies to one file.

pub use apex_sdk::project::ConfigFile;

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
