//! The tree of a frame's watches, scopes and variables. Nothing here calls the host.
//!
//! A node's id is a hash of its path, so it stays expanded and current from one stop to the next.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::ops::Range;

use apex_sdk::panels::Row;

use crate::console::{NOTE, PROBLEM};
use crate::link::Answer;
use crate::mention::Mention;
use crate::protocol::requests::{Context, Page, Request, VariableFilter};
use crate::protocol::responses::{Children, Count, Variable};
use crate::text::{brief, contents};

/// The most elements or ranges under one row.
const PAGE_COUNT: usize = 100;
/// The most children that are requested at once if their number is unknown.
const BATCH_COUNT: usize = 500;
const ROW_COUNT_MAX: usize = 5000;
const DEPTH_MAX: u32 = 100;
/// The ids of the invisible parents.
const SCOPES: u64 = 0;
const WATCHES: u64 = 1;
const RESULTS: u64 = 2;
const RESULT_COUNT_MAX: usize = 10;
pub const LOADING: &str = "loading…";

#[derive(Clone, Default)]
pub struct Node {
    id: u64,
    pub name: String,
    pub value: String,
    is_error: bool,
    /// Whether it starts expanded, as the scope of locals does.
    is_local: bool,
    /// The adapter's handle for the children, or 0.
    reference: i64,
    /// The adapter's handle for the list that has it, if it is a variable or a part of one.
    pub container: Option<i64>,
    /// The children that can be requested in pages.
    elements: Range<usize>,
    /// The first child to request if their number is unknown, as for lldb's watches.
    uncounted_from: Option<usize>,
    field_count: usize,
    is_range: bool,
    /// Whether its value has been requested, and has not arrived.
    is_loading: bool,
}

#[derive(Default)]
pub struct Variables {
    /// The nodes that the user has expanded, or collapsed if they start expanded.
    toggled: BTreeSet<u64>,
    /// A list ends with a nameless node that is loading while it is being requested.
    children: BTreeMap<u64, Vec<Node>>,
}

/// A request, and the id to pass to [`Variables::receive`].
pub type Query = (Request, u64);

impl Variables {
    pub fn clear(&mut self) {
        self.children.clear();
    }

    /// Has everything read again. The console's results stay valid until the thread runs.
    pub fn reload(&mut self) {
        self.children.retain(|id, _| *id == RESULTS);
    }

    /// Adds an expanded row for a result from the console. Returns false if it has no parts.
    pub fn add_result(&mut self, expression: &str, result: &Variable) -> bool {
        let name = format!("> {expression}");
        let node = Node {
            id: child_id(RESULTS, &name, 0),
            name,
            is_local: true,
            ..Node::new(result)
        };
        if !node.is_branch() {
            return false;
        }
        self.toggled.remove(&node.id);
        let results = self.children.entry(RESULTS).or_default();
        results.retain(|it| it.id != node.id);
        results.insert(0, node);
        results.truncate(RESULT_COUNT_MAX);
        true
    }

    pub fn toggle(&mut self, id: u64) {
        if !self.toggled.remove(&id) {
            self.toggled.insert(id);
        }
    }

    /// Returns the requests for whatever is visible and has not been requested.
    pub fn queries(&mut self, frame: i64, watches: &[String]) -> Vec<Query> {
        let mut queries = Vec::new();
        if !self.children.contains_key(&SCOPES) {
            self.insert(SCOPES, [Node::loading("")]);
            self.children.remove(&WATCHES);
            self.insert(WATCHES, watches.iter().map(|watch| Node::loading(watch)));
            queries.push((Request::Scopes { frame_id: frame }, SCOPES));
            for watch in self.below(WATCHES) {
                let request = Request::Evaluate {
                    expression: watch.name.clone(),
                    context: Context::Watch,
                    frame_id: Some(frame),
                };
                queries.push((request, watch.id));
            }
        }

        while let Some(node) = self.first_unrequested() {
            self.insert(node.id, node.ranges());
            if let Some(request) = node.request() {
                self.insert(node.id, [Node::loading("")]);
                queries.push((request, node.id));
            }
        }
        queries
    }

    pub fn list_watches(&mut self, watches: &[String]) {
        self.children.remove(&WATCHES);
        self.insert(WATCHES, watches.iter().map(|it| Node::named(it)));
    }

