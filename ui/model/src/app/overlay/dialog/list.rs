//! A picker's items, ranked a slice at a time so that a long list never delays a key.

mod searched;

use std::collections::BTreeSet;
use std::ops::Range;

use apex_replica::protocol::overlay::{Item, Location};

use self::searched::Searched;
use super::query::{Query, Score, is_path};
use super::terms::{Fit, Terms};
use crate::view::floating::Row;

/// The most text that one step matches, in bytes. Each item counts for a little more.
const STEP_LEN: usize = 512 << 10;
const ITEM_OVERHEAD_LEN: usize = 32;

/// Orders matches, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    group: Group,
    score: Score,
    len: usize,
    index: usize,
}

/// Orders matches before their scores do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    /// A file, by its place among the recent ones.
    Recent(usize),
    /// A row of the palette.
    Row(Fit),
    Usual,
    /// The query's words start words of the item's detail.
    Described,
    /// A hidden file, or a name that only has the query's letters.
    Unlikely,
}

#[derive(Debug, Default)]
pub(super) struct List {
    pub(super) items: Vec<Item>,
    /// The words by which each item is found, in place of its label. Only the palette has them.
    pub(super) terms: Vec<Terms>,
    /// Whether an item also matches if its detail contains the query's words.
    pub(super) searches_details: bool,
    /// The labels of the files to list first while the query is empty.
    pub(super) recent: Option<Vec<String>>,
    /// Whether the items have an order other than the alphabet's, which an empty query keeps.
    pub(super) has_own_order: bool,
    query: Query,
    text: String,
    /// Only a live list has this, and its own query is empty.
    searched: Option<Searched>,
    matches: BTreeSet<Rank>,
    ranked_count: usize,
    /// The item that the user moved to. It stays selected when better ones arrive.
    chosen: Option<Rank>,
    /// The rank of the last item, if only the current query names it.
    unlisted: Option<Rank>,
}

/// Returns a row without a location.
pub(super) const fn item(label: String, detail: String) -> Item {
    Item {
        label,
        detail,
        location: None,
    }
}

impl List {
    pub(super) fn filter(&mut self, text: &str, directory: &str) {
        self.remove_unlisted();
        self.query = Query::new(text, directory);
        self.text = text.into();
        self.matches.clear();
        self.ranked_count = 0;
        self.chosen = None;
    }

    /// Notes that a tool has found the items for a query, whose matches are then highlighted.
    pub(super) fn highlight(&mut self, query: &str) {
        self.searched.get_or_insert_with(|| Searched::new(query));
    }

    pub(super) const fn is_ranked(&self) -> bool {
        self.ranked_count == self.items.len()
    }

    pub(super) fn step(&mut self) {
        let mut spent = 0;
        while spent < STEP_LEN
            && let Some(item) = self.items.get(self.ranked_count)
        {
            self.matches.extend(self.rank(item, self.ranked_count));
            self.ranked_count += 1;
            spent += item.label.len() + ITEM_OVERHEAD_LEN;
        }
    }

    fn rank(&self, item: &Item, index: usize) -> Option<Rank> {
        let (group, score) = match self.terms.get(index) {
            Some(terms) => (Group::Row(terms.fit(&self.text)?), Score::WEAKEST),
            None => self.score(item).map(|score| (self.group(item), score))?,
        };
        let len = if self.query.is_empty() {
            0
        } else {
            item.label.len()
        };
        Some(Rank {
            group,
            score,
            len,
            index,
        })
    }

    pub(super) fn has_exact_match(&self) -> bool {
        matches!(self.matches.first(), Some(Rank { group: Group::Row(fit), .. }) if fit.is_exact())
    }

    fn group(&self, item: &Item) -> Group {
        match self.query.is_empty() {
            true if is_path(item) && !self.has_own_order => self.group_of_file(&item.label),
            false if self.searches_details => self.group_of_name(item),
            _ => Group::Usual,
        }
    }

    fn group_of_file(&self, path: &str) -> Group {
        match self.recent.iter().flatten().position(|it| it == path) {
            Some(age) => Group::Recent(age),
            None if path.starts_with('.') || path.contains("/.") => Group::Unlikely,
            None => Group::Usual,
        }
    }

    fn group_of_name(&self, item: &Item) -> Group {
        let query = self.text.to_lowercase();
        let words = || query.split_whitespace();
        let label = item.label.to_lowercase();
        if words().all(|word| label.contains(word)) {
            return Group::Usual;
        }
        let detail = item.detail.to_lowercase();
        if words().all(|word| detail.split(' ').any(|it| it.starts_with(word))) {
            Group::Described
        } else {
            Group::Unlikely
        }
    }

    fn score(&self, item: &Item) -> Option<Score> {
        self.query.score(item).or_else(|| {
            let text = self
                .searches_details
                .then(|| format!("{} {}", item.label, item.detail).to_lowercase())?;
            self.text
                .to_lowercase()
                .split_whitespace()
                .all(|word| text.contains(word))
                .then_some(Score::WEAKEST)
        })
    }

    /// Returns the paths that the query may mean and that a list of paths lacks.
    pub(super) fn missing_paths(&self) -> Vec<String> {
        if !self.items.first().is_some_and(is_path) {
            return Vec::new();
        }
        let best = self.matches.first().map_or(Score::WEAKEST, |it| it.score);
        self.query.better_paths(best)
    }

    /// Adds the file that the query names to a complete and ranked list, as its best match.
    pub(super) fn add_unlisted(&mut self, path: &str) {
        let item = Item {
            label: path.into(),
            detail: String::new(),
            location: Some(Location::default()),
        };
        self.push_unlisted(item, Group::Usual, Score::UNLISTED, 0);
    }

