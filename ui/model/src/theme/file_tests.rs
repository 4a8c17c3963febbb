//! Tests of theme files in both formats, and of the legibility of the themes that come with apex.

use std::rc::Rc;

use apex_replica::model::term::{Colour, Style, attribute};

use super::scheme::{HIGHLIGHT_DISTANCE_MIN, Scheme, to_rgb};
use super::source::BUILT_IN;
use super::{Depth, Files, Location, Mark, Role, Surface, Tone, bundled, import, load, rgb};

const SEA: &str = r##"
keyword = "coral"
comment = { fg = "gray", modifiers = ["italic", "slow_blink"] }
"constant.numeric" = "#fc0"
"variable.other.member" = "light-blue"
"diagnostic.error" = { underline = { color = "coral", style = "curl" } }
"ui.background" = { bg = "deep" }
"ui.text" = "#e0e0e0"
"ui.selection" = { bg = "#204060" }
"ui.statusline" = { fg = "#000000", bg = "#80c0ff" }
"ui.statusline.inactive" = { bg = "deep" }
"ui.menu.selected" = { fg = "#ffffff" }
rainbow = ["red", "green"]

[palette]
deep = "#001020"
coral = "#ff8060"
"##;

const TEXTS: [(&str, &str); 17] = [
    (
        "apex/themes/mine.toml",
        "\u{feff}contrast = 1\r\n[palette]\r\nmagenta = '#010203'\r\n\
         [styles]\r\n'keyword.control' = '5'",
    ),
    ("apex/themes/colour.toml", "[styles]\n\nkeyword = 'pink'"),
    ("apex/themes/dots.toml", "[styles]\nui.text = 'red'"),
    ("apex/themes/key.toml", "\ninherit = 'dark'"),
    ("apex/themes/short.toml", "ansi = ['1']"),
    ("apex/themes/loop.toml", "inherits = 'loop'"),
    ("apex/themes/nord.toml", "[palette]\nbackground = '#000001'"),
    (
        "apex/themes/dracula.toml",
        "inherits = 'dracula'\n[palette]\nbackground = '#000002'",
    ),
    ("apex/themes/copied.toml", SEA),
    (
        "apex/themes/reef.toml",
        "inherits = 'sea'\n[palette]\ncoral = '#ff00ff'",
    ),
    (
        "apex/themes/mixed.toml",
        "inherits = 'sea'\n[styles]\nstring = '#00ff00'",
    ),
    ("helix/themes/sea.toml", "inherits = 'sea'\ntype = 'coral'"),
    (
        "helix/themes/clear.toml",
        "inherits = 'catppuccin_mocha'\n'ui.background' = {}",
    ),
    (
        "helix/themes/typo.toml",
        "type = 'red'\nkeyword = { fg = 'pink', modifiers = ['bold'] }",
    ),
    ("helix/themes/pale.toml", "inherits = 'acme'"),
    ("runtime/themes/sea.toml", SEA),
    (
        "runtime/themes/acme.toml",
        "'ui.background' = { bg = '#fffffe' }",
    ),
];

const FILES: Files<'static> = Files::new(
    || {
        let location = |path: &str| Location::new(path, !path.starts_with("apex/"));
        TEXTS
            .iter()
            .filter_map(|(path, _)| location(path))
            .collect()
    },
    |path| Ok(TEXTS.iter().find(|file| file.0 == path).unwrap().1.into()),
);

fn style(scheme: &Scheme, name: &str) -> Style {
    scheme.style(Role::default(), &[name.into()], Depth::True)
}

fn shown(theme: &str, name: &str) -> Style {
    style(&load(theme, false, FILES).unwrap(), name)
}