    pub fn receive(&mut self, id: u64, answer: &Answer<Children>) {
        self.children
            .entry(id)
            .or_default()
            .retain(|node| !node.is_loading);

        let body = match answer {
            Ok(body) => body,
            Err(message) => return self.insert(id, [Node::error(message)]),
        };
        let scopes = body.scopes.iter().enumerate();
        self.insert(id, scopes.map(|(index, it)| Node::scope(index, it)));

        let variables = &body.variables;
        let container = self.find(id).map(|parent| parent.reference);
        let member = |variable| Node {
            container,
            ..Node::new(variable)
        };
        if variables.len() <= BATCH_COUNT {
            let rest = self.find(id).and_then(|it| it.rest(variables.len()));
            // pytest adds these to a function that asserts.
            let nodes = variables.iter().map(member);
            let own = nodes.filter(|it| !it.name.starts_with("@py_"));
            return self.insert(id, own.chain(rest));
        }
        // This adapter does not page.
        for (index, page) in variables.chunks(PAGE_COUNT).enumerate() {
            let start = index * PAGE_COUNT;
            let range = Node::range(0, start..start + page.len());
            self.insert(child_id(id, &range.name, 0), page.iter().map(member));
            self.insert(id, [range]);
        }
    }

    pub fn receive_watch(&mut self, id: u64, answer: &Answer<Variable>) {
        let mut watches = self.children.get_mut(&WATCHES).into_iter().flatten();
        if let Some(watch) = watches.find(|it| it.id == id) {
            let new = answer.as_ref().map_or_else(|it| Node::error(it), Node::new);
            *watch = Node {
                id,
                name: watch.name.clone(),
                ..new
            };
        }
    }

    pub fn watch(&self, id: u64) -> Option<&Node> {
        self.below(WATCHES).iter().find(|it| it.id == id)
    }

    pub fn find(&self, id: u64) -> Option<&Node> {
        self.children.values().flatten().find(|it| it.id == id)
    }

    /// Returns the local variable or its member, if that has been read.
    pub fn find_mentioned(&self, mention: &Mention) -> Option<&Node> {
        let mut names = mention.names();
        let variable = only_named(self.locals(), names.next()?)?;
        names.try_fold(variable, |owner, name| {
            only_named(self.below(owner.id), name)
        })
    }

    pub fn locals(&self) -> impl Iterator<Item = &Node> {
        let scopes = self.below(SCOPES).iter().filter(|it| it.is_local);
        scopes
            .flat_map(|it| self.below(it.id))
            .filter(|node| !node.is_loading)
    }

    /// Values that are not current are dimmed.
    pub fn rows(&self, is_current: bool) -> Vec<Row> {
        let style = |style| if is_current { style } else { NOTE };
        let mut rows = Vec::new();
        for (depth, node) in self.visible() {
            let mut row = Row::new(node.id.to_string(), depth);
            row = row.text(brief(&node.name, 80), style("function"));
            if node.is_loading {
                row = row.text(format!(" {LOADING}"), NOTE);
            } else if depth == DEPTH_MAX && self.is_expanded(node) {
                row = row.text(" is nested too deeply to show; add a watch", NOTE);
            } else if node.is_error {
                row = row.text(format!(" {}", brief(&node.value, 200)), style(PROBLEM));
            } else if !node.value.is_empty() {
                let value = brief(contents(&node.value), 200);
                row = row.text(format!(" = {value}"), style(""));
            }
            if node.is_branch() {
                row = row.branch(self.is_expanded(node));
            }
            rows.push(row);
        }
        if rows.len() == ROW_COUNT_MAX {
            rows.push(Row::new("", 0).text("Collapse some rows to see the rest.", NOTE));
        }
        rows
    }

    fn below(&self, id: u64) -> &[Node] {
        self.children.get(&id).map_or(&[], Vec::as_slice)
    }

    fn is_expanded(&self, node: &Node) -> bool {
        node.is_branch() && node.is_local != self.toggled.contains(&node.id)
    }

    fn visible(&self) -> impl Iterator<Item = (u32, &Node)> {
        let roots = [RESULTS, WATCHES, SCOPES]
            .into_iter()
            .flat_map(|it| self.below(it));
        let mut rest = Vec::from_iter(roots.rev().map(|it| (0, it)));
        let nodes = std::iter::from_fn(move || {
            let (depth, node) = rest.pop()?;
            if self.is_expanded(node) && depth < DEPTH_MAX {
                rest.extend(self.below(node.id).iter().rev().map(|it| (depth + 1, it)));
            }
            Some((depth, node))
        });
        nodes.take(ROW_COUNT_MAX)
    }

