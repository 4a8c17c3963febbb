//! Pairs each request with the type of its answer.
//!
//! On the wire, a request is a variant of an enum and nothing says which answer belongs to it. So
//! each enum of requests is followed by a table, in which a row names one answer's type:
//!
//! ```text
//! list: List { path: String } -> Vec<FileVersion>;
//! ```
//!
//! Both ends get an [`AnswerCodec`] from that row, and cannot make one themselves:
//!
//! - A client calls `VersionRequest::list(path)`, which returns the request with its codec.
//! - The daemon matches on `request.into_typed()`, which is `List(path, codec)`.
//! - A handler that has taken its request apart names the row: `TypedFileRequest::preview()`.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::marker::PhantomData;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::answer::{Answer, Entries, ErrorMessage, Hashes, SessionSummary};
use super::payload;
use crate::bytes::Bytes;
use crate::ids::{BufferId, ProcessId};

/// A request of the enum `R` whose answer is a `T`.
#[derive(Debug)]
pub struct Typed<R, T> {
    pub request: R,
    pub codec: AnswerCodec<T>,
}

impl<R, T> Typed<R, T> {
    pub(crate) const fn new(request: R) -> Self {
        Self {
            request,
            codec: AnswerCodec::new(),
        }
    }

    /// Puts the request into an outer one, as in `.map(|it| FileRequest::Agent(root, it))`.
    pub fn map<Outer>(self, wrap: impl FnOnce(R) -> Outer) -> Typed<Outer, T> {
        Typed::new(wrap(self.request))
    }
}

/// Encodes and decodes the answers to one request. It takes no memory.
#[derive(Debug)]
pub struct AnswerCodec<T>(PhantomData<fn(T) -> T>);

impl<T> AnswerCodec<T> {
    pub(crate) const fn new() -> Self {
        Self(PhantomData)
    }

    /// Returns another request, after proving that its answer can serve as this one's.
    pub fn delegate<R>(self, other: Typed<R, T>) -> R {
        other.request
    }
}

impl<T: Payload> AnswerCodec<T> {
    /// Fails if the value is too large.
    pub fn encode(self, value: &T) -> Result<Answer, ErrorMessage> {
        value.to_answer(self)
    }

    /// Fails if the answer holds something else.
    pub fn decode(self, answer: &Answer) -> Result<T, ErrorMessage> {
        T::from_answer(answer, self)
    }
}

// A derive would require the same of `T`.
impl<T> Copy for AnswerCodec<T> {}

impl<T> Clone for AnswerCodec<T> {
    fn clone(&self) -> Self {
        *self
    }
}

/// A type that an answer can have. Most keep the default encoding.
///
/// The methods take a codec so that they cannot be used to get around the tables.
pub trait Payload: Serialize + DeserializeOwned + 'static {
    fn to_answer(&self, _: AnswerCodec<Self>) -> Result<Answer, ErrorMessage> {
        payload::encode(self)
    }

    fn from_answer(answer: &Answer, _: AnswerCodec<Self>) -> Result<Self, ErrorMessage> {
        payload::decode(answer)
    }
}

/// [`Answer::Done`]. A client takes any success for it.
impl Payload for () {
    fn to_answer(&self, _: AnswerCodec<Self>) -> Result<Answer, ErrorMessage> {
        Ok(Answer::Done)
    }

    fn from_answer(_: &Answer, _: AnswerCodec<Self>) -> Result<Self, ErrorMessage> {
        Ok(())
    }
}

impl Payload for u64 {}
impl Payload for usize {}
impl Payload for String {}
impl<T> Payload for Vec<T> where Self: Serialize + DeserializeOwned + 'static {}
impl<K, V> Payload for BTreeMap<K, V> where Self: Serialize + DeserializeOwned + 'static {}
impl<A, B> Payload for (A, B) where Self: Serialize + DeserializeOwned + 'static {}
impl<A, B, C> Payload for (A, B, C) where Self: Serialize + DeserializeOwned + 'static {}

/// [`Answer::Done`] and no other success, for an answer that grants something.
#[derive(Debug, Serialize, Deserialize)]
pub struct Confirmed;

impl Payload for Confirmed {
    fn to_answer(&self, _: AnswerCodec<Self>) -> Result<Answer, ErrorMessage> {
        Ok(Answer::Done)
    }

    fn from_answer(answer: &Answer, _: AnswerCodec<Self>) -> Result<Self, ErrorMessage> {
        match answer {
            Answer::Done => Ok(Self),
            _ => Err(payload::unexpected()),
        }
    }
}

/// [`Answer::Lines`].
#[derive(Debug, Serialize, Deserialize)]
pub struct Lines(pub Vec<String>);

impl Payload for Lines {
    fn to_answer(&self, _: AnswerCodec<Self>) -> Result<Answer, ErrorMessage> {
        Ok(Answer::Lines(self.0.clone()))
    }

    fn from_answer(answer: &Answer, _: AnswerCodec<Self>) -> Result<Self, ErrorMessage> {
        match answer {
            Answer::Lines(lines) => Ok(Self(lines.clone())),
            _ => Err(payload::unexpected()),
        }
    }
}

/// [`Answer::Opened`]. For a terminal, the buffer is its text.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Opened {
    pub buffer: BufferId,
    pub is_new: bool,
}

impl Payload for Opened {
    fn to_answer(&self, _: AnswerCodec<Self>) -> Result<Answer, ErrorMessage> {
        let Self { buffer, is_new } = *self;
        Ok(Answer::Opened { buffer, is_new })
    }

