//! `Callers` and `Callees`: the call hierarchy.

use std::collections::BTreeSet;
use std::pin::pin;

use apex_sdk::overlays::{self, Picker};
use apex_sdk::{Error, OverlayEvent, Result, ask};
use futures::future::{Either, select};
use lsp_types::request::{
    CallHierarchyIncomingCalls, CallHierarchyOutgoingCalls, CallHierarchyPrepare, Request as _,
};
use lsp_types::{Position, Range};
use serde::Deserialize;
use serde_json::{Value, json};

use super::context::{Context, Need, position_params};
use super::places::{Form, Locator, PLACE_COUNT_MAX, Place, Places, fill, picker, present};
use crate::markup::one_line;
use crate::protocol::uri;
use crate::server::Server;

const PREPARE: &str = CallHierarchyPrepare::METHOD;
const DEPTH_MAX: usize = 10;
/// The most functions whose calls are fetched for one tree.
const EXPANDED_COUNT_MAX: usize = 200;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Direction {
    Incoming,
    Outgoing,
}

/// A `CallHierarchyItem`.
#[derive(Clone)]
struct Function {
    name: String,
    path: String,
    position: Position,
    /// It goes back to the server with any fields unknown here.
    item: Value,
}

/// A `CallHierarchyIncomingCall` or `CallHierarchyOutgoingCall`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Calls {
    #[serde(alias = "from")]
    to: Value,
    from_ranges: Option<Vec<Range>>,
}

/// A call in a caller, or the definition of a callee.
struct Row {
    function: Function,
    position: Position,
}

struct Hierarchy<'a> {
    context: &'a Context,
    server: &'a Server,
    direction: Direction,
}

pub async fn run(context: &Context, direction: Direction) -> Result {
    let call = &context.call;
    let depth = match call.arguments() {
        "" => None,
        text => Some(parse_depth(text).ok_or_else(|| {
            let name = call.name();
            Error::failed(format!("usage: {name} [DEPTH], from 1 to {DEPTH_MAX}"))
        })?),
    };
    let server = context.server(PREPARE).await?;
    let params = |at: apex_sdk::Span| position_params(server, &context.document, at.q0);
    let reply = context.ask(server, PREPARE, Need::AnyResult, params).await;
    let items: Option<Vec<Value>> = server.parse(&reply?.json)?;
    let roots = Vec::from_iter(items.into_iter().flatten().filter_map(Function::new));
    if roots.is_empty() {
        return context.nothing("the cursor is not on a function's name");
    }
    let hierarchy = Hierarchy {
        context,
        server,
        direction,
    };
    if depth.is_none() && call.is_interactive() {
        return hierarchy.browse(roots).await;
    }
    let tree = hierarchy.tree(&roots, depth.unwrap_or(1));
    present(call, context.project(), tree).await
}

fn parse_depth(text: &str) -> Option<usize> {
    text.parse().ok().filter(|it| (1..=DEPTH_MAX).contains(it))
}

impl Function {
    /// Returns `None` unless the item is in a local file.
    fn new(item: Value) -> Option<Self> {
        Some(Self {
            name: one_line(item["name"].as_str()?),
            path: uri::to_path(item["uri"].as_str()?)?,
            position: Position::deserialize(&item["selectionRange"]["start"]).ok()?,
            item,
        })
    }

    fn key(&self) -> (String, Position) {
        (self.path.clone(), self.position)
    }
}

impl Row {
    fn place(&self, locator: &mut Locator<'_>, level: usize) -> Place {
        let mut place = locator.place(&self.function.path, self.position);
        let separator = if place.text.is_empty() { "" } else { ": " };
        let (indent, name) = ("  ".repeat(level), &self.function.name);
        place.text = format!("{indent}{name}{separator}{}", place.text);
        place
    }
}

