//! What parties ask of the metalog: settings, notices, plumb rules, executions.

use apex_core::ids::{AttachmentId, ExecId, NoticeId, RuleId, ViewId};
use apex_core::model::entry::{AttachmentKind, Exec, MetaOp};
use apex_core::protocol::{Answer, ClientMessage, ErrorMessage};
use apex_core::replica::node::Node;
use apex_core::text::Span;

use super::World;
use crate::oracle::hold;
use crate::plan::{Kind, Step};
use crate::process::Process;
use crate::process::Request;
use crate::random::Random;

const RIGHTS: &str = "only a tool claims what was looked at (14)";

impl World {
    pub(super) fn ask_step(&mut self, step: Step, random: &mut Random) -> bool {
        let Some(id) = self.any_process(step.slot) else {
            return false;
        };
        let mut is_done = false;
        self.with(id, |world, process| {
            let is_there = process.frozen_us <= world.now_us && !process.client.is_disconnected();
            let word = world.oracles.desk.next_word();
            let node = process.client.node().filter(|_| is_there);
            let Some(op) = node.and_then(|node| op_of(node, step.kind, word, random)) else {
                return;
            };
            is_done = true;
            world.ask_meta(process, op);
        });
        is_done
    }

    fn ask_meta(&mut self, process: &mut Process, op: MetaOp) {
        let request = process.client.next_request();
        process.requests.insert(request, Request::Meta(op.clone()));
        self.oracles.told.ask(process.id, request);
        self.say(process, vec![ClientMessage::MetaRequest { request, op }]);
    }

    /// A party hears what became of something that it asked of the metalog.
    pub(super) fn take_meta_answer(
        &mut self,
        kind: AttachmentKind,
        op: &MetaOp,
        answer: &Result<Answer, ErrorMessage>,
    ) {
        let found = if matches!(op, MetaOp::Claim { .. }) {
            let is_tool = kind == AttachmentKind::Tool;
            hold(is_tool || answer.is_err(), RIGHTS, || {
                format!("{op:?}: {answer:?}")
            })
        } else {
            self.oracles.desk.hear(op, answer.is_ok())
        };
        self.oracles.take(found);
    }
}

/// Makes up something to ask for. Each says a word of its own. Ids and owners are the daemon's to
/// give, whatever stands here.
fn op_of(node: &Node, kind: Kind, word: String, random: &mut Random) -> Option<MetaOp> {
    let meta = node.state().meta();
    let owner = AttachmentId::new(random.below(5));
    let is_taking_back = random.percent(25);
    Some(match kind {
        Kind::Setting => MetaOp::Setting {
            key: format!("k{}", random.below(4)),
            value: (!is_taking_back).then_some(word),
        },
        Kind::Notice if is_taking_back => {
            let known: Vec<NoticeId> = meta.notices.keys().copied().collect();
            MetaOp::NotifyClear(random.pick(&known)?)
        }
        Kind::Notice => MetaOp::Notify {
            notice: NoticeId::new(7),
            owner,
            level: 1,
            text: word,
        },
        Kind::Rule if is_taking_back => {
            let known: Vec<RuleId> = meta.rules.keys().copied().collect();
            MetaOp::RuleDel(random.pick(&known)?)
        }
        Kind::Rule => MetaOp::RuleAdd {
            rule: RuleId::new(7),
            owner,
            window: None,
            pattern: word,
            port: String::from("edit"),
        },
        _ if is_taking_back => MetaOp::Claim {
            exec: meta.execs.back()?.id,
            by: owner,
            ms: 1000,
        },
        _ => {
            let (window, _) = node.state().windows().next()?;
            let view = ViewId::Body(window);
            let buffer = node.state().buffer_of(view)?;
            MetaOp::Exec(Box::new(Exec {
                id: ExecId::new(7),
                asked_by: owner,
                view,
                buffer,
                version: node.state().buffer(buffer)?.version(),
                at: Span::at(0),
                text: word,
                argument: String::new(),
                is_look: random.percent(50),
            }))
        }
    })
}
