//! Turns a file's symbols into an outline: nested, and without locals or anonymous functions.
//!
//! The tool `syntax` gives the rows of `Structure` the same form.

use std::cmp::Reverse;

use lsp_types::{Range, SymbolKind};

use crate::markup::one_line;
use crate::protocol::types::Symbol;

/// Deeper rows are indented no further, so that their names stay in view.
const DEPTH_MAX: usize = 8;

pub struct Entry {
    pub name: String,
    pub kind: SymbolKind,
    /// The name of the entry around it, or else the container that the server names.
    pub owner: Option<String>,
    pub depth: usize,
    /// The range of the name, or else of the whole definition.
    pub name_range: Range,
    pub whole: Range,
}

impl Entry {
    /// Returns the name, indented by its depth. A member also has its owner's name, which tells it
    /// from others once a query has hidden the rows around it.
    pub fn label(&self) -> String {
        let margin = "  ".repeat(self.depth.min(DEPTH_MAX));
        let name = &self.name;

        // rust-analyzer names a block `impl Trait for Type<T>`.
        let owner = self.owner.as_deref().map(|owner| {
            let Some(block) = owner.strip_prefix("impl ") else {
                return owner;
            };
            let target = block.rsplit(" for ").next().unwrap_or(block);
            target.split('<').next().unwrap_or(target)
        });
        match owner {
            Some(owner) if is_name(owner) && is_name(name) => format!("{margin}{owner}.{name}"),
            _ => margin + name,
        }
    }
}

/// Tells a name from a heading or a selector, which a dot would not join legibly.
fn is_name(text: &str) -> bool {
    !text.contains(' ') && !text.starts_with(['.', '&'])
}

/// The kind of symbol that directly contains another.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Within {
    Container,
    /// A function, or the value of a variable.
    Body,
    /// A local, whose members are of no more interest than it is.
    Local,
}

/// The context that a symbol passes to its children.
#[derive(Clone)]
struct Parent {
    /// The index of the nearest listed entry.
    owner: Option<usize>,
    within: Within,
}

/// Returns the entries in the order of the file, each before its members.
pub fn entries(mut symbols: Vec<Symbol>) -> Vec<Entry> {
    let top = Parent {
        owner: None,
        within: Within::Container,
    };
    let mut entries = Vec::new();

    // A server that lists no children shows the nesting only by its ranges.
    let mut open: Vec<(Range, Parent)> = Vec::new();
    sort(&mut symbols);
    for symbol in symbols {
        let Some(whole) = symbol.whole() else {
            continue;
        };
        let is_flat = symbol.location.is_some();
        let contains = |outer: &Range| is_flat && *outer != whole && whole.end <= outer.end;
        while open.last().is_some_and(|(outer, _)| !contains(outer)) {
            open.pop();
        }

        let parent = open.last().map_or(&top, |(_, parent)| parent);
        let own = add(&mut entries, symbol, parent);
        open.push((whole, own));
    }
    entries
}

/// Adds a symbol and its children, as far as they belong in an outline. The parser of JSON has
/// limited their depth.
fn add(entries: &mut Vec<Entry>, symbol: Symbol, parent: &Parent) -> Parent {
    let is_value = is_value(symbol.kind);
    let is_local = match parent.within {
        Within::Container => false,
        Within::Body => is_value,
        Within::Local => true,
    };
    let has_body = is_function(symbol.kind) || is_value && symbol.kind != SymbolKind::FIELD;
    let mut own = Parent {
        owner: parent.owner,
        within: match (is_local, has_body) {
            (true, _) => Within::Local,
            (false, true) => Within::Body,
            (false, false) => Within::Container,
        },
    };

    if !is_local
        && !is_anonymous(&symbol)
        && let Some(whole) = symbol.whole()
    {
        let owner = parent.owner.map(|index| &entries[index]);
        let container = symbol.container_name.filter(|name| !name.is_empty());
        let entry = Entry {
            name: one_line(&symbol.name),
            kind: symbol.kind,
            owner: owner.map(|owner| owner.name.clone()).or(container),
            depth: owner.map_or(0, |owner| owner.depth + 1),
            name_range: symbol.selection_range.unwrap_or(whole),
            whole,
        };
        own.owner = Some(entries.len());
        entries.push(entry);
    }

    let mut children = symbol.children.unwrap_or_default();
    sort(&mut children);
    for child in children {
        add(entries, child, &own);
    }
    own
}

