//! Passes the activity of terminals to subscribers, and remembers what a later one needs.

use apex_replica::ids::{AttachmentId, TermId};
use apex_replica::model::state::State;
use apex_replica::protocol::event::{Event, Topic};
use apex_replica::protocol::terminal::Activity;
use apex_replica::small_map::SmallMap;

use crate::channels::reply::Reply;
use crate::session::context::Context;

#[derive(Debug, Default)]
pub(super) struct Activities {
    running: SmallMap<TermId, Option<String>>,
    typists: SmallMap<TermId, Option<AttachmentId>>,
    /// The latest notification of each terminal, if there was no subscriber to receive it.
    missed: SmallMap<TermId, String>,
}

impl Activities {
    pub(super) fn subscribe(&mut self, ctx: &mut Context, subscriber: Reply) {
        for (term, name) in self.running.clone() {
            ctx.emit(&subscriber, Event::Terminal(term, Activity::Running(name)));
        }
        for (term, ui) in self.typists.clone() {
            ctx.emit(&subscriber, Event::Terminal(term, Activity::Typist(ui)));
        }
        for (term, text) in std::mem::take(&mut self.missed) {
            ctx.emit(
                &subscriber,
                Event::Terminal(term, Activity::Notification(text)),
            );
        }
        ctx.subscriptions.add(Topic::Terminals, subscriber);
    }

    pub(super) fn publish(&mut self, ctx: &mut Context, term: TermId, activity: Activity) {
        let subscribers: Vec<Reply> = ctx.subscriptions.to(Topic::Terminals).cloned().collect();
        for subscriber in &subscribers {
            ctx.emit(subscriber, Event::Terminal(term, activity.clone()));
        }
        match activity {
            Activity::Running(name) => drop(self.running.insert(term, name)),
            Activity::Typist(ui) => _ = self.typists.insert(term, ui),
            Activity::Notification(text) if subscribers.is_empty() => {
                self.missed.insert(term, text);
            }
            Activity::Notification(_) => {}
        }
    }

    pub(super) fn forget_closed(&mut self, state: &State) {
        self.running.retain(|term, _| state.term(*term).is_some());
        self.typists.retain(|term, _| state.term(*term).is_some());
        self.missed.retain(|term, _| state.term(*term).is_some());
    }
}
