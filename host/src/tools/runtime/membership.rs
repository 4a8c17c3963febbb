//! Which shards a tool follows right now, and its batches as it is told them.

use std::collections::BTreeMap;
use std::sync::Arc;

use apex_core::ids::{BufferId, Shard};
use apex_core::model::state::State;

use super::bindings::{Entry, wit::types::Event};
use super::events::Told;
use crate::tools::permissions::capability::Cap;
use crate::tools::permissions::follow::{Patterns, followed_name};
use crate::tools::permissions::live::Permissions;

/// The shards that a tool follows.
#[derive(Debug)]
pub(super) struct Membership {
    patterns: Patterns,
    permissions: Permissions,
    /// With their names as tools read them.
    shards: BTreeMap<Shard, Arc<str>>,
}

impl Membership {
    /// Returns what these patterns and rights lead to in a state.
    pub(super) fn new(patterns: Patterns, permissions: Permissions, state: &State) -> Self {
        let mut membership = Self {
            patterns,
            permissions,
            shards: BTreeMap::new(),
        };
        membership.renew(state);
        membership
    }

    /// Begins anew from a state.
    pub(super) fn renew(&mut self, state: &State) {
        let shards = self.patterns.shards_of(state).into_iter();
        let is_granted = |shard: &Shard| {
            followed_name(state, *shard).is_some_and(|name| self.is_granted(*shard, &name))
        };
        let named = |shard: Shard| (shard, shard.to_string().into());
        self.shards = shards.filter(is_granted).map(named).collect();
    }

    /// Follows other patterns; returns the shards that came in.
    pub(super) fn change(&mut self, patterns: Patterns, state: &State) -> Vec<Shard> {
        self.patterns = patterns;
        let before = std::mem::take(&mut self.shards);
        self.renew(state);
        let came = self.shards().filter(|shard| !before.contains_key(shard));
        came.collect()
    }

    /// Returns the shards.
    pub(super) fn shards(&self) -> impl Iterator<Item = Shard> + '_ {
        self.shards.keys().copied()
    }

    /// Returns whether the tool follows a buffer.
    pub(super) fn has(&self, buffer: BufferId) -> bool {
        self.shards.contains_key(&Shard::Buffer(buffer))
    }

    /// Adds to a batch what an entry says to this tool.
    pub(super) fn tell(&mut self, told: &Told, batch: &mut Vec<Arc<Entry>>) {
        let shard = told.shard();
        let followed = self.shards.get(&shard).cloned();
        let mut is_granted = true;
        if let Some(name) = told.name() {
            is_granted = self.is_granted(shard, name);
            let is_followed = is_granted && self.patterns.matches(shard, name);
            if is_followed && followed.is_none() {
                self.shards.insert(shard, shard.to_string().into());
                batch.push(Arc::new(told.reset()));
                return;
            }
            if !is_followed {
                // The tool still receives this entry, so that it knows that no more will come.
                self.shards.remove(&shard);
            }
        }
        if let Some(name) = followed {
            let entries = told.entries(&name);
            batch.extend(entries.map(|entry| if is_granted { entry } else { unnamed(entry) }));
        }
        if let Some(gone) = told.gone()
            && let Some(name) = self.shards.remove(&gone)
            && let Shard::Buffer(buffer) = gone
        {
            batch.push(Arc::new(told.closed(buffer, &name)));
        }
    }

    fn is_granted(&self, shard: Shard, name: &str) -> bool {
        let subject = match shard {
            Shard::Meta | Shard::Layout | Shard::Window(_) => shard.to_string(),
            Shard::Buffer(_) => format!("buffer:{name}"),
            Shard::Term(_) => format!("term:{name}"),
        };
        self.permissions.check(Cap::Follow, &subject).is_ok()
    }
}

/// Removes the new name from a rename.
fn unnamed(mut entry: Arc<Entry>) -> Arc<Entry> {
    if let Event::Named(named) = &mut Arc::make_mut(&mut entry).event {
        named.name.clear();
    }
    entry
}

/// Returns the entry that tells a tool to read these shards anew; none for no shards.
pub(super) fn reset(shards: impl Iterator<Item = Shard>, state: &State) -> Option<Entry> {
    let shards: Vec<Shard> = shards.collect();
    let first = *shards.first()?;
    Some(Entry {
        shard: first.to_string().into(),
        seq: state.applied(first).map_or(0, apex_core::ids::Seq::raw),
        author: 0,
        event: Event::Reset(shards.iter().map(Shard::to_string).collect()),
    })
}

#[cfg(test)]
mod tests {
    use apex_core::model::entry::BufferOp;
    use apex_core::text::Span;

    use super::*;
    use crate::tools::packages::manifest::Manifest;
    use crate::tools::permissions::grants::GrantStatus;
    use crate::tools::runtime::replica::Replica;
    use crate::tools::runtime::testing::Script;

