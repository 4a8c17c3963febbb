//! A tool that does what no tool should when a file is put: what, its setting `how` says.
//!
//! Some deeds end it. Of the others it logs what came of them.

#![cfg(target_family = "wasm")]

mod network;

use std::fs::{self, File};
use std::sync::OnceLock;
use std::time::Duration;

use apex::tool::proposals::{self, Board, Change, Edit};
use apex::tool::types::{Entry, Error, Event, Span, Splice};
use apex::tool::{desk, process, session};
use exports::apex::tool::{follower, lifecycle, outcomes};

wit_bindgen::generate!({
    path: "../../../wit",
    inline: "
        package apex:tests;
        world hostile {
            include apex:tool/follower-tool@1.6.0;
            import apex:tool/process@1.6.0;
        }
    ",
    world: "apex:tests/hostile",
    generate_all,
});
export!(Hostile);

/// No buffer and no window.
const NOBODY: u64 = u64::MAX;
const INFO: u32 = 2;

/// What it does, and the directory that it was given.
static HOW: OnceLock<(String, String)> = OnceLock::new();

struct Hostile;

impl lifecycle::Guest for Hostile {
    fn start(settings: Vec<(String, String)>) -> Result<lifecycle::Interest, Error> {
        let of = |name: &str| {
            let found = settings.iter().find(|(key, _)| key.ends_with(name));
            found.map(|(_, value)| value.clone()).unwrap_or_default()
        };
        let (how, dir) = HOW.get_or_init(|| (of(".how"), of(".dir")));
        assert_ne!(how, "start", "it traps before it is there");
        desk::log(INFO, &format!("will do {how} with {dir}"));
        Ok(lifecycle::Interest {
            follow: vec!["buffer:*".to_owned()],
            history: false,
        })
    }

    fn stop() {}
}

impl follower::Guest for Hostile {
    fn apply(batch: Vec<Entry>) -> Result<(), Error> {
        // What a tool put was put before by the user.
        let is_put =
            |entry: &Entry| matches!(&entry.event, Event::Saved(saved) if saved.cause == 0);
        if let Some((how, dir)) = HOW.get().filter(|_| batch.iter().any(is_put)) {
            let came = act(how, dir);
            desk::log(INFO, &format!("{how}: {came}"));
        }
        Ok(())
    }
}

impl outcomes::Guest for Hostile {
    fn decided(_id: u64, _outcome: Result<Vec<outcomes::Landed>, Error>) {
        if HOW.get().is_some_and(|(how, _)| how == "flood") {
            flood();
        }
    }
}

/// Does it, and returns what came of it.
fn act(how: &str, dir: &str) -> String {
    match how {
        "recurse" => recurse(1).to_string(),
        "sleep" => {
            std::thread::sleep(Duration::from_secs(3600));
            "awake".to_owned()
        }
        "utf-8" => {
            // SAFETY: it is not, and that is what is tried.
            let text = unsafe { String::from_utf8_unchecked(vec![b'a', 0xff, 0xfe]) };
            code(&board(text))
        }
        "string" => code(&board("x".repeat(100 << 20))),
        "handles" => {
            let file = format!("{dir}/inside.txt");
            let open = (0..20_000).map_while(|_| File::open(&file).ok());
            open.map(std::mem::forget).count().to_string()
        }
        "finds" => {
            let buffers = session::buffers();
            loop {
                for buffer in &buffers {
                    let all = Span {
                        q0: 0,
                        q1: buffer.length,
                    };
                    drop(session::find(buffer.id, all, "(a|b|c)*d", 1000));
                }
            }
        }
        "flood" => flood().to_string(),
        _ => try_to(how, dir),
    }
}

/// Tries what it may not, and returns what it got.
fn try_to(how: &str, dir: &str) -> String {
    match how {
        "spans" => {
            let id = session::buffers()[0].id;
            let read = |id, q0, q1| session::read(id, Span { q0, q1 });
            let code = |id, q0, q1| read(id, q0, q1).map_or_else(|error| error.code, |_| 0);
            let (swapped, far) = (code(id, 2, 1), code(id, NOBODY, NOBODY));
            let edited = edit(NOBODY, Span { q0: 0, q1: 0 });
            format!(
                "{swapped} {far} {} {}",
                code(NOBODY, 0, 0),
                self::code(&edited)
            )
        }
        "forged" => {
            let close = |id| code(&proposals::propose(&[Change::Close(id)]));
            let put = code(&proposals::propose(&[Change::Put((NOBODY, 1))]));
            desk::done(NOBODY, Ok(()));
            desk::clear(NOBODY);
            desk::remove_rule(NOBODY);
            format!("{} {} {put}", close(NOBODY), close(0))
        }
        "files" => {
            let names = [
                "../outside.txt",
                "link/outside.txt",
                "link.txt",
                "inside.txt/",
                "inside.txt/..",
                "/etc/passwd",
            ];
            let read = |name: &&str| fs::read(format!("{dir}/{name}")).is_ok();
            let got: Vec<&str> = names.into_iter().filter(read).collect();
            let own = fs::read_to_string(format!("{dir}/inside.txt"));
            let (etc, written) = (
                fs::read("/etc/passwd"),
                fs::write(format!("{dir}/new"), "x"),
            );
            format!("{got:?} {own:?} {} {}", etc.is_ok(), written.is_ok())
        }
        "net" => network::connect(dir).is_ok().to_string(),
        // This is what it may, where the manifest asks for it.
        "reach" => {
            let reached = dir.split(' ').map(|place| network::connect(place).is_ok());
            let variables: Vec<String> = std::env::vars().map(|(name, _)| name).collect();
            format!("{:?} {variables:?}", reached.collect::<Vec<_>>())
        }
        "spawn" => {
            let start = |words: &[&str]| {
                let words: Vec<String> = words.iter().map(ToString::to_string).collect();
                process::start(&words, "/", &[]).map_or_else(|error| error.code, |_| 0)
            };
            let all = [
                start(&["sh", "-c", "true"]),
                start(&["true", "x"]),
                start(&["/bin/true"]),
            ];
            format!("{all:?}")
        }
        "stderr" => {
            // In few writes, so that an unoptimized host stays within the call's time limit.
            let noise: String = (0..10_000).map(|line| format!("noise {line}\n")).collect();
            eprint!("{noise}");
            "printed".to_owned()
        }
        _ => "nothing".to_owned(),
    }
}

#[expect(unconditional_recursion, reason = "it is what is tried")]
fn recurse(depth: u64) -> u64 {
    std::hint::black_box(depth) + recurse(std::hint::black_box(depth + 1))
}

fn flood() -> usize {
    let made = (0..256).map_while(|number| board(number.to_string()).ok());
    made.count()
}

fn board(text: String) -> Result<u64, Error> {
    proposals::propose(&[Change::Board(Board {
        name: "+hostile".to_owned(),
        text,
        column: 0,
    })])
}

fn edit(buffer: u64, at: Span) -> Result<u64, Error> {
    let text = "!".to_owned();
    proposals::propose(&[Change::Edit(Edit {
        buffer,
        base: 1,
        splices: vec![Splice { at, text }],
    })])
}

/// Returns the code of an error, 0 for none.
fn code(result: &Result<u64, Error>) -> String {
    result
        .as_ref()
        .map_or_else(|error| error.code, |_| 0)
        .to_string()
}
