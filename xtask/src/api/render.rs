//! Writes types and signatures so that equal ones read the same, wherever they are defined.

use std::collections::BTreeMap;

use serde_json::Value;

use super::crates::{Crates, Key, array, tagged, text};

/// Renders what one item mentions.
#[derive(Clone, Copy, Debug)]
pub(super) struct Renderer<'a> {
    pub(super) crates: &'a Crates,
    /// The first released path of each item.
    pub(super) names: &'a BTreeMap<Key, &'a str>,
    /// The item that is described, which is written as `Self`.
    pub(super) owner: Key,
    /// An item of the document in which ids are looked up.
    pub(super) place: Key,
}

impl Renderer<'_> {
    pub(super) fn ty(self, ty: &Value) -> String {
        let (kind, inner) = tagged(ty);
        let target = || flag(&inner["is_mutable"], "mut ").to_owned() + &self.ty(&inner["type"]);
        match kind {
            "" => "()".to_owned(),
            "generic" | "primitive" => text(inner).to_owned(),
            "resolved_path" => self.path(inner),
            "tuple" => format!("({})", join(inner, ", ", |ty| self.ty(ty))),
            "slice" => format!("[{}]", self.ty(inner)),
            "array" => format!("[{}; {}]", target(), text(&inner["len"])),
            "raw_pointer" => format!("*{}", target()),
            "borrowed_ref" => {
                let lifetime = around("", text(&inner["lifetime"]), " ");
                format!("&{lifetime}{}", target())
            }
            "impl_trait" => format!("impl {}", self.bounds(inner)),
            "dyn_trait" => {
                let traits = join(&inner["traits"], " + ", |one| self.path(&one["trait"]));
                format!(
                    "dyn {traits}{}",
                    around(" + ", text(&inner["lifetime"]), "")
                )
            }
            "function_pointer" => format!("fn{}", self.signature(inner)),
            "qualified_path" => {
                format!("{}::{}", self.ty(&inner["self_type"]), text(&inner["name"]))
            }
            _ => ty.to_string(),
        }
    }

    /// Renders a named type or trait. A plain alias is replaced by what it stands for.
    pub(super) fn path(self, path: &Value) -> String {
        let key = self.crates.home(self.place.beside(&path["id"]));
        let alias = &self.crates.item(key)["inner"]["type_alias"];
        if alias.is_object() && array(&alias["generics"]["params"]).is_empty() {
            return Self { place: key, ..self }.ty(&alias["type"]);
        }
        let arguments = self.arguments(&path["args"]);
        if key == self.owner && arguments.is_empty() {
            return "Self".to_owned();
        }
        self.name(key) + &arguments
    }

    /// Names an item. Other crates' modules change, so only those that tell names apart stay.
    pub(super) fn name(self, key: Key) -> String {
        if let Some(name) = self.names.get(&key) {
            return name.trim_start_matches("apex_").to_owned();
        }
        let path = array(&self.crates.summary(key)["path"]);
        match path.iter().map(text).collect::<Vec<_>>()[..] {
            ["core" | "alloc" | "std", module, .., name] => match module {
                "error" | "fmt" | "io" | "sync" if name != "Debug" => format!("{module}::{name}"),
                _ => name.to_owned(),
            },
            ["tokio", "sync", module, .., name] => format!("tokio::{module}::{name}"),
            [package, .., name] => format!("{}::{name}", package.trim_end_matches("_core")),
            _ => "?".to_owned(),
        }
    }

    fn arguments(self, arguments: &Value) -> String {
        let (kind, inner) = tagged(arguments);
        if kind == "parenthesized" {
            let inputs = join(&inner["inputs"], ", ", |ty| self.ty(ty));
            return format!("({inputs}){}", self.output(&inner["output"]));
        }
        let plain = array(&inner["args"]).iter().map(|one| match tagged(one) {
            ("type", ty) => self.ty(ty),
            ("lifetime", name) => text(name).to_owned(),
            (_, constant) => text(&constant["expr"]).to_owned(),
        });
        let named = array(&inner["constraints"]).iter().map(|one| {
            let value = match tagged(&one["binding"]) {
                ("equality", term) => self.ty(&term["type"]),
                (_, bounds) => self.bounds(bounds),
            };
            format!("{} = {value}", text(&one["name"]))
        });
        around("<", &plain.chain(named).collect::<Vec<_>>().join(", "), ">")
    }

    pub(super) fn bounds(self, bounds: &Value) -> String {
        join(bounds, " + ", |bound| match tagged(bound) {
            ("trait_bound", inner) => {
                let maybe = if inner["modifier"] == "maybe" {
                    "?"
                } else {
                    ""
                };
                format!("{maybe}{}", self.path(&inner["trait"]))
            }
            ("outlives", lifetime) => text(lifetime).to_owned(),
            _ => bound.to_string(),
        })
    }

    /// Renders an item's parameters and its `where` clause as one list.
    pub(super) fn generics(self, item: &Value) -> String {
        let parameters = array(&item["generics"]["params"]).iter();
        let parameters = parameters
            .filter(|one| one["kind"]["type"]["is_synthetic"] != true)
            .map(|one| {
                let bounds = self.bounds(&one["kind"]["type"]["bounds"]);
                text(&one["name"]).to_owned() + &around(": ", &bounds, "")
            });
        let clauses = array(&item["generics"]["where_predicates"]).iter();
        let clauses = clauses.map(|clause| match tagged(clause) {
            ("bound_predicate", one) => {
                format!("{}: {}", self.ty(&one["type"]), self.bounds(&one["bounds"]))
            }
            _ => clause.to_string(),
        });
        let all: Vec<_> = parameters.chain(clauses).collect();
        around("<", &all.join(", "), ">")
    }

    /// Renders a function's types. Of its parameters' names only `self` matters to a caller.
    pub(super) fn signature(self, function: &Value) -> String {
        let inputs = join(&function["sig"]["inputs"], ", ", |input| {
            let receiver = if input[0] == "self" { "self: " } else { "" };
            format!("{receiver}{}", self.ty(&input[1]))
        });
        let output = self.output(&function["sig"]["output"]);
        format!("{}({inputs}){output}", self.generics(function))
    }

    fn output(self, ty: &Value) -> String {
        match self.ty(ty).as_str() {
            "()" => String::new(),
            ty => format!(" -> {ty}"),
        }
    }
}

/// Returns the word if the value is true.
pub(super) fn flag<'a>(value: &Value, word: &'a str) -> &'a str {
    if value == true { word } else { "" }
}

/// Puts text between two others, unless it is empty.
pub(super) fn around(before: &str, text: &str, after: &str) -> String {
    match text {
        "" => String::new(),
        _ => format!("{before}{text}{after}"),
    }
}

fn join(values: &Value, separator: &str, render: impl Fn(&Value) -> String) -> String {
    let parts: Vec<_> = array(values).iter().map(render).collect();
    parts.join(separator)
}
