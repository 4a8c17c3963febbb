//! Calls of `storage`, `services`, `http` and `highlighting`.

use apex_sdk::highlighting::{self, CodeBlock};
use apex_sdk::http::{self, HttpRequest};
use apex_sdk::overlays::{self, Item, Location, Picker, Popup};
use apex_sdk::{Call, Result, files, services, storage};

use crate::{Reply, expand, number};

pub fn call(call: &Call, words: &[&str]) -> Result<Reply> {
    let project = |root| Some(root).filter(|root| *root != "-");
    match *words {
        ["load", root, key] => {
            let value = storage::load(project(root), &expand(key))?;
            let text = value.map_or("none".into(), |it| String::from_utf8(it).unwrap());
            return Ok(Reply::Text(text));
        }
        ["keys", root, prefix] => {
            return Ok(Reply::Text(storage::keys(project(root), prefix)?.join(" ")));
        }
        ["store", root, key, value] => {
            storage::store(project(root), &expand(key), Some(expand(value).as_bytes()))?;
            assert_ne!(value, "trap");
        }
        ["remove", root, key] => storage::store(project(root), key, None)?,
        ["provide", name] => services::provide(&expand(name))?,
        ["call", service, buffer, request, ms] => {
            let buffer = match buffer {
                "." => Some(call.body()?.id),
                id => id.parse().ok(),
            };
            let id = services::call(service, buffer, &expand(request), number(ms))?;
            return Ok(Reply::Request(id));
        }
        ["fetch", method, url, body, ms] => {
            return Ok(Reply::Request(http::fetch(&HttpRequest {
                method: method.into(),
                url: url.into(),
                headers: vec![("X-Test".into(), "yes".into())],
                body: expand(body).into(),
                deadline_ms: number(ms),
            })?));
        }
        ["cancel", id] => files::cancel(id.parse().unwrap()),
        ["id", ref rest @ ..] => {
            if let Reply::Request(id) = self::call(call, rest)? {
                return Ok(Reply::Text(id.to_string()));
            }
        }
        ["highlight"] => highlighting::provide_highlighting()?,
        ["popup", text, start, count] => popup(call, text, number(start), number(count))?,
        ["document", request] => highlighting::mark_documentation(number(request).into(), 0, &[])?,
        ["preview", ref paths @ ..] => preview(call, paths)?,
        _ => panic!("unknown call"),
    }
    Ok(Reply::Text("ok".into()))
}

/// Shows a popup, and marks the text from `start` on as code, `count` times.
fn popup(call: &Call, text: &str, start: u32, count: u32) -> Result {
    let id = overlays::show_popup(&Popup {
        window: call.window,
        version: call.body()?.version,
        at: call.body_selection,
        text: text.into(),
        emphasis: (0..0).into(),
        sticky: false,
    })?;
    let block = CodeBlock {
        at: (start as usize..text.len()).into(),
        language: "rust".into(),
    };
    highlighting::mark_popup(id, &vec![block; count as usize])
}

fn preview(call: &Call, paths: &[&str]) -> Result {
    let options = Picker {
        title: "Previews".into(),
        query: String::new(),
        directory: call.body()?.directory,
        live: false,
        alternate: String::new(),
    };
    let item = |path: &&str| Item {
        label: (*path).into(),
        detail: String::new(),
        location: Some(Location {
            path: String::new(),
            line: 0,
            column: 0,
        }),
    };
    let items: Vec<_> = paths.iter().map(item).collect();
    overlays::add_items(overlays::pick(call.call, &options)?, 0, &items, true)
}
