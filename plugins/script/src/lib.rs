//! The JavaScript engine on which apex runs one-file tools: QuickJS as a component.
//!
//! It has every import and export of a tool, but no manifest. The daemon creates an instance for
//! each script, passes the source to `load`, and then calls it like any other tool. Values have the
//! shapes that componentize-qjs gives them, so the SDK in `sdk/` also works in a compiled tool.

#[cfg(target_family = "wasm")]
#[macro_use]
mod convert;

#[cfg(target_family = "wasm")]
mod imports;

#[cfg(target_family = "wasm")]
mod native;

#[cfg(target_family = "wasm")]
mod crypto;

#[cfg(target_family = "wasm")]
mod files;

#[cfg(target_family = "wasm")]
mod time_zone;

#[cfg(target_family = "wasm")]
mod modules;

#[cfg(target_family = "wasm")]
mod watchdog;

#[cfg(target_family = "wasm")]
mod script;

#[cfg(target_family = "wasm")]
mod exports;

#[cfg(test)]
mod tests {
    #[test]
    fn the_declarations_match_the_interface() {
        let generated = include_str!(concat!(env!("OUT_DIR"), "/wit.d.ts"));
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/sdk/wit.d.ts");
        if std::env::var_os("APEX_BLESS").is_some() {
            std::fs::write(path, generated).unwrap();
        }
        let is_current = std::fs::read_to_string(path).unwrap() == generated;
        assert!(is_current, "{path} is outdated; rerun with APEX_BLESS=1");
    }
}
