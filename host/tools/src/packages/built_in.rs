//! The packages of the built-in catalogue, and which of them suits a language or has a program.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use super::data;
use super::manifest::Manifest;

/// Each with its place in the user's plugin directory.
pub(super) const FILES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/packages.rs"));

/// The name of the package for each language. The first time, this reads one line of each manifest.
pub(crate) static FOR_LANGUAGE: LazyLock<BTreeMap<String, &str>> = LazyLock::new(|| {
    let languages = |text: &str| {
        let line = text.lines().find(|line| line.starts_with("languages = "))?;
        toml::from_str::<BTreeMap<String, Vec<String>>>(line)
            .ok()?
            .pop_first()
    };
    let each = manifests().filter_map(|(name, _, text)| Some((name, languages(text)?.1)));
    each.flat_map(|(name, all)| all.into_iter().map(move |it| (it, name)))
        .collect()
});

/// Returns the name, the file and the text of each package's manifest.
pub(super) fn manifests() -> impl Iterator<Item = (&'static str, &'static str, &'static str)> {
    FILES.iter().filter_map(|&(file, text)| {
        let name = file.rsplit('/').next()?.strip_suffix(".toml")?;
        // A theme is a TOML file too.
        text.starts_with("id = ").then_some((name, file, text))
    })
}

pub(crate) fn manifest(name: &str) -> Option<Manifest> {
    let (.., text) = manifests().find(|(own, ..)| *own == name)?;
    Manifest::parse(text).ok()
}

/// Returns the name of a package that installs a program.
pub(crate) fn with_program(program: &str) -> Option<&'static str> {
    let has = |data: data::Data| {
        data.installs
            .iter()
            .flat_map(|it| &it.programs)
            .any(|it| it == program)
    };
    let mut candidates = manifests().filter(|(.., text)| text.contains(program));
    let found = candidates.find(|(.., text)| Manifest::parse(text).is_ok_and(|it| has(it.data)));
    found.map(|(name, ..)| name)
}

#[cfg(test)]
mod tests {
    use apex_replica::settings::language;

    use super::*;

    #[test]
    fn every_package_is_valid_and_no_two_serve_one_language() {
        let mut count = 0;
        for (name, _, text) in manifests() {
            let manifest = Manifest::parse(text).unwrap_or_else(|why| panic!("{name}: {why}"));
            assert!(!manifest.data.is_empty(), "{name}");
            for language in &manifest.languages {
                assert!(language::named(language).is_some(), "{language}");
                assert_eq!(FOR_LANGUAGE[language], name);
                count += 1;
            }
        }
        assert!(count >= 40);
    }

    #[test]
    fn a_program_is_found_only_in_a_package_that_installs_it() {
        assert_eq!(with_program("intelephense"), Some("php"));
        assert_eq!(with_program("npm"), None);
    }
}