    struct Session {
        script: Script,
        replica: Replica,
    }

    impl Session {
        fn new() -> Self {
            Self {
                script: Script::new(),
                replica: Replica::new(State::new(), &[]),
            }
        }

        /// Tells a membership what was scripted; returns shard and kind of what it hears.
        fn tell(&mut self, membership: &mut Membership) -> Vec<(String, &'static str)> {
            let mut batch = Vec::new();
            for chunk in self.replica.apply(self.script.take()).unwrap() {
                chunk
                    .told
                    .iter()
                    .for_each(|told| membership.tell(told, &mut batch));
            }
            let kind = |entry: Arc<Entry>| {
                let kind = match entry.event {
                    Event::Reset(_) => "reset",
                    Event::Edited(_) => "edited",
                    Event::Named(ref named) if named.name.is_empty() => "unnamed",
                    Event::Named(_) => "named",
                    _ => "other",
                };
                (entry.shard.to_string(), kind)
            };
            batch.into_iter().map(kind).collect()
        }
    }

    fn follower(pattern: &str, granted: &str, state: &State) -> Membership {
        let manifest = format!(
            "id = \"a.b\"\nversion = \"1\"\nsummary = \"\"\n\
             [[want]]\ncap = \"shard.follow\"\nscope = \"{granted}\"\n"
        );
        let permissions = Permissions::new(
            &Manifest::parse(&manifest).unwrap(),
            GrantStatus::GrantedDev,
        );
        let patterns = Patterns::parse(&[pattern.to_owned()]).unwrap();
        Membership::new(patterns, permissions, state)
    }

    #[test]
    fn a_shard_that_comes_in_is_a_reset_before_anything_else_of_it() {
        let mut session = Session::new();
        let mut membership = follower("buffer:/a/*", "buffer:*", &session.script.state);
        session.script.buffer(7, "/a/x", "text");
        session.script.buffer(8, "/b/x", "text");
        let heard = session.tell(&mut membership);
        assert_eq!(
            heard,
            [
                ("buffer/7".to_owned(), "reset"),
                ("buffer/7".to_owned(), "edited")
            ]
        );
    }

    #[test]
    fn a_renamed_buffer_comes_in_and_leaves() {
        let mut session = Session::new();
        let mut membership = follower("buffer:/a/*", "buffer:*", &session.script.state);
        session.script.buffer(7, "/b/x", "text");
        let name = |name: &str| BufferOp::Name {
            name: name.to_owned(),
            group: None,
        };
        session.script.buffer_op(7, name("/a/x"));
        session.script.edit(7, Span::at(0), "1");
        session.script.buffer_op(7, name("/b/x"));
        session.script.edit(7, Span::at(0), "2");
        let heard: Vec<_> = session
            .tell(&mut membership)
            .into_iter()
            .map(|(_, kind)| kind)
            .collect();
        // A new name is an edit without splices, and then the name.
        assert_eq!(heard, ["reset", "edited", "edited", "named"]);
        assert_eq!(membership.shards().count(), 0);
    }

    #[test]
    fn a_new_name_outside_the_grant_is_withheld() {
        let mut session = Session::new();
        let mut membership = follower("buffer:*", "buffer:/a/*", &session.script.state);
        session.script.buffer(7, "/a/x", "");
        let (name, group) = ("/secret".into(), None);
        session.script.buffer_op(7, BufferOp::Name { name, group });
        assert_eq!(session.tell(&mut membership).last().unwrap().1, "unnamed");
    }

    #[test]
    fn nothing_is_told_beyond_the_grant() {
        let mut session = Session::new();
        let mut membership = follower("buffer:*", "buffer:/a/*", &session.script.state);
        session.script.buffer(7, "/a/x", "");
        session.script.buffer(8, "/secret", "");
        assert_eq!(
            session.tell(&mut membership),
            [("buffer/7".to_owned(), "reset")]
        );
        let state = &session.script.state;
        let again = follower("buffer:*", "buffer:/a/*", state);
        assert_eq!(
            again.shards().collect::<Vec<_>>(),
            [Shard::Buffer(BufferId::new(7))]
        );
    }

    #[test]
    fn a_reset_names_all_that_is_followed() {
        let mut script = Script::new();
        script.buffer(7, "/a/x", "");
        script.buffer(8, "/a/y", "");
        let membership = follower("buffer:*", "buffer:*", &script.state);
        let Some(Entry {
            event: Event::Reset(shards),
            ..
        }) = reset(membership.shards(), &script.state)
        else {
            panic!("no reset")
        };
        assert_eq!(shards, ["buffer/7", "buffer/8"]);
        assert!(reset(std::iter::empty(), &script.state).is_none());
    }
}
