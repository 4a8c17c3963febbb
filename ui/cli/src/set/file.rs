//! Reads this machine's `settings.toml`.

use std::path::Path;

use apex_client::client::themes;
use apex_client::config;
use apex_config::settings::THEME;
use apex_config::settings_file::{NAME, SettingsFile};

use crate::tool::apexd;

/// Returns the file's contents. If it cannot be read, it is empty and adds to `errors`.
pub(crate) fn read(errors: &mut Vec<String>) -> SettingsFile {
    SettingsFile::parse(&config::read(NAME, errors))
}

/// Returns a line for each mistake in the file.
pub(crate) async fn warnings() -> Vec<String> {
    let mut warnings = Vec::new();
    let mut file = read(&mut warnings);
    // Only a theme that apex cannot find by itself is worth starting `apexd` for.
    if let Some(theme) = file.values.get(THEME)
        && themes::warning(THEME, theme, &[]).is_some()
    {
        let cause = themes::warning(THEME, theme, &installed_themes().await);
        file.warnings
            .extend(file.lines.get(THEME).copied().zip(cause));
    }
    warnings.extend(file.mistakes().iter().map(|it| format!("{NAME}: {it}")));
    warnings
}

/// Returns the name and the text of each theme in this machine's packages, if it has `apexd`.
async fn installed_themes() -> Vec<(String, String)> {
    let printed = apexd::run(&["share", "themes"].map(Path::new)).await;
    let printed = printed.unwrap_or_default();
    printed.lines().flat_map(serde_json::from_str).collect()
}
