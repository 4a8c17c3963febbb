//! The keys that name delimiters after `ys`, `cs` and `ds`.

use apex_editing::vi::object::{self, Object};

/// The two brackets, their other name, and their object.
const BRACKETS: [([char; 3], Object); 4] = [
    (['(', ')', 'b'], object::PARENTHESES),
    (['[', ']', 'r'], object::BRACKETS),
    (['{', '}', 'B'], object::BRACES),
    (['<', '>', 'a'], object::ANGLE_BRACKETS),
];

pub(super) enum Reading {
    Incomplete,
    Invalid,
    Complete([String; 2]),
}

pub(super) fn brackets(key: char) -> Option<([char; 3], Object)> {
    BRACKETS.into_iter().find(|(keys, _)| keys.contains(&key))
}

/// Reads the keys for new delimiters. A tag that Enter has ended lacks its `>`.
pub(super) fn read(typed: &str) -> Reading {
    let mut chars = typed.chars();
    let Some(key) = chars.next() else {
        return Reading::Incomplete;
    };
    let rest = chars.as_str();
    Reading::Complete(match (key, brackets(key)) {
        ('t' | '<', _) if rest.ends_with(['>', '\n']) => {
            let name = rest.split([' ', '>', '\n']).next().unwrap_or_default();
            [format!("<{}", rest.trim_end()), format!("</{name}>")]
        }
        ('f', _) if rest.ends_with('\n') => [format!("{}(", rest.trim_end()), ")".into()],
        (' ', _) if rest == " " => [" ".into(), " ".into()],
        (' ', _) => match read(rest) {
            Reading::Complete([open, close]) => [open + " ", format!(" {close}")],
            other => return other,
        },
        ('t' | '<' | 'f', _) => return Reading::Incomplete,
        (_, Some(([open, close, _], _))) if key == open => {
            [format!("{open} "), format!(" {close}")]
        }
        (_, Some(([open, close, _], _))) => [open.into(), close.into()],
        _ if key.is_alphanumeric() || key.is_control() => return Reading::Invalid,
        _ => [key.into(), key.into()],
    })
}
