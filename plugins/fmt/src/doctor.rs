//! Tells `apex doctor` which formatters to look for.

use apex_sdk::formats::quote;

use crate::formatters::{Formatter, Formatters};

pub const SERVICE: &str = "doctor";

/// The built-in formatters that get a warning if they are missing, and their languages.
const COMMON: [(&str, &str); 5] = [
    ("rustfmt", "Rust"),
    ("gofmt", "Go"),
    ("black", "Python"),
    ("clang-format", "C and C++"),
    ("prettier", "web languages"),
];

/// Returns the service's answer. It is written by hand, so that the tool needs no JSON library.
pub fn checks() -> String {
    let all = match Formatters::load() {
        Ok(all) => all,
        Err(error) => return format!(r#"{{"mistake": {}}}"#, quote(&error.message)),
    };

    let built_in = Formatters::built_in();
    let describe = |name| Some(check(name, all.get(name)?, built_in.get(name)));
    let checks = Vec::from_iter(all.names().into_iter().filter_map(describe));
    format!(r#"{{"checks": [{}]}}"#, checks.join(", "))
}

fn check(name: &str, formatter: &Formatter, built_in: Option<&Formatter>) -> String {
    let is_customized = built_in.is_none_or(|original| original.command != formatter.command);
    let need = match COMMON.iter().find(|(common, _)| *common == name) {
        Some((_, languages)) => format!(r#""needed-for": {}"#, quote(languages)),
        None if is_customized => r#""need": "expected""#.into(),
        None => r#""need": "optional""#.into(),
    };

    let [name, program, install] = [name, &formatter.command[0], &formatter.install].map(quote);
    format!(r#"{{"name": {name}, "programs": [{program}], "install": {install}, {need}}}"#)
}