    fn first_unrequested(&self) -> Option<Node> {
        let is_wanted = |it: &&Node| self.is_expanded(it) && !self.children.contains_key(&it.id);
        self.visible().map(|it| it.1).find(is_wanted).cloned()
    }

    fn insert(&mut self, parent: u64, nodes: impl IntoIterator<Item = Node>) {
        let siblings = self.children.entry(parent).or_default();
        for mut node in nodes {
            // A variable can shadow another of the same name.
            let occurrence = siblings.iter().filter(|it| it.name == node.name).count();
            node.id = child_id(parent, &node.name, occurrence);
            siblings.push(node);
        }
    }
}

impl Node {
    fn new(variable: &Variable) -> Self {
        let Count(element_count) = variable.indexed_variables.unwrap_or_default();
        let Count(field_count) = variable.named_variables.unwrap_or_default();
        let is_uncounted =
            variable.indexed_variables.is_none() && variable.named_variables.is_none();

        Self {
            value: variable.result.as_ref().unwrap_or(&variable.value).clone(),
            reference: variable.variables_reference,
            elements: 0..element_count,
            uncounted_from: is_uncounted.then_some(0),
            field_count,
            ..Self::named(&variable.name)
        }
    }

    fn named(name: &str) -> Self {
        Self {
            name: name.into(),
            ..Self::default()
        }
    }

    fn loading(name: &str) -> Self {
        Self {
            is_loading: true,
            ..Self::named(name)
        }
    }

    fn scope(index: usize, scope: &Variable) -> Self {
        let is_local = match scope.presentation_hint.as_str() {
            "" => index == 0 && !scope.expensive,
            hint => hint != "registers" && hint != "globals",
        };
        Self {
            is_local,
            ..Self::new(scope)
        }
    }

    fn error(message: &str) -> Self {
        Self {
            value: message.into(),
            is_error: true,
            ..Self::default()
        }
    }

    fn range(reference: i64, elements: Range<usize>) -> Self {
        Self {
            name: format!("[{}..{}]", elements.start, elements.end - 1),
            reference,
            elements,
            is_range: true,
            ..Self::default()
        }
    }

    /// Returns the request for the children, unless they are all in its ranges.
    fn request(&self) -> Option<Request> {
        let request = |filter, page| Request::Variables {
            variables_reference: self.reference,
            filter,
            page,
        };

        if self.elements.len() > PAGE_COUNT {
            let fields = request(Some(VariableFilter::Named), None);
            return (self.field_count > 0).then_some(fields);
        }

        if self.is_range {
            let page = Page {
                start: self.elements.start,
                count: self.elements.len(),
            };
            return Some(request(Some(VariableFilter::Indexed), Some(page)));
        }

        let batch = self.uncounted_from.map(|start| Page {
            start,
            count: BATCH_COUNT,
        });
        Some(request(None, batch))
    }

    /// Returns the node for the children that come after the received ones, if there can be any.
    fn rest(&self, received_count: usize) -> Option<Self> {
        let Some(from) = self.uncounted_from else {
            return self.withheld(received_count);
        };

        let start = from + BATCH_COUNT;
        (received_count == BATCH_COUNT).then(|| Self {
            reference: self.reference,
            uncounted_from: Some(start),
            ..Self::named(&format!("[{start}..]"))
        })
    }

    /// delve sends only 64 elements unless it is asked for a range, and others cut ranges short.
    fn withheld(&self, received_count: usize) -> Option<Self> {
        // Only the fields of a longer list have been requested.
        if self.elements.len() > PAGE_COUNT {
            return None;
        }
        let element_count = received_count.saturating_sub(self.field_count);
        let missing = self.elements.start + element_count..self.elements.end;
        if missing.is_empty() {
            return None;
        }

        // Asking for the same range again would not help.
        if self.is_range && element_count == 0 {
            return Some(Self::error("the adapter did not send these elements"));
        }
        Some(Self::range(self.reference, missing))
    }

    pub fn is_branch(&self) -> bool {
        self.reference > 0 || self.is_range
    }

    /// Divides the elements, if they are more than a page.
    fn ranges(&self) -> Vec<Self> {
        let Range { start, end } = self.elements;
        if end - start <= PAGE_COUNT {
            return Vec::new();
        }
        let step = PAGE_COUNT.pow((end - start - 1).ilog(PAGE_COUNT));
        let range = |at| Self::range(self.reference, at..end.min(at + step));
        (start..end).step_by(step).map(range).collect()
    }
}

