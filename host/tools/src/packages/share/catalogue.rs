//! The tools on offer: the built-in ones, and those of the catalogues in `catalogues.toml`.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use apex_daemon::config::Paths;
use apex_oci::Transfer;
use apex_sys::file::read_bounded;

use super::index::{self, IndexEntry};
use crate::hash;
use crate::packages::install::Pin;
use crate::packages::package::Package;
use crate::packages::{built_in, script, watch};

const CONFIG: &str = "catalogues.toml";
const BUILT_IN: &str = "built-in";
const CATALOGUE_COUNT_MAX: usize = 16;
const NAME_LEN_MAX: usize = 64;

pub(super) struct Offer {
    pub(super) catalogue: String,
    /// An address or an absolute path.
    pub(super) source: String,
    pub(super) package: Package,
}

#[derive(Default)]
pub(super) struct Catalogues {
    /// A name belongs to the first catalogue that has it.
    pub(super) offers: BTreeMap<String, Offer>,
    pub(super) problems: Vec<String>,
}

impl Catalogues {
    /// Reads them all. One that fails leaves the others usable.
    pub(super) fn read(paths: &Paths) -> Self {
        let mut all = Self::default();
        let plugins = paths.plugins();
        let written = script::write_support_files(&plugins)
            .and_then(|()| script::write_files(&plugins, built_in::FILES))
            .map_err(|error| error.to_string());
        let entries = written.and_then(|()| Ok(examples()?.into_iter().chain(packages(&plugins)?)));
        all.add(
            BUILT_IN,
            &plugins.to_string_lossy(),
            entries.map(Iterator::collect),
        );
        let config = paths.config_dir.join(CONFIG);
        let places = places(&config).unwrap_or_else(|why| {
            all.problems.push(format!("{}: {why}", config.display()));
            BTreeMap::new()
        });
        std::thread::scope(|scope| {
            let reads: Vec<_> = places
                .values()
                .map(|it| scope.spawn(|| read_index(it)))
                .collect();
            for ((name, place), read) in places.iter().zip(reads) {
                all.add(name, place, read.join().expect("reading does not panic"));
            }
        });
        all
    }

    /// Returns the offer that an installed tool follows: the same tool, from the same directory.
    pub(super) fn offer_for(&self, pin: &Pin) -> Option<&Offer> {
        self.offers.get(&pin.name).filter(|offer| {
            pin.id.as_ref() == Some(&offer.package.manifest.id)
                && !pin.sha256.is_empty()
                && pin.from.parent() == Path::new(&offer.source).parent()
        })
    }

    fn add(&mut self, catalogue: &str, place: &str, entries: Result<Vec<IndexEntry>, String>) {
        let entries = entries.unwrap_or_else(|why| {
            self.problems.push(format!(
                "cannot read the catalogue {catalogue} at {place}: {why}"
            ));
            Vec::new()
        });
        for entry in entries {
            let name = entry.name.clone();
            if let Err(why) = self.offer(catalogue, place, entry) {
                self.problems.push(format!(
                    "skipped {name} of the catalogue {catalogue}: {why}"
                ));
            }
        }
    }

    fn offer(&mut self, catalogue: &str, place: &str, entry: IndexEntry) -> Result<(), String> {
        check_name(&entry.name).map_err(|rule| format!("a name has {rule}"))?;
        if let Some(first) = self.offers.get(&entry.name) {
            return Err(format!("the catalogue {} has that name", first.catalogue));
        }
        let source = if entry.file.starts_with("https://") || entry.file.starts_with("oci://") {
            entry.file
        } else if entry.file.split('/').all(is_plain) {
            format!("{place}/{}", entry.file)
        } else {
            return Err("its file must be below the index, or at https:// or oci://".into());
        };
        let offer = Offer {
            catalogue: catalogue.into(),
            source,
            package: Package::new(entry.sha256.to_lowercase(), entry.manifest)?,
        };
        self.offers.insert(entry.name, offer);
        Ok(())
    }
}

/// Checks the name of a tool from elsewhere. The error is the rule.
pub(super) fn check_name(name: &str) -> Result<(), String> {
    if name.len() > NAME_LEN_MAX || !is_plain(name) {
        return Err(format!(
            "up to {NAME_LEN_MAX} letters, digits, `-`, `_` and `.`"
        ));
    }
    Ok(())
}

fn is_plain(name: &str) -> bool {
    name.starts_with(|c: char| c.is_ascii_alphanumeric())
        && name
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
}

