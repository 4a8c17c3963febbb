//! Reads the rows of a damaged database straight from its pages, as described in "The SQLite
//! Database File Format". SQLite itself reaches no page below a damaged one.

use std::fs::File;
use std::os::unix::fs::FileExt as _;

use rusqlite::types::Value;

/// SQLite's default. The header that states it may be the damaged part.
const PAGE_LEN: usize = 4096;
const INDEX_INTERIOR: u8 = 0x02;
const INDEX_LEAF: u8 = 0x0a;
const TABLE_LEAF: u8 = 0x0d;
const ROW_LEN_MAX: usize = 256 << 20;

/// A row of a table with its id, or an entry of an index.
pub(super) type Row = (Option<i64>, Vec<Value>);

/// Returns the readable rows. The first page has only the schema.
pub(super) fn rows(file: &File) -> impl Iterator<Item = Row> {
    let count = file.metadata().map_or(0, |it| it.len()) / PAGE_LEN as u64;
    let pages = (2..=count).filter_map(|number| page(file, number));
    pages.flat_map(move |page| {
        let start = if page[0] == INDEX_INTERIOR { 12 } else { 8 };
        let has_cells = matches!(page[0], INDEX_INTERIOR | INDEX_LEAF | TABLE_LEAF);
        let count = if has_cells { number(&page[3..5]) } else { 0 };
        (0..count).filter_map(move |index| {
            let pointer = page.get(start + 2 * index..)?.get(..2)?;
            cell(file, page[0], page.get(number(pointer)..)?)
        })
    })
}

fn page(file: &File, number: u64) -> Option<Vec<u8>> {
    let mut bytes = vec![0; PAGE_LEN];
    let offset = number.checked_sub(1)? * PAGE_LEN as u64;
    file.read_exact_at(&mut bytes, offset).ok().map(|()| bytes)
}

fn cell(file: &File, kind: u8, mut bytes: &[u8]) -> Option<Row> {
    if kind == INDEX_INTERIOR {
        bytes.split_off(..4)?;
    }
    let len = length(&mut bytes).filter(|it| *it <= ROW_LEN_MAX)?;
    let (id, local_max) = match kind {
        TABLE_LEAF => (Some(varint(&mut bytes)?.cast_signed()), PAGE_LEN - 35),
        _ => (None, (PAGE_LEN - 12) * 64 / 255 - 23),
    };
    if len <= local_max {
        return Some((id, record(bytes.get(..len)?)?));
    }
    let local_min = (PAGE_LEN - 12) * 32 / 255 - 23;
    let local = Some(local_min + (len - local_min) % (PAGE_LEN - 4)).filter(|it| *it <= local_max);
    let mut payload = bytes.split_off(..local.unwrap_or(local_min))?.to_vec();
    let mut next = number(bytes.get(..4)?);
    while payload.len() < len {
        let overflow = page(file, next as u64)?;
        next = number(&overflow[..4]);
        payload.extend(&overflow[4..]);
    }
    Some((id, record(&payload[..len])?))
}

fn record(bytes: &[u8]) -> Option<Vec<Value>> {
    let mut rest = bytes;
    let header_len = length(&mut rest)?;
    let mut header = bytes.get(bytes.len() - rest.len()..header_len)?;
    let mut body = &bytes[header_len..];
    let mut values = Vec::new();
    while !header.is_empty() {
        values.push(match length(&mut header)? {
            0 => Value::Null,
            kind @ 1..=6 => {
                let bytes = body.split_off(..[1, 2, 3, 4, 6, 8][kind - 1])?;
                let sign = i64::from(bytes[0].cast_signed() >> 7);
                Value::Integer(bytes.iter().fold(sign, |all, it| all << 8 | i64::from(*it)))
            }
            kind @ (8 | 9) => Value::Integer((kind == 9).into()),
            kind @ 12.. => match body.split_off(..(kind - 12) / 2)?.to_vec() {
                bytes if kind % 2 == 0 => Value::Blob(bytes),
                bytes => Value::Text(String::from_utf8(bytes).ok()?),
            },
            _ => return None,
        });
    }
    body.is_empty().then_some(values)
}

fn number(bytes: &[u8]) -> usize {
    bytes.iter().fold(0, |all, it| all << 8 | usize::from(*it))
}

fn length(bytes: &mut &[u8]) -> Option<usize> {
    varint(bytes)?.try_into().ok()
}

fn varint(bytes: &mut &[u8]) -> Option<u64> {
    let mut value = 0;
    for _ in 0..8 {
        let byte = *bytes.split_off_first()?;
        value = value << 7 | u64::from(byte & 0x7f);
        if byte < 0x80 {
            return Some(value);
        }
    }
    Some(value << 8 | u64::from(*bytes.split_off_first()?))
}
