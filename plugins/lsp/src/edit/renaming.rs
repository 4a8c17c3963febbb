//! Checks that a rename changes nothing but the old name.
//!
//! An edit has only positions, so one that was computed for another text lands anywhere. But
//! servers cut their edits differently, from single letters to whole files, and some must write
//! more than the name. The check therefore compares the text before and after:
//!
//! 1. Each edit is widened to whole names, and split into lines.
//! 2. A changed line must have had the old name.
//! 3. Without the two names and what joins them, as in `a: b`, both versions must be equal.

use std::ops::Range;

use apex_sdk::Splice;
use percent_encoding::percent_decode_str;
use ropey::Rope;

use super::spelling::{Name, parts, tokens};
use crate::text::{self, is_word};

/// These stand between two names in a shorthand that is written out, or in an alias.
const JOINERS: [&str; 3] = [":", "=", "as"];
/// These belong to a name in some places only, as in `r#type`.
const SIGILS: [&str; 5] = ["r", "#", "`", "$", "@"];
/// In Rust's `a: ref mut b`, these stand between the names too.
const MODIFIERS: [&str; 2] = ["ref ", "mut "];
/// With the cursor on one of these, servers rename what it declares.
const KEYWORDS: &str = "abstract async class const data def default enum export final fn fun func \
    function interface let local mod module mut namespace object package private protected pub \
    public static struct trait type val var";
/// How far after the cursor that name can end.
const DECLARATION_LEN_MAX: usize = 500;

pub struct Renaming {
    new: Name,
    /// The names that the user may have meant. The first is for messages.
    old: Vec<Name>,
    /// The file and the offset of the cursor, if the server has not said which name is there.
    cursor: Option<(String, usize)>,
}

/// A part of one line, or of several if their number changes.
struct Piece {
    at: Range<usize>,
    old: String,
    new: String,
    /// Whether the server's edits neither split a word nor join two.
    is_aligned: bool,
}

impl Renaming {
    /// `offered` has the server's spellings of the name at the cursor, if it gives any.
    pub fn new(new: &str, offered: &[String], path: &str, text: &Rope, cursor: u64) -> Self {
        let at = text::word_at(text, cursor).range();
        let declared = declared_name(text, at.start).filter(|_| offered.is_empty());
        let word = text.slice(at).to_string();
        let old = offered
            .iter()
            .chain([&word])
            .chain(&declared)
            .filter(|name| !name.is_empty());
        Self {
            new: Name::new(new),
            old: old.map(|name| Name::new(name)).collect(),
            cursor: offered.is_empty().then(|| (path.into(), cursor as usize)),
        }
    }

    pub fn new_name(&self) -> &str {
        &self.new.text
    }

    /// Learns from the edit at the cursor whether the name has punctuation, as `--my-color` has.
    /// If the cursor is on no word, such as on the `#` of a heading, the name is in its line.
    pub(super) fn learn(&mut self, path: &str, text: &Rope, splices: &[Splice]) {
        let Some((_, cursor)) = self.cursor.as_ref().filter(|(file, _)| file == path) else {
            return;
        };
        let is_on_word = !self.old.is_empty();
        let is_at_cursor = |piece: &Piece| match is_on_word {
            true => (piece.at.start..=piece.at.end).contains(cursor),
            false => text.char_to_line(piece.at.start) == text.char_to_line(*cursor),
        };
        let Some(piece) = pieces(text, splices).into_iter().find(is_at_cursor) else {
            return;
        };

        let ends_name = |c: char| is_on_word && c.is_whitespace() || "\n()[]{},;".contains(c);
        let is_only_new_name = tokens(&piece.new).all(|token| self.new.includes(token));
        if piece.is_aligned && is_only_new_name && !piece.old.contains(ends_name) {
            self.old.push(Name::new(&piece.old));
        }
    }

    /// Fails with a description of the first change that is not part of the rename.
    pub(super) fn check(
        &self,
        text: &Rope,
        splices: &[Splice],
        moves_files: bool,
    ) -> Result<(), String> {
        // A file that the server has just created has nothing to lose.
        if self.changes_signature() || text.len_chars() == 0 {
            return Ok(());
        }

        let is_allowed = |piece: &Piece| {
            self.only_renames(piece)
                || self.names_import(piece, text)
                || moves_files && piece.follows_move()
        };
        let Some(stray) = pieces(text, splices)
            .into_iter()
            .find(|piece| !is_allowed(piece))
        else {
            return Ok(());
        };

        let line = text.char_to_line(stray.at.start) + 1;
        let name = self.old.first().map_or("", |name| &name.text);
        Err(format!(
            "the server would change more than the name `{name}` at line {line}; put the cursor \
             on the name, or run `Lsp restart` if the server's copy may differ"
        ))
    }