    fn from_answer(answer: &Answer, _: AnswerCodec<Self>) -> Result<Self, ErrorMessage> {
        match *answer {
            Answer::Opened { buffer, is_new } => Ok(Self { buffer, is_new }),
            _ => Err(payload::unexpected()),
        }
    }
}

/// [`Answer::Started`].
#[derive(Debug, Serialize, Deserialize)]
pub struct Started(pub ProcessId);

impl Payload for Started {
    fn to_answer(&self, _: AnswerCodec<Self>) -> Result<Answer, ErrorMessage> {
        Ok(Answer::Started(self.0))
    }

    fn from_answer(answer: &Answer, _: AnswerCodec<Self>) -> Result<Self, ErrorMessage> {
        match *answer {
            Answer::Started(process) => Ok(Self(process)),
            _ => Err(payload::unexpected()),
        }
    }
}

/// Implements [`Payload`] for types that have a variant of [`Answer`] to themselves. They may be
/// as large as a frame.
macro_rules! own_variant {
    ($($variant:ident($answer:ty),)*) => {$(
        impl Payload for $answer {
            fn to_answer(&self, _: AnswerCodec<Self>) -> Result<Answer, ErrorMessage> {
                Ok(Answer::$variant(self.clone()))
            }

            fn from_answer(answer: &Answer, _: AnswerCodec<Self>) -> Result<Self, ErrorMessage> {
                match answer {
                    Answer::$variant(value) => Ok(value.clone()),
                    _ => Err(payload::unexpected()),
                }
            }
        }
    )*};
}

own_variant! {
    Session(SessionSummary),
    Hashes(Hashes),
    Entries(Entries),
}

/// Is shown the types of a table: that of its requests, and that of each answer.
#[cfg(test)]
pub(crate) trait AnswerWalker {
    fn walk_type<T: DeserializeOwned>(&mut self, name: &str);
}

/// An [`Answer::Piece`] whose bytes are passed on as they are.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Piece {
    pub bytes: Bytes,
    pub is_last: bool,
}

/// `None` is [`Answer::Done`].
impl Payload for Option<Piece> {
    fn to_answer(&self, _: AnswerCodec<Self>) -> Result<Answer, ErrorMessage> {
        Ok(match self.clone() {
            Some(Piece { bytes, is_last }) => Answer::Piece { bytes, is_last },
            None => Answer::Done,
        })
    }

    fn from_answer(answer: &Answer, _: AnswerCodec<Self>) -> Result<Self, ErrorMessage> {
        match answer {
            Answer::Piece { bytes, is_last } => Ok(Some(Piece {
                bytes: bytes.clone(),
                is_last: *is_last,
            })),
            Answer::Done => Ok(None),
            _ => Err(payload::unexpected()),
        }
    }
}

/// The answer's type for a request that gets none, or only an error.
#[derive(Debug, Deserialize)]
pub enum NoReply {}

/// The answer's type for a request that wraps another, whose own table decides.
#[derive(Debug, Deserialize)]
pub enum Nested {}

/// The answer's type for a request that gets several kinds of [`Answer`] in turn, which its variant
/// lists.
#[derive(Debug, Deserialize)]
pub enum Streamed {}

/// Turns a table into a constructor for each request, and an enum for the daemon to match on.
///
/// A variant without a row does not compile.
macro_rules! answer_types {
    (
        $requests:ident => $typed:ident;
        $(
            $constructor:ident: $variant:ident
            $(( $($item:ident: $item_type:ty),* ))?
            $({ $($field:ident: $field_type:ty),* })?
            -> $answer:ty;
        )*
    ) => {
        /// A request's fields in order, and then the codec for its answer.
        #[derive(Debug)]
        pub enum $typed {
            $($variant(
                $($($item_type,)*)?
                $($($field_type,)*)?
                $crate::protocol::typed::AnswerCodec<$answer>,
            ),)*
        }

        impl $typed {
            $(
                /// Returns the row's codec, where the request is no longer at hand.
                #[inline]
                pub const fn $constructor(
                ) -> $crate::protocol::typed::AnswerCodec<$answer> {
                    $crate::protocol::typed::AnswerCodec::new()
                }
            )*
        }

        impl $requests {
            $(
                /// Returns the request with the codec for its answer.
                #[inline]
                pub const fn $constructor(
                    $($($item: $item_type),*)?
                    $($($field: $field_type),*)?
                ) -> $crate::protocol::typed::Typed<Self, $answer> {
                    let request = Self::$variant $(( $($item),* ))? $({ $($field),* })?;
                    $crate::protocol::typed::Typed::new(request)
                }
            )*

            #[cfg(test)]
            pub(crate) fn walk_answers(walker: &mut impl $crate::protocol::typed::AnswerWalker) {
                walker.walk_type::<Self>(stringify!($requests));
                $(walker.walk_type::<$answer>(stringify!($requests $variant));)*
            }

            /// Adds the codec with which the daemon answers.
            #[inline]
            pub fn into_typed(self) -> $typed {
                match self {
                    $(Self::$variant $(( $($item),* ))? $({ $($field),* })? => $typed::$variant(
                        $($($item,)*)?
                        $($($field,)*)?
                        $crate::protocol::typed::AnswerCodec::new(),
                    ),)*
                }
            }
        }
    };
}

pub(super) use answer_types;
