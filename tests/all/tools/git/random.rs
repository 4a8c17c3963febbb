//! With random attributes, line endings and unsaved edits, the tool agrees with `git diff`.

use std::path::Path;

use apex_core::text::Span;
use apex_tests::harness::home::text;
use apex_tests::harness::{Editor, Ended, Peer, of_run};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt, SeedableRng};

use super::{open_trusted, sign_before};

const FILTERS: [(&str, &str); 5] = [
    ("filter.drop.clean", "sed /^out/d"),
    ("filter.terminate.clean", "sed '$a\\'"),
    ("filter.swap.clean", "tr kK Kk"),
    ("filter.swap.smudge", "tr kK Kk"),
    ("filter.redact.clean", "sed s/secret[0-9]*/secret/"),
];
/// Alternatives, of which a file gets one from each group.
const ATTRIBUTES: [&[&str]; 4] = [
    &[
        "",
        "",
        "text",
        "text=auto",
        "text=auto",
        "-text",
        "crlf=input",
    ],
    &["", "", "", "eol=lf", "eol=crlf"],
    &["", "ident"],
    &[
        "",
        "",
        "",
        "",
        "filter=drop",
        "filter=drop",
        "filter=terminate",
        "filter=swap",
        "filter=redact",
        "filter=unconfigured",
    ],
];

#[test]
fn marks_diffs_and_reverts_agree_with_git_diff() {
    let mut editor = open_trusted("first", "", "");
    for (key, command) in FILTERS {
        editor.home.git(&["config", key, command]);
    }
    let first = editor.window(&["exec", "Diff"]);
    assert_eq!(first.code, Some(0), "{first:?}");
    for seed in 0..of_run((16, 600)) {
        let case = Case::new(seed);
        println!("seed {seed}: {case:?}");
        case.check(&mut editor, &format!("f{seed}"));
    }
}

#[derive(Debug)]
struct Case {
    autocrlf: &'static str,
    attributes: String,
    /// Whether the file is staged before git knows of any conversion.
    is_staged_as_is: bool,
    old: String,
    new: String,
}

impl Case {
    fn new(seed: u64) -> Self {
        let random = &mut StdRng::seed_from_u64(seed);
        let mut count = 0;
        // Each line has a word that no other line has.
        let mut line = |random: &mut StdRng, crlf_share: f64| {
            count += 1;
            let start = ["", "", "", "out ", "$Id$ ", "$Id: 1 $ ", "secret1 ", "é "];
            let ending = if random.random_bool(crlf_share) {
                "\r\n"
            } else {
                "\n"
            };
            format!("{}k{count}.{ending}", start.choose(random).unwrap())
        };
        let share = *[0.0, 0.5, 1.0].choose(random).unwrap();
        let old: Vec<_> = (0..random.random_range(1..7))
            .map(|_| line(random, share))
            .collect();
        let mut new = old.clone();
        for _ in 0..random.random_range(0..4) {
            let at = random.random_range(0..new.len());
            match random.random_range(0..7) {
                0 | 1 => new.insert(at + 1, line(random, share)),
                2 if new.len() > 1 => drop(new.remove(at)),
                2 => new[at] = new[at].replace("secret1", "secret2").replace(": 1", ": 2"),
                3 => new[at] = line(random, share),
                4 => new[at] = new[at].trim_end().to_owned() + ["\n", "\r\n"][at % 2],
                5 => new.iter_mut().for_each(|it| *it = it.replace('\r', "")),
                _ => new[at] = new[at].replacen('.', ". lone\rCR", 1),
            }
        }
        let bom = if random.random_bool(0.2) {
            "\u{feff}"
        } else {
            ""
        };
        let [old, new] = [old, new].map(|lines| match format!("{bom}{}", lines.concat()) {
            text if random.random_bool(0.2) => text.trim_end().to_owned(),
            text => text,
        });
        Self {
            autocrlf: ["false", "false", "true", "input"].choose(random).unwrap(),
            attributes: ATTRIBUTES
                .map(|group| *group.choose(random).unwrap())
                .join(" "),
            is_staged_as_is: random.random_bool(0.3),
            old,
            new,
        }
    }

