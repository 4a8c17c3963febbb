//! Finds the variable at a place in a file, as in `order.customer.name`.
//!
//! A mention has only names and the marks between them. It has no call, index or assignment, so
//! evaluating it changes nothing, unless a member is computed; see [`Mention::for_reading`].

use apex_sdk::{BufferInfo, Span};

/// How far a mention reaches to each side of a place, in code points.
const REACH_MAX: u64 = 256;
const SEPARATORS: [&str; 3] = ["?.", ".", "->"];

/// A variable, and its members up to the one at the place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mention {
    pub text: String,
    /// The last name.
    pub at: Span,
}

impl Mention {
    /// Returns the mention whose last name includes a position.
    pub fn find(buffer: &BufferInfo, position: u64) -> Option<Self> {
        let q0 = position.saturating_sub(REACH_MAX);
        let q1 = buffer.length.min(position + REACH_MAX);
        let before = buffer.read(Span { q0, q1: position }).ok()?;
        let after = buffer.read(Span { q0: position, q1 }).ok()?;
        Self::between(&before, &after, position)
    }

    fn between(before: &str, after: &str, position: u64) -> Option<Self> {
        let mut outside = before.trim_end_matches(is_name);
        let rest = after.trim_start_matches(is_name);
        let head = &before[outside.len()..];
        let tail = &after[..after.len() - rest.len()];

        let is_call = rest.starts_with('(');
        if tail.is_empty() || is_call {
            return None;
        }

        // `0..count` is a range, and `...items` a spread.
        while !outside.ends_with("..")
            && let Some(owner) = SEPARATORS
                .iter()
                .find_map(|mark| outside.strip_suffix(mark))
        {
            outside = owner.trim_end_matches(is_name);
            // It is a member of something else, such as the result of a call.
            if outside.len() == owner.len() {
                return None;
            }
        }

        let text = format!("{}{tail}", &before[outside.len()..]);
        let at = Span {
            q0: position - head.chars().count() as u64,
            q1: position + tail.chars().count() as u64,
        };
        (!text.starts_with(char::is_numeric)).then_some(Self { text, at })
    }

    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.text
            .split(|c| !is_name(c))
            .filter(|name| !name.is_empty())
    }

    /// Returns the expression that reads it through an adapter without running the program's code.
    ///
    /// The protocol asks that of every hover, but these two adapters would call a property.
    pub fn for_reading(&self, adapter: &str) -> String {
        let member = match adapter {
            "debugpy" => {
                |owner, name| format!("__import__('inspect').getattr_static({owner}, '{name}')")
            }
            "js-debug" => |owner, name| {
                let stored = format!("Object.getOwnPropertyDescriptor({owner}, '{name}')");
                format!("(({{get, value}}) => get ?? value)({stored})")
            },
            _ => return self.text.clone(),
        };

        let mut names = self.names();
        let variable = names.next().unwrap_or_default().to_owned();
        names.fold(variable, member)
    }
}

fn is_name(c: char) -> bool {
    c.is_alphanumeric() || c == '_' || c == '$'
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mention_has_only_names() {
        for (line, expected) in [
            ("x = to|tal + 1", Some("total")),
            ("f(é.b->|c.d)", Some("é.b->c")),
            ("a?.|b", Some("a?.b")),
            ("for i in 0..|n", Some("n")),
            ("items.|pop()", None),
            ("next().|value", None),
            ("a[i++].b.|c", None),
            ("1.|5", None),
            ("a| + b", None),
        ] {
            let (before, after) = line.split_once('|').unwrap();
            let found = Mention::between(before, after, before.chars().count() as u64);
            assert_eq!(found.map(|found| found.text).as_deref(), expected, "{line}");
        }
    }
}
