//! `cargo xtask notices`: checks the licences of third-party code, and generates its notices.

mod notice;

mod packages;

mod policy;

mod syntaxes;

mod texts;

mod runtime;

mod scripts;

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::path::Path;

use crate::ChoreError;
use crate::files;
use crate::say::say;
use notice::Notice;
use packages::{Packages, Product};

/// The name of the notices in the distribution.
pub(crate) const DISTRIBUTION_FILE: &str = "LICENSE-THIRD-PARTY";
/// The name of the notices among the page's files. `index.html` links to it.
pub(crate) const PAGE_FILE: &str = "licences.txt";

/// The npm package with the page's icons.
pub(crate) const ICONS: &str = "ui/web/node_modules/@vscode/codicons";

const THEMES_PACKAGE: &str = "palette-core";

const PROGRAMS: Product = Product {
    workspace: ".",
    selection: "-p apex-host -p apex-ui -p apex-gateway",
    target: packages::HOST,
};
const PAGE: Product = Product {
    workspace: ".",
    selection: "-p apex-ui-web",
    target: "wasm32-unknown-unknown",
};
const TOOLS: Product = Product {
    workspace: "plugins",
    selection: "--workspace",
    target: "wasm32-wasip2",
};

/// Runs [`check`], and writes the distribution's notices to the target directory.
pub(crate) fn run() -> Result<(), ChoreError> {
    check()?;
    let path = files::target().join(DISTRIBUTION_FILE);
    files::write_if_changed(&path, for_distribution(None)?.as_bytes())?;
    say(&format!("wrote {}", path.display()));
    Ok(())
}

/// Fails with every package of either workspace that lacks an accepted licence or a notice.
pub(crate) fn check() -> Result<(), ChoreError> {
    let packages = Packages::load(&[PROGRAMS, PAGE, TOOLS])?;
    let mut problems = problems_of(&packages);
    problems.extend(runtime::standard_library(&packages).err());
    problems.extend(runtime::wasi(&packages).err());
    problems.extend(runtime::static_archive().err());
    problems.extend(scripts::check(&files::root().join("ui/web/page")).err());
    if problems.is_empty() {
        return Ok(());
    }
    let lines: Vec<String> = problems.iter().map(ToString::to_string).collect();
    Err(ChoreError::Licence(lines.join("\n")))
}

/// Returns the notices for the programs, the page, the bundled tools and the script engine.
pub(crate) fn for_distribution(static_target: Option<&'static str>) -> Result<String, ChoreError> {
    let target = static_target.unwrap_or(packages::HOST);
    let products = [Product { target, ..PROGRAMS }, PAGE, TOOLS];
    let packages = Packages::load(&products)?;
    let mut notices = runtime::standard_library(&packages)?;
    notices.extend(runtime::wasi(&packages)?);
    if static_target.is_some() {
        notices.extend(runtime::static_archive()?);
    }
    notices.extend(crates_in(&products, &packages)?);
    // Without npm, a distribution has no page.
    let icons = files::root().join(ICONS);
    notices.extend(icons.is_dir().then(|| scripts::icons(&icons)).transpose()?);
    Ok(notice::render("apex", &notices))
}

/// Returns the notices for the files that a browser downloads. `icons` is the installed [`ICONS`].
pub(crate) fn for_page(icons: &Path) -> Result<String, ChoreError> {
    let packages = Packages::load(&[PAGE])?;
    let mut notices = runtime::standard_library(&packages)?;
    notices.extend(crates_in(&[PAGE], &packages)?);
    notices.push(scripts::icons(icons)?);
    Ok(notice::render("apex's browser page", &notices))
}

/// Returns the authors and licences of the bundled themes, from the package that supplies them.
pub(crate) fn for_themes() -> Result<String, ChoreError> {
    let packages = Packages::load(&[PROGRAMS])?;
    let directory = &packages.named(THEMES_PACKAGE)?.directory;
    let mut notices = format!("apex's bundled themes come from the crate {THEMES_PACKAGE}.\n");
    for name in ["NOTICE", "LICENSE-MIT", "LICENSE-APACHE"] {
        let text = texts::read(&directory.join(name))?;
        notices += &format!("\n==== {name} ====\n\n{text}");
    }
    Ok(notices)
}

fn problems_of(packages: &Packages) -> Vec<ChoreError> {
    let mut problems = Vec::new();
    for package in packages.iter() {
        problems.extend(policy::check(package).err());
        problems.extend(texts::notice_of(package, packages).err());
    }
    problems
}

fn crates_in(products: &[Product], packages: &Packages) -> Result<Vec<Notice>, ChoreError> {
    let mut used = BTreeSet::new();
    for product in products {
        used.extend(product.dependencies()?);
    }
    packages
        .iter()
        .filter(|package| used.contains(&package.title()))
        .map(|package| texts::notice_of(package, packages))
        .collect()
}
