//! Lists the installed tools together with those on offer.

use std::collections::BTreeMap;
use std::path::PathBuf;

use apex_daemon::config::Paths;
use apex_replica::protocol::catalogue::{ListedTool, Listing, ToolState};

use super::catalogue::Catalogues;
use crate::packages::install::Installed;
use crate::packages::package::Package;
use crate::packages::receipts::Receipts;
use crate::packages::{bundled, filters, request, watch};
use crate::permissions::grants::Grants;
use crate::permissions::prompt::{self, plain};

const TEXT_LEN_MAX: usize = 1000;

/// Returns the tools whose name or summary has all the words. `files` are the daemon's tools.
pub(super) fn search(
    paths: &Paths,
    files: &[PathBuf],
    words: &str,
) -> Result<Listing, Box<dyn std::error::Error>> {
    let mut catalogues = Catalogues::read(paths);
    let installed = Installed::read(&paths.plugins())?;
    let grants = Grants::read(&paths.grants())?;
    let receipts = bundled::RECEIPTS.get_or_init(|| Receipts::open(&paths.cache_dir));
    let mut files = files.to_vec();
    if files.is_empty() {
        files = watch::tool_files(&bundled::directories(&apex_sys::program::path()?));
        files.extend(watch::tool_files(&[paths.plugins()]));
    }
    let mut tools = BTreeMap::new();
    for path in files {
        let name = path
            .file_stem()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned();
        let contents = watch::read_outline(receipts, &path);
        let is_filter = contents
            .as_ref()
            .is_ok_and(|it| filters::is_filter(&it.bytes));
        let package = match contents.and_then(|it| Package::of(&it)) {
            Ok(package) => package,
            Err(_) if is_filter => continue,
            Err(why) => {
                catalogues.problems.push(format!(
                    "{name} is invalid: {why}; fix it, or run `Tools -remove {name}`"
                ));
                continue;
            }
        };
        let pin = installed
            .pins()
            .iter()
            .find(|it| installed.path_of(&it.name) == path);
        let newer = pin.and_then(|pin| {
            catalogues
                .offer_for(pin)
                .filter(|it| it.package.sha256 != pin.sha256)
        });
        let tool = ListedTool {
            state: match grants.status(&path, &package) {
                status if status.is_granted() => ToolState::Enabled,
                status if status.is_open() => ToolState::Waiting,
                _ => ToolState::Disabled,
            },
            update: newer.map(|it| prompt::version(&it.package.manifest.version)),
            is_removable: pin.is_some(),
            ..available(&name, &package, &request::origin(&package, &path))
        };
        // Commands that name a bundled tool manage the user's own, if there is one.
        if tool.is_removable || !tools.contains_key(&name) {
            tools.insert(name, tool);
        }
    }
    for (name, offer) in catalogues.offers {
        let origin = format!("in the {} catalogue", offer.catalogue);
        tools
            .entry(name)
            .or_insert_with_key(|name| available(name, &offer.package, &origin));
    }
    let words = words.to_lowercase();
    let matches = |tool: &ListedTool| {
        let text = format!("{} {} {}", tool.name, tool.label(), tool.summary).to_lowercase();
        words.split_whitespace().all(|word| text.contains(word))
    };
    let mut tools = Vec::from_iter(tools.into_values().filter(matches));
    // The many packages for languages would hide the tools.
    tools.sort_by_key(|tool| !tool.languages.is_empty());
    Ok(Listing {
        tools,
        problems: catalogues
            .problems
            .iter()
            .map(|it| plain(it, TEXT_LEN_MAX))
            .collect(),
    })
}

fn available(name: &str, package: &Package, origin: &str) -> ListedTool {
    let manifest = &package.manifest;
    let keys = manifest
        .keys
        .iter()
        .map(|(key, command)| format!("{key} runs {command}"));
    ListedTool {
        name: plain(name, TEXT_LEN_MAX),
        version: prompt::version(&manifest.version),
        state: ToolState::Available,
        summary: plain(&manifest.summary, prompt::SUMMARY_LEN_MAX),
        origin: plain(origin, TEXT_LEN_MAX),
        permissions: [
            manifest.data.describe(),
            prompt::describe_all(&manifest.wants, |_| ""),
        ]
        .concat(),
        has_optional: manifest.wants.iter().any(|want| want.is_optional),
        terms: request::terms(package, &[]),
        keys: keys.map(|it| plain(&it, TEXT_LEN_MAX)).collect(),
        update: None,
        is_removable: false,
        languages: manifest.languages.clone(),
    }
}
