//! Reads another program's JSON into types, so that one bad value does not lose the others.
//!
//! 1. A field that is missing, null or of the wrong type has its default value.
//! 2. So has a bad item of a list or a map. It stays, because a position can identify an item.
//! 3. An unknown value of an enum is the default variant. Unknown fields are ignored.
//!
//! The input is always a parsed [`Value`], because a parser cannot continue after an error.
//! `DefaultOnError` in serde_with avoids that by buffering its input at each level of nesting, and
//! needs an attribute on every field.

use std::collections::BTreeMap;
use std::fmt;
use std::marker::PhantomData;

use serde::de::value::MapAccessDeserializer;
use serde::de::{DeserializeOwned, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value};

/// Derives `Deserialize` and [`Lenient`] for structs, and for enums without data.
///
/// In JSON, fields are in camel case and variants are in snake case.
#[macro_export]
macro_rules! lenient_types {
    (@struct $(#[$attribute:meta])* $visibility:vis $name:ident {
        $($(#[$field_attribute:meta])* $field_visibility:vis $field:ident: $type:ty,)*
    }) => {
        #[derive(Clone, Debug, Default, PartialEq, Eq, serde::Deserialize)]
        #[serde(default, rename_all = "camelCase")]
        $(#[$attribute])*
        $visibility struct $name {
            $(
                $(#[$field_attribute])*
                #[serde(deserialize_with = "runners::lenient::or_default")]
                $field_visibility $field: $type,
            )*
        }

        impl $crate::lenient::Lenient for $name {
            fn try_read<'de>(json: impl serde::Deserializer<'de>) -> Option<Self> {
                $crate::lenient::object(json)
            }
        }
    };
    (@enum $(#[$attribute:meta])* $visibility:vis $name:ident $variants:tt) => {
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Deserialize)]
        #[serde(variant_identifier, rename_all = "snake_case")]
        $(#[$attribute])*
        $visibility enum $name $variants

        impl $crate::lenient::Lenient for $name {
            fn try_read<'de>(json: impl serde::Deserializer<'de>) -> Option<Self> {
                $crate::lenient::variant(json)
            }
        }
    };
    ($($(#[$attribute:meta])* $visibility:vis $keyword:ident $name:ident $body:tt)*) => {
        $($crate::lenient_types!(@$keyword $(#[$attribute])* $visibility $name $body);)*
    };
}

/// A type that follows the rules of this module.
pub trait Lenient: DeserializeOwned + Default {
    /// Returns none if the value as a whole has the wrong type.
    fn try_read<'de>(json: impl Deserializer<'de>) -> Option<Self> {
        Self::deserialize(json).ok()
    }
}

/// The known fields of a value that must also be passed on unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(from = "Value", bound = "T: Lenient")]
pub struct Preserved<T> {
    pub known: T,
    pub json: Value,
}

pub fn read<T: Lenient>(json: &Value) -> T {
    T::try_read(json).unwrap_or_default()
}

/// Is like [`read`], but does not hold a large message in memory twice.
pub fn read_owned<T: Lenient>(json: Value) -> T {
    T::try_read(json).unwrap_or_default()
}

impl Lenient for bool {}
impl Lenient for i64 {}
impl Lenient for u32 {}
impl Lenient for u64 {}
impl Lenient for String {}
impl Lenient for Value {}
impl Lenient for Map<String, Value> {}
impl<T: Lenient> Lenient for Preserved<T> {}

impl<T: Lenient> Lenient for Option<T> {
    fn try_read<'de>(json: impl Deserializer<'de>) -> Option<Self> {
        let given = Option::<Attempt<T>>::deserialize(json).ok()?;
        Some(given.and_then(|attempt| attempt.0))
    }
}

impl<T: Lenient> Lenient for Vec<T> {
    fn try_read<'de>(json: impl Deserializer<'de>) -> Option<Self> {
        let items = Vec::<Attempt<T>>::deserialize(json).ok()?.into_iter();
        Some(items.map(|item| item.0.unwrap_or_default()).collect())
    }
}

impl<T: Lenient> Lenient for BTreeMap<String, T> {
    fn try_read<'de>(json: impl Deserializer<'de>) -> Option<Self> {
        let mut map = Self::new();
        for (key, value) in Map::try_read(json)? {
            map.insert(key, read_owned(value));
        }
        Some(map)
    }
}

impl<T: Lenient> From<Value> for Preserved<T> {
    fn from(json: Value) -> Self {
        let known = read(&json);
        Self { known, json }
    }
}

#[doc(hidden)]
pub fn or_default<'de, D: Deserializer<'de>, T: Lenient>(json: D) -> Result<T, D::Error> {
    Ok(T::try_read(json).unwrap_or_default())
}

/// Reads a struct only from an object. serde would also take an array as its fields in order.
#[doc(hidden)]
pub fn object<'de, T: Lenient>(json: impl Deserializer<'de>) -> Option<T> {
    json.deserialize_map(ObjectVisitor(PhantomData)).ok()
}

/// Reads an enum only from a string.
#[doc(hidden)]
pub fn variant<'de, T: Lenient>(json: impl Deserializer<'de>) -> Option<T> {
    let name = Value::String(String::try_read(json)?);
    Some(T::deserialize(&name).unwrap_or_default())
}

/// An item whose failure is not a failure of its container.
struct Attempt<T>(Option<T>);

impl<'de, T: Lenient> Deserialize<'de> for Attempt<T> {
    fn deserialize<D: Deserializer<'de>>(json: D) -> Result<Self, D::Error> {
        Ok(Self(T::try_read(json)))
    }
}

