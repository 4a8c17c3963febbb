//! What was typed, as a plain list of characters, each of which is typed once in a world.
//!
//! 1. A character is in one text at the end, once, unless somebody removed it, or its process
//!    ended before the daemon had it, or its author was told that it was refused.
//! 2. What was refused is in no text.
//! 3. Characters typed one after the other stand in that order.
//! 4. Text that had to wait is between the characters that its user saw around the cursor, unless
//!    it is in `+Recovered`.

use std::collections::{BTreeMap, BTreeSet};

use apex_core::ids::{AttachmentId, GroupId, ProposalId, WindowId};
use apex_core::model::proposal::{Change, Proposal};

use super::failure::{Failure, hold};
use crate::random::Random;

const KEPT: &str = "nothing typed is lost (8)";
const ONCE: &str = "nothing typed is doubled (8)";
const ORDER: &str = "typed text keeps its order (8)";
const MEANT: &str = "a key lands where it was meant (19)";
const UNDO: &str = "undo takes back one step";
const REFUSED: &str = "what was refused is not in a text";

const CONFLICT: &str = "<<<<<<<";

/// One character.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
struct Char {
    process: u64,
    /// Whether the one before it was typed before it, in its place.
    is_next: bool,
    /// How often somebody put it into a text: typing it, and each undo that brought it back.
    put_count: u32,
    /// Whether somebody took it out of a text.
    is_removed: bool,
    /// Whether it was in the lines of a conflict.
    is_quoted: bool,
    due: Due,
    /// Whether the daemon had it in a text and lost it: who saw it there shows it in `+Recovered`.
    is_lost: bool,
    /// The steps of undo that put it somewhere: more than one where it was refused and typed again,
    /// and a replica that has not heard of that has the first. None where it is not known.
    groups: Vec<GroupId>,
}

/// Where a character must be at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Due {
    /// In a text.
    There,
    /// Anywhere or nowhere: nobody was told that it is in a text.
    Free,
    /// Nowhere: its author was told that it was refused.
    Nowhere,
}

/// What the changes of a proposal add: the index of the change, and its first character and
/// the one behind its last.
pub(crate) type Parts = Vec<(usize, usize, usize)>;

/// The list.
#[derive(Debug, Default)]
pub(crate) struct Typed {
    chars: Vec<Char>,
    /// The processes that are tools.
    tools: BTreeSet<u64>,
    /// What each change of a proposal adds, by the index of the change.
    proposals: BTreeMap<(AttachmentId, ProposalId), Parts>,
    /// What was typed in the tags of windows.
    tags: Vec<(WindowId, String)>,
    /// Pairs of characters that must be in this order.
    ordered: Vec<(char, char)>,
    /// For a character that was typed while the one before it was retracted, that one.
    continued: BTreeMap<char, char>,
}

/// Two ranges of ideographs, of three and of four bytes.
const RANGES: [(u32, usize); 2] = [(0x4E00, 20_000), (0x2_0000, 42_000)];

fn char_of(index: usize) -> char {
    let (start, offset) = if index < RANGES[0].1 {
        (RANGES[0].0, index)
    } else {
        (RANGES[1].0, (index - RANGES[0].1) % RANGES[1].1)
    };
    let code = u32::try_from(offset).map_or(start, |offset| start + offset);
    char::from_u32(code).unwrap_or('\u{4E00}')
}

fn index_of(c: char) -> Option<usize> {
    let code = u32::from(c);
    let mut before = 0;
    for (start, count) in RANGES {
        if code >= start && ((code - start) as usize) < count {
            return Some(before + (code - start) as usize);
        }
        before += count;
    }
    None
}

/// Returns what a text had and another does not have.
pub(crate) fn gone(before: &str, after: &str) -> String {
    before.chars().filter(|c| !after.contains(*c)).collect()
}

impl Typed {
    /// A process is a tool.
    pub(crate) fn note_tool(&mut self, process: u64) {
        self.tools.insert(process);
    }

    /// Returns whether a user typed a character at a screen.
    pub(crate) fn is_of_user(&self, c: char) -> bool {
        let typed = index_of(c).and_then(|index| self.chars.get(index));
        typed.is_some_and(|c| !self.tools.contains(&c.process))
    }

    /// Returns a new character that nobody typed yet, typed by a process.
    pub(crate) fn next(&mut self, process: u64, is_next: bool) -> char {
        let c = char_of(self.chars.len());
        self.chars.push(Char {
            process,
            is_next,
            put_count: 1,
            is_removed: false,
            is_quoted: false,
            due: Due::There,
            is_lost: false,
            groups: Vec::new(),
        });
        c
    }

