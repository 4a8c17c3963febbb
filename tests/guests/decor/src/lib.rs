//! Labels the top of every viewport. When a file is saved, acts on the file's first word.

#![cfg(target_family = "wasm")]

use apex::tool::decorations::{self, Decoration};
use apex::tool::types::{Entry, Error, Event, Saved, Span};
use apex::tool::{session, viewports};
use exports::apex::tool::{follower, lifecycle, viewport_events};

wit_bindgen::generate!({
    path: "../../../wit",
    inline: "
        package apex:tests;
        world decor {
            import apex:tool/session@1.6.0;
            import apex:tool/decorations@1.6.0;
            import apex:tool/viewports@1.6.0;
            export apex:tool/lifecycle@1.6.0;
            export apex:tool/follower@1.6.0;
            export apex:tool/viewport-events@1.6.0;
        }
    ",
    world: "apex:tests/decor",
    generate_all,
});
export!(Decor);

struct Decor;

impl lifecycle::Guest for Decor {
    fn start(_: Vec<(String, String)>) -> Result<lifecycle::Interest, Error> {
        viewports::visible();
        Ok(lifecycle::Interest {
            follow: vec!["buffer:*.txt".into()],
            history: false,
        })
    }

    fn stop() {}
}

impl follower::Guest for Decor {
    fn apply(batch: Vec<Entry>) -> Result<(), Error> {
        for entry in batch {
            match entry.event {
                Event::Saved(saved) if saved.cause == 0 => act(&saved)?,
                Event::Reset(_) | Event::Saved(_) => label_viewports()?,
                _ => {}
            }
        }
        Ok(())
    }
}

impl viewport_events::Guest for Decor {
    fn viewports_changed() {
        label_viewports().expect("the labels are valid");
    }
}

fn item(q0: u64, q1: u64, kind: u32, text: &str) -> Decoration {
    Decoration {
        at: Span { q0, q1 },
        kind,
        style: 0,
        text: text.into(),
    }
}

fn label_viewports() -> Result<(), Error> {
    let all = viewports::visible();
    for viewport in &all {
        let (buffer, q) = (viewport.buffer, viewport.at.q0);
        let label = item(q, q, 2, &format!("top {q} of {} views", all.len()));
        decorations::set(
            buffer,
            session::buffer(buffer)?.version,
            "top",
            None,
            &["ui.virtual".into()],
            &[label],
        )?;
    }
    Ok(())
}

fn act(saved: &Saved) -> Result<(), Error> {
    let set = |within, items: &[Decoration]| {
        decorations::set(
            saved.buffer,
            saved.version,
            "main",
            within,
            &["keyword.unknown".into()],
            items,
        )
    };
    match session::read(saved.buffer, Span { q0: 0, q1: 4 })?.as_str() {
        "trap" => std::process::abort(),
        "evil" => set(None, &[item(0, u64::MAX, 6, &probe(saved))]),
        _ => {
            set(
                None,
                &[
                    item(5, 8, 0, ""),
                    item(5, 8, 1, "+"),
                    item(9, 12, 5, "replaced"),
                ],
            )?;
            set(
                Some(Span {
                    q0: 9,
                    q1: u64::MAX,
                }),
                &[item(9, 12, 6, "bad\x1b[2J\nsecond line")],
            )
        }
    }
}

/// Makes calls that must fail, and returns their error codes.
fn probe(saved: &Saved) -> String {
    let (buffer, base, styles) = (saved.buffer, saved.version, [String::new()]);
    let set = |layer: &str, items: &[Decoration]| {
        decorations::set(buffer, base, layer, None, &styles, items)
    };
    let many: Vec<_> = (0..257).map(|n| n.to_string()).collect();
    let large = vec![item(0, 0, 0, &"x".repeat(4096)); 600];
    let forbidden = session::windows()
        .iter()
        .map(|window| window.tag)
        .max()
        .unwrap_or(0);
    let results = [
        decorations::clear(forbidden, "main"),
        decorations::set(forbidden, 0, "main", None, &[], &[]),
        decorations::clear(u64::MAX, "main"),
        set("main", &[item(2, 1, 0, "")]),
        decorations::set(buffer, base, "main", None, &[], &[item(0, 1, 0, "")]),
        decorations::set(buffer, u64::MAX, "main", None, &[], &[]),
        set("main", &[item(0, 1, u32::MAX, "")]),
        set("main", &vec![item(0, 1, 0, ""); 50_000]),
        set("main", &[item(0, 1, 2, &"x".repeat(4097))]),
        set("main", &large),
        set(&"x".repeat(65), &[]),
        decorations::set(buffer, base, "main", None, &many, &[]),
        (0..21).try_for_each(|_| set("main", &large[..400])),
        many[..9].iter().try_for_each(|name| set(name, &[])),
    ];
    results
        .map(|result| result.map_or_else(|error| error.code, |()| 0).to_string())
        .join(" ")
}