struct ObjectVisitor<T>(PhantomData<T>);

impl<'de, T: Lenient> Visitor<'de> for ObjectVisitor<T> {
    type Value = T;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<T, A::Error> {
        T::deserialize(MapAccessDeserializer::new(fields))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    lenient_types! {
        struct Step {
            exit_code: Option<i64>,
            name: String,
            status: Option<Status>,
            title: String,
        }

        enum Status {
            InProgress,
            #[default]
            Other,
        }
    }

    #[test]
    fn a_bad_field_is_like_a_missing_one() {
        let expected = Step {
            title: "kept".into(),
            ..Step::default()
        };
        assert_eq!(read::<Step>(&json!({"title": "kept"})), expected);

        for bad in [
            json!(null),
            json!(1.5),
            json!(true),
            json!(["a"]),
            json!({"other": null}),
        ] {
            let step =
                json!({"exitCode": bad, "name": bad, "new": bad, "status": bad, "title": "kept"});

            assert_eq!(read::<Step>(&step), expected);
            assert_eq!(read_owned::<Step>(step), expected);
        }
    }

    #[test]
    fn a_bad_item_keeps_its_position() {
        let steps: Vec<Step> = read(&json!([null, [7], {"exitCode": 0}]));
        let codes = Vec::from_iter(steps.iter().map(|step| step.exit_code));
        assert_eq!(codes, [None, None, Some(0)]);

        let variables: BTreeMap<String, String> = read(&json!({"A": 1, "B": "b"}));
        assert_eq!(json!(variables), json!({"A": "", "B": "b"}));
    }

    #[test]
    fn an_unknown_variant_differs_from_a_missing_one() {
        let all: Vec<Option<Status>> = read(&json!(["in_progress", "new", null, 0]));
        assert_eq!(
            all,
            [Some(Status::InProgress), Some(Status::Other), None, None]
        );
    }

    #[test]
    fn a_preserved_value_keeps_its_unknown_and_bad_fields() {
        let json = json!({"name": 1, "new": [null], "title": "a"});
        let step: Preserved<Step> = read(&json);

        assert_eq!(step.known.title, "a");
        assert_eq!(step.json, json);
    }
}