    /// Returns a text of new characters, now and then with a line's end.
    pub(crate) fn text(&mut self, process: u64, random: &mut Random, count: u64) -> String {
        let mut text = String::new();
        for i in 0..count {
            text.push(self.next(process, i > 0));
            if random.percent(8) {
                text.push('\n');
            }
        }
        text
    }

    /// Takes characters back that were made and never typed.
    pub(crate) fn untype(&mut self, text: &str) {
        self.each(text, |c| c.due = Due::Free);
    }

    fn each(&mut self, text: &str, change: impl Fn(&mut Char)) {
        for c in text.chars() {
            if let Some(c) = index_of(c).and_then(|index| self.chars.get_mut(index)) {
                change(c);
            }
        }
    }

    /// Somebody takes these out of a text.
    pub(crate) fn remove(&mut self, text: &str) {
        self.each(text, |c| c.is_removed = true);
    }

    /// Somebody puts these into a text that were typed before.
    pub(crate) fn put_again(&mut self, text: &str) {
        self.each(text, |c| {
            c.put_count += 1;
            c.groups.clear();
        });
    }

    /// These were put into a text as a step of undo, or it is not known any more as which.
    pub(crate) fn group(&mut self, text: &str, group: Option<GroupId>) {
        self.each(text, |c| match group {
            Some(group) => c.groups.push(group),
            None => c.groups.clear(),
        });
    }

    /// A draft's text gets new steps of undo if its author has a new attachment.
    pub(crate) fn renew_groups(&mut self, text: &str, author: AttachmentId) {
        let is_current = |it: &GroupId| AttachmentId::issuer_of(it.raw()) == author;
        self.each(text, |c| c.groups.retain(is_current));
    }

    /// A save can bring back what the daemon had applied and lost, even if it is refused later.
    pub(crate) fn excuse_saved(&mut self, text: &str) {
        self.each(text, |c| {
            if c.is_lost && c.due == Due::Nowhere {
                c.due = Due::Free;
            }
        });
    }

    /// Undo of a step took these away: they are of that step.
    pub(crate) fn undo(&self, gone: &str, group: Option<GroupId>) -> Result<(), Failure> {
        let known = |c: char| Some(&self.chars.get(index_of(c)?)?.groups);
        let is_of = |of: &Vec<GroupId>| of.is_empty() || group.is_some_and(|g| of.contains(&g));
        let other = gone.chars().find(|c| !known(*c).is_none_or(is_of));
        hold(other.is_none(), UNDO, || {
            let of = other.and_then(known);
            format!("{other:?} went with {group:?}, and is of {of:?}")
        })
    }

    /// These are typed in the tag of a window.
    pub(crate) fn note_tag(&mut self, window: WindowId, text: &str) {
        self.tags.push((window, text.to_owned()));
    }

    /// What was typed in a tag goes with its window.
    pub(crate) fn keep_tags(&mut self, is_there: impl Fn(WindowId) -> bool) {
        for (window, text) in core::mem::take(&mut self.tags) {
            if !is_there(window) {
                self.excuse(&text);
            }
        }
    }

    /// The characters from one to before another landed as a step of undo, or in no text: who typed
    /// them was told so at once.
    pub(crate) fn land(&mut self, (from, to): (usize, usize), group: Option<GroupId>) {
        for c in &mut self.chars[from..to] {
            match group {
                Some(group) => c.groups = vec![group],
                None => c.due = Due::Nowhere,
            }
        }
    }

    /// These may be lost: their author was told so.
    pub(crate) fn excuse(&mut self, text: &str) {
        self.each(text, |c| c.due = Due::Free);
    }

    /// Notes the lines of conflicts, which `+Recovered` repeats.
    pub(crate) fn quote(&mut self, proposal: &Proposal) {
        for change in &proposal.changes {
            if let Change::Append { text, .. } = change
                && text.contains(CONFLICT)
            {
                self.each(text, |c| c.is_quoted = true);
            }
        }
    }

    /// Somebody turned a text into another one: undo, or reading a file again.
    pub(crate) fn turn(&mut self, before: &str, after: &str) {
        let gone = gone(before, after);
        // Of what a proposal brought twice, the second may come back alone.
        let count = |text: &str, c: char| text.matches(c).count();
        let is_new = |c: &char| count(after, *c) > count(before, *c);
        let come: String = after.chars().filter(is_new).collect();
        self.remove(&gone);
        self.put_again(&come);
    }