    /// rust-analyzer turns a function into a method this way, and gopls reorders parameters.
    fn changes_signature(&self) -> bool {
        let mut names = self.old.iter().chain([&self.new]);
        names.any(|name| name.text.starts_with("func("))
            || self.new.text == "self"
            || self.old.first().is_some_and(|name| name.text == "self")
    }

    fn only_renames(&self, piece: &Piece) -> bool {
        let [old, new] =
            [&piece.old, &piece.new].map(|it| percent_decode_str(it).decode_utf8_lossy());
        let keeps_lines = old.matches('\n').count() == new.matches('\n').count();
        if !keeps_lines || tokens(&old).eq(tokens(&new)) {
            return false;
        }

        let had_name = self.old.iter().any(|name| name.is_in(&old));
        let has_new_name = self.new.is_in(&new);
        let rest = self.without_names(&old);
        let new_rest = self.without_names(&new);
        if !piece.is_aligned {
            return had_name && has_new_name && rest == new_rest;
        }
        if !had_name {
            // C# writes `[Old]` for `OldAttribute`.
            return rest.is_empty() && !new.is_empty() && new_rest.is_empty() && !has_new_name;
        }

        // The server may have to spell the new name differently, or avoid a conflict.
        let was_only_name = matches!(rest[..], [] | ["\"", "\""] | ["'", "'"]);
        was_only_name || rest == new_rest || self.is_derived(&old, &new)
    }

    /// Returns whether two words differ as `getOld` and `getNew` do, or `old-1` and `new`.
    fn is_derived(&self, old: &str, new: &str) -> bool {
        let others = |word: &str| {
            let mut parts = parts(word);
            parts.retain(|part| !self.is_name(part));
            parts
        };
        let is_one_word = |word: &str| word.chars().all(is_in_name);
        let is_numbered = |word: &str| {
            let (name, number) = word.rsplit_once('-').unwrap_or((word, ""));
            number.parse::<u32>().is_ok() && others(name).is_empty()
        };
        is_one_word(old) && is_one_word(new) && (others(old) == others(new) || is_numbered(old))
    }

    /// Go renames an import by writing the name before its path.
    fn names_import(&self, piece: &Piece, text: &Rope) -> bool {
        piece.old.is_empty()
            && piece.new.strip_suffix(' ') == Some(&self.new.text)
            && text.get_char(piece.at.end) == Some('"')
    }

    fn is_name(&self, token: &str) -> bool {
        let mut names = self.old.iter().chain([&self.new]);
        names.any(|name| name.includes(token))
    }

    fn without_names<'a>(&self, text: &'a str) -> Vec<&'a str> {
        let all = Vec::from_iter(tokens(text));
        let is_name = |token: &str| self.is_name(token) || SIGILS.contains(&token);
        let is_modifier = |token: &str| MODIFIERS.iter().any(|word| word.trim_end() == token);
        let joins_names = |index: usize| {
            let before = all[..index].last();
            let after = all[index + 1..].iter().find(|token| !is_modifier(token));
            (JOINERS.contains(&all[index]) || all[index] == "-")
                && before.is_some_and(|token| is_name(token))
                && after.is_some_and(|token| is_name(token))
        };

        let kept = (0..all.len()).filter(|index| !is_name(all[*index]) && !joins_names(*index));
        kept.map(|index| all[index]).collect()
    }
}

impl Piece {
    /// Returns whether it replaces one path with another or adds whole lines, as imports need.
    fn follows_move(&self) -> bool {
        let is_path = self.old.contains('/') && !self.old.contains(char::is_whitespace);
        let adds_lines = self
            .new
            .strip_suffix(&self.old)
            .is_some_and(|new| new.ends_with('\n'));
        self.is_aligned && (adds_lines || is_path && self.new.contains('/'))
    }
}

/// Returns the word after the keywords that start at an offset, if any do.
fn declared_name(text: &Rope, start: usize) -> Option<String> {
    let rest = text.chars_at(start).take(DECLARATION_LEN_MAX);
    let line = String::from_iter(rest.take_while(|c| *c != '\n'));
    let is_keyword = |token: &&str| KEYWORDS.split(' ').any(|keyword| keyword == *token);

    let mut tokens = tokens(&line);
    tokens.next().filter(is_keyword)?;
    let name = tokens.find(|token| !is_keyword(token))?;
    name.starts_with(is_word).then(|| name.into())
}

fn is_in_name(c: char) -> bool {
    is_word(c) || c == '-'
}

