use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use apex_sdk::Rope;
use two_face::acknowledgement::LicenseType;

use super::*;
use crate::fallback::lexer::LINE_COUNT_MAX;
use crate::fallback::segments::{Segments, Step};
use crate::fallback::{choice, sublime};

/// A text with the colours that apex would show for it.
struct Screen {
    text: Rope,
    segments: Segments,
    styles: Vec<&'static str>,
}

impl Screen {
    fn new(language: &str, text: &str) -> Self {
        Self {
            text: text.into(),
            segments: Segments::new(choice::lexer(language, None).unwrap()),
            styles: vec![""; text.chars().count()],
        }
    }

    /// Returns whether there was work to do.
    fn step(&mut self, view: &Range<usize>) -> bool {
        let (views, never) = ([view.clone()], Instant::now() + Duration::from_secs(3600));
        match self.segments.step(&self.text, &views, never) {
            Step::Show(at, runs) => {
                self.styles[at].fill("");
                for run in runs {
                    self.styles[run.at].fill(run.style);
                }
            }
            Step::Parsed => {}
            Step::Done => return false,
        }
        true
    }

    /// Returns the number of steps until nothing is left to do.
    fn settle(&mut self, view: &Range<usize>) -> usize {
        (0..).take_while(|_| self.step(view)).count()
    }

    fn replace(&mut self, at: Range<usize>, text: &str) {
        let count = text.chars().count();
        self.text.remove(at.clone());
        self.text.insert(at.start, text);
        self.styles.splice(at.clone(), vec!["new"; count]);
        self.segments.edit(at, count);
    }
}

/// Returns each styled part as `style:text`.
fn parts(language: &str, text: &str) -> String {
    Bundled::register();
    let rope = Rope::from(text);
    let runs = highlight::runs_of_text(language, text, &(0..rope.len_chars())).unwrap();
    let part = |run: highlight::Run| format!("{}:{}", run.style, rope.slice(run.at));
    Vec::from_iter(runs.into_iter().map(part)).join(" ")
}

#[test]
fn scopes_become_the_usual_styles_with_any_line_ending() {
    let text = "# é😀\ndef area\n  \"a\\n#{1}\"\nend";
    let expected = "comment:# é😀 keyword:def function:area string:\"a escape:\\n \
        punctuation.special:#{ number:1 punctuation.special:} string:\" keyword:end";
    for text in [
        text.into(),
        text.replace('\n', "\r\n"),
        format!("\u{feff}{text}"),
    ] {
        assert_eq!(parts("ruby", &text), expected, "{text:?}");
    }
    assert_eq!(parts("diff", "+a\n-b\n"), "diff.plus:+a diff.minus:-b");
}

#[test]
fn properties_alone_give_basic_colours() {
    let text = "if REMARK 1.5 end-if x '\"' \"a\\\"é\" %do (* b\nif *) iffy \"c\nend REM d";
    let expected = "keyword:if number:1.5 keyword:end-if string:'\"' string:\"a\\\"é\" \
        keyword:%do comment:(* b comment:if *) string:\"c keyword:end comment:REM d";
    assert_eq!(parts("small", text), expected);
}

#[test]
fn a_language_has_its_own_colours_or_else_those_of_one_that_it_is_like() {
    assert_eq!(parts("template", "<!-- a -->"), "comment:<!-- a -->");
    assert_eq!(parts("crystal", "def"), "keyword:def");
    assert_eq!(parts("cycle", "def 1"), "");
}

#[test]
fn fenced_code_has_colours_without_its_quote_marks() {
    let found = parts("markdown", "> ```lua\n> --[[ é\n> b ]] return\n> ```\n");
    let expected = "comment:--[[ é punctuation.special:>  comment:b ]] keyword:return";
    assert!(found.contains(expected), "{found}");
}

#[test]
fn a_jump_has_colours_at_once_and_a_wrong_guess_is_corrected() {
    let text = format!("(*\n{}", "if a\n".repeat(20_000));
    let (mut screen, view) = (Screen::new("small", &text), text.len() - 500..text.len());
    for _ in 0..7 {
        screen.step(&view);
    }
    assert_eq!(screen.styles[view.start], "keyword");
    screen.settle(&view);
    assert_eq!(screen.styles[view.start], "comment");
    // An edit that changes no later state costs little, however far it is from the viewport.
    screen.replace(3..4, "x");
    assert!(screen.settle(&view) < 5);
    screen.replace(0..2, "  ");
    screen.settle(&view);
    assert_eq!(screen.styles[view.start], "keyword");
}