#[test]
fn a_user_theme_overrides_its_base_and_names_fall_back_at_dots() {
    let colour = |name| shown("mine", name).ink;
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
        ("drakula", "did you mean dracula?"),
    ] {
        let error = load(name, false, FILES).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn built_in_themes_load_and_auto_follows_the_terminal() {
    for (name, ..) in BUILT_IN {
        load(name, false, FILES).unwrap();
    }
    for (report, is_light) in [("rgb:ffff/ffff/dddd", true), ("rgba:0/2b/363/f", false)] {
        assert_eq!(rgb::is_light(rgb::from_report(report).unwrap()), is_light);
        let style = load("auto", is_light, FILES)
            .unwrap()
            .style(Role::default(), &[], Depth::True);
        assert_eq!(rgb::is_light(to_rgb(style.ground).unwrap()), is_light);
    }
    assert_eq!(rgb::from_report("rgb:fffff//0"), None);
}

#[test]
fn a_button_has_a_background_and_does_not_look_like_a_comment() {
    for name in ["light", "dark", "nord", "solarized_light"] {
        let scheme = load(name, false, FILES).unwrap();
        for depth in [Depth::True, Depth::Indexed] {
            let [button, comment] = ["ui.virtual.button", "comment"]
                .map(|style| scheme.style(Role::default(), &[style.into()], depth));
            let shown = |colour| depth.shown(to_rgb(colour).unwrap());

            let context = format!("{name} {depth:?}");
            assert_ne!(shown(button.ground), shown(comment.ground), "{context}");
            assert_ne!(shown(button.ink), shown(comment.ink), "{context}");
            assert_eq!(button.attributes, 0, "{context}");
        }
    }
}

#[test]
fn every_colour_pair_is_readable() {
    for name in ["light", "dark", "acme"] {
        let scheme = load(name, false, FILES).unwrap();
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
fn a_file_hides_a_bundled_theme_and_can_inherit_from_it() {
    assert_eq!(shown("nord", "ui.text").ground, Colour::Rgb(0, 0, 1));
    let keyword = shown("dracula", "keyword");
    assert_eq!(keyword.ink, Colour::Rgb(0xff, 0x79, 0xc6));
    assert_eq!(keyword.ground, Colour::Rgb(0, 0, 2));
    let mut listed = FILES.themes();
    listed.retain(|(name, _)| ["acme", "nord", "sea", "kanagawa"].contains(&name.as_str()));
    let about: Vec<_> = listed.into_iter().map(|(_, about)| about).collect();
    assert_eq!(
        about,
        [
            "black on pale yellow",
            "your file",
            "rebelot, MIT",
            "from Helix"
        ]
    );
}

#[test]
fn a_bundled_name_may_be_spelled_in_other_ways() {
    for (typed, name) in [
        ("tokyo-night", "tokyonight"),
        ("One Dark", "onedark"),
        ("gruvbox-dark", "gruvbox"),
    ] {
        assert_eq!(bundled::find(typed).unwrap().name, name);
    }
}

#[test]
fn a_helix_theme_colours_code_and_the_interface() {
    for name in ["sea", "copied"] {
        let scheme = load(name, true, FILES).unwrap();
        let (coral, text) = (Colour::Rgb(0xff, 0x80, 0x60), style(&scheme, "ui.text"));
        assert_eq!(scheme.warning, None);
        assert_eq!(text.ground, Colour::Rgb(0, 0x10, 0x20));
        assert_eq!(style(&scheme, "keyword.control").ink, coral);
        assert_eq!(style(&scheme, "number").ink, Colour::Rgb(0xff, 0xcc, 0));
        assert_eq!(style(&scheme, "property").ink, Colour::Indexed(12));
        assert_eq!(style(&scheme, "comment").attributes, attribute::ITALIC);
        assert_eq!(
            style(&scheme, "function"),
            text,
            "the theme leaves it plain"
        );
        let error = style(&scheme, "diagnostic.error");
        assert_eq!((error.line, error.attributes), (coral, attribute::WAVE));
        let focused = scheme.style(Role::plain(Surface::TagFocused), &[], Depth::True);
        assert_eq!(focused.ground, Colour::Rgb(0x80, 0xc0, 0xff));
        check_interface(name, &scheme);
    }
}

#[test]
fn themes_inherit_across_formats_and_directories() {
    assert_eq!(shown("sea", "type").ink, Colour::Rgb(0xff, 0x80, 0x60));
    assert_eq!(shown("reef", "keyword").ink, Colour::Rgb(0xff, 0, 0xff));
    assert_eq!(shown("mixed", "string").ink, Colour::Rgb(0, 0xff, 0));
    assert_eq!(shown("mixed", "type"), shown("sea", "type"));
    assert_eq!(
        shown("pale", "ui.text").ground,
        Colour::Rgb(0xff, 0xff, 0xfe)
    );
    let clear = shown("clear", "keyword");
    assert_eq!(clear.ink, shown("catppuccin_mocha", "keyword").ink);
    assert_eq!(clear.ground, Colour::Default);
}

#[test]
fn a_mistake_in_a_helix_theme_is_skipped_with_a_warning() {
    let scheme = load("typo", false, FILES).unwrap();
    assert_eq!(style(&scheme, "type").ink, Colour::Indexed(1));
    assert_eq!(style(&scheme, "keyword").attributes, attribute::BOLD);
    let warning = scheme.warning.unwrap();
    assert!(warning.starts_with("helix/themes/typo.toml:2: unknown colour \"pink\""));
}

#[test]
fn backgrounds_behind_code_are_visible_but_subtle_in_256_colours_too() {
    let row = |style| vec![style, "ui.row"];
    let word = |style| vec![style, "ui.row", style, "ui.changed"];
    // Each has its greatest contrast with the plain background. Whole rows must be the faintest.
    let cases = [
        (Mark::Plain, row("diff.plus"), 1.5),
        (Mark::Plain, row("diff.minus"), 1.5),
        (Mark::Plain, row("diff.delta"), 1.5),
        (Mark::Plain, row("info"), 1.5),
        (Mark::Plain, word("diff.plus"), 2.8),
        (Mark::Plain, word("diff.minus"), 2.8),
        (Mark::Plain, vec!["match.symbol"], 1.6),
        (Mark::Noted(Tone::Match), vec![], 2.2),
        (Mark::Selected, vec![], 2.2),
        (Mark::Selected, vec!["ui.selection.primary"], 3.2),
    ];
    for name in ["dark", "light"] {
        let scheme = load(name, false, FILES).unwrap();
        for depth in [Depth::True, Depth::Indexed] {
            let colours = |mark, names: &[&str]| {
                let role = Role {
                    mark,
                    ..Role::default()
                };
                let names = Vec::from_iter(names.iter().copied().map(Rc::from));
                let style = scheme.style(role, &names, depth);
                [style.ink, style.ground].map(|colour| depth.shown(to_rgb(colour).unwrap()))
            };
            let [_, plain] = colours(Mark::Plain, &[]);

            for (mark, names, contrast_max) in &cases {
                let [ink, ground] = colours(*mark, names);
                let case = format!("{name} {depth:?} {mark:?} {names:?}: {ground:?}");
                assert_ne!(ground, plain, "{case}");
                assert!(rgb::contrast(ground, plain) <= *contrast_max, "{case}");
                assert!(rgb::contrast(ink, ground) >= 4.5, "{case}");
                // A saturated colour has one channel that is less than half of another.
                let least = ground.into_iter().min().unwrap();
                let is_saturated = rgb::chroma(ground) > least;
                assert!(depth == Depth::True || !is_saturated, "{case}");
            }

            let differ = |one: (Mark, &[&str]), other: (Mark, &[&str])| {
                let [first, second] = [one, other].map(|(mark, names)| colours(mark, names));
                assert_ne!(first, second, "{name} {depth:?} {one:?} {other:?}");
            };
            let added = row("diff.plus");
            for other in [row("info"), row("diff.minus"), word("diff.plus")] {
                differ((Mark::Plain, &added), (Mark::Plain, &other));
            }
            differ((Mark::Selected, &[]), (Mark::Noted(Tone::Match), &[]));
            differ(
                (Mark::Selected, &[]),
                (Mark::Selected, &["ui.selection.primary"]),
            );
        }
    }
}

/// Checks that the parts of the interface can be read, and told from what surrounds them.
fn check_interface(name: &str, scheme: &Scheme) {
    for depth in [Depth::True, Depth::Indexed] {
        let ground = |surface, mark, names: &[&str]| {
            let names: Vec<Rc<str>> = names.iter().map(|name| (*name).into()).collect();
            let role = Role {
                mark,
                ..Role::plain(surface)
            };
            let style = scheme.style(role, &names, depth);
            let [ink, ground] = [style.ink, style.ground].map(|c| depth.shown(to_rgb(c).unwrap()));
            let is_code = surface == Surface::Body && names.is_empty();
            let least = if is_code { import::BODY_CONTRAST } else { 4.5 };
            assert!(
                rgb::contrast(ink, ground) >= least,
                "{name} {depth:?} {role:?} {names:?}"
            );
            ground
        };
        let plain = |surface| ground(surface, Mark::Plain, &[]);
        let selected = |surface| ground(surface, Mark::Selected, &[]);
        let named = |names| ground(Surface::Body, Mark::Plain, names);
        let found = ground(Surface::Body, Mark::Noted(Tone::Match), &[]);
        let highlights = [
            (selected(Surface::Body), plain(Surface::Body)),
            (selected(Surface::Tag), plain(Surface::Tag)),
            (selected(Surface::TagFocused), plain(Surface::TagFocused)),
            (found, plain(Surface::Body)),
            (plain(Surface::TagFocused), plain(Surface::Tag)),
            (
                named(&["ui.popup", "ui.popup.selected"]),
                named(&["ui.popup"]),
            ),
        ];
        for (index, (one, other)) in highlights.into_iter().enumerate() {
            let distance = rgb::distance(one, other);
            assert!(
                distance >= HIGHLIGHT_DISTANCE_MIN,
                "{name} {depth:?} {index}"
            );
        }
        for bar in [Surface::Tag, Surface::Status, Surface::Alarm] {
            assert_ne!(plain(bar), plain(Surface::Body), "{name} {depth:?} {bar:?}");
        }
    }
}

#[test]
fn the_interface_is_legible_in_every_theme_with_its_own_colours() {
    let names = bundled::ALL.iter().map(|theme| theme.name);
    for name in names.chain(["light", "dark", "acme"]) {
        let scheme = load(name, false, Files::NONE).unwrap();
        check_interface(name, &scheme);
        let text = style(&scheme, "ui.text");
        let [ink, ground] = [text.ink, text.ground].map(|colour| to_rgb(colour).unwrap());
        assert!(rgb::contrast(ink, ground) >= 4.0, "{name}");
        // The terminal's own cursor suits only a background like the terminal's.
        assert_eq!(scheme.cursor(Some(rgb::opposite(ground))), Some(ink));
    }
}

#[test]
fn code_is_legible_and_coloured_in_every_bundled_theme() {
    for theme in &bundled::ALL {
        let scheme = load(theme.name, false, Files::NONE).unwrap();
        assert_eq!(scheme.ansi.len(), 16);
        for name in scheme.styles.keys() {
            for mark in [Mark::Plain, Mark::Selected, Mark::Noted(Tone::Match)] {
                let role = Role {
                    mark,
                    ..Role::default()
                };
                let style = scheme.style(role, &[name.as_str().into()], Depth::True);
                let [a, b] = [style.ink, style.ground].map(|colour| to_rgb(colour).unwrap());
                assert!(
                    rgb::contrast(a, b) >= import::BODY_CONTRAST,
                    "{} {name}",
                    theme.name
                );
            }
        }
        let mut inks = ["ui.text", "keyword", "string", "comment"]
            .map(|name| to_rgb(style(&scheme, name).ink))
            .to_vec();
        inks.sort_unstable();
        inks.dedup();
        assert_eq!(inks.len(), 4, "{}", theme.name);
    }
}

mod help {
    use super::*;

    #[test]
    fn the_manual_credits_every_bundled_theme() {
        let mut pages = crate::pages::all().iter();
        let (_, manual) = pages.find(|(name, _)| *name == "screen").unwrap();
        for theme in &bundled::ALL {
            let (name, credit) = (
                format!("`{}`", theme.name),
                theme.credit.replace(", ", " | "),
            );
            let mut rows = manual.lines();
            assert!(
                rows.any(|row| row.contains(&name) && row.contains(&credit)),
                "{name}"
            );
        }
    }
}

#[test]
fn a_dark_tint_becomes_grey_with_256_colours() {
    assert_eq!(rgb::nearest([0x00, 0x2b, 0x36]), 234);
}
