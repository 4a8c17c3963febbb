//! A type for each kind of row in the store. Ids start at 1.

use std::fmt;

use serde::{Deserialize, Serialize};

macro_rules! id {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        #[serde(transparent)]
        pub struct $name(u64);

        impl $name {
            /// Wraps a number from the store or from a request.
            pub(crate) const fn new(raw: u64) -> Self {
                Self(raw)
            }

            pub(crate) const fn raw(self) -> u64 {
                self.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }
    };
}

id! {
    /// A file, across its renames.
    FileId
}
id! {
    /// The contents of a file at one time. A later version of any file has a higher id.
    VersionId
}
id! {
    /// The entries of one directory, which snapshots share.
    TreeId
}
id! {
    /// A project at one time.
    SnapshotId
}
id! {
    /// A row of the timeline. An operation that began later has a higher id.
    OperationId
}

/// The stored form of an optional id, for `#[serde(with)]`: 0 stands for none.
pub(crate) mod zero_as_none {
    use serde::de::IntoDeserializer as _;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    #[expect(clippy::ref_option, reason = "serde passes a reference to the field")]
    pub(crate) fn serialize<T: Serialize, S: Serializer>(
        id: &Option<T>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        match id {
            Some(id) => id.serialize(serializer),
            None => serializer.serialize_u64(0),
        }
    }

    pub(crate) fn deserialize<'de, T: Deserialize<'de>, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Option<T>, D::Error> {
        match u64::deserialize(deserializer)? {
            0 => Ok(None),
            raw => T::deserialize(raw.into_deserializer()).map(Some),
        }
    }
}
