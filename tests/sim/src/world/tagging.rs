//! What users do in the tags of their windows: they write behind the bar, and give names.

use apex_core::ids::{BufferId, Shard, ViewId, WindowId};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{BufferKind, BufferOp};
use apex_core::model::proposal::Change;
use apex_core::replica::buffers;
use apex_core::replica::node::Node;
use apex_core::replica::tag_text::tag_name;
use apex_core::replica::windows::tags;
use apex_core::text::Span;

use super::World;
use crate::oracle::hold;
use crate::process::Process;
use crate::random::Random;

const MODEL: &str = "a tag says what is typed in it (8)";

impl World {
    /// Types into a tag that this screen leads, mostly behind the bar. In front of it only the name
    /// is the user's; the editor writes the rest anew.
    pub(super) fn type_in_tag(
        &mut self,
        process: &mut Process,
        window: WindowId,
        random: &mut Random,
    ) -> bool {
        let Some((tag, text)) = led_tag(process, window) else {
            return false;
        };
        let view = ViewId::Tag(window);
        let bar = text.chars().position(|c| c == '|').unwrap_or(0) as u64;
        let (name, len) = (
            tag_name(&text).chars().count() as u64,
            text.chars().count() as u64,
        );
        let is_in_front = random.percent(15) && name + 1 < bar;
        let at = if is_in_front {
            random.range(name + 1, bar)
        } else {
            random.range(bar + 1, len + 1)
        };
        let count = random.range(1, 6);
        let typed = self.oracles.typed.text(process.id, random, count);
        let typed: String = typed.chars().filter(|c| *c != '\n').collect();
        if is_in_front {
            self.oracles.typed.untype(&typed);
        }
        self.oracles.typed.note_tag(window, &typed);
        let selected = process
            .client
            .node_mut()
            .map(|node| buffers::select(node, view, Span::at(at)));
        let found = hold(selected == Some(Ok(())), MODEL, || format!("{selected:?}"));
        self.oracles.take(found);
        self.type_here(process, (view, tag), &typed);
        true
    }

    /// Types another name in a tag; it is the text's name once the user goes elsewhere.
    pub(super) fn rename_in_tag(
        &mut self,
        process: &mut Process,
        (window, buffer): (WindowId, BufferId),
        random: &mut Random,
    ) -> bool {
        let is_leading = process.client.is_leading();
        let Some((_, text)) = led_tag(process, window).filter(|_| is_leading) else {
            return false;
        };
        let Some(node) = process
            .client
            .node_mut()
            .filter(|node| is_file(node, buffer))
        else {
            return false;
        };
        if !node.leads(Shard::Buffer(buffer)) {
            return false;
        }
        let name = self.oracles.named.give(process.id, buffer);
        let view = ViewId::Tag(window);
        let old = Span::new(0, tag_name(&text).chars().count() as u64);
        let group = node.new_group();
        let typed = buffers::select(node, view, old);
        let typed = typed.and_then(|()| buffers::type_text(node, view, &name, group));
        let now = tags::text(node, window).unwrap_or_default();
        let found = hold(typed.is_ok() && tag_name(&now) == name, MODEL, || {
            format!("{typed:?}: {name} in {now}")
        });
        self.oracles.take(found);
        (process.focus, process.typing) = (Some(view), None);
        if random.percent(60) {
            self.focus(process, ViewId::Body(window));
        }
        self.flush_soon(process, 700);
        true
    }

    /// The name that a user was typing in a tag, if he was, is the text's name.
    pub(super) fn leave_tag(&mut self, process: &mut Process) {
        let node = process.client.node_mut();
        let Some(node) = node.filter(|node| tags::renaming(node).is_some()) else {
            return;
        };
        let named = tags::commit_rename(node);
        let _ = tags::refresh(node).is_ok();
        let found = hold(named.is_ok(), MODEL, || format!("{named:?}"));
        self.oracles.take(found);
        self.flush_soon(process, 300);
    }

    /// Gives a text another name, as `Edit f` does: by asking where another party leads it.
    pub(super) fn rename(&mut self, process: &mut Process, buffer: BufferId) -> bool {
        let is_away = process.client.is_disconnected() || process.is_watcher;
        let Some(node) = process.client.node().filter(|node| is_file(node, buffer)) else {
            return false;
        };
        let is_led = node.leads(Shard::Buffer(buffer));
        if !is_led && is_away {
            return false;
        }
        let name = self.oracles.named.give(process.id, buffer);
        if !is_led {
            // Whether it happens, its leader says.
            self.oracles.named.excuse(&name);
            let said = process.client.propose(vec![Change::Name { buffer, name }]);
            self.say(
                process,
                said.into_iter().map(|(_, message)| message).collect(),
            );
            return true;
        }
        if let Some(node) = process.client.node_mut() {
            let group = Some(node.new_group());
            let done = node.append_buffer(buffer, BufferOp::Name { name, group });
            let is_done = done.is_ok();
            let found = hold(is_done, MODEL, || String::from("a name is refused"));
            self.oracles.take(found);
            let _ = tags::refresh(node).is_ok();
        }
        self.flush_soon(process, 300);
        true
    }
}

/// Returns the tag of a window and its text, if the process leads it and nothing waits.
fn led_tag(process: &Process, window: WindowId) -> Option<(BufferId, String)> {
    let node = process.client.node()?;
    let tag = node.state().window(window)?.tag;
    let is_idle = process.pending.is_empty();
    let is_free = is_idle && node.leads(Shard::Buffer(tag));
    Some((tag, tags::text(node, window).filter(|_| is_free)?))
}

fn is_file(node: &Node, buffer: BufferId) -> bool {
    let kind = node.state().buffer(buffer).map(Buffer::kind);
    kind == Some(BufferKind::File)
}
