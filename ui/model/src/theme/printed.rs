//! The styles of programs' output in the built-in themes.

use apex_replica::model::term::Style;

use super::{Colours, sgr};

/// Returns the parameters of the escape sequence that sets a style, all others off. The shape and
/// colour of an underline continue in further sequences.
#[must_use]
pub fn parameters(style: Style, colours: Colours) -> String {
    sgr::parameters(
        colours.scheme().printed(style, colours.depth),
        colours.depth,
    )
}

#[cfg(test)]
mod tests {
    use apex_replica::model::term::{Colour, attribute};

    use super::*;
    use crate::theme::{Depth, Theme, rgb};

    fn check(style: Style, depth: Depth, expect: &str) {
        let theme = Theme::Acme;
        let found = parameters(style, Colours { depth, theme });
        assert_eq!(found, expect, "{style:?}");
    }

    #[test]
    fn the_terminals_own_colours_are_passed_on() {
        let style = Style {
            ink: Colour::Indexed(9),
            ground: Colour::Rgb(1, 2, 3),
            attributes: attribute::INVERSE,
            line: Colour::Default,
        };
        let found = |depth| {
            let theme = Theme::Terminal;
            parameters(style, Colours { depth, theme })
        };
        assert_eq!(found(Depth::True), "0;91;48;2;1;2;3;7");
        assert_eq!(found(Depth::Indexed), "0;91;48;5;16;7");
        assert_eq!(found(Depth::Sixteen), "0;91;7");
    }

    #[test]
    fn text_is_readable_and_a_named_ground_is_what_was_asked_for() {
        let white = Style {
            ink: Colour::Indexed(15),
            ..Style::default()
        };
        check(white, Depth::True, "0;38;2;34;34;34;48;2;255;255;234");
        let on_blue = Style {
            ground: Colour::Indexed(4),
            attributes: attribute::BOLD,
            ..white
        };
        check(on_blue, Depth::True, "0;38;2;255;255;255;48;2;0;0;238;1");
        check(on_blue, Depth::Mono, "0;1");
    }

    #[test]
    fn inverse_and_hidden_text_change_the_colours() {
        let style = |attributes| Style {
            attributes,
            ..Style::default()
        };
        let inverse = style(attribute::INVERSE);
        check(inverse, Depth::True, "0;38;2;255;255;234;48;2;0;0;0");
        check(inverse, Depth::Mono, "0;7");
        let hidden = style(attribute::HIDDEN);
        check(hidden, Depth::True, "0;38;2;255;255;234;48;2;255;255;234");
    }

    #[test]
    fn lines_under_text_have_their_forms_where_terminals_know_them() {
        for (attributes, expect) in [
            (attribute::UNDERLINED, "0;4"),
            (
                attribute::DOUBLE | attribute::BOLD,
                "0;1;4m\x1b[4:2m\x1b[39",
            ),
            (attribute::WAVE, "0;4m\x1b[4:3m\x1b[39"),
        ] {
            let style = Style {
                attributes,
                ..Style::default()
            };
            check(style, Depth::Mono, expect);
        }
    }

    #[test]
    fn lines_under_text_have_their_colours_where_terminals_know_them() {
        let style = |line| Style {
            attributes: attribute::WAVE,
            line,
            ..Style::default()
        };
        let (red, pink) = (Colour::Indexed(1), Colour::Rgb(255, 0, 128));
        let own = |line, depth| {
            let theme = Theme::Terminal;
            parameters(style(line), Colours { depth, theme })
        };
        // The foreground comes last, because xterm 379 loses it at a parameter with a colon.
        let wave = |line: &str| format!("0;4m\x1b[4:3{line}m\x1b[39");
        assert_eq!(own(red, Depth::True), wave("m\x1b[58:5:1"));
        assert_eq!(own(pink, Depth::True), wave("m\x1b[58:2::255:0:128"));
        assert_eq!(own(pink, Depth::Indexed), wave("m\x1b[58:5:198"));
        assert_eq!(own(pink, Depth::Sixteen), wave(""));
        let plain = "0;38;2;0;0;0;48;2;255;255;234;4m\x1b[4:3";
        check(
            style(red),
            Depth::True,
            &format!("{plain}m\x1b[58:2::170:0:0m\x1b[38;2;0;0;0"),
        );
        check(style(red), Depth::Mono, &wave(""));
    }

    #[test]
    fn the_256_colours_are_those_of_xterm() {
        for (index, expect) in [
            (16, (0, 0, 0)),
            (196, (255, 0, 0)),
            (110, (135, 175, 215)),
            (231, (255, 255, 255)),
            (232, (8, 8, 8)),
            (255, (238, 238, 238)),
        ] {
            assert_eq!(rgb::indexed(index), rgb::Rgb::from(expect), "{index}");
        }
    }
}
