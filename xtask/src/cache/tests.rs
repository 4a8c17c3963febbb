//! Tests of the cache, with cargo itself and on a small imitation of its directories.

use serde_json::Value;

use super::*;

const LOCK: &str = "version = 4\n\n[[package]]\nname = \"own-crate\"\n\n\
                    [[package]]\nname = \"regex-lite\"\nsource = \"registry+crates\"\n";
const THIRD_PARTY: [&str; 4] = [
    "guests-build/wasm32-wasip2/release/build/regex-lite/02/fingerprint/lib.json",
    "guests-build/wasm32-wasip2/release/build/regex-lite/02/out/libregex_lite-02.rlib",
    "release/build/regex-lite/01/fingerprint/lib.json",
    "release/build/regex-lite/01/out/libregex_lite-01.rlib",
];
const OWN: [&str; 4] = [
    "release/build/own-crate/03/fingerprint/lib.json",
    "release/build/own-crate/03/out/libown_crate-03.rlib",
    "release/incremental/own_crate-01/work",
    "release/apex",
];

struct Machine(PathBuf);

impl Machine {
    /// Returns a machine whose cache was saved from the directory `built`.
    fn new(name: &str) -> Self {
        let root = env::temp_dir().join(format!("xtask-cache-{name}-{}", std::process::id()));
        let machine = Self(root);
        machine.write("Cargo.lock", LOCK);
        machine.write(".cargo/config.toml", "");
        for path in THIRD_PARTY.iter().chain(&OWN) {
            machine.write(&format!("built/{path}"), path);
        }
        machine.save("rustc 1");
        machine
    }

    fn write(&self, path: &str, text: &str) {
        files::write_if_changed(&self.0.join(path), text.as_bytes()).unwrap();
    }

    fn cache(&self, compilers: &str) -> Cache {
        Cache::new(self.0.join("cache"), &self.0, compilers.into()).unwrap()
    }

    fn save(&self, compilers: &str) {
        let built = self.0.join("built");
        self.cache(compilers).try_save(&built).unwrap();
    }

    /// Restores into the empty directory `fresh`, and returns the number of products.
    fn restore(&self, compilers: &str) -> usize {
        let fresh = self.0.join("fresh");
        files::remove_folder(&fresh).unwrap();
        self.cache(compilers).try_restore(&fresh).unwrap()
    }

    /// Builds `own-crate` in a target directory, and returns the crates that had to be compiled.
    fn build(&self, target: &str) -> Vec<String> {
        let messages = Step::new("cargo")
            .words("build --quiet --offline --message-format=json")
            .env("CARGO_TARGET_DIR", self.0.join(target))
            .env("CARGO_BUILD_BUILD_DIR", self.0.join(target))
            .folder(&self.0.join("own-crate"))
            .output()
            .unwrap();
        messages
            .lines()
            .map(|line| serde_json::from_str::<Value>(line).unwrap())
            .filter(|message| message["fresh"] == false)
            .map(|message| message["target"]["name"].as_str().unwrap().into())
            .collect()
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        files::remove_folder(&self.0).ok();
    }
}

#[test]
fn cargo_compiles_only_the_own_crate_after_a_restore() {
    let machine = Machine::new("cargo");
    for (name, dependencies) in [
        ("own-crate", "regex-lite.path = '../regex-lite'"),
        ("regex-lite", ""),
    ] {
        let package = format!("package = {{ name = '{name}', edition = '2024' }}");
        let manifest = format!("{package}\n[dependencies]\n{dependencies}");
        machine.write(&format!("{name}/Cargo.toml"), &manifest);
        machine.write(&format!("{name}/src/lib.rs"), "");
    }
    machine.write("regex-lite/build.rs", "fn main() {}");

    let compiled = machine.build("built");
    assert_eq!(compiled, ["build-script-build", "regex_lite", "own_crate"]);
    machine.save("rustc 1");
    machine.restore("rustc 1");
    assert_eq!(machine.build("fresh"), ["own_crate"]);
}

#[test]
fn only_third_party_products_are_restored_and_they_keep_their_times() {
    let machine = Machine::new("products");
    assert_eq!(machine.restore("rustc 1"), 2);
    let modified = |target: &str, path| {
        let metadata = machine.0.join(target).join(path).metadata();
        metadata.and_then(|metadata| metadata.modified()).ok()
    };
    for path in THIRD_PARTY {
        assert_eq!(modified("fresh", path), modified("built", path), "{path}");
    }
    for path in OWN {
        assert_eq!(modified("fresh", path), None, "{path}");
    }
}

#[test]
fn another_compiler_lock_profile_or_wrapper_finds_nothing() {
    let machine = Machine::new("keys");
    assert_eq!(machine.restore("rustc 2"), 0);
    for path in [
        "plugins/Cargo.lock",
        "Cargo.toml",
        ".cargo/quick.toml",
        "xtask/toolchains/rust.sh",
    ] {
        machine.write(path, "changed");
        assert_eq!(machine.restore("rustc 1"), 0, "{path}");
        machine.save("rustc 1");
        assert_eq!(machine.restore("rustc 1"), 2, "{path}");
    }
}

#[test]
fn saving_adds_new_products_and_removes_only_older_entries() {
    let machine = Machine::new("saving");
    machine.write("cache/notes/mine", "");
    machine.write("built/debug/build/regex-lite/04/fingerprint/invoked", "");
    machine.save("rustc 1");
    assert_eq!(machine.restore("rustc 1"), 2);
    machine.write("built/debug/build/regex-lite/04/fingerprint/lib.json", "");
    machine.save("rustc 1");
    assert_eq!(machine.restore("rustc 1"), 3);
    machine.save("rustc 2");
    assert_eq!(machine.restore("rustc 1"), 0);
    assert!(machine.0.join("cache/notes/mine").exists());
}
