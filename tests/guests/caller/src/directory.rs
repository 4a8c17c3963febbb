//! Calls of the `directories` interface.

use apex_sdk::{Result, directories};

use crate::{Reply, number};

pub fn call(words: &[&str]) -> Result<Reply> {
    Ok(match *words {
        ["read", path] => {
            let mut entries = directories::read_directory(path)?.entries;
            entries.sort_by_key(|entry| entry.name.clone());
            let entries = entries.iter().map(|entry| {
                let link = if entry.is_link { "@" } else { "" };
                format!("{}:{}{link}", entry.name, entry.kind)
            });
            Reply::Text(entries.collect::<Vec<_>>().join(" "))
        }
        ["watch", count, path] => {
            let paths = vec![path.to_owned(); number(count) as usize];
            Reply::Request(directories::watch_directories(&paths)?)
        }
        ["writable", path] => {
            directories::check_writable(path).map(|()| Reply::Text("ok".into()))?
        }
        ["create", path] => Reply::Request(directories::create_directory(path)?),
        ["trash", path] => Reply::Request(directories::trash(path)?),
        _ => panic!("unknown call"),
    })
}
