//! Plumbing: which texts that are looked at (B3) go to tools, by the rules in the metalog.
//!
//! The screen decides with [`matched`] whether a look concerns a tool at all, and if so, which text
//! goes along; the tools decide with [`takers`] whose turn it is. Each says yes or no with a
//! `Claim`. When the last one has said no, the look means what it means without rules. Silence is
//! an error, except from a client that never declines.

use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::{AttachmentId, WindowId};
use crate::model::entry::{AttachmentKind, Exec};
use crate::model::meta::{Attachment, Meta, Rule};
use crate::model::records;
use crate::sam::regexp::Regexp;
use crate::text::{Span, Text};

/// Code points before and behind a click in which a match may stand.
const REACH_COUNT: u64 = 1024;
/// Most matches on that stretch.
const MATCH_COUNT_MAX: usize = 2048;

/// After how many milliseconds the silence of a client that never declines counts as a no.
pub const CLAIM_MS: u64 = 200;

/// After how many milliseconds the silence of any other tool is an error.
pub const ANSWER_MS: u64 = 10_000;

/// The milliseconds of a claim by which a tool says that it does not take a look.
pub const DECLINED_MS: u32 = 0;

/// Returns the text that the first rule which wants it takes from a look in a window.
///
/// A swept text matches as a whole. A click takes what a rule matches round it on its line.
#[must_use]
pub fn matched(meta: &Meta, window: Option<WindowId>, text: &Text, looked: Span) -> Option<Span> {
    let line = || {
        let (q0, q1) = (
            text.line_start(text.line_of(looked.q0)),
            text.line_end(looked.q0),
        );
        let first = looked.q0.saturating_sub(REACH_COUNT).max(q0);
        Span::new(first, (looked.q0 + REACH_COUNT).min(q1))
    };
    rules_of(meta, window).find_map(|rule| {
        let mut regexp = Regexp::new(&rule.pattern).ok()?;
        if looked.is_empty() {
            let found = regexp.find_all(text, line(), MATCH_COUNT_MAX);
            let mut round = found.into_iter().filter(|span| !span.is_empty());
            round.find(|span| span.q0 <= looked.q0 && looked.q0 <= span.q1)
        } else {
            regexp.find(text, looked).filter(|span| *span == looked)
        }
    })
}

/// Returns the tool that takes the commands of a window, and the port that they go to.
#[must_use]
pub fn taker(meta: &Meta, window: Option<WindowId>) -> Option<(AttachmentId, String)> {
    let (tool, port) = records::CLAIM.at(window?).get(meta)?;
    let is_tool = |party: &Attachment| party.kind == AttachmentKind::Tool && party.name == tool;
    let named = meta.attachments.iter().filter(|(_, party)| is_tool(party));
    // Every `apex win` has the same name.
    let win = win_in(meta, window?);
    let id = named.map(|(id, _)| *id).min_by_key(|id| Some(*id) != win)?;
    Some((id, port.into()))
}

/// Returns the `apex win` that runs in a window.
pub fn win_in(meta: &Meta, window: WindowId) -> Option<AttachmentId> {
    let owner = records::WIN_INPUT.at(window).get(meta)?.owner;
    meta.attachments.contains_key(&owner).then_some(owner)
}

/// Returns whether a tool takes or declines everything that it is offered.
#[must_use]
pub fn always_answers(meta: &Meta, tool: AttachmentId) -> bool {
    records::ANSWERS_OFFERS.at(tool).get(meta).is_some()
        || records::WIN_INPUT
            .members(meta)
            .any(|(_, it)| it.owner == tool)
}

/// Returns whose rules take a look, in the order of the rules, each with the ports that it goes to;
/// of a command that is offered, who takes those of its window.
#[must_use]
pub fn takers(meta: &Meta, look: &Exec) -> Vec<(AttachmentId, Vec<String>)> {
    if !look.is_look {
        let taker = taker(meta, look.view.window()).into_iter();
        return taker.map(|(id, port)| (id, alloc::vec![port])).collect();
    }
    let text = Text::from(look.text.as_str());
    let all = Span::new(0, text.len());
    let mut takers: Vec<(AttachmentId, Vec<String>)> = Vec::new();
    for rule in rules_of(meta, look.view.window()) {
        let found = Regexp::new(&rule.pattern).ok();
        if found.and_then(|mut regexp| regexp.find(&text, all)) != Some(all) {
            continue;
        }
        match takers.iter_mut().find(|(owner, _)| *owner == rule.owner) {
            Some((_, ports)) => ports.push(rule.port.clone()),
            None => takers.push((rule.owner, alloc::vec![rule.port.clone()])),
        }
    }
    takers
}

