//! Delivers a batch in order, through `follower.apply` and the functions of `events.wit`.

use std::sync::Arc;

use apex_wasi::data::Data;
use wasmtime::Store;
use wasmtime::component::{Instance, InstancePre, TypedFunc};

use super::bindings::{Entry, Result};
use super::exports::find;
use super::guest::Guest;
use super::listeners::Listeners;
use super::side_event::{BatchItem, SideEntry, SideEvent};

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
    Side(Arc<SideEntry>),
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
        self.apply.is_some() || self.listeners.receives_messages()
    }

    pub(super) fn receives(&self, item: &BatchItem) -> bool {
        let is_follower = self.apply.is_some();
        match item {
            BatchItem::Entry(_) => is_follower,
            BatchItem::Side(side) => {
                self.listeners.receives(&side.event) || is_follower && side.untyped.is_some()
            }
        }
    }

    /// Returns the tool's first error. An error does not stop the batch.
    pub(super) async fn deliver(
        &self,
        store: &mut Store<Data>,
        batch: Vec<BatchItem>,
    ) -> wasmtime::Result<Result> {
        let mut parts = split(batch, |event| self.listeners.receives(event));
        parts.retain(|part| self.apply.is_some() || matches!(part, Part::Side(_)));

        let mut result = Ok(());
        let mut parts = parts.into_iter().peekable();
        while let Some(part) = parts.next() {
            store.data_mut().own_mut::<Guest>().batch_continues = parts.peek().is_some();
            match (part, &self.apply) {
                (Part::Side(side), _) => self.listeners.call(store, &side.event).await?,
                (Part::Entries(entries), Some(apply)) => {
                    let (applied,) = apply.call_async(&mut *store, (entries,)).await?;
                    result = result.and(applied);
                }
                (Part::Entries(_), None) => {}
            }
        }
        Ok(result)
    }
}

/// Splits a batch at the side events that the tool receives. The JSON forms of several in a row
/// join the entries before them, which saves a call for each.
fn split(batch: Vec<BatchItem>, is_received: impl Fn(&SideEvent) -> bool) -> Vec<Part> {
    let mut parts = Vec::new();
    let mut items = batch.into_iter().peekable();
    while items.peek().is_some() {
        let mut entries = Vec::new();
        let mut events = Vec::new();
        while let Some(item) = items.next_if(|item| events.is_empty() || item.as_entry().is_none())
        {
            match item {
                BatchItem::Entry(entry) => entries.push(entry),
                BatchItem::Side(side) => {
                    entries.extend(side.untyped.clone());
                    if is_received(&side.event) {
                        events.push(Part::Side(side));
                    }
                }
            }
        }

        if !entries.is_empty() {
            parts.push(Part::Entries(entries));
        }
        parts.append(&mut events);
    }
    parts
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::Shard;

    use super::*;
    use crate::runtime::bindings::Event;

    /// In a batch, `e` is an entry and `S` a side event. In the result, `s` is its JSON form.
    fn calls(batch: &str, is_received: bool) -> Vec<String> {
        let items = batch.chars().map(|letter| match letter {
            'e' => BatchItem::Entry(Entry::unlogged(Shard::Layout, Event::Focused(1))),
            _ => SideEvent::ViewportsChanged.unlogged(),
        });
        let letter = |entry: &Arc<Entry>| match entry.event {
            Event::Other(_) => 's',
            _ => 'e',
        };
        let describe = |part| match part {
            Part::Entries(entries) => entries.iter().map(letter).collect(),
            Part::Side(_) => "S".to_owned(),
        };
        split(items.collect(), |_| is_received)
            .into_iter()
            .map(describe)
            .collect()
    }

    #[test]
    fn side_events_keep_their_place_among_the_entries() {
        assert_eq!(calls("eeSSeSe", true), ["eess", "S", "S", "es", "S", "e"]);
        assert_eq!(calls("Se", true), ["s", "S", "e"]);
    }

    #[test]
    fn a_tool_without_listeners_gets_one_call() {
        assert_eq!(calls("eeSSeSe", false), ["eessese"]);
    }
}
