//! The real language servers that `xtask/toolchains/servers.sh` installs.

use std::env;
use std::ffi::OsString;
use std::fs;

use super::home::{Home, toolchains};

/// Settings that spare rust-analyzer the work that small test projects do not need.
pub const RUST_ANALYZER_SETTINGS: &str = "checkOnSave = false\ncachePriming.enable = false\n\
    cargo.buildScripts.enable = false\nprocMacro.enable = false\n";
/// Keys of the table `server` that turn off telemetry and downloads, such as those of schemas.
pub const OFFLINE: &str = "\
yaml-language-server.settings.schemaStore.enable = false
yaml-language-server.settings.kubernetesCRDStore.enable = false
taplo.settings.schema.catalogs = []
typescript-language-server.initialization-options.disableAutomaticTypingAcquisition = true
vtsls.settings.typescript.disableAutomaticTypeAcquisition = true
tsc.settings.disableAutomaticTypeAcquisition = true
deno.settings.suggest.imports.autoDiscover = false
deno.settings.cacheOnSave = false
intelephense.settings.telemetry.enabled = false
jdtls.settings.import.gradle.enabled = false
jdtls.settings.import.maven.offline.enabled = true
";
/// The same for the servers that read such choices from their environment.
pub const OFFLINE_VARIABLES: [(&str, &str); 9] = [
    ("CARGO_NET_OFFLINE", "true"),
    ("CHECKPOINT_DISABLE", "1"),
    ("DASH__SUPPRESS_ANALYTICS", "true"),
    ("DENO_NO_UPDATE_CHECK", "1"),
    ("GOPROXY", "off"),
    ("GOTOOLCHAIN", "local"),
    // No setting keeps jdtls from fetching the list of Gradle's releases.
    ("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=/dev/null"),
    ("TOMBI_OFFLINE", "true"),
    ("npm_config_offline", "true"),
];
/// The manifest of a crate that consists of `main.rs` and its modules.
pub const CARGO_TOML: &str = "[package]\nname = 'demo'\nversion = '0.1.0'\nedition = '2021'\n\
    [[bin]]\nname = 'demo'\npath = 'main.rs'\n[workspace]\n";

/// Returns the variables with which a test's user finds the servers and their toolchains.
#[must_use]
pub fn environment() -> Vec<(&'static str, OsString)> {
    environment_with(&[])
}

/// Like [`environment`], with servers that are kept apart so that they run in no other test.
#[must_use]
pub fn environment_with(extra: &[&str]) -> Vec<(&'static str, OsString)> {
    let (folder, mut path) = (toolchains().join("servers"), OsString::new());
    let own = extra.iter().map(|name| folder.join(name).join("path"));
    for bin in own.chain([folder.join("bin")]) {
        path.push(bin);
        path.push(":");
    }
    path.push(env::var_os("PATH").unwrap_or_default());

    let mut variables = vec![("PATH", path), ("RUSTUP_HOME", rustup_home())];
    variables.extend(OFFLINE_VARIABLES.map(|(name, value)| (name, value.into())));
    variables
}

/// Returns the directory of the real user's Rust toolchains.
#[must_use]
pub fn rustup_home() -> OsString {
    let rustup = env::var_os("RUSTUP_HOME");
    rustup.unwrap_or_else(|| env::home_dir().unwrap().join(".rustup").into())
}

/// Writes the user's `tools/lsp.toml`.
pub fn configure(home: &Home, config: &str) {
    let directory = home.path().join("config/apex/tools");
    fs::create_dir_all(&directory).unwrap();
    fs::write(directory.join("lsp.toml"), config).unwrap();
}

/// Returns a `tools/lsp.toml` for the built-in servers on a slow machine.
#[must_use]
pub fn config() -> String {
    let names = [
        "gopls",
        "clangd",
        "pyright",
        "typescript-language-server",
        "rust-analyzer",
    ];
    let keys = names
        .map(|name| format!("{name}.timeout-seconds = 180\n"))
        .concat();
    format!("[server]\n{OFFLINE}{keys}[server.rust-analyzer.settings]\n{RUST_ANALYZER_SETTINGS}")
}
