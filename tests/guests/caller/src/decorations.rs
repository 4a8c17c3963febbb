//! `Call decorate,...` sets the layer `main` of the window's buffer.

use apex_sdk::decorations::{self, Decoration};
use apex_sdk::{Call, Layer, Result, Span};

use crate::{expand, number};

pub(crate) fn call(call: &Call, words: &[&str]) -> Result {
    let body = call.body()?;
    let set = |buffer, styles: &[String], items: &[Decoration]| {
        decorations::set(buffer, body.version, "main", None, styles, items)
    };
    let item = |kind: &str, text: String| Decoration {
        at: Span::from(0..1),
        kind: number(kind),
        style: 0,
        text,
    };
    match *words {
        ["blocks"] => blocks(&body.text()?).show(body.id, body.version, "main"),
        ["buffer", id] => set(id.parse().unwrap(), &[], &[item("11", String::new())]),
        ["rows", count] => {
            let items = vec![item("8", "\n".repeat(1000)); number(count) as usize];
            set(body.id, &[String::new()], &items)
        }
        ["colours", first] => {
            let styles = (number(first)..).take(256).map(|rgb| format!("#{rgb:06x}"));
            set(body.id, &styles.collect::<Vec<_>>(), &[])
        }
        [kind, style, text] => set(body.id, &[style.into()], &[item(kind, expand(text))]),
        _ => panic!("unknown call"),
    }
}

/// Folds each block from a line that ends in ` {` to a `}`, with a hint before its brace.
fn blocks(text: &str) -> Layer {
    let (mut layer, mut start) = (Layer::default(), 0);
    for (c, q) in text.chars().zip(0..) {
        if c == '{' {
            start = q;
            layer.inline(q - 1, "#ff8800", ": hint".into());
        } else if c == '}' {
            layer.folded(Span {
                q0: start,
                q1: q + 1,
            });
        }
    }
    layer
}