/// Of several variables with one name, only the adapter knows which hides the others.
fn only_named<'a>(nodes: impl IntoIterator<Item = &'a Node>, name: &str) -> Option<&'a Node> {
    let mut named = nodes.into_iter().filter(|node| node.name == name);
    let first = named.next()?;
    named.next().is_none().then_some(first)
}

fn child_id(parent: u64, name: &str, occurrence: usize) -> u64 {
    let mut hasher = DefaultHasher::new();
    (parent, name, occurrence).hash(&mut hasher);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use runners::lenient::read;
    use serde_json::{Value, json};

    use super::*;

    fn stop(tree: &mut Variables, locals: &Value) {
        tree.clear();
        tree.queries(1, &[]);
        let scopes = json!({"scopes": [{"name": "Locals", "variablesReference": 1}]});
        tree.receive(SCOPES, &Ok(read(&scopes)));
        let id = tree.queries(1, &[])[0].1;
        tree.receive(id, &Ok(read(&json!({"variables": locals}))));
    }

    fn expand_last(tree: &mut Variables) -> Vec<Query> {
        tree.toggle(tree.visible().last().unwrap().1.id);
        tree.queries(1, &[])
    }

    #[test]
    fn a_million_elements_cost_one_page_which_stays_open_after_a_step() {
        let mut tree = Variables::default();
        let locals = json!([{"name": "a", "variablesReference": 7, "indexedVariables": 1_000_000}]);
        stop(&mut tree, &locals);
        assert_eq!(expand_last(&mut tree), []);
        assert_eq!(expand_last(&mut tree), []);
        let queries = expand_last(&mut tree);
        assert_eq!(json!(queries[0].0)["arguments"]["start"], 999_900);
        assert_eq!(json!(queries[0].0)["arguments"]["count"], 100);
        stop(&mut tree, &locals);
        assert_eq!(tree.queries(1, &[]), queries);
    }

    #[test]
    fn elements_that_the_adapter_has_withheld_get_a_range() {
        for (field_count, sent_count, last) in
            [(0, 64, "[64..79]"), (1, 65, "[64..79]"), (0, 80, "x")]
        {
            let mut tree = Variables::default();
            let slice = json!({"name": "s", "variablesReference": 7,
                "indexedVariables": 80, "namedVariables": field_count});
            stop(&mut tree, &json!([slice]));
            let id = expand_last(&mut tree)[0].1;
            let sent = vec![json!({"name": "x"}); sent_count];
            tree.receive(id, &Ok(read(&json!({"variables": sent}))));
            assert_eq!(tree.visible().last().unwrap().1.name, last);
        }
    }

    #[test]
    fn a_range_says_that_it_is_loading_cut_short_or_missing() {
        let mut tree = Variables::default();
        let locals = json!([{"name": "a", "variablesReference": 7, "indexedVariables": 200}]);
        stop(&mut tree, &locals);
        expand_last(&mut tree);
        let last = |tree: &Variables| tree.visible().last().unwrap().1.clone();

        let id = expand_last(&mut tree)[0].1;
        assert!(last(&tree).is_loading);
        let sent = vec![json!({"name": "x"}); 30];
        tree.receive(id, &Ok(read(&json!({"variables": sent}))));
        assert_eq!(last(&tree).name, "[130..199]");
        assert!(tree.visible().all(|(_, node)| !node.is_loading));

        let id = expand_last(&mut tree)[0].1;
        tree.receive(id, &Ok(read(&json!({"variables": []}))));
        assert!(last(&tree).is_error);
    }

    #[test]
    fn children_of_an_unknown_number_come_in_batches() {
        let mut tree = Variables::default();
        stop(&mut tree, &vec![json!({"name": "x"}); BATCH_COUNT].into());
        let expected = json!({"variablesReference": 1, "start": 500, "count": 500});
        assert_eq!(json!(expand_last(&mut tree)[0].0)["arguments"], expected);
    }

    #[test]
    fn an_unpaged_list_is_divided_and_equal_names_have_different_ids() {
        let mut tree = Variables::default();
        stop(&mut tree, &vec![json!({"name": "x"}); 1050].into());
        assert_eq!(expand_last(&mut tree), []);
        let ids = BTreeSet::from_iter(tree.rows(true).into_iter().map(|it| it.id));
        assert_eq!(ids.len(), 1 + 11 + 50);
    }
}
