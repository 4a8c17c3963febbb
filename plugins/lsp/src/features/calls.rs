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

use super::context::{Context, Need, position_params, report};
use super::places::{Form, Locator, PLACE_COUNT_MAX, Place, Places, fill, picker, present};
use crate::markup::{clip, one_line};
use crate::protocol::uri;
use crate::server::Server;
use crate::text;

const PREPARE: &str = CallHierarchyPrepare::METHOD;
const DEPTH_MAX: usize = 10;
/// The most functions whose calls are fetched for one tree.
const EXPANDED_COUNT_MAX: usize = 200;
/// The most bytes of a name in a title.
const NAME_LEN_MAX: usize = 100;
const KEEP_LABEL: &str = "Keep this list in a window, to visit each place";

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

/// The calls that one picker shows, with the place of each.
struct Level {
    rows: Vec<Row>,
    places: Places,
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
    if depth.is_none() && call.is_interactive() {
        return browse(context, direction).await;
    }

    let tree = async {
        let hierarchy = Hierarchy::new(context, direction).await?;
        let roots = hierarchy.functions_at_cursor().await?;
        hierarchy.tree(&roots, depth.unwrap_or(1)).await
    };
    present(call, context.project(), tree).await
}

/// Shows one level at a time. The picker's second action goes to the next.
///
/// The picker opens before the server is asked, so that keys do not wait for one that is starting.
async fn browse(context: &Context, direction: Direction) -> Result {
    let (call, noun) = (&context.call, direction.noun());
    let word = text::word_at(context.base.text(), call.body_selection.q0);
    let mut name = context.base.text().slice(word.range()).to_string();
    // `None` stands for the functions at the cursor.
    let mut function = None;

    loop {
        let options = Picker {
            title: match clip(&name, NAME_LEN_MAX) {
                "" => call.name().into(),
                name => format!("{} of {name}", call.name()),
            },
            alternate: format!("its {noun}"),
            ..picker(call, context.project())
        };
        let id = overlays::pick(call.call, &options)?;
        let level = pin!(Level::fetch(context, direction, function.clone()));
        let closed = pin!(ask::event(id));
        let Either::Left((level, closed)) = select(level, closed).await else {
            return Ok(());
        };
        let Level { rows, places } = match level {
            Ok(level) => level,
            Err(error) => {
                fill(id, 0, &Err(error))?;
                closed.await;
                return Ok(());
            }
        };

        // The second action is taken, so keeping the list is a row.
        let has_several = rows.len() > 1;
        let keep = has_several.then(|| ask::item(KEEP_LABEL, ""));
        places.add_to(id, 0)?;
        overlays::add_items(id, 0, keep.as_slice(), true)?;

        let OverlayEvent::Picked(choice) = closed.await else {
            return Ok(());
        };
        match choice.index.map(|index| rows.get(index as usize)) {
            Some(None) => return places.keep(call).await,
            Some(Some(row)) if choice.alternate => {
                name.clone_from(&row.function.name);
                function = Some(row.function.clone());
            }
            Some(Some(_)) if has_several => {
                let count = rows.len();
                let advice = "the last row of the list keeps them in a window";
                return report(call, &format!("one of {count} {noun}; {advice}"));
            }
            Some(Some(_)) => return Ok(()),
            None => {}
        }
    }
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

impl Direction {
    const fn noun(self) -> &'static str {
        match self {
            Self::Incoming => "callers",
            Self::Outgoing => "callees",
        }
    }
}

impl Level {
    /// Asks for the calls of a function, or else of those at the cursor.
    async fn fetch(
        context: &Context,
        direction: Direction,
        function: Option<Function>,
    ) -> Result<Self> {
        let hierarchy = Hierarchy::new(context, direction).await?;
        let functions = match function {
            Some(function) => vec![function],
            None => hierarchy.functions_at_cursor().await?,
        };
        let rows = hierarchy.first_level(&functions).await?;

        let mut locator = Locator::new(hierarchy.server);
        let items = Vec::from_iter(rows.iter().map(|row| row.place(&mut locator, 0)));
        let places = hierarchy.places(items, 0, None);
        Ok(Self { rows, places })
    }
}

impl<'a> Hierarchy<'a> {
    async fn new(context: &'a Context, direction: Direction) -> Result<Self> {
        Ok(Self {
            context,
            server: context.server(PREPARE).await?,
            direction,
        })
    }

    async fn functions_at_cursor(&self) -> Result<Vec<Function>> {
        let (context, server) = (self.context, self.server);
        let params = |at: apex_sdk::Span| position_params(server, &context.document, at.q0);
        let reply = context.ask(server, PREPARE, Need::AnyResult, params).await;
        let items: Option<Vec<Value>> = server.parse(&reply?.json)?;

        let functions = Vec::from_iter(items.into_iter().flatten().filter_map(Function::new));
        if functions.is_empty() {
            return Err(Error::failed("the cursor is not on a function's name"));
        }
        Ok(functions)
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
            return Err(Error::failed(format!("no {} found", self.direction.noun())));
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
