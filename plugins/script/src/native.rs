//! The functions behind encodings, URLs and `Intl`, which JavaScript would do too slowly or not by
//! the standards. `sdk/text.js` has their types.

use std::cell::RefCell;

use encoding_rs::{Decoder, DecoderResult, Encoding};
use rquickjs::{Ctx, Function, Object, Value};
use unicode_segmentation::UnicodeSegmentation as _;
use url::{Url, form_urlencoded, quirks};

use crate::convert::{Convert as _, Converted, Fault};
use crate::imports::{Call, Import};

const PIECE_LEN: usize = 4096;

pub const FUNCTIONS: &[(&str, Import)] = &[
    ("encode", |call| {
        call.return_value(call.argument::<String>(0, "text")?.into_bytes())
    }),
    ("decode", |call| {
        let bytes: Vec<u8> = call.argument(0, "bytes")?;
        call.return_value(String::from_utf8_lossy(&bytes).into_owned())
    }),
    ("decoder", decoder),
    ("segmentLengths", segment_lengths),
    ("parseUrl", parse_url),
    ("changeUrl", change_url),
    ("parseQuery", |call| {
        let query: String = call.argument(0, "query")?;
        call.return_value(Vec::from_iter(
            form_urlencoded::parse(query.as_bytes()).into_owned(),
        ))
    }),
    ("formatQuery", |call| {
        let pairs: Vec<(String, String)> = call.argument(0, "pairs")?;
        let mut query = form_urlencoded::Serializer::new(String::new());
        call.return_value(query.extend_pairs(pairs).finish())
    }),
];

fn decoder<'js>(call: &Call<'js>) -> Converted<Value<'js>> {
    let label: String = call.argument(0, "label")?;
    let is_fatal: bool = call.argument(1, "fatal")?;
    let keeps_bom: bool = call.argument(2, "ignoreBOM")?;
    let Some(encoding) = Encoding::for_label_no_replacement(label.as_bytes()) else {
        return call.return_value(());
    };
    let start = move || match keeps_bom {
        true => encoding.new_decoder_without_bom_handling(),
        false => encoding.new_decoder_with_bom_removal(),
    };
    let state = RefCell::new(start());
    let next = move |ctx: Ctx<'js>, bytes: Value<'js>, is_last: bool| {
        let bytes = Vec::<u8>::from_js(bytes).map_err(|fault| fault.throw(&ctx))?;
        let text = decode(&mut state.borrow_mut(), &bytes, is_fatal, is_last);
        if is_last || text.is_none() {
            state.replace(start());
        }
        text.to_js(&ctx)
    };
    let object = Object::new(call.ctx.clone())?;
    object.set("name", encoding.name().to_ascii_lowercase())?;
    object.set("decode", Function::new(call.ctx.clone(), next)?)?;
    Ok(object.into_value())
}

fn decode(decoder: &mut Decoder, bytes: &[u8], is_fatal: bool, is_last: bool) -> Option<String> {
    let mut text = String::new();
    let mut rest = bytes;
    let mut piece = String::with_capacity(PIECE_LEN);
    loop {
        piece.clear();
        let (result, len) = decoder.decode_to_string_without_replacement(rest, &mut piece, is_last);
        text += &piece;
        rest = &rest[len..];
        match result {
            DecoderResult::InputEmpty => return Some(text),
            DecoderResult::OutputFull => {}
            DecoderResult::Malformed(..) if is_fatal => return None,
            DecoderResult::Malformed(..) => text.push(char::REPLACEMENT_CHARACTER),
        }
    }
}

/// Returns the length of each segment in UTF-16 units.
fn segment_lengths<'js>(call: &Call<'js>) -> Converted<Value<'js>> {
    let text: String = call.argument(0, "text")?;
    let segments = match call.argument::<String>(1, "granularity")?.as_str() {
        "grapheme" => Vec::from_iter(text.graphemes(true)),
        "word" => Vec::from_iter(text.split_word_bounds()),
        "sentence" => Vec::from_iter(text.split_sentence_bounds()),
        _ => return Err(Fault::expected("grapheme, word or sentence").within("granularity")),
    };
    let lengths = segments.iter().map(|it| it.encode_utf16().count() as u32);
    call.return_value(Vec::from_iter(lengths))
}

fn parse_url<'js>(call: &Call<'js>) -> Converted<Value<'js>> {
    let text: String = call.argument(0, "url")?;
    let parsed = match call.argument::<Option<String>>(1, "base")? {
        Some(base) => Url::parse(&base).and_then(|base| base.join(&text)),
        None => Url::parse(&text),
    };
    parsed.map_or_else(|_| call.return_value(()), |url| parts(call, &url))
}

/// An invalid value changes nothing, as the standard demands.
fn change_url<'js>(call: &Call<'js>) -> Converted<Value<'js>> {
    let url = Url::parse(&call.argument::<String>(0, "url")?);
    let url = &mut url.map_err(|_| Fault::expected("a URL"))?;
    let value = &call.argument::<String>(2, "value")?;
    match call.argument::<String>(1, "part")?.as_str() {
        "protocol" => _ = quirks::set_protocol(url, value),
        "username" => _ = quirks::set_username(url, value),
        "password" => _ = quirks::set_password(url, value),
        "host" => _ = quirks::set_host(url, value),
        "hostname" => _ = quirks::set_hostname(url, value),
        "port" => _ = quirks::set_port(url, value),
        "pathname" => quirks::set_pathname(url, value),
        "search" => quirks::set_search(url, value),
        "hash" => quirks::set_hash(url, value),
        _ => return Err(Fault::expected("a part that can be changed")),
    }
    parts(call, url)
}

fn parts<'js>(call: &Call<'js>, url: &Url) -> Converted<Value<'js>> {
    let object = Object::new(call.ctx.clone())?;
    for (name, value) in [
        ("href", quirks::href(url)),
        ("origin", quirks::origin(url).as_str()),
        ("protocol", quirks::protocol(url)),
        ("username", quirks::username(url)),
        ("password", quirks::password(url)),
        ("host", quirks::host(url)),
        ("hostname", quirks::hostname(url)),
        ("port", quirks::port(url)),
        ("pathname", quirks::pathname(url)),
        ("search", quirks::search(url)),
        ("hash", quirks::hash(url)),
    ] {
        object.set(name, value)?;
    }
    Ok(object.into_value())
}
