//! Notices a change to the messages that has not raised [`PROTOCOL`].
//!
//! A deserializer that invents its input walks through each type, and notes the variants and fields
//! that it is asked for. The values that it makes on the way are samples for other tests.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::de::value::{Error, U32Deserializer};
use serde::de::{self, DeserializeOwned, DeserializeSeed, Visitor};

use super::typed::AnswerWalker;
use super::wire::PROTOCOL;
use super::{ClientMessage, ServerMessage};
use crate::dice::Dice;

/// The hash of each protocol's schema. The row of a protocol that was released never changes.
const SCHEMAS: &[(u16, &str)] = &[
    (3, "e50494ce90150993"),
    (4, "22869daf5f75a0a8"),
    (5, "10ef0c419753a801"),
];
/// Enough walks to reach every variant, which the test checks.
const WALK_COUNT: usize = 20_000;
/// Collections are empty below this depth, which ends the walk through a recursive type.
const DEPTH_MAX: usize = 24;

pub(crate) struct Walker {
    dice: Dice,
    /// The field or variant that is being read, inside the ones before it.
    path: Vec<String>,
    /// One line for each thing that a field or variant holds.
    schema: BTreeSet<String>,
    /// Whether each variant of the enums met so far has been read.
    variants: BTreeMap<String, bool>,
}

impl Walker {
    fn new() -> Self {
        Self {
            dice: Dice(1),
            path: Vec::new(),
            schema: BTreeSet::new(),
            variants: BTreeMap::new(),
        }
    }

    /// Returns the values of some walks. A type may refuse what is invented, so they can be fewer.
    pub(crate) fn walk<T: DeserializeOwned>(&mut self, root: &str, count: usize) -> Vec<T> {
        let walks = (0..count).map(|_| self.within(root.into(), |it| T::deserialize(it)));
        walks.flatten().collect()
    }

    fn within<T>(&mut self, place: String, read: impl FnOnce(&mut Self) -> T) -> T {
        self.path.push(place);
        let value = read(self);
        self.path.pop();
        value
    }

    fn note(&mut self, held: &str) {
        let line = format!("{}: {held}", self.place());
        self.schema.insert(line);
    }

    fn place(&self) -> &str {
        self.path.last().map_or("", String::as_str)
    }

    /// Returns the places of the parts of the current one, if it has so many.
    fn numbered(&mut self, count: usize) -> Parts<'_> {
        let places = Vec::from_iter((0..count).map(|index| format!("{}.{index}", self.place())));
        Parts(self, places.into_iter())
    }

    fn named(&mut self, owner: &str, fields: &[&str]) -> Parts<'_> {
        let places = fields.iter().enumerate();
        let places = Vec::from_iter(places.map(|(index, name)| format!("{owner}.{index} {name}")));
        Parts(self, places.into_iter())
    }

    fn has_room(&self) -> bool {
        self.path.len() < DEPTH_MAX
    }
}

impl AnswerWalker for Walker {
    fn walk_type<T: DeserializeOwned>(&mut self, name: &str) {
        self.walk::<T>(name, WALK_COUNT / 10);
    }
}

/// Returns values of a type, with small numbers for their ids.
pub(crate) fn samples<T: DeserializeOwned>(count: usize) -> Vec<T> {
    Walker::new().walk("sample", count)
}

macro_rules! scalars {
    ($($ask:ident $visit:ident $value:expr,)*) => {$(
        fn $ask<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
            self.note(stringify!($visit));
            let small = u8::try_from(self.dice.below(4)).unwrap();
            visitor.$visit($value(small))
        }
    )*};
}

impl<'de> de::Deserializer<'de> for &mut Walker {
    type Error = Error;

    scalars! {
        deserialize_bool visit_bool |small| small > 1,
        deserialize_u8 visit_u8 u8::from,
        deserialize_u16 visit_u16 u16::from,
        deserialize_u32 visit_u32 u32::from,
        deserialize_u64 visit_u64 u64::from,
        deserialize_u128 visit_u128 u128::from,
        deserialize_i8 visit_i8 u8::cast_signed,
        deserialize_i16 visit_i16 i16::from,
        deserialize_i32 visit_i32 i32::from,
        deserialize_i64 visit_i64 i64::from,
        deserialize_char visit_char |_| 'é',
        deserialize_str visit_str |_| "é",
        deserialize_string visit_str |_| "é",
        // The length of a UUID.
        deserialize_bytes visit_byte_buf |small| alloc::vec![small; 16],
        deserialize_byte_buf visit_byte_buf |small| alloc::vec![small; 16],
    }

    serde::forward_to_deserialize_any! { f32 f64 identifier ignored_any }

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Error> {
        panic!(
            "{} holds something that this test cannot invent",
            self.place()
        )
    }

