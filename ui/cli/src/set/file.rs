//! Reads this machine's `settings.toml`.

use apex_client::client::themes;
use apex_client::config;
use apex_config::settings_file::{NAME, SettingsFile};

/// Returns the file's contents. If it cannot be read, it is empty and adds to `errors`.
pub(crate) fn read(errors: &mut Vec<String>) -> SettingsFile {
    SettingsFile::parse(&config::read(NAME, errors))
}

/// Returns a line for each mistake in the file.
pub(crate) fn warnings() -> Vec<String> {
    let mut warnings = Vec::new();
    let mut file = read(&mut warnings);
    for (key, value) in &file.values {
        let cause = themes::warning(key, value);
        let line = file.lines.get(key).copied();
        file.warnings.extend(line.zip(cause));
    }
    warnings.extend(file.mistakes().iter().map(|it| format!("{NAME}: {it}")));
    warnings
}
