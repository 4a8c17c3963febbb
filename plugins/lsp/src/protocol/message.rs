//! JSON-RPC messages, and parsing that stays within the tool's memory.

use std::fmt;
use std::marker::PhantomData;

use apex_sdk::frame;
use serde::de::{DeserializeOwned, Error as _, IgnoredAny, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;
use serde_json::value::RawValue;

use super::repair::repair;

pub const METHOD_NOT_FOUND: i64 = -32601;
pub const INVALID_PARAMS: i64 = -32602;

/// A parsed value can take many times the size of its JSON.
const VALUE_LEN_MAX: usize = 4 << 20;
const ITEM_COUNT_MAX: usize = 100_000;

/// JSON that has been validated but not parsed.
pub type Json = Box<RawValue>;

/// A request (`id` and `method`), a notification (`method`) or a response (`id`).
#[derive(Deserialize)]
pub struct Message {
    pub id: Option<Value>,
    pub method: Option<String>,
    #[serde(default)]
    pub params: Json,
    #[serde(default)]
    pub result: Json,
    pub error: Option<ResponseError>,
}

impl Message {
    /// Replaces what is not Unicode, as when a server has cut a text in the middle of a character.
    pub fn decode(body: Vec<u8>) -> serde_json::Result<Self> {
        let text = String::from_utf8_lossy(&body);
        if !text.contains("\\ud") && !text.contains("\\uD") {
            return serde_json::from_str(&text);
        }

        let repaired = frame::without_surrogates(&text);
        drop(body);
        serde_json::from_slice(&repaired)
    }
}

#[derive(Debug, Default, Deserialize, Serialize)]
#[serde(default)]
pub struct ResponseError {
    pub code: i64,
    pub message: String,
}

/// Parses a value that is needed as a whole.
pub fn parse<T: DeserializeOwned>(json: &RawValue) -> serde_json::Result<T> {
    if json.get().len() > VALUE_LEN_MAX {
        return Err(serde_json::Error::custom(
            "a value exceeds the limit of 4 MiB",
        ));
    }
    parse_or_repair(json)
}

fn parse_or_repair<T: DeserializeOwned>(json: &RawValue) -> serde_json::Result<T> {
    match serde_json::from_str(json.get()) {
        // Reading text again reuses the code that the first attempt has generated.
        Err(_) if json.get().len() <= VALUE_LEN_MAX => serde_json::from_str(&repaired(json)?),
        result => result,
    }
}

fn repaired(json: &RawValue) -> serde_json::Result<String> {
    let mut value = serde_json::from_str(json.get())?;
    repair(&mut value);
    Ok(value.to_string())
}

/// The first items of an array of any length.
pub struct List<T> {
    pub items: Vec<T>,
    pub total: usize,
}

impl<T> Default for List<T> {
    fn default() -> Self {
        Self {
            items: Vec::new(),
            total: 0,
        }
    }
}

impl<T: DeserializeOwned> List<T> {
    /// Like [`List::split`], and parses the items.
    pub fn parse(json: &RawValue) -> serde_json::Result<Self> {
        let List { items, total } = List::split(json)?;
        let items = items.into_iter().map(parse_or_repair);
        Ok(Self {
            items: items.collect::<Result<_, _>>()?,
            total,
        })
    }
}

impl<'a> List<&'a RawValue> {
    /// Reads an array, a single item or null, which LSP often allows in the same place.
    pub fn split(json: &'a RawValue) -> serde_json::Result<Self> {
        if json.get().starts_with('[') {
            return serde_json::from_str(json.get());
        }
        let items = Vec::from_iter(serde_json::from_str::<Option<&RawValue>>(json.get())?);
        Ok(Self {
            total: items.len(),
            items,
        })
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for List<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_seq(ListVisitor(PhantomData))
    }
}

struct ListVisitor<T>(PhantomData<T>);

impl<'de, T: Deserialize<'de>> Visitor<'de> for ListVisitor<T> {
    type Value = List<T>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an array")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut array: A) -> Result<List<T>, A::Error> {
        let mut list = List::default();
        while list.total < ITEM_COUNT_MAX {
            let Some(item) = array.next_element()? else {
                return Ok(list);
            };
            list.items.push(item);
            list.total += 1;
        }
        while array.next_element::<IgnoredAny>()?.is_some() {
            list.total += 1;
        }
        Ok(list)
    }
}