impl Hierarchy<'_> {
    const fn noun(&self) -> &'static str {
        match self.direction {
            Direction::Incoming => "callers",
            Direction::Outgoing => "callees",
        }
    }

    /// Shows one level at a time. The picker's second action goes to the next.
    async fn browse(&self, mut functions: Vec<Function>) -> Result {
        let (call, project) = (&self.context.call, self.context.project());
        loop {
            let options = Picker {
                title: format!("{} of {}", call.name(), functions[0].name),
                alternate: format!("its {}", self.noun()),
                ..picker(call, project)
            };
            let id = overlays::pick(call.call, &options)?;
            let shown = functions.clone();
            let (rows, closed) = (pin!(self.first_level(&shown)), pin!(ask::event(id)));
            let Either::Left((rows, closed)) = select(rows, closed).await else {
                return Ok(());
            };
            let mut locator = Locator::new(self.server);
            let places = rows.as_ref().map_err(Error::clone).map(|rows| {
                let items = rows.iter().map(|row| row.place(&mut locator, 0));
                self.places(items.collect(), 0, None)
            });
            fill(id, 0, &places)?;
            let chosen = match closed.await {
                OverlayEvent::Picked(choice) if choice.alternate => choice.index,
                _ => return Ok(()),
            };
            let rows = rows.unwrap_or_default();
            if let Some(row) = chosen.and_then(|index| rows.get(index as usize)) {
                functions = vec![row.function.clone()];
            }
        }
    }

    /// Returns the calls as an indented list. Each function is expanded once.
    async fn tree(&self, roots: &[Function], depth: usize) -> Result<Places> {
        let mut expanded = BTreeSet::from_iter(roots.iter().map(Function::key));
        let first = self.first_level(roots).await?;
        let mut pending = Vec::from_iter(first.into_iter().rev().map(|row| (row, 0)));
        let (mut items, mut locator) = (Vec::new(), Locator::new(self.server));
        let mut gap = None;
        while items.len() < PLACE_COUNT_MAX
            && let Some((row, level)) = pending.pop()
        {
            let mut place = row.place(&mut locator, level);
            let key = row.function.key();
            // A function's own calls follow the last of its rows.
            let is_last = (pending.last()).is_none_or(|(next, _)| next.function.key() != key);
            if level + 1 < depth && is_last && !expanded.contains(&key) {
                if expanded.len() < EXPANDED_COUNT_MAX {
                    expanded.insert(key);
                    let rows = self.rows(&row.function).await?;
                    pending.extend(rows.into_iter().rev().map(|row| (row, level + 1)));
                } else {
                    place.text += " (not expanded)";
                    gap = Some(format!("only {EXPANDED_COUNT_MAX} functions are expanded"));
                }
            }
            items.push(place);
        }
        Ok(self.places(items, pending.len(), gap))
    }

    fn places(&self, items: Vec<Place>, omitted: usize, gap: Option<String>) -> Places {
        let is_full = items.len() >= PLACE_COUNT_MAX && omitted == 0;
        let limit = || is_full.then(|| format!("a list has at most {PLACE_COUNT_MAX} rows"));
        Places {
            project: self.context.project().into(),
            items,
            omitted,
            gap: gap.or_else(limit),
            form: Form::Names,
        }
    }

    /// A name can stand for several functions, such as overloads.
    async fn first_level(&self, functions: &[Function]) -> Result<Vec<Row>> {
        let (mut rows, mut seen) = (Vec::new(), BTreeSet::new());
        for function in functions.iter().take(EXPANDED_COUNT_MAX) {
            rows.extend(self.rows(function).await?);
        }
        rows.retain(|row| seen.insert((row.function.path.clone(), row.position)));
        if rows.is_empty() {
            return Err(Error::failed(format!("no {} found", self.noun())));
        }
        Ok(rows)
    }

    /// Returns callers in the order of their files, and callees in the order of the calls.
    async fn rows(&self, function: &Function) -> Result<Vec<Row>> {
        let is_incoming = self.direction == Direction::Incoming;
        let method = match self.direction {
            Direction::Incoming => CallHierarchyIncomingCalls::METHOD,
            Direction::Outgoing => CallHierarchyOutgoingCalls::METHOD,
        };
        let params = |_| json!({"item": function.item});
        let reply = self
            .context
            .ask(self.server, method, Need::AllResults, params);
        let all: Option<Vec<Calls>> = self.server.parse(&reply.await?.json)?;
        let mut rows = Vec::new();
        for Calls { to, from_ranges } in all.into_iter().flatten() {
            let Some(function) = Function::new(to) else {
                continue;
            };
            let mut calls = Vec::from_iter(from_ranges.iter().flatten().map(|it| it.start));
            let order = calls.iter().min().copied().filter(|_| !is_incoming);
            if !is_incoming || calls.is_empty() {
                calls = vec![function.position];
            }
            let room = PLACE_COUNT_MAX - rows.len();
            rows.extend(calls.into_iter().take(room).map(|position| {
                let function = function.clone();
                (order, Row { function, position })
            }));
        }
        rows.sort_by_cached_key(|(order, row)| (*order, row.function.path.clone(), row.position));
        let mut seen = BTreeSet::new();
        rows.retain(|(_, row)| seen.insert((row.function.path.clone(), row.position)));
        Ok(rows.into_iter().map(|(_, row)| row).collect())
    }
}
