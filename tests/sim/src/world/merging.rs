//! Worlds in which users edit the sections of one file, and UIs leave a spool to their successors.

use apex_core::ids::{BufferId, ViewId};
use apex_core::model::entry::{AttachmentKind, BufferKind, BufferOp};
use apex_core::model::proposal::Change;
use apex_core::plan::Plan;
use apex_core::protocol::Takeover;
use apex_core::replica::draft::stored::Stored;
use apex_core::replica::node::Node;
use apex_core::replica::windows::{self, Placement};
use apex_core::text::Span;
use apex_core::text::edit::Splice;

use super::World;
use super::jobs::Purpose;
use crate::oracle::Failure;
use crate::oracle::sections::{self, COMMON, FILE, RELOADED};
use crate::plan::Kind;
use crate::process::Process;
use crate::random::Random;

const WORDS: [&str; 10] = [
    "a",
    "b",
    " ",
    "\n",
    "é",
    "let ",
    "b = a;",
    " = ",
    "let a = 1;\n",
    "}\n",
];
/// One world in so many has a paste that is larger than a frame.
const LARGE_EVERY: u64 = 1000;
const LARGE_LEN: usize = 9 << 20;

impl World {
    pub(super) fn open_sections(&mut self) {
        // In a long file, a spool has only a part of the text.
        let text = sections::initial(if self.plan.seed % 4 == 1 { 150 } else { 0 });
        let node = self.authority.node_mut();
        let id = node
            .new_buffer(BufferKind::File, FILE)
            .expect("there is room");
        node.append_buffer(id, BufferOp::Load { text })
            .expect("it is small");
        windows::new_window(node, id, Placement::Active).expect("there is room");
    }

    /// Makes one edit in the user's own section or in the common one.
    pub(super) fn edit_section(
        &mut self,
        process: &mut Process,
        kind: Kind,
        random: &mut Random,
    ) -> Result<bool, Failure> {
        let has_inherited = !self.spools.contains_key(&process.slot);
        let Some(node) = process.client.node_mut().filter(|_| has_inherited) else {
            return Ok(false);
        };
        let (id, file) = shown(node);
        self.oracles.sections.check(process.slot, &file)?;
        let index = if random.percent(20) {
            COMMON
        } else {
            process.slot
        };
        let bytes = sections::find(index, &file)?;
        let section = file.get(bytes.clone()).unwrap_or_default();
        let typing = process
            .typing
            .filter(|_| index != COMMON && random.percent(70));
        let cursor = typing.and_then(|(.., at)| usize::try_from(at).ok());
        let end =
            section.floor_char_boundary(cursor.unwrap_or_else(|| random.index(section.len() + 1)));
        let (erased_len, mut text) = match kind {
            Kind::Erase => (1, String::new()),
            Kind::Cut => (random.index(20), String::new()),
            Kind::Paste => (random.index(8), words(random, 4)),
            _ => (0, words(random, 1)),
        };
        text = sections::spell(index, &text);
        let is_large = self.plan.seed.is_multiple_of(LARGE_EVERY) && file.len() < LARGE_LEN;
        if is_large && index != COMMON && process.client.is_disconnected() {
            text = ("x".repeat(1023) + "\n").repeat(LARGE_LEN / 1024);
        }
        let start = section.floor_char_boundary(end.saturating_sub(erased_len));
        let [q0, q1] =
            [start, end].map(|at| count(&file[..file.floor_char_boundary(bytes.start + at)]));
        let Some(node) = process
            .client
            .node_mut()
            .filter(|_| q0 < q1 || !text.is_empty())
        else {
            return Ok(false);
        };
        let view = ViewId::Body(windows::window_of_buffer(node, id).expect("nobody closes it"));
        let group = typing.map_or_else(|| node.new_group(), |(_, group, _)| group);
        let at = Span::new(q0, q1);
        self.trace.note(self.now_us, &[], || {
            format!(
                "process {} edits {index} at {at:?}: {:?}",
                process.id,
                &text[..text.floor_char_boundary(40)]
            )
        });
        let plan = Plan::following(vec![Splice::new(at, text.as_str())], &at.into());
        process
            .pending
            .apply(&mut process.client, view, plan, group)
            .expect("it fits");
        process.focus = Some(view);
        process.typing = None;
        if index != COMMON {
            self.oracles.sections.edit(index, start..end, &text);
            process.typing = Some((view, group, (start + text.len()) as u64));
        }
        self.run_pending(process);
        self.flush_soon(process, 700);
        Ok(true)
    }

    /// Reloads the file, which another program has changed above and below all users.
    pub(super) fn reload_sections(&mut self, random: &mut Random) -> bool {
        let node = self.authority.node();
        let (buffer, file) = shown(node);
        let Some((bytes, logged)) = sections::find(RELOADED, &file).ok().zip(node.shown(buffer))
        else {
            return false;
        };
        let at = Span::new(
            count(&file[..bytes.start]),
            count(&file[..bytes.end.max(bytes.start)]),
        );
        let change = Change::Edit {
            buffer,
            base: logged.version(),
            splices: vec![
                Splice::new(at, words(random, 6)),
                Splice::new(Span::at(count(&file)), words(random, 2)),
            ],
        };
        let is_serving = self.storage.is_serving();
        if is_serving {
            self.propose_as_server(vec![change], Purpose::Other);
        }
        is_serving
    }

    /// Brings a UI's spool up to date, and removes the one that it has taken over.
    pub(super) fn write_spool(&mut self, process: &mut Process) {
        let is_online = !process.client.is_disconnected();
        let updates = process.client.store_drafts(&mut process.writer, is_online);
        process.spool.extend(updates);
        if process.is_heir && !process.client.is_inheriting() {
            self.spools.remove(&process.slot);
        }
    }

    pub(super) fn leave_spool(&mut self, process: Process) {
        if let Some(stored) = Stored::collect(process.spool).pop() {
            self.spools.insert(process.slot, stored);
        }
    }

    pub(super) fn inherit_spool(&mut self, process: &mut Process) {
        if !process.is_heir
            && let Some(stored) = self.spools.get(&process.slot)
        {
            let mut out = Vec::new();
            process
                .client
                .inherit(self.authority.session(), stored.clone(), &mut out);
            process.is_heir = true;
            self.say(process, out);
        }
    }

    /// Lets every user come back for their spool, and checks the file.
    pub(super) fn check_sections(&mut self) -> Result<(), Failure> {
        for slot in 0..self.plan.ui_count {
            match self.slots[slot] {
                _ if !self.spools.contains_key(&slot) => continue,
                Some(id) => self.with(id, |world, process| _ = world.take_over(process, false)),
                None => self.start_as(slot, AttachmentKind::Ui, Takeover::Transfer),
            }
            self.plan.end_us = self.now_us;
            self.go_on(u64::MAX)?;
        }
        let (_, file) = shown(self.authority.node());
        (0..COMMON).try_for_each(|user| self.oracles.sections.check(user, &file))
    }
}

fn shown(node: &Node) -> (BufferId, String) {
    let id = node.state().buffer_named(FILE).expect("nobody closes it");
    (id, node.shown(id).expect("it exists").text().to_string())
}

fn count(text: &str) -> u64 {
    text.chars().count() as u64
}

fn words(random: &mut Random, count: usize) -> String {
    (0..count).filter_map(|_| random.pick(&WORDS)).collect()
}