    /// Adds the folder that the query names, as its best match.
    pub(super) fn add_folder(&mut self, path: &str) {
        let item = item(path.into(), "open this folder as a project".into());
        self.push_unlisted(item, Group::Usual, Score::UNLISTED, 0);
    }

    /// Adds an offer to create something as the worst match, unless it exists.
    pub(super) fn add_new(&mut self, name: &str, detail: &str) {
        if self.lacks(name) {
            let item = item(name.into(), detail.into());
            self.push_unlisted(item, Group::Unlikely, Score::WEAKEST, usize::MAX);
        }
    }

    /// Returns whether a text is a name, and no item has it.
    pub(super) fn lacks(&self, name: &str) -> bool {
        !name.is_empty() && self.items.iter().all(|item| item.label != name)
    }

    fn push_unlisted(&mut self, item: Item, group: Group, score: Score, len: usize) {
        let index = self.items.len();
        self.matches.insert(*self.unlisted.insert(Rank {
            group,
            score,
            len,
            index,
        }));
        self.items.push(item);
        self.ranked_count += 1;
    }

    pub(super) fn remove_unlisted(&mut self) {
        if let Some(rank) = self.unlisted.take() {
            self.items.pop();
            self.ranked_count -= 1;
            self.matches.remove(&rank);
            self.chosen = None;
        }
    }

    pub(super) fn is_unlisted(&self, index: usize) -> bool {
        self.unlisted.is_some_and(|rank| rank.index == index)
    }

    pub(super) fn match_count(&self) -> usize {
        self.matches.len()
    }

    pub(super) const fn has_moved(&self) -> bool {
        self.chosen.is_some()
    }

    /// Returns the index of the selected item.
    pub(super) fn selected(&self) -> Option<usize> {
        self.selected_rank().map(|rank| rank.index)
    }

    pub(super) fn selected_label(&self) -> Option<&str> {
        Some(&self.items[self.selected()?].label)
    }

    pub(super) fn selected_location(&self, directory: &str) -> Option<Location> {
        let rank = self.selected_rank()?;
        let location = self.items[rank.index].resolve(directory)?;
        Some(self.query.position(location, rank.score))
    }

    fn selected_rank(&self) -> Option<&Rank> {
        self.chosen.as_ref().or(self.matches.first())
    }

    pub(super) fn position(&self) -> usize {
        self.chosen
            .map_or(0, |chosen| self.matches.range(..chosen).count())
    }

    pub(super) fn move_by(&mut self, rows: isize) {
        let position = self.position().saturating_add_signed(rows);
        self.chosen = self
            .matches
            .iter()
            .nth(position)
            .or(self.matches.last())
            .copied();
    }

    fn page(&self, height: u16) -> impl Iterator<Item = &Rank> {
        let height = usize::from(height.max(1));
        self.matches
            .iter()
            .skip(self.position() / height * height)
            .take(height)
    }

    /// Selects a row of the current page, and returns whether there is one.
    pub(super) fn select_row(&mut self, row: u16, height: u16) -> bool {
        let rank = self.page(height).nth(row.into()).copied();
        self.chosen = rank.or(self.chosen);
        rank.is_some()
    }

    /// Selects an item if it still has a label and matches, and returns whether it does.
    pub(super) fn select_item(&mut self, index: usize, label: &str) -> bool {
        let is_meant = |rank: &&Rank| rank.index == index && self.items[index].label == label;
        let rank = self.matches.iter().find(is_meant).copied();
        self.chosen = rank.or(self.chosen);
        rank.is_some()
    }

    pub(super) fn rows(&self, height: u16) -> Vec<Row<'_>> {
        self.page(height).map(|rank| self.row(rank)).collect()
    }

    /// Returns the matches at some positions, each with the index of its item.
    pub(super) fn rows_in(&self, positions: Range<usize>) -> Vec<(usize, Row<'_>)> {
        let ranks = self
            .matches
            .iter()
            .skip(positions.start)
            .take(positions.len());
        ranks.map(|rank| (rank.index, self.row(rank))).collect()
    }

    fn row(&self, rank: &Rank) -> Row<'_> {
        let item = &self.items[rank.index];
        Row {
            label: &item.label,
            detail: &item.detail,
            matches: match &self.searched {
                Some(searched) => searched.indices(item),
                None => self.query.indices(&item.label, rank.score),
            },
            is_selected: self.selected() == Some(rank.index),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn item(label: String) -> Item {
        Item {
            label,
            ..Item::default()
        }
    }

    #[test]
    fn an_empty_query_lists_recent_files_first_and_hidden_ones_last() {
        let file = |label: &str| Item {
            location: Some(Location::default()),
            ..item(label.into())
        };
        let mut list = List {
            items: [".a", ".b", "c/.d", "e", "f"].map(file).into(),
            recent: Some(vec!["f".into(), ".b".into()]),
            ..List::default()
        };
        list.step();
        let labels: Vec<_> = list.rows(9).iter().map(|row| row.label).collect();
        assert_eq!(labels, ["f", ".b", "e", ".a", "c/.d"]);
    }

    #[test]
    fn a_long_list_is_ranked_in_steps_and_keeps_the_users_choice() {
        let mut list = List::default();
        list.items
            .extend((0..100_000).map(|n| item(format!("src/file{n}.rs"))));
        list.filter("file9999", "/");
        list.step();
        assert!(list.ranked_count < 20_000);
        while !list.is_ranked() {
            list.step();
        }
        assert_eq!(list.selected(), Some(9999));
        list.move_by(1);
        list.items.push(item("file9999".into()));
        list.step();
        assert_eq!(list.selected(), Some(99_990));
    }
}
