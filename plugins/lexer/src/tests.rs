mod corpus;

use alloc::string::String;
use alloc::vec::Vec;

use self::corpus::LANGUAGES;
use crate::{Class, Lexer, LineState, Pass, Properties, Reading};

const READINGS: [Reading; 4] = [
    Reading::Local,
    Reading::Whole,
    Reading::WholeWithLongQuotes,
    Reading::Cautious,
];

fn properties(file: &str) -> Properties<'static> {
    let mut languages = LANGUAGES.iter();
    let language = languages.find(|language| language.file == file).unwrap();
    Properties::from_settings(|key| {
        let setting = language.settings.iter().find(|(own, _)| *own == key);
        setting.map(|(_, value)| *value)
    })
}

#[track_caller]
fn check(properties: &Properties<'_>, reading: Reading, marked: &str) {
    let text = String::from_iter(corpus::characters(marked).map(|(character, _)| character));
    let lexer = Lexer::new(properties, reading);
    let regions = Vec::from_iter(Pass::new(&lexer, text.as_bytes()).regions());

    let found = text.char_indices().map(|(at, character)| {
        let region = regions.iter().find(|it| (it.start..it.end).contains(&at));
        (character, region.map(|region| region.class))
    });
    let is_expected = found.eq(corpus::characters(marked));
    assert!(is_expected, "{reading:?} {marked:?}: {regions:?}");
}

#[test]
fn every_reading_agrees_on_the_corpus() {
    for language in LANGUAGES {
        for marked in language.texts {
            for reading in READINGS {
                check(&properties(language.file), reading, marked);
            }
        }
    }
}

#[test]
fn a_local_reading_expects_unfinished_text() {
    let typescript = properties("a.ts");
    check(&typescript, Reading::Local, "f(«'a)»\ng(«/b)»\r\n");
    check(&typescript, Reading::Local, "«`${a`» + «`${f('}`»\n}");
    check(&properties("a.rs"), Reading::Local, "f(«'\\)»\n");
}

#[test]
fn a_whole_reading_follows_an_interpolation_over_lines() {
    let marked = "«`${a(\n`b`, // `\n)}`» c";
    check(&properties("a.ts"), Reading::Whole, marked);
}

#[test]
fn only_a_cautious_reading_trusts_a_mark_in_a_word() {
    let php = properties("a.php");
    check(&php, Reading::Local, "it's http://a it's");
    check(&php, Reading::Cautious, "case«'\"'»:‹//\"›");

    let batch = Properties {
        comment: "REM",
        ..Properties::default()
    };
    check(&batch, Reading::Local, "REMARK THEOREM ‹REM a›");
}

#[test]
fn a_cautious_reading_passes_over_a_stray_mark() {
    let typescript = properties("a.ts");
    check(&typescript, Reading::Cautious, "'a (/ «`\n`»");
    check(&properties("a.rs"), Reading::Cautious, "'\\( «\"it's\n\"»");
}

#[test]
fn no_text_makes_a_region_leave_it_or_split_a_character() {
    let pieces = [
        "\"", "'", "`", "${", "}", "/", "*", "\\", "\n", "\r", "<<A", "A", "é", "(",
    ];
    let mut seed = 1_u64;
    let mut piece = || {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        pieces[(seed >> 33) as usize % pieces.len()]
    };

    for language in LANGUAGES {
        for reading in READINGS {
            let lexer = Lexer::new(&properties(language.file), reading);
            for _ in 0..300 {
                let text = String::from_iter((0..12).map(|_| piece()));
                for region in Pass::new(&lexer, text.as_bytes()).regions() {
                    let part = text.get(region.start..region.end);
                    assert!(part.is_some_and(|part| !part.is_empty()), "{text:?}");
                }
            }
        }
    }
}

/// These would take minutes in quadratic time, or overflow the stack.
#[test]
fn repeated_marks_take_linear_time() {
    for (file, reading, piece) in [
        ("a.pl", Reading::Cautious, "a << b\n"),
        ("a.pl", Reading::Whole, "<< "),
        ("a.ts", Reading::Cautious, "`${"),
        ("a.ts", Reading::Local, "${`"),
        ("a.rs", Reading::Cautious, "\\"),
    ] {
        let lexer = Lexer::new(&properties(file), reading);
        let text = piece.repeat(20_000);
        assert!(Pass::new(&lexer, text.as_bytes()).regions().count() <= 20_000);
    }
}

#[test]
fn a_line_state_remembers_only_what_continues() {
    let lexer = Lexer::new(&properties("a.py"), Reading::Local);
    let mut state = LineState::default();
    for (line, end, is_in_code) in [
        ("'a\n", 2, true),
        ("'a\\\n", 4, false),
        ("\n", 0, true),
        ("'''\n", 4, false),
        ("\n", 1, false),
        ("a''' b\n", 4, true),
    ] {
        let region = state.region_at(&lexer, line.as_bytes(), 0).unwrap();
        assert_eq!((region.end, state.is_in_code()), (end, is_in_code));
    }
}
