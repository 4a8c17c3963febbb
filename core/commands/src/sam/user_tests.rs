//! Commands as a user runs them: extended patterns, CRLF and the BOM.

use alloc::format;
use alloc::string::ToString;

use apex_replica::text::edit;

use super::*;
use crate::dice::Dice;

/// Runs a script in which every shell command prints two LF lines.
fn run(
    text: &str,
    script: &str,
    fallback: LineEnding,
    dialect: Dialect,
) -> Result<String, CommandError> {
    let mut memory = Memory::default();
    let mut files = [File {
        text: Text::from(text),
        dot: Span::at(0),
        name: "File7".into(),
        is_modified: false,
        is_warned: false,
    }];
    for mut command in Command::parse_for_user(script, &mut memory, dialect)?.0 {
        let options = Options {
            endings: Some(&[fallback]),
            ..Options::default()
        };
        let outcome = command.run_with(&files, options, Some(0), &mut memory)?;
        let yields = alloc::vec![String::from("x\ny\n"); outcome.sources.len()];
        let (splices, dot) = outcome.files[0].finish(&yields);
        edit::apply(&mut files[0].text, &splices);
        files[0].dot = dot;
    }
    Ok(files[0].text.to_string())
}

#[test]
fn scripts_change_only_what_the_user_means() {
    for (before, script, after) in [
        ("as \r\n\r\nbs\t\n", r",s/\s+$//g", "as\r\n\r\nbs\n"),
        ("a,b\r\nc,d\n", r",s/,/\n\t/g", "a\r\n\tb\r\nc\n\td\n"),
        ("ab cd", r",s/\b/|/g", "|ab| |cd|"),
        ("ab cd", r",s/(?:a)(.*)\b(\w+)/\2\1/", "cdb "),
        ("a", r",c/\t\\t/", "\t\\t"),
        ("a", r",a/\t/", r"a\t"),
        ("a\r\nb\r\n", r",s/\r//g", "a\nb\n"),
        ("a\r\nb\r\n", r",x/\r\n/ c/\n/", "a\nb\n"),
        ("a\r\nb\r\n", "2s/\\r//\n0a/c\\n/", "c\r\na\r\nb\n"),
        ("a\r\n", "#2\na/b/", "ab\r\n"),
        ("a\r\nb\n", "2m0", "b\na\r\n"),
        ("a\n", "$a\r\nb\r\n.\r\n1d\r\n", "b\n"),
        ("x\r\ny\r\n", ",|dos2unix", "x\ny\n"),
        ("\u{FEFF}y\r\nx\r\n", ",|sort", "\u{FEFF}x\r\ny\r\n"),
        ("\u{FEFF}a", "#0,#1d", "\u{FEFF}a"),
        ("a", r"X/(?i)\bfile\d$/ ,c/b/", "b"),
        ("a", r"Y/\d/ ,c/b/", "a"),
        ("a", r#""\w+\d" a/b/"#, "ba"),
    ] {
        for dialect in [Dialect::Extended, Dialect::Standard] {
            let result = run(before, script, LineEnding::Lf, dialect);
            assert_eq!(result.as_deref(), Ok(after), "{script} in {dialect:?}");
        }
    }
}

#[test]
fn only_plain_escapes_and_lazy_repeats_cause_a_warning() {
    let warning = |script, dialect| {
        Command::parse_for_user(script, &mut Memory::default(), dialect)
            .unwrap()
            .1
    };
    let script = r"/\q/ s/[\b]\q/\r/";
    let mut reader = Reader::new("", "", Dialect::Extended);
    for letter in ['b', 'q', 'r'] {
        reader.note_plain_escape(letter);
    }
    let (_, expected) = reader.finish();
    assert!(expected.is_some());
    assert_eq!(warning(script, Dialect::Extended), expected);
    assert_eq!(warning(script, Dialect::Sam), None);
    let lazy = warning("x/<.*?>/d", Dialect::Extended).unwrap();
    assert!(alloc::format!("{lazy}").contains("not lazy"));
    assert_eq!(warning("x/<.*?>/d", Dialect::Sam), None);
    assert_eq!(warning(r"x/\*?[*?](a+)?/d", Dialect::Extended), None);
    assert_eq!(
        warning(r"s/(\d\n\.\\q)/\1\t\&\\q/", Dialect::Extended),
        None
    );
}

#[test]
fn random_scripts_treat_a_crlf_file_like_its_lf_twin() {
    compare_twins(Dialect::Extended);
    compare_twins(Dialect::Standard);
}

fn compare_twins(dialect: Dialect) {
    let addresses = [
        "", ",", ",", "0", "1", "2", "$", "+", "-", "+0", "-0", "/@/", "-/@/", "/@/;+",
    ];
    let loops = ["", "", "x ", "x/@/", "y/@/", "g/@/", "v/@/"];
    let verbs = [
        "d",
        "p",
        r"a/1\n/",
        r"i/\n2/",
        r"c/3\n/",
        "m0",
        "t0",
        "t$",
        r"s/@/<&\n>/g",
        r"s/(@)(.*)/\2-\1/g",
    ];
    let patterns = [
        "^", "$", ".", ".*", "a*", r"\n", r"a\n", r"\s+", r"\s*$", r"\b", r"\B", "^$",
    ];
    let mut change_count = 0;
    for seed in 0..5000 {
        let mut dice = Dice(seed);
        let lf: String = (0..dice.below(9))
            .map(|_| dice.pick(&["a", "é", " ", "\n"]))
            .collect();
        let mut script = String::new();
        for choices in [&addresses[..], &["p\n"], &addresses, &loops, &verbs] {
            script += &dice.pick(choices).replace('@', dice.pick(&patterns));
        }
        let bom = dice.pick(&["", "\u{FEFF}"]);
        let twin = |text: &str| format!("{bom}{}", text.replace('\n', "\r\n"));
        let expected = run(&lf, &script, LineEnding::Lf, dialect);
        change_count += u32::from(expected.as_ref().is_ok_and(|after| *after != lf));
        assert_eq!(
            run(&twin(&lf), &script, LineEnding::Crlf, dialect),
            expected.map(|after| twin(&after)),
            "seed {seed}: {script:?} on {:?}",
            twin(&lf)
        );
    }
    assert!(
        change_count > 1000,
        "only {change_count} scripts changed the text"
    );
}