    fn check(&self, editor: &mut Editor, name: &str) {
        let home = &editor.home;
        editor.path = home.file(name, self.old.as_bytes());
        let attributes = format!("{name} {}\n", self.attributes);
        let at_first = if self.is_staged_as_is {
            "* -text"
        } else {
            &attributes
        };
        home.file(".gitattributes", at_first.as_bytes());
        home.git(&["config", "core.autocrlf", self.autocrlf]);
        home.git(&["add", name]);
        home.file(".gitattributes", attributes.as_bytes());
        home.ok(&["open", text(&editor.path)]);
        let mut peer = Peer::follow(home);
        peer.wait_buffer(&editor.path, |buffer| buffer.saved().is_some());
        let whole = Span::new(0, self.old.chars().count() as u64);
        peer.edit(&editor.path, whole, &self.new).unwrap();

        let own = editor.window(&["exec", "Diff"]);
        assert_eq!(own.code, Some(0), "{own:?}");
        let diff = save_and_diff(editor, "-U3");
        assert_eq!(editor.window(&["read"]).text(), self.new);
        assert_eq!(body(&own.text()), body(&diff));
        let signs = self.signs(&save_and_diff(editor, "-U0"));
        editor.ui.wait(&format!("{signs:?}"), |screen| {
            let is_shown = |(word, sign): &(&str, _)| sign_before(screen, word) == Some(*sign);
            signs.iter().all(is_shown).then_some(())
        });
        self.check_revert(editor, diff.is_empty());
        editor.window(&["exec", "Delete"]);
    }

    fn check_revert(&self, editor: &Editor, is_unchanged: bool) {
        editor.window(&["select", ","]);
        let revert = editor.window(&["exec", "RevertHunk"]);
        let after = editor.window(&["read"]).text();
        let dropped = self.new.split('\n').filter(|line| !self.is_stored(line));
        for line in dropped {
            assert!(after.contains(line), "{after:?} lacks {line:?}");
        }
        if revert.code != Some(0) {
            assert_eq!(after, self.new);
            // Under a filter, a last line without an ending may be impossible to restore.
            let is_ended = self.old.ends_with('\n') && self.new.ends_with('\n');
            let is_excused =
                self.is_staged_as_is || !is_ended && self.attributes.contains("filter");
            assert!(is_unchanged || is_excused, "{revert:?}");
            return;
        }
        assert!(!is_unchanged);
        if !self.is_staged_as_is {
            assert_eq!(save_and_diff(editor, "-U3"), "");
        }
        let is_crlf = |text: &str| text.matches('\n').count() == text.matches("\r\n").count();
        if self.old.contains('\n') && self.new.contains('\n') {
            let both = |is: &dyn Fn(&str) -> bool| is(&self.old) && is(&self.new);
            assert!(!both(&is_crlf) || is_crlf(&after), "{after:?}");
            assert!(
                !both(&|it| !it.contains('\r')) || !after.contains('\r'),
                "{after:?}"
            );
        }
    }

    fn is_stored(&self, line: &str) -> bool {
        !(self.attributes.contains("drop") && line.starts_with("out"))
    }

    /// Returns the word of each line of the buffer and its mark, given a diff without context.
    fn signs(&self, diff: &str) -> Vec<(&str, Option<char>)> {
        let lines: Vec<&str> = self.new.split_terminator('\n').collect();
        let stored: Vec<usize> = (0..lines.len())
            .filter(|it| self.is_stored(lines[*it]))
            .collect();
        let mut signs = vec![None; lines.len()];
        for header in diff.lines().filter(|line| line.starts_with("@@ ")) {
            let range = |index| {
                let range = &header.split(' ').nth(index).unwrap()[1..];
                let (start, count) = range.split_once(',').unwrap_or((range, "1"));
                [start, count].map(|number| number.parse::<usize>().unwrap())
            };
            match (range(1), range(2)) {
                (_, [0, 0]) => signs[0] = Some('‾'),
                (_, [start, 0]) => signs[stored[start - 1]] = Some('_'),
                ([_, old_count], [start, count]) => {
                    for line in &stored[start - 1..][..count] {
                        signs[*line] = Some(if old_count == 0 { '+' } else { '~' });
                    }
                }
            }
        }
        let words = lines
            .iter()
            .map(|it| &it[it.find('k').unwrap()..=it.find('.').unwrap()]);
        words.zip(signs).collect()
    }
}

fn save_and_diff(editor: &Editor, context: &str) -> String {
    let saved = editor.window(&["exec", "Put!"]);
    assert_eq!(saved.code, Some(0), "{saved:?}");
    let arguments = ["diff", context, "--", text(&editor.path)];
    let mut git = editor.home.program(Path::new("git"), &arguments);
    for variable in ["GIT_DIR", "GIT_INDEX_FILE", "GIT_WORK_TREE"] {
        git.env_remove(variable);
    }
    Ended::new(git.output().unwrap()).text()
}

/// Returns the lines of a diff's hunks, without their headers.
fn body(diff: &str) -> Vec<&str> {
    let lines = diff.split('\n').skip_while(|line| !line.starts_with("@@"));
    lines.filter(|line| !line.starts_with("@@")).collect()
}
