//! Tests of theme files and of the contrast of the built-in themes.

use apex_core::model::term::{Colour, Style};

use super::file::{BUILT_IN, load};
use super::scheme::to_rgb;
use super::{Depth, Mark, Role, Surface, Tone, rgb};

fn read(name: &str) -> std::io::Result<Option<String>> {
    let text = match name {
        "mine" => {
            "\u{feff}contrast = 1\r\n[palette]\r\nmagenta = '#010203'\r\n\
             [styles]\r\n'keyword.control' = '5'"
        }
        "colour" => "[styles]\n\nkeyword = 'pink'",
        "dots" => "[styles]\nui.text = 'red'",
        "key" => "\ninherit = 'dark'",
        "short" => "ansi = ['1']",
        "loop" => "inherits = 'loop'",
        _ => return Ok(None),
    };
    Ok(Some(text.into()))
}

#[test]
fn a_user_theme_overrides_its_base_and_names_fall_back_at_dots() {
    let scheme = load("mine", false, read).unwrap();
    let colour = |name: &str| {
        scheme
            .style(Role::default(), &[name.into()], Depth::True)
            .ink
    };
    assert_eq!(colour("keyword.control.return"), Colour::Indexed(5));
    assert_eq!(colour("keyword.other"), Colour::Rgb(1, 2, 3));
    assert_eq!(colour("keywords"), colour("ui.text"));
}

#[test]
fn errors_name_the_file_line_and_cause() {
    for (name, expected) in [
        ("colour", "themes/colour.toml:3: unknown colour \"pink\""),
        ("dots", "themes/dots.toml:2: unknown key \"text\"; quote"),
        ("key", "themes/key.toml:2: unknown field `inherit`"),
        ("short", "themes/short.toml:1: ansi must list 16"),
        ("loop", "themes/loop.toml: `inherits` forms a loop"),
        ("../mine", "no theme"),
    ] {
        let error = load(name, false, read).unwrap_err().to_string();
        assert!(error.starts_with(expected), "{error}");
    }
}

#[test]
fn built_in_themes_load_and_auto_follows_the_terminal() {
    for (name, _) in BUILT_IN {
        load(name, false, read).unwrap();
    }
    for (report, is_light) in [("rgb:ffff/ffff/dddd", true), ("rgba:0/2b/363/f", false)] {
        assert_eq!(rgb::is_light(rgb::from_report(report).unwrap()), is_light);
        let style = load("auto", is_light, read)
            .unwrap()
            .style(Role::default(), &[], Depth::True);
        assert_eq!(rgb::is_light(to_rgb(style.ground).unwrap()), is_light);
    }
    assert_eq!(rgb::from_report("rgb:fffff//0"), None);
}

#[test]
fn every_colour_pair_is_readable() {
    for name in ["light", "dark", "acme"] {
        let scheme = load(name, false, read).unwrap();
        for depth in [Depth::True, Depth::Indexed] {
            let check = |style: Style| {
                let [a, b] = [style.ink, style.ground].map(|c| depth.shown(to_rgb(c).unwrap()));
                assert!(rgb::contrast(a, b) >= 4.5, "{name} {depth:?} {style:?}");
            };
            for style in scheme.styles.keys() {
                for mark in [Mark::Plain, Mark::Selected, Mark::Noted(Tone::Match)] {
                    let role = Role {
                        mark,
                        ..Role::default()
                    };
                    check(scheme.style(role, &[style.as_str().into()], depth));
                }
            }
            for colour in (0..=255).map(Colour::Indexed) {
                check(scheme.printed(
                    Style {
                        ink: colour,
                        ..Style::default()
                    },
                    depth,
                ));
                check(scheme.printed(
                    Style {
                        ground: colour,
                        ..Style::default()
                    },
                    depth,
                ));
            }
            // A block glyph does not fill its cell in every font.
            let thumb = scheme.style(Role::plain(Surface::Thumb), &[], depth);
            assert_eq!(thumb.ink, thumb.ground);
        }
    }
}

#[test]
fn a_dark_tint_becomes_grey_with_256_colours() {
    assert_eq!(rgb::nearest([0x00, 0x2b, 0x36]), 234);
}