    /// A process ended: what it typed and the daemon does not have may be lost.
    pub(crate) fn end_process(&mut self, process: u64, texts: &[(String, String)]) {
        let mut is_there = vec![false; self.chars.len()];
        for index in texts
            .iter()
            .flat_map(|(_, text)| text.chars())
            .filter_map(index_of)
        {
            if let Some(there) = is_there.get_mut(index) {
                *there = true;
            }
        }
        for (c, is_there) in self.chars.iter_mut().zip(is_there) {
            if c.process == process && !is_there {
                c.due = Due::Free;
            }
        }
    }

    /// The daemon had these in a text, and lost them.
    pub(crate) fn lose(&mut self, text: &str) {
        self.each(text, |c| c.is_lost = true);
    }

    /// The daemon ended, and these are the texts that are left. What they lack, who typed it has,
    /// if it is there still.
    pub(crate) fn survive(&mut self, living: &BTreeSet<u64>, texts: &[(String, String)]) {
        let ended = self.chars.iter().map(|c| c.process);
        let ended: BTreeSet<u64> = ended.filter(|process| !living.contains(process)).collect();
        for process in ended {
            self.end_process(process, texts);
        }
    }

    /// Nothing is under way any more, and these are the texts, by name.
    pub(crate) fn end(&self, texts: &[(String, String)]) -> Result<(), Failure> {
        let mut found: Vec<Vec<(usize, usize)>> = vec![Vec::new(); self.chars.len()];
        let mut quoted = BTreeSet::new();
        for (text_index, (name, text)) in texts.iter().enumerate() {
            // Users rename `+Recovered` too.
            let has_conflicts = name.ends_with("+Recovered") || text.contains("====");
            for (at, c) in text.chars().enumerate() {
                match index_of(c).filter(|index| *index < found.len()) {
                    Some(index) if has_conflicts && self.chars[index].is_quoted => {
                        quoted.insert(index);
                    }
                    Some(index) => found[index].push((text_index, at)),
                    None => {}
                }
            }
        }
        for (index, c) in self.chars.iter().enumerate() {
            let places = &found[index];
            let told = || {
                let names = places.iter().map(|(text, at)| (&texts[*text].0, at));
                let names: Vec<_> = names.collect();
                format!("{} of process {}: {names:?}", char_of(index), c.process)
            };
            let count = places.len();
            hold(count <= c.put_count as usize, ONCE, told)?;
            let is_shown = |(text, _): &(usize, usize)| texts[*text].0.ends_with("+Recovered");
            // Or a user who had seen it cut it and brought it back: that is what he did last there.
            let is_his = c.is_lost || c.put_count > 1;
            let is_shown = is_his && places.iter().all(is_shown);
            hold(
                c.due != Due::Nowhere || count == 0 || is_shown,
                REFUSED,
                told,
            )?;
            let is_due = c.due == Due::There && !c.is_removed;
            hold(count > 0 || !is_due || quoted.contains(&index), KEPT, told)?;
            let before = index.checked_sub(1).map(|before| &found[before]);
            if let (true, Some([before]), [here]) =
                (c.is_next, before.map(Vec::as_slice), places.as_slice())
            {
                // What was typed into `+Recovered` and overtaken comes at its end, behind words.
                let between = || texts[here.0].1.chars().take(before.1).skip(here.1);
                let is_shown = || {
                    let between: String = between().collect();
                    ["typed in", "overtaken", ":\n"]
                        .iter()
                        .any(|it| between.contains(it))
                };
                let is_apart = before.0 != here.0 || (before.1 > here.1 && is_shown());
                hold(is_apart || before.1 < here.1, ORDER, || {
                    format!("{} stands before the one typed before it", told())
                })?;
            }
        }
        Ok(())
    }

    /// Records that a user meant one character to come before another.
    pub(crate) fn expect_order(&mut self, left: Option<char>, right: Option<char>) {
        self.ordered.extend(left.zip(right));
    }

    /// Records that a user went on typing while a snapshot lacked their previous character. The
    /// place right after that character is then correct, whatever was shown around the cursor.
    pub(crate) fn allow_continuation(&mut self, previous: Option<char>, next: Option<char>) {
        self.continued.extend(next.zip(previous));
    }

