//! `wasi:keyvalue`, over the tool's storage. It is the draft that wasmtime implements.

use apex_wasi::data::Data;
use wasmtime::component::{ComponentType, Linker, Lower, Resource, ResourceType};
use wasmtime_wasi::WasiView as _;

use crate::runtime::bindings::wit::storage::Host as _;
use crate::runtime::bindings::{self, Code, Result, check_limit};
use crate::runtime::guest::Guest;

const NAME_LEN_MAX: usize = 255;
/// A key can be repeated, so the quota of the storage does not bound an answer.
const ANSWER_LEN_MAX: usize = 16 << 20;

type Pair = (String, Vec<u8>);

#[derive(ComponentType, Lower)]
#[component(variant)]
enum Error {
    #[component(name = "no-such-store")]
    NoSuchStore,
    #[component(name = "access-denied")]
    #[expect(dead_code, reason = "storage needs no permission")]
    AccessDenied,
    #[component(name = "other")]
    Other(String),
}

impl From<bindings::Error> for Error {
    fn from(error: bindings::Error) -> Self {
        Self::Other(error.message)
    }
}

#[derive(ComponentType, Lower)]
#[component(record)]
struct KeyResponse {
    keys: Vec<String>,
    cursor: Option<u64>,
}

struct Bucket {
    /// The project under which its values are stored.
    project: Option<String>,
}

impl Bucket {
    fn named(name: &str) -> Option<Self> {
        let is_word = |c: char| c.is_alphanumeric() || "-_:".contains(c);
        let project = if name.is_empty() || name == "default" {
            None
        } else if name.len() <= NAME_LEN_MAX && name.chars().all(is_word) {
            // No real project can have this root.
            Some(format!("/dev/null/{name}"))
        } else {
            return None;
        };
        Some(Self { project })
    }
}

/// A bucket during one call.
struct Values<'a> {
    guest: &'a mut Guest,
    project: Option<String>,
}

impl<'a> Values<'a> {
    fn of(data: &'a mut Data, bucket: &Resource<Bucket>) -> wasmtime::Result<Self> {
        let project = data.ctx().table.get(bucket)?.project.clone();
        let guest = data.own_mut();
        Ok(Self { guest, project })
    }

    fn get(&mut self, key: String) -> Result<Option<Vec<u8>>> {
        self.guest.load(self.project.clone(), key)
    }

    fn set(&mut self, key: String, value: Vec<u8>) -> Result {
        self.guest.store(self.project.clone(), key, Some(value))
    }

    fn delete(&mut self, key: String) -> Result {
        self.guest.store(self.project.clone(), key, None)
    }

    fn exists(&mut self, key: String) -> Result<bool> {
        Ok(self.get(key)?.is_some())
    }

    fn list_keys(&mut self, cursor: Option<u64>) -> Result<KeyResponse> {
        let skipped = usize::try_from(cursor.unwrap_or(0)).unwrap_or(usize::MAX);
        let all = self.guest.keys(self.project.clone(), String::new())?;
        Ok(KeyResponse {
            keys: all.into_iter().skip(skipped).collect(),
            cursor: None,
        })
    }

    /// As in wasmtime, a counter is stored as decimal text.
    fn increment(&mut self, key: String, delta: u64) -> Result<u64> {
        let stored = self.get(key.clone())?.unwrap_or_else(|| b"0".into());
        let count = String::from_utf8_lossy(&stored).parse::<u64>().ok();
        let Some(sum) = count.and_then(|count| count.checked_add(delta)) else {
            return Err(Code::OutOfRange.error("the value is not a counter, or would overflow"));
        };

        self.set(key, sum.to_string().into())?;
        Ok(sum)
    }

    fn get_many(&mut self, keys: Vec<String>) -> Result<Vec<Option<Pair>>> {
        let mut pairs = Vec::new();
        let mut len = 0;
        for key in keys {
            let value = self.get(key.clone())?;
            len += value.as_ref().map_or(0, Vec::len);
            check_limit(len, ANSWER_LEN_MAX, "bytes in one answer")?;
            pairs.push(value.map(|value| (key, value)));
        }
        Ok(pairs)
    }

    fn set_many(&mut self, pairs: Vec<Pair>) -> Result {
        pairs
            .into_iter()
            .try_for_each(|(key, value)| self.set(key, value))
    }

    fn delete_many(&mut self, keys: Vec<String>) -> Result {
        keys.into_iter().try_for_each(|key| self.delete(key))
    }
}

/// Defines a function whose first argument is a bucket, as a method of [`Values`].
macro_rules! define {
    ($interface:ident, $name:literal, $method:ident($($argument:ident),*)) => {
        $interface.func_wrap($name, |mut store, (bucket, $($argument),*)| {
            let mut values = Values::of(store.data_mut(), &bucket)?;
            Ok((values.$method($($argument),*).map_err(Error::from),))
        })
    };
}

pub(super) fn add_to_linker(linker: &mut Linker<Data>) -> wasmtime::Result<()> {
    let mut buckets = linker.instance("wasi:keyvalue/store@0.2.0-draft")?;
    buckets.resource("bucket", ResourceType::host::<Bucket>(), |mut store, id| {
        store
            .data_mut()
            .ctx()
            .table
            .delete(Resource::<Bucket>::new_own(id))?;
        Ok(())
    })?;
    buckets.func_wrap("open", |mut store, (name,): (String,)| {
        let opened = Bucket::named(&name).map(|bucket| store.data_mut().ctx().table.push(bucket));
        Ok((opened.transpose()?.ok_or(Error::NoSuchStore),))
    })?;
    define!(buckets, "[method]bucket.get", get(key))?;
    define!(buckets, "[method]bucket.set", set(key, value))?;
    define!(buckets, "[method]bucket.delete", delete(key))?;
    define!(buckets, "[method]bucket.exists", exists(key))?;
    define!(buckets, "[method]bucket.list-keys", list_keys(cursor))?;

    let mut atomics = linker.instance("wasi:keyvalue/atomics@0.2.0-draft")?;
    define!(atomics, "increment", increment(key, delta))?;

    let mut batch = linker.instance("wasi:keyvalue/batch@0.2.0-draft")?;
    define!(batch, "get-many", get_many(keys))?;
    define!(batch, "set-many", set_many(pairs))?;
    define!(batch, "delete-many", delete_many(keys))
}
