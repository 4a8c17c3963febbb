//! The component's exports. `generate/bindings.rs` writes the code for those of a tool.

use apex_sdk::bindings::apex::tool as imports;
use apex_sdk::bindings::exports::apex::tool as exports;

use crate::script;

struct Exports;

include!(concat!(env!("OUT_DIR"), "/exports.rs"));

apex_sdk::bindings::export!(Exports with_types_in apex_sdk::bindings);

/// The one export that a tool does not have.
mod engine {
    wit_bindgen::generate!({
        inline: "
            package apex:script;

            world engine {
                export load: func(path: string, source: string, call-ms: u64) -> result<_, string>;
            }
        ",
    });

    struct Engine;

    impl Guest for Engine {
        fn load(path: String, source: String, call_ms: u64) -> Result<(), String> {
            crate::script::load(&path, source, call_ms)
        }
    }

    export!(Engine);
}