/// Returns what some splices change. They are in order and do not overlap.
fn pieces(text: &Rope, splices: &[Splice]) -> Vec<Piece> {
    let mut pieces = Vec::new();
    let mut splices = splices.iter().peekable();
    while let Some(first) = splices.peek() {
        let mut at = widen(text, first.at.range());
        let (mut new, mut copied, mut is_aligned) = (String::new(), at.start, true);
        while let Some(splice) =
            splices.next_if(|next| widen(text, next.at.range()).start <= at.end)
        {
            let replaced = splice.at.range();
            new.extend(text.slice(copied..replaced.start).chunks());
            new.push_str(&splice.text);
            copied = replaced.end;
            at.end = at.end.max(widen(text, replaced).end);
            is_aligned &= keeps_words_apart(text, splice);
        }
        new.extend(text.slice(copied..at.end).chunks());

        let old = text.slice(at.clone()).to_string();
        split_lines(
            Piece {
                at,
                old,
                new,
                is_aligned,
            },
            &mut pieces,
        );
    }
    pieces
}

fn widen(text: &Rope, at: Range<usize>) -> Range<usize> {
    let before = text.chars_at(at.start).reversed();
    let start = at.start - before.take_while(|c| is_in_name(*c)).count();

    let mut end = at.end;
    for modifier in MODIFIERS {
        if text.chars_at(end).take(modifier.len()).eq(modifier.chars()) {
            end += modifier.len();
        }
    }
    start..end + text.chars_at(end).take_while(|c| is_in_name(*c)).count()
}

fn keeps_words_apart(text: &Rope, splice: &Splice) -> bool {
    let Range { start, end } = splice.at.range();
    let joins = |a: Option<char>, b: Option<char>| a.is_some_and(is_word) && b.is_some_and(is_word);
    let before = |offset: usize| text.chars_at(offset).prev();
    let first = splice.text.chars().next();
    let last = splice.text.chars().next_back();

    !joins(before(start), text.get_char(start))
        && !joins(before(end), text.get_char(end))
        && !joins(before(start), first.or(text.get_char(end)))
        && !joins(last, text.get_char(end))
}

