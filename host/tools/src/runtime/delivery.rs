//! Delivers a batch in order, through `follower.apply` and the functions of `events.wit`.

use std::sync::Arc;

use apex_wasi::data::Data;
use wasmtime::Store;
use wasmtime::component::{Instance, InstancePre, TypedFunc};

use super::bindings::{Entry, Result};
use super::edit_causes::BatchCauses;
use super::exports::find;
use super::guest::Guest;
use super::listeners::Listeners;
use super::side_event::{BatchItem, SideEvent};

/// `follower.apply`, typed so that it reads entries that all tools of a session share.
type Apply = TypedFunc<(Vec<Arc<Entry>>,), (Result,)>;

/// The exports through which a component receives batches.
pub(super) struct Receivers {
    apply: Option<Apply>,
    listeners: Listeners,
}

/// The part of a batch that one call of an export delivers.
enum Part {
    Entries(Vec<Arc<Entry>>),
    Side(Arc<SideEvent>),
}

impl Receivers {
    pub(super) fn load(
        pre: &InstancePre<Data>,
        store: &mut Store<Data>,
        instance: &Instance,
    ) -> wasmtime::Result<Self> {
        let apply = find(pre, "follower")
            .and_then(|follower| pre.component().get_export_index(Some(&follower), "apply"))
            .map(|apply| instance.get_typed_func(&mut *store, apply));
        Ok(Self {
            apply: apply.transpose()?,
            listeners: Listeners::load(pre, store, instance)?,
        })
    }

    pub(super) const fn receives_messages(&self) -> bool {
        self.listeners.receives_messages()
    }

    pub(super) fn receives(&self, item: &BatchItem) -> bool {
        match item {
            BatchItem::Entry(_) | BatchItem::Edit(..) => self.apply.is_some(),
            BatchItem::Side(event) => self.listeners.receives(event),
        }
    }

    /// Returns the tool's first error. An error does not stop the batch.
    pub(super) async fn deliver(
        &self,
        store: &mut Store<Data>,
        batch: Vec<BatchItem>,
    ) -> wasmtime::Result<Result> {
        store.data_mut().own_mut::<Guest>().edit_causes = BatchCauses::new(&batch);
        let received = batch.into_iter().filter(|item| self.receives(item));
        let mut parts = split(received).into_iter().peekable();

        let mut result = Ok(());
        while let Some(part) = parts.next() {
            store.data_mut().own_mut::<Guest>().batch_continues = parts.peek().is_some();
            match (part, &self.apply) {
                (Part::Side(event), _) => self.listeners.call(store, &event).await?,
                (Part::Entries(entries), Some(apply)) => {
                    let (applied,) = apply.call_async(&mut *store, (entries,)).await?;
                    result = result.and(applied);
                }
                (Part::Entries(_), None) => {}
            }
        }
        store.data_mut().own_mut::<Guest>().edit_causes = BatchCauses::default();
        Ok(result)
    }
}

/// Splits a batch at its side events.
fn split(batch: impl Iterator<Item = BatchItem>) -> Vec<Part> {
    let mut parts = Vec::new();
    for item in batch {
        match (item, parts.last_mut()) {
            (BatchItem::Entry(entry) | BatchItem::Edit(entry, _), last) => match last {
                Some(Part::Entries(entries)) => entries.push(entry),
                _ => parts.push(Part::Entries(vec![entry])),
            },
            (BatchItem::Side(event), _) => parts.push(Part::Side(event)),
        }
    }
    parts
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::Shard;

    use super::*;
    use crate::runtime::bindings::Event;

    /// `e` is an entry and `S` a side event.
    fn calls(batch: &str) -> Vec<String> {
        let items = batch.chars().map(|letter| match letter {
            'e' => BatchItem::Entry(Entry::unlogged(Shard::Layout, Event::Focused(1))),
            _ => SideEvent::ViewportsChanged.into(),
        });
        let describe = |part| match part {
            Part::Entries(entries) => "e".repeat(entries.len()),
            Part::Side(_) => "S".to_owned(),
        };
        split(items).into_iter().map(describe).collect()
    }

    #[test]
    fn side_events_keep_their_place_among_the_entries() {
        assert_eq!(calls("eeSSeSe"), ["ee", "S", "S", "e", "S", "e"]);
        assert_eq!(calls("Seee"), ["S", "eee"]);
    }
}
