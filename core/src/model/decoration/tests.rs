//! Tests of moving and patching layers.

use alloc::vec;
use alloc::vec::Vec;

use super::{Item, Kind, Layer, Severity};
use crate::ids::Version;
use crate::text::Span;
use crate::text::edit::Splice;

fn layer(kind: Kind, style: &str, spans: &[[u64; 2]]) -> Layer {
    let items = spans.iter().map(|[q0, q1]| Item {
        at: Span::new(*q0, *q1),
        kind,
        style: 0,
        text: "".into(),
    });
    Layer::new(Version::default(), vec![style.into()], items.collect())
}

fn spans(layer: &Layer) -> Vec<[u64; 2]> {
    layer
        .items()
        .iter()
        .map(|item| [item.at.q0, item.at.q1])
        .collect()
}

#[test]
fn styles_follow_their_text() {
    let mut styles = layer(Kind::Style, "a", &[[8, 12], [0, 2], [2, 4], [5, 7]]);
    styles.apply(&[
        Splice::new(Span::at(2), "é漢"),
        Splice::new(Span::new(5, 9), ""),
    ]);
    assert_eq!(spans(&styles), [[0, 4], [4, 6], [7, 10]]);
}

#[test]
fn a_diagnostic_outlives_its_text() {
    let mut errors = layer(Kind::Diagnostic(Severity::Error), "", &[[2, 4]]);
    errors.apply(&[Splice::new(Span::new(1, 5), "")]);
    assert_eq!(spans(&errors), [[1, 1]]);
}

#[test]
fn a_patch_cuts_styles_at_the_ends_of_its_range() {
    let within = Span::new(3, 6);
    let mut new = layer(Kind::Style, "new", &[[0, 1], [2, 5]]);
    new.restrict(within);
    let patched = layer(Kind::Style, "old", &[[0, 9], [4, 5]]).patched(within, &new);
    assert_eq!(spans(&patched), [[0, 3], [3, 5], [6, 9]]);
    let names = patched
        .items()
        .iter()
        .map(|item| &patched.styles()[item.style]);
    assert!(names.eq(["old", "new", "old"]));
}
