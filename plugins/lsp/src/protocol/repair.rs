//! Corrects the values that LSP forbids, but that servers send because other editors accept them.
//!
//! Only a copy that has failed to parse is repaired. What goes back to a server stays as it came.

use serde_json::Value;

/// The protocol's largest number. As a line or a column, it means "the end".
pub const END: u32 = i32::MAX as u32;

/// Servers written in Go send null for an empty list, even where the list is required.
const REQUIRED_LISTS: [&str; 3] = ["contents", "edits", "signatures"];

pub fn repair(value: &mut Value) {
    visit(value, false);
}

fn visit(value: &mut Value, is_in_edit: bool) {
    let members = match value {
        Value::Object(members) => members,
        Value::Array(items) => return items.iter_mut().for_each(|item| visit(item, is_in_edit)),
        _ => return,
    };

    let is_in_edit = is_in_edit || members.contains_key("newText");
    for (key, member) in members.iter_mut() {
        let number = member.as_f64();
        match (key.as_str(), number) {
            // These belong to the server.
            ("data" | "arguments", _) => {}
            // A guess may misplace a mark, but must not misplace a change.
            ("line" | "character", Some(..0.0) | None) if is_in_edit => {}
            ("line" | "character", _) if number.is_some() || member.is_null() => {
                *member = (number.unwrap_or(0.0) as u32).min(END).into();
            }
            // An index beyond the list selects nothing, which is what -1 means.
            ("activeParameter" | "activeSignature", Some(..0.0)) => *member = END.into(),
            ("message", _) if member["value"].is_string() => *member = member["value"].take(),
            (key, _) if member.is_null() && REQUIRED_LISTS.contains(&key) => {
                *member = Value::Array(Vec::new());
            }
            (_, Some(number)) if member.is_f64() => *member = (number as i32).into(),
            _ => visit(member, is_in_edit),
        }
    }
    members.retain(|_, member| !member.is_null());
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn odd_values_get_their_nearest_meaning() {
        let edit = json!({"newText": "", "range": {"start": {"line": -1}}});
        for (mut odd, expected) in [
            (
                json!([{"line": f64::MAX, "character": u64::MAX}]),
                json!([{"line": END, "character": END}]),
            ),
            (
                json!({"line": -1, "character": null, "kind": 3.0}),
                json!({"line": 0, "character": 0, "kind": 3}),
            ),
            (
                json!({"activeParameter": -1, "signatures": null, "options": null}),
                json!({"activeParameter": END, "signatures": []}),
            ),
            (
                json!({"message": {"value": "a"}, "data": {"line": -1}}),
                json!({"message": "a", "data": {"line": -1}}),
            ),
            (edit.clone(), edit),
        ] {
            repair(&mut odd);
            assert_eq!(odd, expected);
        }
    }
}
