//! States what other code may rely on about each public item.
//!
//! An addition that breaks such code makes a fact false: `exhaustive with 3` for fields and
//! variants, and `requires 3` for the items of a trait.

use std::collections::BTreeMap;

use serde_json::Value;

use super::PROMISED;
use super::crates::{Crates, array, tagged, text};
use super::list::List;
use super::render::{Renderer, around, flag};

/// Traits that the compiler implements and stable Rust cannot name.
const UNSTABLE: [&str; 4] = [
    "Freeze",
    "StructuralPartialEq",
    "TrivialClone",
    "UnsafeUnpin",
];

/// Starts the hidden macros that wit-bindgen generates for its own `export!`. Their names contain
/// the version of the interface.
const GENERATED: &str = "::__export_apex_tool_";

/// Lists the facts about the released paths, or without a release about all paths.
pub(super) fn list(crates: &Crates, released: Option<&List>) -> List {
    let mut paths = crates.paths(&PROMISED);
    paths.retain(|(path, _)| !path.contains(GENERATED));
    paths.retain(|(path, _)| released.is_none_or(|list| list.has(path)));
    let mut names = BTreeMap::new();
    for (path, key) in &paths {
        names.entry(*key).or_insert(path.as_str());
    }
    let mut list = List::default();
    for (path, key) in &paths {
        let renderer = Renderer {
            crates,
            names: &names,
            owner: *key,
            place: *key,
        };
        let item = crates.item(*key);
        let is_type = item["inner"]["struct"].is_object() || item["inner"]["enum"].is_object();
        if item.is_null() || (is_type && names[key] != path) {
            list.add(path, [format!("same as {}", renderer.name(*key))]);
        } else {
            list.add(path, renderer.facts(item, ""));
        }
    }
    list
}

