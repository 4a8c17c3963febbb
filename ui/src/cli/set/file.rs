//! Checks `settings.toml`. The daemon reads it only for new sessions, and accepts any key.

use apex_core::replica::private::PATTERNS_SETTING;
use toml::de::{DeTable, DeValue};

use super::table;
use crate::config;

const NAME: &str = "settings.toml";

/// Returns a line for each mistake in the user's file.
pub(crate) fn warnings() -> Vec<String> {
    let parse = |text: &str| {
        let table = DeTable::parse(text).map_err(|error| config::toml_error(text, &error))?;
        check(text, "", table.get_ref())
    };
    config::load(NAME, parse).unwrap_or_else(|error| vec![error])
}

fn check(text: &str, prefix: &str, entries: &DeTable<'_>) -> Result<Vec<String>, String> {
    let mut warnings = Vec::new();
    for (name, value) in entries {
        let key = format!("{prefix}{}", name.get_ref());
        let locate = |cause: String| config::error_at(text, name.span().start, &cause);
        match value.get_ref() {
            DeValue::Table(inner) => warnings.extend(check(text, &format!("{key}."), inner)?),
            DeValue::Array(items)
                if key == PATTERNS_SETTING && items.iter().all(|item| item.get_ref().is_str()) => {}
            DeValue::Array(_) | DeValue::Datetime(_) => {
                return Err(locate(format!("{key} must be a string, number or boolean")));
            }
            scalar => {
                let written = scalar.as_str().or_else(|| text.get(value.span()));
                let cause = table::warning(&key).or_else(|| table::value_warning(&key, written?));
                warnings.extend(cause.map(|cause| format!("{NAME}: {}", locate(cause))));
            }
        }
    }
    Ok(warnings)
}