fn sort(symbols: &mut [Symbol]) {
    symbols.sort_by_key(|symbol| {
        symbol
            .whole()
            .map(|whole| (whole.start, Reverse(whole.end)))
    });
}

const fn is_function(kind: SymbolKind) -> bool {
    matches!(
        kind,
        SymbolKind::FUNCTION | SymbolKind::METHOD | SymbolKind::CONSTRUCTOR
    )
}

const fn is_value(kind: SymbolKind) -> bool {
    matches!(
        kind,
        SymbolKind::VARIABLE
            | SymbolKind::CONSTANT
            | SymbolKind::PROPERTY
            | SymbolKind::FIELD
            | SymbolKind::TYPE_PARAMETER
    )
}

/// Recognizes the names that TypeScript invents, such as `<unknown>` and `map() callback`. A
/// callback with a title, as in `test("adds") callback`, is as good as named.
fn is_anonymous(symbol: &Symbol) -> bool {
    let name = symbol.name.trim();
    let is_invented = matches!(
        name,
        "" | "<unknown>" | "<function>" | "<class>" | "<anonymous>"
    );
    is_invented || name.ends_with(") callback") && !name.contains(['"', '\'', '`'])
}

#[cfg(test)]
mod tests {
    use lsp_types::Position;

    use serde_json::{Value, from_value, json};

    use super::*;

    const CLASS: u8 = 5;
    const METHOD: u8 = 6;
    const PROPERTY: u8 = 7;
    const FUNCTION: u8 = 12;
    const CONSTANT: u8 = 14;
    const OBJECT: u8 = 19;

    fn lines(first: u32, last: u32) -> Range {
        Range::new(Position::new(first, 0), Position::new(last, 9))
    }

    fn nested(name: &str, kind: u8, line: u32, children: &[Value]) -> Value {
        let range = lines(line, line);
        json!({"name": name, "kind": kind, "selectionRange": range, "children": children})
    }

    fn labels(symbols: &[Value]) -> Vec<String> {
        let entries = entries(from_value(json!(symbols)).unwrap());
        entries.iter().map(Entry::label).collect()
    }

    #[test]
    fn members_are_nested_in_order_without_locals_or_anonymous_functions() {
        let body = [
            nested("local", CONSTANT, 4, &[nested("run", METHOD, 5, &[])]),
            nested(
                "map() callback",
                FUNCTION,
                6,
                &[nested("x", CONSTANT, 7, &[])],
            ),
            nested("<unknown>", PROPERTY, 8, &[]),
            nested("helper", FUNCTION, 9, &[]),
        ];
        let members = [
            nested("#secret", METHOD, 3, &body),
            nested("#items", PROPERTY, 2, &[]),
        ];
        let symbols = [
            nested("test('adds') callback", FUNCTION, 30, &[]),
            nested(
                "<function>",
                FUNCTION,
                20,
                &[nested("wrapped", FUNCTION, 21, &[])],
            ),
            nested("Shop", CLASS, 1, &members),
        ];
        let expected = [
            "Shop",
            "  Shop.#items",
            "  Shop.#secret",
            "    #secret.helper",
            "wrapped",
            "test('adds') callback",
        ];
        assert_eq!(labels(&symbols), expected);
    }

    #[test]
    fn a_flat_list_is_nested_by_its_ranges() {
        let flat = |name: &str, kind: u8, range: Range| {
            let location = json!({"uri": "file:///a", "range": range});
            json!({"name": name, "kind": kind, "location": location})
        };
        let symbols = [
            flat("main", FUNCTION, lines(6, 7)),
            flat("total", METHOD, lines(2, 4)),
            flat("count", CONSTANT, lines(3, 3)),
            flat("Shop", CLASS, lines(1, 4)),
        ];
        assert_eq!(labels(&symbols), ["Shop", "  Shop.total", "main"]);
    }

    #[test]
    fn a_method_in_rust_is_named_after_its_type() {
        for block in ["impl Shop<T>", "impl Display for Shop<T>"] {
            let symbol = nested(block, OBJECT, 1, &[nested("fmt", METHOD, 2, &[])]);
            assert_eq!(labels(&[symbol])[1], "  Shop.fmt");
        }
    }
}