#[test]
fn a_guess_in_php_is_inside_the_code() {
    let text = format!("<?php\n{}", "echo 1;\n".repeat(9000));
    let mut segments = Segments::new(choice::lexer("php", None).unwrap());
    let end = text.len() - 3..text.len() - 2;
    let runs = segments.runs(&Rope::from(text), &end, Duration::ZERO);
    assert_eq!(runs[0].style, "number");
}

#[test]
fn only_the_start_of_a_long_line_has_colours() {
    let text = format!("if (*{}\nend", "é".repeat(50_000));
    let mut screen = Screen::new("small", &text);
    screen.settle(&(0..screen.styles.len()));
    let styles = [LINE_COUNT_MAX - 1, LINE_COUNT_MAX, 50_006].map(|at| screen.styles[at]);
    assert_eq!(styles, ["comment", "", "keyword"]);
}

#[test]
fn after_random_edits_and_scrolling_the_colours_equal_those_of_a_fresh_start() {
    let long = "é ".repeat(1500);
    let pieces = ["", "\n", "(*", "*)", "\"\"\"", "if\r\n", "😀", &long];
    let mut seed = 1_u64;
    let mut random = |bound: usize| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (seed >> 33) as usize % bound
    };
    let mut screen = Screen::new("small", &"if a \"b\" 1\n\nend\n".repeat(2500));
    for round in 0..40 {
        let mut view = 0..0;
        for _ in 0..=random(4) {
            let count = screen.text.len_chars();
            let start = random(count + 1);
            let end = count.min(start + [0, 2, 3000][random(3)]);
            let piece = pieces[random(pieces.len())];
            screen.replace(start..end, &piece.repeat(1 + random(3)));
            let count = screen.text.len_chars();
            let top = [start, random(count)][random(2)];
            view = top..count.min(top + 600);
            for _ in 0..random(20) {
                screen.step(&view);
            }
        }
        screen.settle(&view);
        let mut fresh = Screen::new("small", &screen.text.to_string());
        fresh.settle(&(0..view.end));
        assert!(screen.styles[view.clone()] == fresh.styles[view], "{round}");
    }
}

#[test]
fn a_long_text_outside_buffers_follows_its_changes() {
    let text = "if é\n".repeat(900);
    for (head, last) in [
        ("", "keyword:if"),
        ("(*", "comment:if é"),
        ("", "keyword:if"),
    ] {
        assert!(parts("small", &format!("{head}{text}")).ends_with(last));
    }
}

#[test]
fn each_renamed_language_has_a_syntax_of_its_own() {
    let mut names = BTreeSet::new();
    for (language, name) in sublime::RENAMED {
        assert!(sublime::Parser::new(language).is_some(), "{language}");
        assert!(names.insert(name), "{name}");
    }
}

#[test]
fn the_licences_of_the_syntaxes_are_allowed_and_shipped() {
    use LicenseType::{Apache2, Bsd2Clause, Bsd2ClauseFreeBsd, Bsd3Clause, Mit};
    use LicenseType::{Sublime, Unlicense, Wtfpl};
    let with_notice = [Apache2, Bsd2Clause, Bsd2ClauseFreeBsd, Bsd3Clause, Mit];
    // These are accepted too. They need no notice, so two-face leaves their syntaxes off its list.
    let without_notice = [Sublime, Unlicense, Wtfpl];
    for kind in with_notice {
        assert!(kind.needs_acknowledgement(), "{kind:?}");
    }
    for kind in without_notice {
        assert!(!kind.needs_acknowledgement(), "{kind:?}");
    }
    let notices = Bundled::notices();
    for licence in two_face::acknowledgement::listing().for_syntaxes() {
        let path = licence.rel_path.display();
        assert!(with_notice.contains(&licence.ty), "{path}");
        assert!(notices.contains(licence.text.trim()), "{path}");
    }
    assert!(notices.contains("Permission is hereby granted"));
}
