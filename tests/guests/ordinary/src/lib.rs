//! `Try ACTION ARGUMENT` does something with ordinary code, and prints the result.

#![cfg(target_family = "wasm")]

use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _, Write as _};
use std::sync::Mutex;

use apex::tool::editor;
use apex::tool::types::{Error, Executed};
use exports::apex::tool::{commands, lifecycle};
use walkdir::WalkDir;
use wasi::config::store as config;
use wasi::keyvalue::{atomics, batch, store};
use wasi::logging::logging::{Level, log};
use wasip2::http::outgoing_handler;
use wasip2::http::types::{ErrorCode, Fields, OutgoingRequest, Scheme};

wit_bindgen::generate!({
    path: ["../../../wit", "world.wit"],
    world: "apex:tests/ordinary",
    generate_all,
});
export!(Ordinary);

static HELD: Mutex<Vec<File>> = Mutex::new(Vec::new());
static BLOCK: [u8; 102_400] = [0; _];

struct Ordinary;

impl lifecycle::Guest for Ordinary {
    fn start(_: Vec<(String, String)>) -> Result<lifecycle::Interest, Error> {
        Ok(lifecycle::Interest {
            follow: Vec::new(),
            history: false,
        })
    }

    fn stop() {}
}

impl commands::Guest for Ordinary {
    fn list_commands() -> Vec<commands::Command> {
        vec![commands::Command {
            name: "Try".into(),
            summary: "tries something".into(),
        }]
    }

    fn run(_: String, call: Executed) -> Result<bool, Error> {
        let mut words = call.text.split(' ').skip(1);
        let action = words.next().unwrap_or_default();
        let result = act(action, words.next().unwrap_or_default());
        editor::print(
            call.call,
            &result.unwrap_or_else(|error| format!("{:?}", error.kind())),
        )?;
        Ok(true)
    }
}

fn act(action: &str, argument: &str) -> io::Result<String> {
    let mut held = HELD.lock().unwrap();
    match action {
        "walk" => return walk(argument),
        "read" => return fs::read_to_string(argument),
        "size" => return Ok(fs::metadata(argument)?.len().to_string()),
        "is-link" => return Ok(fs::symlink_metadata(argument)?.is_symlink().to_string()),
        "target" => return Ok(fs::read_link(argument)?.display().to_string()),
        "resolve" => return Ok(fs::canonicalize(argument)?.display().to_string()),
        "get" => return get(argument).map_err(io::Error::other),
        "fill" => return fill(argument),
        "count" => return count(argument).map_err(io::Error::other),
        "config" => {
            return Ok(format!(
                "{:?} {:?}",
                config::get(argument),
                config::get_all()
            ));
        }
        "write" => fs::write(argument, "written")?,
        "append" => File::options()
            .append(true)
            .open(argument)?
            .write_all(b"!")?,
        "remove" => fs::remove_file(argument)?,
        "mkdir" => fs::create_dir(argument)?,
        "take" => fs::rename(argument, "/tmp/taken")?,
        "link" => fs::hard_link(argument, "/tmp/linked")?,
        "hold" => held.push(File::open(argument)?),
        "next" => held.last().unwrap().read_exact(&mut [0])?,
        "poll" => poll(argument)?,
        "log" => log(Level::Warn, "parser", argument),
        "reserve" => std::hint::black_box(&mut Vec::<u8>::new()).try_reserve(1 << 30)?,
        _ => panic!("no action {action}"),
    }
    Ok("ok".into())
}

fn walk(root: &str) -> io::Result<String> {
    let mut found = Vec::new();
    for entry in WalkDir::new(root).sort_by_file_name() {
        let entry = entry?;
        if entry.file_type().is_file() {
            let len = fs::read(entry.path())?.len();
            found.push(format!("{}:{len}", entry.file_name().display()));
        }
    }
    Ok(found.join(" "))
}

/// Returns the status with which a host answers.
fn get(host: &str) -> Result<String, ErrorCode> {
    let request = OutgoingRequest::new(Fields::new());
    request.set_scheme(Some(&Scheme::Http)).unwrap();
    request.set_authority(Some(host)).unwrap();
    request.set_path_with_query(Some("/")).unwrap();

    let answer = outgoing_handler::handle(request, None)?;
    answer.subscribe().block();
    Ok(answer.get().unwrap().unwrap()?.status().to_string())
}

/// Reads one open file for as long as that works.
fn poll(path: &str) -> io::Result<()> {
    let mut file = File::open(path)?;
    eprintln!("polling");
    while file.read_exact(&mut [0]).is_ok() {
        file.rewind()?;
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
    eprintln!("cut off");
    Ok(())
}

/// Returns how many steps of a kind succeed, and cleans up.
fn fill(way: &str) -> io::Result<String> {
    fs::create_dir("/tmp/filled")?;
    let first = "/tmp/filled/first";
    let mut log = File::options().create(true).append(true).open(first)?;
    let mut open = Vec::new();

    let mut step = |path: String| match way {
        "files" => fs::write(path, BLOCK),
        "appending" => log.write_all(&BLOCK),
        "sizes" => File::create(path)?.set_len(BLOCK.len() as u64),
        "empty" => fs::write(path, ""),
        "links" => fs::hard_link(first, path),
        "folders" => fs::create_dir(path),
        "descriptors" => File::open(first).map(|file| open.push(file)),
        _ => {
            fs::write(&path, BLOCK)?;
            open.push(File::open(&path)?);
            fs::remove_file(path)
        }
    };
    let count = (0..1000)
        .take_while(|index| step(format!("/tmp/filled/{index}")).is_ok())
        .count();

    drop(open);
    fs::remove_dir_all("/tmp/filled")?;
    Ok(count.to_string())
}

fn count(name: &str) -> Result<String, store::Error> {
    let bucket = store::open(name)?;
    bucket.set("a", &[1])?;
    batch::set_many(&bucket, &[("b".into(), vec![2]), ("c".into(), vec![3])])?;
    bucket.delete("a")?;
    batch::delete_many(&bucket, &["c".into()])?;

    assert!(bucket.exists("b")? && bucket.get("a")?.is_none());
    assert_eq!(
        batch::get_many(&bucket, &["b".into(), "c".into()])?,
        [Some(("b".into(), vec![2])), None]
    );
    let count = atomics::increment(&bucket, "count", 1)?;
    Ok(format!(
        "{count} {}",
        bucket.list_keys(None)?.keys.join(" ")
    ))
}