/// Returns the directory or address of each of the user's catalogues, without a final slash.
fn places(config: &Path) -> Result<BTreeMap<String, String>, String> {
    let bytes = match read_bounded(config, index::LEN_MAX) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
        read => read.map_err(|error| error.to_string())?,
    };
    let mut places: BTreeMap<String, String> = toml::from_str(&String::from_utf8_lossy(&bytes))
        .map_err(|error| {
            format!(
                "{}; write lines such as team = \"https://…\"",
                error.message()
            )
        })?;
    if places.len() > CATALOGUE_COUNT_MAX {
        return Err(format!(
            "it has more than {CATALOGUE_COUNT_MAX} catalogues; remove some"
        ));
    }
    for place in places.values_mut() {
        if let Some((rest, home)) = place.strip_prefix("~/").zip(std::env::home_dir()) {
            *place = home.join(rest).to_string_lossy().into();
        }
        place.truncate(
            place
                .trim_end_matches(index::FILE)
                .trim_end_matches('/')
                .len(),
        );
    }
    Ok(places)
}

fn read_index(place: &str) -> Result<Vec<IndexEntry>, String> {
    let file = format!("{place}/{}", index::FILE);
    let bytes = if file.starts_with('/') {
        read_bounded(Path::new(&file), index::LEN_MAX)
            .map_err(|error| format!("{}: {error}; `apex tool index` writes it", index::FILE))?
    } else if file.starts_with("http") {
        let transfer = Transfer {
            len_max: index::LEN_MAX,
            progress: &mut |_, _| {},
        };
        let download = file
            .parse()
            .and_then(|it| apex_oci::download(&it, transfer));
        download.map_err(|error| error.to_string())?.bytes
    } else {
        return Err(format!(
            "give an absolute directory or an https:// address in {CONFIG}"
        ));
    };
    index::parse(&bytes)
}

fn examples() -> Result<Vec<IndexEntry>, String> {
    let scripts = script::EXAMPLES
        .iter()
        .filter(|it| script::is_script(Path::new(it.0)));
    let entry = |&(file, text): &(&str, &str)| {
        let path = Path::new(file);
        Ok(IndexEntry {
            name: path
                .file_stem()
                .unwrap_or_default()
                .to_string_lossy()
                .into(),
            file: file.into(),
            sha256: hash::sha256(text.as_bytes()),
            manifest: script::manifest(path, text.as_bytes())?,
        })
    };
    scripts.map(entry).collect()
}

/// Describes the built-in packages, once they have been written to the plugin directory.
fn packages(plugins: &Path) -> Result<Vec<IndexEntry>, String> {
    let entry = |(name, file, _): (&str, &str, &str)| {
        let contents = watch::read(&plugins.join(file))?;
        Ok(IndexEntry {
            name: name.into(),
            file: file.into(),
            sha256: contents.sha256,
            manifest: contents.manifest?,
        })
    };
    built_in::manifests().map(entry).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const STORED: &str = include_str!("../../../../../tests/data/catalogue-1.toml");

    fn read(text: &str) -> Catalogues {
        let mut all = Catalogues::default();
        all.add(BUILT_IN, "/plugins", examples());
        all.add("team", "/team", index::parse(text.as_bytes()));
        all
    }

    #[test]
    fn the_examples_and_the_first_format_are_read() {
        let all = read(STORED);
        assert_eq!(all.problems, [""; 0]);
        assert_eq!(all.offers["spell"].source, "/plugins/examples/spell.js");
        assert_eq!(all.offers["hello"].source, "/team/hello.js");
        assert_eq!(all.offers["hello"].package.manifest.wants.len(), 1);
        assert_eq!(all.offers["sort"].source, "oci://tools.invalid/team/sort:2");
    }

    #[test]
    fn a_bad_entry_is_reported_and_leaves_the_others() {
        for (old, new, problem) in [
            ("hello.js", "../hello.js", "must be below"),
            ("hello.js", "/etc/hello.js", "must be below"),
            ("hello.js", "%2e%2e/hello.js", "must be below"),
            ("hello.js", "http://tools.invalid/hello.js", "must be below"),
            ("\"hello\"", "\"../hello\"", "a name has"),
            ("\"hello\"", "\"spell\"", "built-in has that name"),
            ("notify", "newer", "unknown permission"),
        ] {
            let all = read(&STORED.replace(old, new));
            assert!(all.problems[0].contains(problem), "{:?}", all.problems);
            assert!(all.offers.contains_key("sort") && !all.offers.contains_key("hello"));
        }
        assert!(read("format = 2").problems[0].ends_with("upgrade apex"));
    }
}
