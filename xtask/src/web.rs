//! `cargo xtask web`: builds the browser page and its WebAssembly module.

use std::path::PathBuf;

use crate::ChoreError;
use crate::daily;
use crate::files;
use crate::notices;
use crate::process::Step;
use crate::toolchain;

const PAGE: &str = "ui/web/page";
const PACKAGE: &str = "apex-ui-web";
const MODULE: &str = "apex.wasm";
const COMPRESSED: &str = "apex.wasm.br";
const ICON_FILES: [&str; 2] = ["codicon.css", "codicon.ttf"];
const QUICK: &str = "web-quick";

/// Installs the compiler and the npm packages. It may ask a question.
pub(crate) fn set_up() -> Result<(), ChoreError> {
    Ok(toolchain::of("web").arg("setup").run_quietly()?)
}

/// Builds the assets that users get, and returns their directory.
pub(crate) fn build() -> Result<PathBuf, ChoreError> {
    let out = assemble("web", |cargo| Ok(cargo.run()?))?;
    // With gzip, the module alone would exceed the 2 MB that the first load may take.
    if !out.join(COMPRESSED).exists() {
        let compressed = files::target().join("web-build").join(COMPRESSED);
        let node = Step::new("node").arg(files::root().join("ui/web/compress.mjs"));
        node.arg(out.join(MODULE)).arg(&compressed).run()?;
        files::install(&compressed, &out.join(COMPRESSED))?;
    }
    Ok(out)
}

/// Builds the assets without optimizing the module. Its crate is linted, if clippy is installed.
pub(crate) fn build_quick() -> Result<PathBuf, ChoreError> {
    assemble(QUICK, |cargo| Ok(with_clippy(cargo).run()?))
}

/// Like [`build_quick`], but fails on a warning.
pub(crate) fn check() -> Result<PathBuf, ChoreError> {
    assemble(QUICK, |cargo| {
        daily::compile(with_clippy(cargo))?.deny_warnings()
    })
}

fn with_clippy(cargo: Step) -> Step {
    daily::with_clippy(cargo, files::root().join("xtask/lint/clippy-selected.sh"))
}

fn assemble(
    profile: &str,
    compile: impl FnOnce(Step) -> Result<(), ChoreError>,
) -> Result<PathBuf, ChoreError> {
    let (root, out) = (files::root(), files::target().join("web"));
    let builds = files::target().join("web-build");
    set_up()?;
    let cargo = toolchain::of("web").words("build --package").arg(PACKAGE);
    let cargo = cargo
        .arg("--profile")
        .arg(profile)
        .arg("--target-dir")
        .arg(&builds);
    compile(cargo.folder(&root))?;

    // A gateway may start at any moment, so each file is replaced in one step.
    let scripts = builds.join("scripts");
    Step::new(root.join("ui/web/node_modules/.bin/esbuild"))
        .words("main=main.ts worker=worker/worker.ts --bundle --format=iife --target=es2022")
        .words("--log-level=warning")
        .arg(format!("--outdir={}", scripts.display()))
        .folder(&root.join(PAGE))
        .run()?;
    let fixed = files::list(&root.join(PAGE).join("static"))?;
    let icon_package = root.join(notices::ICONS);
    let icons = ICON_FILES.map(|name| icon_package.join("dist").join(name));
    for file in files::list(&scripts)?.into_iter().chain(fixed).chain(icons) {
        files::install(&file, &out.join(file.file_name().unwrap_or_default()))?;
    }
    let licences = notices::for_page(&icon_package)?;
    files::write_if_changed(&out.join(notices::PAGE_FILE), licences.as_bytes())?;
    let name = PACKAGE.replace('-', "_");
    let module = format!("wasm32-unknown-unknown/{profile}/{name}.wasm");
    if files::install(&builds.join(module), &out.join(MODULE))? {
        files::remove_file(&out.join(COMPRESSED))?;
    }
    Ok(out)
}