    /// Checks the expected orders among characters that nobody has removed, moved or `replaced`.
    pub(crate) fn check_places(
        &self,
        texts: &[(String, String)],
        replaced: &str,
    ) -> Result<(), Failure> {
        let is_landmark = |c: char| {
            let typed = index_of(c).and_then(|index| self.chars.get(index));
            typed.is_some_and(|c| c.put_count == 1 && !c.is_removed && !c.is_lost)
                && !replaced.contains(c)
        };
        let ordered = self.ordered.iter();
        for (left, right) in ordered.filter(|(a, b)| is_landmark(*a) && is_landmark(*b)) {
            for (name, text) in texts
                .iter()
                .filter(|(name, _)| !name.ends_with("+Recovered"))
            {
                let places = text.find(*left).zip(text.find(*right));
                let is_continued = |at: usize| {
                    let previous = self.continued.get(right);
                    previous.is_some_and(|c| text[..at].trim_end_matches('\n').ends_with(*c))
                };
                let is_meant = places.is_none_or(|(a, b)| a < b || is_continued(b));
                hold(is_meant, MEANT, || {
                    format!("{right} is before {left} in {name}: {text}")
                })?;
            }
        }
        Ok(())
    }

    /// Returns how many characters were typed.
    pub(crate) fn count(&self) -> usize {
        self.chars.len()
    }

    /// A change of a tool's proposal adds what was typed from an index on. Until its author hears
    /// how it ended, it may be in a text or not.
    pub(crate) fn propose(&mut self, key: (AttachmentId, ProposalId), parts: Parts) {
        for (_, from, to) in &parts {
            for c in &mut self.chars[*from..*to] {
                c.due = Due::Free;
                c.groups = vec![GroupId::new(key.1.raw())];
            }
        }
        self.proposals.insert(key, parts);
    }

    /// A tool hears how each change of its proposal ended.
    pub(crate) fn hear(
        &mut self,
        key: (AttachmentId, ProposalId),
        is_landed: impl Fn(usize) -> bool,
    ) {
        for (index, from, to) in self.proposals.get(&key).into_iter().flatten() {
            for c in &mut self.chars[*from..*to] {
                let is_landed = is_landed(*index);
                c.due = if is_landed { Due::There } else { Due::Nowhere };
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn typed(count: u64) -> (Typed, String) {
        let mut typed = Typed::default();
        let text = typed.text(1, &mut Random::new(1), count);
        (typed, text)
    }

    fn end(typed: &Typed, text: &str) -> Option<&'static str> {
        let found = typed.end(&[("a".into(), text.into())]);
        found.err().map(|failure| failure.oracle)
    }

    #[test]
    fn every_character_is_told_apart() {
        for index in [0, 19_999, 20_000, 61_999] {
            assert_eq!(index_of(char_of(index)), Some(index));
        }
        assert_eq!(index_of('a'), None);
    }

    #[test]
    fn lost_doubled_swapped_and_refused_characters_are_found() {
        let (mut typed, text) = typed(3);
        let text: String = text.chars().filter(|c| *c != '\n').collect();
        assert_eq!(end(&typed, &text), None);
        let short: String = text.chars().skip(1).collect();
        assert_eq!(end(&typed, &short), Some(KEPT));
        assert_eq!(end(&typed, &format!("{text}{short}")), Some(ONCE));
        let swapped: String = text.chars().rev().collect();
        assert_eq!(end(&typed, &swapped), Some(ORDER));
        let first: String = text.chars().take(1).collect();
        typed.remove(&first);
        assert_eq!(end(&typed, &short), None);
        let key = (AttachmentId::new(1), ProposalId::new(1));
        typed.propose(key, vec![(0, 1, 2)]);
        assert_eq!(end(&typed, ""), Some(KEPT));
        let last: String = text.chars().skip(2).collect();
        assert_eq!(end(&typed, &last), None);
        typed.hear(key, |index| index > 0);
        assert_eq!(end(&typed, &last), None);
        assert_eq!(end(&typed, &short), Some(REFUSED));
    }

    #[test]
    fn who_ends_loses_what_the_daemon_does_not_have_and_nothing_else() {
        let (mut typed, text) = typed(2);
        let first: String = text.chars().take(1).collect();
        typed.end_process(1, &[("a".into(), first.clone())]);
        assert_eq!(end(&typed, &first), None);
        assert_eq!(end(&typed, ""), Some(KEPT));
    }
}