    fn deserialize_unit<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_unit()
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.note(name);
        visitor.visit_unit()
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.note("option");
        if !self.has_room() || self.dice.below(4) == 0 {
            return visitor.visit_none();
        }
        self.within(format!("{}?", self.place()), |it| visitor.visit_some(it))
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.note("sequence");
        visitor.visit_seq(self.numbered(self.has_room().into()))
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.note("map");
        visitor.visit_map(self.numbered(2))
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, len: usize, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(self.numbered(len))
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.note(name);
        self.within(name.into(), |it| visitor.visit_newtype_struct(it))
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        len: usize,
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.note(name);
        self.within(name.into(), |it| it.deserialize_tuple(len, visitor))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.note(name);
        visitor.visit_seq(self.named(name, fields))
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        name: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.note(name);
        if variants.is_empty() {
            return Err(de::Error::custom("it has no value"));
        }

        let place = |index: usize| format!("{name}::{} = {index}", variants[index]);
        // Variants that hold other enums need more walks than the rest.
        let index = usize::try_from(self.dice.below(variants.len() as u64)).unwrap();
        let unread =
            (0..variants.len()).filter(|it| !*self.variants.entry(place(*it)).or_default());
        let index = unread.last().unwrap_or(index);
        self.variants.insert(place(index), true);
        self.within(place(index), |it| {
            it.note("variant");
            visitor.visit_enum(Variant(it, index))
        })
    }

    fn is_human_readable(&self) -> bool {
        false
    }
}

/// The fields, elements, or key and value that are yet to be read.
struct Parts<'a>(&'a mut Walker, alloc::vec::IntoIter<String>);

impl<'de> de::SeqAccess<'de> for Parts<'_> {
    type Error = Error;

    fn next_element_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, Error> {
        let read = |place| self.0.within(place, |it| seed.deserialize(it));
        self.1.next().map(read).transpose()
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.1.len())
    }
}

impl<'de> de::MapAccess<'de> for Parts<'_> {
    type Error = Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, Error> {
        de::SeqAccess::next_element_seed(self, seed)
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Error> {
        Ok(self.next_key_seed(seed)?.unwrap())
    }
}

struct Variant<'a>(&'a mut Walker, usize);

impl<'de> de::EnumAccess<'de> for Variant<'_> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<V: DeserializeSeed<'de>>(self, seed: V) -> Result<(V::Value, Self), Error> {
        let index = U32Deserializer::new(self.1.try_into().unwrap());
        Ok((seed.deserialize(index)?, self))
    }
}

impl<'de> de::VariantAccess<'de> for Variant<'_> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        Ok(())
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value, Error> {
        seed.deserialize(self.0)
    }

    fn tuple_variant<V: Visitor<'de>>(self, len: usize, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(self.0.numbered(len))
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        let owner = String::from(self.0.place());
        visitor.visit_seq(self.0.named(&owner, fields))
    }
}

/// Walks through the answers, which travel as bytes inside a reply.
fn walk_answers(walker: &mut Walker) {
    use super::{
        agent, catalogue, comparison, event, history, presence, request, timeline, versions,
    };

    let tables = [
        agent::AgentRequest::walk_answers,
        catalogue::CatalogueRequest::walk_answers,
        comparison::ComparisonRequest::walk_answers,
        event::Topic::walk_answers,
        history::HistoryRequest::walk_answers,
        presence::PresenceRequest::walk_answers,
        request::CommandRequest::walk_answers,
        request::DaemonRequest::walk_answers,
        request::FileRequest::walk_answers,
        request::Inspection::walk_answers,
        request::ProcessRequest::walk_answers,
        request::TerminalRequest::walk_answers,
        request::ToolRequest::walk_answers,
        timeline::TimelineRequest::walk_answers,
        versions::VersionRequest::walk_answers,
    ];
    for walk in tables {
        walk(walker);
    }
}

#[test]
fn the_schema_changes_only_with_the_protocol_number() {
    let mut walker = Walker::new();
    walker.walk::<ClientMessage>("client", WALK_COUNT);
    walker.walk::<ServerMessage>("daemon", WALK_COUNT);
    walk_answers(&mut walker);

    walker.variants.retain(|_, was_read| !*was_read);
    assert_eq!(walker.variants, BTreeMap::new(), "raise WALK_COUNT");
    let schema = Vec::from_iter(walker.schema).join("\n");
    let hash = &blake3::hash(schema.as_bytes()).to_hex()[..16];
    assert!(
        SCHEMAS.last() == Some(&(PROTOCOL, hash)),
        "the messages have changed, and their hash is {hash}. If protocol {PROTOCOL} is released, \
         raise PROTOCOL in wire.rs and add a row to SCHEMAS in schema.rs. Otherwise \
         change the last row."
    );
    assert!(SCHEMAS.is_sorted_by(|earlier, later| earlier.0 < later.0));
}

/// This fails if a variant without an encoding precedes one that has it.
#[test]
fn every_message_of_a_client_is_read_as_it_was_written_and_none_is_a_hosted_tools() {
    for message in samples::<ClientMessage>(WALK_COUNT) {
        let bytes = postcard::to_vec(&message).unwrap();
        assert_eq!(postcard::from_bytes(&bytes).as_ref(), Ok(&message));
        if let ClientMessage::Request(_, request) = message {
            assert_ne!(request.sender(), super::sender::Sender::HostedTool);
        }
    }
}
