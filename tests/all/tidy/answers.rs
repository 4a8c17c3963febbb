//! The type of an answer comes from its request, and is never chosen by a sender or a handler.

use super::{code, hold, rules};

/// Defines the codecs, and the messages that decode themselves.
const PROTOCOL_FOLDER: &str = "core/replica/src/protocol/";
/// The ways to name the functions that encode or decode any type.
const UNTYPED: [&str; 2] = ["payload::", "protocol::payload"];

#[test]
fn only_the_protocol_encodes_and_decodes_payloads_of_any_type() {
    let mut code = Vec::from_iter(["config", "core", "host", "ui"].into_iter().flat_map(code));
    code.retain(|source| !source.is_test() && !source.path.starts_with(PROTOCOL_FOLDER));

    hold(&code, |path, text| {
        rules::banned_names(path, text, &UNTYPED)
    });
}