/// Returns the rules that count in a window.
fn rules_of(meta: &Meta, window: Option<WindowId>) -> impl Iterator<Item = &Rule> {
    let rules = meta.rules.values();
    rules.filter(move |rule| rule.window.is_none() || rule.window == window)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{BufferId, ExecId, RuleId, Version, ViewId};

    fn meta(rules: &[(u64, Option<u64>, &str)]) -> Meta {
        let mut meta = Meta::default();
        for (number, (owner, window, pattern)) in (1..).zip(rules) {
            let rule = Rule {
                owner: AttachmentId::new(*owner),
                window: window.map(WindowId::new),
                pattern: (*pattern).into(),
                port: alloc::format!("port{number}"),
            };
            meta.rules.insert(RuleId::new(number), rule);
        }
        meta
    }

    fn look(text: &str) -> Exec {
        Exec {
            id: ExecId::new(1),
            asked_by: AttachmentId::new(1),
            view: ViewId::Body(WindowId::new(4)),
            buffer: BufferId::new(1),
            version: Version::default(),
            at: Span::at(0),
            text: text.into(),
            argument: String::new(),
            is_look: true,
        }
    }

    #[test]
    fn a_click_takes_the_match_round_it_and_a_sweep_matches_as_a_whole() {
        let text = Text::from("see #12 and #345 there\n#6");
        let meta = meta(&[(2, None, "#[0-9]+"), (3, Some(4), "there")]);
        let here = Some(WindowId::new(4));
        let check = |window, looked: (u64, u64), expect: Option<&str>| {
            let found = matched(&meta, window, &text, Span::new(looked.0, looked.1));
            assert_eq!(found.map(|span| text.slice(span)).as_deref(), expect);
        };
        check(here, (5, 5), Some("#12"));
        check(here, (16, 16), Some("#345"));
        check(here, (25, 25), Some("#6"));
        check(here, (9, 9), None);
        check(here, (4, 7), Some("#12"));
        check(here, (4, 6), Some("#1"));
        check(here, (3, 7), None);
        check(here, (18, 18), Some("there"));
        check(None, (18, 18), None);
    }

    #[test]
    fn tools_take_a_look_in_the_order_of_their_rules() {
        let rules = [
            (7, None, "[0-9]+"),
            (5, None, "12"),
            (7, Some(4), "1."),
            (6, Some(9), "12"),
            (8, None, "("),
            (9, None, "2"),
        ];
        let taken = takers(&meta(&rules), &look("12"));
        let ports = |ports: &[&str]| ports.iter().map(|port| (*port).into()).collect();
        let expect = [
            (AttachmentId::new(7), ports(&["port1", "port3"])),
            (AttachmentId::new(5), ports(&["port2"])),
        ];
        assert_eq!(taken, expect);
    }

    #[test]
    fn the_commands_of_a_window_go_to_the_tool_that_takes_them() {
        let mut meta = Meta::default();
        let party = |kind, name: &str| Attachment {
            kind,
            name: name.into(),
        };
        let attachments = &mut meta.attachments;
        attachments.insert(AttachmentId::new(2), party(AttachmentKind::Ui, "mail"));
        attachments.insert(AttachmentId::new(3), party(AttachmentKind::Tool, "mail"));
        let command = Exec {
            is_look: false,
            ..look("Reply")
        };
        assert_eq!(takers(&meta, &command), []);
        let claim = records::CLAIM.at(WindowId::new(4));
        meta.settings.extend([claim.entry(("mail", "port"))]);
        let taker = (AttachmentId::new(3), alloc::vec![String::from("port")]);
        assert_eq!(takers(&meta, &command), [taker]);
        assert_eq!(super::taker(&meta, Some(WindowId::new(5))), None);
        meta.attachments.remove(&AttachmentId::new(3));
        assert_eq!(takers(&meta, &command), []);
    }
}
