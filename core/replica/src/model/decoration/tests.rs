//! Tests of moving and patching layers.

use alloc::vec;
use alloc::vec::Vec;

use super::{ButtonPlace, Displaced, Item, Kind, Layer, Severity, literal_style};
use crate::ids::Version;
use crate::model::term::{Colour, attribute};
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

#[test]
fn inline_text_stays_with_its_side_and_goes_with_its_text() {
    let mut hints = layer(Kind::Inline, "", &[[2, 2], [2, 4], [6, 6], [8, 8]]);
    hints.apply(&[Splice::new(Span::at(2), "x")]);
    assert_eq!(spans(&hints), [[2, 5], [3, 3], [7, 7], [9, 9]]);
    hints.apply(&[Splice::new(Span::new(6, 9), "")]);
    assert_eq!(spans(&hints), [[2, 5], [3, 3], [6, 6]]);
}

#[test]
fn ranges_of_lines_do_not_grow_at_their_end_and_go_with_their_text() {
    for kind in [Kind::Foldable, Kind::Folded, Kind::RowStyle] {
        let mut ranges = layer(kind, "", &[[0, 4], [6, 8]]);
        ranges.apply(&[
            Splice::new(Span::at(4), "x"),
            Splice::new(Span::new(6, 8), ""),
        ]);
        assert_eq!(spans(&ranges), [[0, 4]]);
    }
}

#[test]
fn items_stay_sorted_through_every_small_edit() {
    let all = || (0..5).flat_map(|q0| (q0..5).map(move |q1| Span::new(q0, q1)));
    let items = all().flat_map(|at| {
        Kind::ALL.map(|kind| Item {
            at,
            kind,
            style: 0,
            text: "".into(),
        })
    });
    let original = Layer::new(Version::default(), Vec::new(), items.collect());
    for (at, text) in all().flat_map(|at| [(at, ""), (at, "xy")]) {
        let mut moved = original.clone();
        moved.apply(&[Splice::new(at, text)]);
        assert!(moved.items().is_sorted_by_key(|item| item.at.q0), "{at:?}");
        assert!(moved.items().iter().all(|item| item.at.q0 <= item.at.q1));
    }
}

#[test]
fn a_button_follows_its_text_and_goes_with_it() {
    let moved = |place, (q0, q1), text| {
        let button = Item::button(Span::new(2, 6), place, 0, "Run", "Test one");
        assert_eq!(button.label_and_command(), Some(("Run", "Test one")));
        let mut layer = Layer::new(Version::default(), Vec::new(), [button].into());
        layer.apply(&[Splice::new(Span::new(q0, q1), text)]);
        layer.items().first().map(|item| (item.at.q0, item.at.q1))
    };
    for place in [ButtonPlace::Above, ButtonPlace::QuickFix] {
        assert_eq!(moved(place, (2, 2), "x"), Some((3, 7)));
        assert_eq!(moved(place, (6, 6), "x"), Some((2, 6)));
        assert_eq!(moved(place, (0, 2), ""), Some((0, 4)));
        assert_eq!(moved(place, (2, 3), "x"), None);
        assert_eq!(moved(place, (0, 8), ""), None);
    }
    assert_eq!(moved(ButtonPlace::Above, (4, 4), "x"), Some((2, 7)));
    assert_eq!(moved(ButtonPlace::QuickFix, (4, 4), "x"), None);
}

#[test]
fn kinds_keep_their_numbers() {
    for (number, kind) in Kind::ALL.into_iter().chain(Kind::BUTTONS).enumerate() {
        assert_eq!(kind.number(), number);
    }
}

#[test]
fn a_literal_style_has_optional_colours_and_modifiers() {
    let style = literal_style("#ff8800 on #012 bold italic").unwrap();
    assert_eq!(style.ink, Colour::Rgb(255, 136, 0));
    assert_eq!(style.ground, Colour::Rgb(0, 17, 34));
    assert_eq!(style.attributes, attribute::BOLD | attribute::ITALIC);
    assert_eq!(literal_style("on #000").unwrap().ink, Colour::Default);
    for bad in ["#12", "#ggg", "#123 on", "#123 #456", "on bold", "#123 big"] {
        assert!(literal_style(bad).is_err(), "{bad}");
    }
}

#[test]
fn signs_return_when_any_two_deletions_are_undone() {
    let all = |len| (0..=len).flat_map(move |q0| (q0..=len).map(move |q1| Span::new(q0, q1)));
    let original = layer(Kind::Sign, "", &[[0, 0], [1, 3], [3, 3], [4, 6]]);
    for first in all(6) {
        for second in all(6 - first.len()) {
            let mut signs = original.clone();
            let mut displaced = Displaced::default();
            for at in [first, second] {
                displaced.apply(&mut signs, &[Splice::new(at, "")]);
            }
            for at in [second, first] {
                let text = &"abcdef"[..usize::try_from(at.len()).unwrap()];
                displaced.apply(&mut signs, &[Splice::new(Span::at(at.q0), text)]);
            }
            assert_eq!(spans(&signs), spans(&original), "{first:?} {second:?}");
        }
    }
}

#[test]
fn new_text_is_never_concealed() {
    let mut hidden = layer(Kind::Conceal, "", &[[0, 2], [4, 6], [8, 10]]);
    hidden.apply(&[2, 5, 8].map(|q| Splice::new(Span::at(q), "x")));
    assert_eq!(spans(&hidden), [[0, 2], [11, 13]]);
}