/// Adds the changed lines of a piece, or the whole of it if they cannot be paired.
fn split_lines(piece: Piece, pieces: &mut Vec<Piece>) {
    if piece.old.matches('\n').count() != piece.new.matches('\n').count() {
        return pieces.push(piece);
    }

    let mut start = piece.at.start;
    for (old, new) in piece.old.split('\n').zip(piece.new.split('\n')) {
        let end = start + old.chars().count();
        if old.trim_end_matches('\r') != new.trim_end_matches('\r') {
            pieces.push(Piece {
                at: start..end,
                old: old.into(),
                new: new.into(),
                is_aligned: piece.is_aligned,
            });
        }
        start = end + 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a text and its edits, each of which is marked as `«old→new»`.
    fn unmark(marked: &str) -> (Rope, Vec<Splice>) {
        let mut sections = marked.split('«');
        let mut text = Rope::from(sections.next().unwrap());
        let mut splices = Vec::new();
        for section in sections {
            let (edit, rest) = section.split_once('»').unwrap();
            let (old, new) = edit.split_once('→').unwrap();
            let start = text.len_chars();
            splices.push(Splice {
                at: (start..start + old.chars().count()).into(),
                text: new.into(),
            });
            text.append(format!("{old}{rest}").into());
        }
        (text, splices)
    }

    fn is_accepted(old: &str, new: &str, marked: &str, moves_files: bool) -> bool {
        let (text, splices) = unmark(marked);
        let renaming = Renaming::new(new, &[old.into()], "", &Rope::new(), 0);
        renaming.check(&text, &splices, moves_files).is_ok()
    }

    #[test]
    fn what_real_servers_send_is_accepted() {
        for (old, new, marked) in [
            ("a", "b", "{ «a→a: b» }, { «a→b: a» }, { «a→a as b» }"),
            ("a", "b", "{ «→b: »a }, { a«→: b» }, use a«→ as b»;"),
            ("a", "b", "{ b«: a→» }, { «a: →»b }, use b« as a→»;"),
            ("a", "b", "{ «→a: »ref mut «a→b» }, { «b: →»ref «a→b» }"),
            ("area", "surface", "«→su»«a→»r«→fac»e«a→»(2)"),
            ("area", "area2", "x = area«→2»;"),
            ("area", "Area", "«a→A»rea"),
            (
                "n",
                "count",
                "«n = 1\nm = 2\nf(n, m)\n→count = 1\nm = 2\nf(count, m)\n»",
            ),
            ("a", "b", "«x\nf({a}, 1)\n→x\nf({a: b}, 1)\n»"),
            (
                "type",
                "kind",
                "«r#type→kind» «\"type\"→kind» «$type→$kind»",
            ),
            ("kind", "type", "«kind→r#type»"),
            ("myProp", "newProp", "<a «my-prop→new-prop» :«my→new»-prop>"),
            ("size", "width", "x.«getSize→getWidth»()"),
            ("OldAttribute", "NewAttribute", "[«Old→New»]"),
            (
                "Größe ändern!",
                "Size",
                "(#«gr%C3%B6%C3%9Fe-%C3%A4ndern→size»)",
            ),
            ("Usage", "Use", "(#«usage-1→use»)"),
            ("<+>", "<|>", "a «<+>→<|>» b"),
            ("fmt", "f", "import «→f »\"fmt\"; «fmt→f».Print"),
            ("f", "fmt", "import «f →»\"fmt\""),
            ("old", "new", "\"«demo/old→demo/new»\"; «old→new1».F()"),
            ("this", "self", "fn f(«this: &Point→&self»)"),
        ] {
            assert!(is_accepted(old, new, marked, false), "{marked}");
        }
    }

    #[test]
    fn an_edit_of_anything_else_is_refused() {
        for (old, new, marked) in [
            ("area", "surface", "«side→surface»"),
            ("area", "surface", "f«(are→surface»a)"),
            ("area", "surface", "a«rea(→surface»2)"),
            ("area", "surface", "area«(2);→surface»"),
            ("area", "surface", "«area(→surface»)"),
            ("area", "surface", "«area side→surface»"),
            ("area", "surface", "«    →surface»"),
            ("area", "surface", "«→surface»\n"),
            ("area_old", "area", "«    →»x"),
            ("area", "area2", "side«→2»"),
            ("area", "area2", "ar«→2»ea"),
            ("area", "area2", "area«→22»"),
            ("id", "key", "user_«id→key»"),
            ("id", "key", "«user_id→key»"),
            ("user_id", "key", "«id→key»"),
            ("n", "count", "pri«n→count»t"),
            ("a", "b", "{ «→b: »x, a }"),
            ("$a", "$b", "$a«);→$b»"),
            ("n", "k", "«n = 1\nm = 3\n→k = 1\nm = 2\n»"),
            ("n", "k", "«f(n, m)\n→f(k, m, 1)\n»"),
            ("n", "k", "«n\n→k\nm\n»"),
            ("n", "k", "«n\n  m\n→k\nm\n»"),
        ] {
            for moves_files in [false, true] {
                assert!(!is_accepted(old, new, marked, moves_files), "{marked}");
            }
        }
    }

    #[test]
    fn a_keyword_at_the_cursor_stands_for_the_name_that_it_declares() {
        for (marked, is_valid) in [
            ("package «old→new»", true),
            ("private val «old→new» = 1; f(«old→new»)", true),
            ("val old = «other→new»", false),
            ("one «two→new»", false),
        ] {
            let (text, splices) = unmark(marked);
            let renaming = Renaming::new("new", &[], "a", &text, 0);
            let is_accepted = renaming.check(&text, &splices, false).is_ok();
            assert_eq!(is_accepted, is_valid, "{marked}");
        }
    }

    #[test]
    fn other_imports_change_only_if_files_move() {
        for marked in ["from '«./sibling→../sibling»'", "«→import a.B;\n»class"] {
            assert!(is_accepted("old", "sub/new", marked, true), "{marked}");
            assert!(!is_accepted("old", "sub/new", marked, false), "{marked}");
        }
    }

    #[test]
    fn a_cursor_on_no_word_stands_for_the_name_in_its_line() {
        for (marked, is_valid) in [
            ("# «Usage→Help»\n[[#«usage→help»]]", true),
            ("# «First steps→Help»\n(#«first-steps→help»)", true),
            ("# «Usage→Help»\n«other→Help»", false),
            ("# Usage\n«Usage→Help»", false),
        ] {
            let (text, splices) = unmark(marked);
            let mut renaming = Renaming::new("Help", &[], "a", &text, 0);
            renaming.learn("a", &text, &splices);
            let is_accepted = renaming.check(&text, &splices, false).is_ok();
            assert_eq!(is_accepted, is_valid, "{marked}");
        }
    }

    #[test]
    fn the_edit_at_the_cursor_shows_the_punctuation_of_a_name() {
        for (marked, is_valid) in [
            ("«--my-color→--tint»: var(«--my-color→--tint»)", true),
            ("«--my color→--tint»", false),
            ("--my: «other→--tint»", false),
        ] {
            let (text, splices) = unmark(marked);
            let mut renaming = Renaming::new("--tint", &[], "a", &text, 2);
            renaming.learn("a", &text, &splices);
            assert_eq!(
                renaming.check(&text, &splices, false).is_ok(),
                is_valid,
                "{marked}"
            );
        }
    }
}
