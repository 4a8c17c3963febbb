//! Opening and closing comparisons, and the daemon's part in that.

use apex_replica::ids::{SERVER, Shard, ViewId};
use apex_replica::model::proposal::Change;
use apex_replica::protocol::Answer;
use apex_replica::protocol::comparison::{ComparisonRequest, Content};
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::replica::windows::comparisons;

use super::World;

impl World {
    /// Answers a UI's next request to show a comparison. Returns whether there was one.
    pub(super) fn serve_comparison(&mut self, ui: usize) -> bool {
        let connection = self.uis[ui].connection;
        let is_show = |(_, it): &mut (_, Request)| {
            matches!(
                it,
                Request::File(FileRequest::Comparison(ComparisonRequest::Show(_)))
            )
        };
        let next = self.uis[ui].requests.extract_if(.., is_show).next();
        let Some((id, Request::File(FileRequest::Comparison(ComparisonRequest::Show(mut show))))) =
            next
        else {
            return false;
        };
        let Some(asker) = self.authority.attachment_of(connection) else {
            return true;
        };
        for side in &mut show.sides {
            if let Content::Disk(path) = side {
                *side = Content::Text(self.disk.get(path).cloned().unwrap_or_default());
            }
        }
        let authority = &mut self.authority;
        let mut out = Vec::new();
        if let Ok(comparing) = comparisons::prepare(authority.node_mut(), *show, asker, true) {
            for buffer in comparing.buffers {
                authority.grant_to_leading_ui(Shard::Buffer(buffer));
            }
            authority.settle(self.now, &mut out);
            let top = authority.node().buffer_of(ViewId::Top).unwrap();
            authority.act_for(SERVER, authority.cause_of(asker, id));
            authority.propose_as_server(
                self.now,
                vec![Change::Compare(top, Box::new(comparing.clone()))],
                &mut out,
            );
            authority.act_for(SERVER, None);
        }
        authority.reply(connection, id, Ok(Answer::Done), &mut out);
        self.deliver(out);
        true
    }
}

/// Returns a world in which saving `/t/f` has been refused.
fn refused() -> World {
    let mut world = World::new(80, 40);
    world.open("/t/f", "|");
    world.uis[0].app.use_workers();
    world.disk.insert("/t/f".into(), "other".into());
    world.act(0, "type mine\nkey Left\nkey Ctrl-S");
    assert_eq!(world.text_of("/t/f+Diff").unwrap(), "other");
    world
}

#[test]
fn typing_continues_in_its_place_around_a_refused_save() {
    let mut world = refused();
    world.act(0, "type 1\nkey F8\ntype Put!\\n\ntype 2");
    assert_eq!(world.disk["/t/f"], "min1e");
    assert_eq!(world.text_of("/t/f").unwrap(), "min12e");
    assert_eq!(world.text_of("/t/f+Diff"), None);
    world.check_hashes();
}

#[test]
fn closing_a_comparison_keeps_the_unsaved_file_in_its_one_window() {
    let mut world = refused();
    world.act(0, "key Ctrl-S\nkey Alt-D");
    assert_eq!(world.text_of("/t/f+Diff"), None);
    assert_eq!(world.text_of("/t/f").unwrap(), "mine");
    let state = world.authority.node().state();
    assert_eq!(
        state
            .windows_of(state.buffer_named("/t/f").unwrap())
            .count(),
        1
    );
    world.check_hashes();
}

#[test]
fn a_refused_save_keeps_several_cursors() {
    let mut world = World::new(80, 40);
    world.open("/t/f", "|a\nb");
    world.uis[0].app.use_workers();
    world.disk.insert("/t/f".into(), "other".into());
    world.act(0, "key Ctrl-Alt-Down\ntype 1\nkey Ctrl-S\ntype 2");
    assert_eq!(world.text_of("/t/f+Diff").unwrap(), "other");
    assert_eq!(world.text_of("/t/f").unwrap(), "12a\n12b");
}
