//! Knowledge of other programs: build commands, forms of errors and signs of formatters.
//!
//! Each convention is a named table, such as `[builder.cargo]`. The built-in ones are in
//! `conventions.toml`. A package, and then a setting such as `builder.cargo.command`, changes one
//! field or adds a table. A project's settings are never read, since these choose what runs.

mod position;

mod field;

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Bound;

pub use self::field::{Base, Field, SEPARATOR, Topic};
pub use self::position::PositionForm;
use crate::model::packaged::Packaged;
use crate::model::records::PACKAGED;
use crate::model::switch::truth;

const BUILT_IN: &[BuiltIn] = include!(concat!(env!("OUT_DIR"), "/conventions.rs"));

struct BuiltIn {
    topic: Topic,
    name: &'static str,
    fields: &'static [(Field, &'static str)],
}

/// The parts of a setting's key, such as `builder.cargo.command`.
#[derive(Clone, Copy, Debug)]
pub struct ConventionKey<'a> {
    /// The kind of table.
    pub topic: Topic,
    /// The table's name.
    pub name: &'a str,
    /// The key within the table, which may be misspelled.
    pub field: &'a str,
}

impl<'a> ConventionKey<'a> {
    /// Returns `None` for the key of any other setting.
    #[must_use]
    pub fn parse(key: &'a str) -> Option<Self> {
        let (first, rest) = key.split_once('.')?;
        let topic = Topic::ALL.into_iter().find(|topic| topic.key() == first)?;
        let (name, field) = rest.split_once('.')?;
        Some(Self { topic, name, field })
    }
}

/// One convention, with the changes that packages and settings make to it.
#[derive(Clone, Debug)]
pub struct ConventionTable<'a> {
    /// It is unique within its topic.
    pub name: &'a str,
    /// Those from settings come first.
    changes: Vec<Change<'a>>,
    built_in: &'static [(Field, &'static str)],
}

#[derive(Clone, Copy, Debug)]
struct Change<'a> {
    table: &'a str,
    field: Field,
    value: &'a str,
    is_packaged: bool,
}

impl<'a> ConventionTable<'a> {
    /// Returns a field's value unless that is empty.
    #[must_use]
    pub fn text(&self, field: Field) -> Option<&'a str> {
        let built_in = || Some(self.built_in.iter().find(|(own, _)| *own == field)?.1);
        let changed = self.change(field).map(|change| change.value);
        changed.or_else(built_in).filter(|value| !value.is_empty())
    }

    /// Returns the items of a list. None is empty.
    pub fn list(&self, field: Field) -> impl Iterator<Item = &'a str> + use<'a> {
        field::items(self.text(field).unwrap_or_default())
    }

    /// Returns whether a field is `true`.
    #[must_use]
    pub fn has(&self, field: Field) -> bool {
        self.text(field).and_then(truth) == Some(true)
    }

    /// Returns whether a field's value comes from a package.
    #[must_use]
    pub fn is_packaged(&self, field: Field) -> bool {
        self.change(field).is_some_and(|change| change.is_packaged)
    }

    fn change(&self, field: Field) -> Option<&Change<'a>> {
        self.changes.iter().find(|change| change.field == field)
    }
}

/// Returns the tables of a topic, given a session's settings, in the order in which to try them:
/// those that the settings add, those that packages add, and then the built-in ones.
///
/// A change does not move a table. Otherwise, giving one builder another option would make it win
/// over the builders that came before it.
#[must_use]
pub fn tables(settings: &BTreeMap<String, String>, topic: Topic) -> Vec<ConventionTable<'_>> {
    let (packaged, configured) = changes(settings, topic);
    let built_in = || BUILT_IN.iter().filter(|table| table.topic == topic);

    let has_table = |changes: &[Change<'_>], name: &str| changes.iter().any(|it| it.table == name);
    let only_configured = configured
        .iter()
        .filter(|change| !has_table(&packaged, change.table));
    let mut added = Vec::from_iter(only_configured.chain(&packaged).map(|change| change.table));
    added.dedup();
    added.retain(|name| built_in().all(|table| table.name != *name));

    let all = (added.into_iter().map(|name| (name, &[][..])))
        .chain(built_in().map(|table| (table.name, table.fields)));
    Vec::from_iter(all.map(|(name, built_in)| {
        let changes = configured.iter().chain(&packaged).copied();
        ConventionTable {
            name,
            changes: changes.filter(|change| change.table == name).collect(),
            built_in,
        }
    }))
}

/// Returns the valid changes from packages, and those from settings, each sorted by their tables.
fn changes(
    settings: &BTreeMap<String, String>,
    topic: Topic,
) -> (Vec<Change<'_>>, Vec<Change<'_>>) {
    let packaged = PACKAGED
        .members(settings)
        .filter_map(|(what, value)| match what {
            Packaged::Convention(key) => Change::parse(topic, key, value, true),
            _ => None,
        });

    let prefix = format!("{}.", topic.key());
    let configured = settings
        .range::<str, _>((Bound::Included(&*prefix), Bound::Unbounded))
        .take_while(|(key, _)| key.starts_with(&prefix))
        .filter_map(|(key, value)| Change::parse(topic, key, value, false));
    (packaged.collect(), configured.collect())
}

impl<'a> Change<'a> {
    fn parse(topic: Topic, key: &'a str, value: &'a str, is_packaged: bool) -> Option<Self> {
        let key = ConventionKey::parse(key).filter(|key| key.topic == topic)?;
        let field = topic.field(key.field)?;

        // A setting with a mistake is stored all the same.
        field.mistake(value).is_none().then_some(Self {
            table: key.name,
            field,
            value,
            is_packaged,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_built_in_tables_are_valid() {
        for table in BUILT_IN {
            for (field, value) in table.fields {
                assert!(table.topic.fields().contains(field), "{}", table.name);
                assert_eq!(field.mistake(value), None, "{}", table.name);
            }
        }
    }

    #[test]
    fn settings_win_over_packages_and_a_change_moves_no_table() {
        let packaged = |key, value| PACKAGED.at(Packaged::Convention(key)).entry(value);
        let settings = BTreeMap::from([
            packaged("builder.a.command", "a"),
            packaged("builder.b.command", "b"),
            packaged("builder.b.files", "b 1\nb 2"),
            ("builder.b.command".into(), "mine".into()),
            ("builder.b.files".into(), "../b".into()),
            ("builder.make.command".into(), "make -j".into()),
            ("builder.z.command".into(), "z".into()),
        ]);

        let all = tables(&settings, Topic::Builder);
        let commands = all.iter().filter_map(|table| table.text(Field::Command));
        assert_eq!(
            Vec::from_iter(commands.take(6)),
            ["z", "a", "mine", "cargo build", "go build ./...", "make -j"]
        );
        assert!(all[1].is_packaged(Field::Command) && !all[2].is_packaged(Field::Command));
        assert_eq!(Vec::from_iter(all[2].list(Field::Files)), ["b 1", "b 2"]);
        assert!(all[5].has(Field::Outermost));
    }
}