impl<'a> Renderer<'a> {
    /// Returns the items with these ids; null for those that are private.
    fn items(self, ids: &'a Value) -> impl Iterator<Item = &'a Value> {
        let ids = array(ids).iter();
        ids.map(move |id| self.crates.item(self.place.beside(id)))
    }

    /// Describes an item. Only a member needs a name, since the others have a path.
    fn facts(self, item: &'a Value, name: &str) -> Vec<String> {
        let (kind, inner) = tagged(&item["inner"]);
        let name = around(" ", name, "");
        let mut facts = match kind {
            "function" => self.function(inner, &name),
            "struct" | "enum" => vec![format!("{kind}{}", self.generics(inner))],
            "trait" => self.trait_facts(inner),
            "constant" | "assoc_const" => vec![format!("const{name}: {}", self.ty(&inner["type"]))],
            "static" => vec![format!("static: {}", self.ty(&inner["type"]))],
            "type_alias" | "assoc_type" => {
                let bounds = around(": ", &self.bounds(&inner["bounds"]), "");
                let (generics, ty) = (self.generics(inner), self.ty(&inner["type"]));
                vec![format!("type{name}{generics}{bounds} = {ty}")]
            }
            _ => vec![kind.to_owned()],
        };
        match kind {
            "struct" => facts.extend(self.struct_facts(item)),
            "enum" => facts.extend(self.enum_facts(item)),
            _ => {}
        }
        let blocks = self.items(&inner["impls"]);
        for block in blocks.chain(self.items(&inner["implementations"])) {
            facts.extend(self.implementation(&block["inner"]["impl"]));
        }
        facts
    }

    fn members(self, ids: &'a Value) -> impl Iterator<Item = String> {
        let members = self.items(ids).filter(|member| !member.is_null());
        members.flat_map(move |member| self.facts(member, text(&member["name"])))
    }

    fn function(self, function: &Value, name: &str) -> Vec<String> {
        let header = &function["header"];
        let mut facts = vec![format!(
            "{}{}fn{name}{}",
            flag(&header["is_async"], "async "),
            flag(&header["is_unsafe"], "unsafe "),
            self.signature(function)
        )];
        if header["is_const"] == true {
            facts.push(format!("const fn{name}"));
        }
        facts
    }

    /// Returns the form of a struct or variant, its public fields, and whether they are all.
    fn fields(self, item: &'a Value) -> (&'static str, Vec<String>, bool) {
        let (form, inner) = tagged(&tagged(&item["inner"]).1["kind"]);
        let (form, ids) = match form {
            "tuple" => ("tuple", inner),
            _ if inner.is_null() => ("unit", inner),
            _ => ("named", &inner["fields"]),
        };
        let public = self.items(ids).filter(|field| !field.is_null());
        let fields: Vec<_> = public
            .map(|field| {
                let ty = self.ty(&field["inner"]["struct_field"]);
                format!("{}: {ty}", text(&field["name"]))
            })
            .collect();
        let are_all = fields.len() == array(ids).len() && inner["has_stripped_fields"] != true;
        (form, fields, are_all && is_exhaustive(item))
    }

    fn struct_facts(self, item: &'a Value) -> Vec<String> {
        let (form, fields, is_closed) = self.fields(item);
        let closed = is_closed.then(|| format!("exhaustive with {} {form}", fields.len()));
        let fields = fields.iter().map(|field| format!("field {field}"));
        fields.chain(closed).collect()
    }

    /// Variants have their position, which decides their encoding and their order.
    fn enum_facts(self, item: &'a Value) -> Vec<String> {
        let variants = &item["inner"]["enum"]["variants"];
        let mut facts = Vec::new();
        if is_exhaustive(item) {
            facts.push(format!("exhaustive with {}", array(variants).len()));
        }
        for (position, variant) in self.items(variants).enumerate() {
            let value = text(&variant["inner"]["variant"]["discriminant"]["value"]);
            let (name, value) = (text(&variant["name"]), around(" = ", value, ""));
            let head = format!("variant {position:02} {name}{value}");
            match self.fields(variant) {
                ("unit", _, true) => facts.push(head),
                (_, fields, true) => facts.push(format!("{head} {{{}}}", fields.join(", "))),
                (_, fields, false) => {
                    facts.extend(fields.iter().map(|field| format!("{head} {{{field}, ..}}")));
                    facts.push(format!("{head} {{..}}"));
                }
            }
        }
        facts
    }

    fn trait_facts(self, inner: &'a Value) -> Vec<String> {
        let bounds = around(": ", &self.bounds(&inner["bounds"]), "");
        let required =
            self.items(&inner["items"])
                .filter(|member| match tagged(&member["inner"]) {
                    ("function", function) => function["has_body"] == false,
                    ("assoc_const", constant) => constant["value"].is_null(),
                    // A hidden member has no entry.
                    _ if member.is_null() => false,
                    (_, other) => other["type"].is_null(),
                });
        let mut facts = vec![
            format!("trait{}{bounds}", self.generics(inner)),
            format!("requires {}", required.count()),
        ];
        if inner["is_dyn_compatible"] == true {
            facts.push("dyn compatible".to_owned());
        }
        facts.extend(self.members(&inner["items"]));
        facts
    }

    fn implementation(self, block: &'a Value) -> Vec<String> {
        if block.is_null() || block["is_negative"] == true || !block["blanket_impl"].is_null() {
            return Vec::new();
        }
        let (generics, target) = (self.generics(block), self.ty(&block["for"]));
        let is_plain = generics.is_empty() && target == "Self";
        if block["trait"].is_null() {
            let head = format!("impl{generics} {target}: ");
            let head = if is_plain { "" } else { &head };
            let members = self.members(&block["items"]);
            return members.map(|fact| format!("{head}{fact}")).collect();
        }
        let name = self.path(&block["trait"]);
        if UNSTABLE.contains(&name.as_str()) {
            return Vec::new();
        }
        let head = if is_plain && !name.contains(' ') {
            format!("is {name}")
        } else if target == "Self" && name == "serde::Deserialize<'de>" && generics == "<'de>" {
            "is serde::Deserialize".to_owned()
        } else {
            format!("impl{generics} {name} for {target}")
        };
        let types = self.members(&block["items"]);
        let types = types.filter(|fact| fact.starts_with("type "));
        let types = types.map(|fact| format!("{name} for {target}: {fact}"));
        types.chain([head]).collect()
    }
}

fn is_exhaustive(item: &Value) -> bool {
    !array(&item["attrs"]).contains(&"non_exhaustive".into())
}
