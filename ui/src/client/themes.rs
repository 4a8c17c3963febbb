//! Finds the user's theme files and the background colour of the terminal.

use std::{env, fs, io};

use crate::app::Surroundings;
use crate::config;
use crate::theme::{Depth, rgb};

const FILE_LEN_MAX: u64 = 1 << 20;

/// `report` is the terminal's answer to the query for its background, if it has answered.
pub(super) fn surroundings(depth: Depth, report: Option<&str>) -> Surroundings {
    let background = report
        .and_then(rgb::from_report)
        .or_else(|| rgb::from_variable(&env::var("COLORFGBG").ok()?));
    Surroundings {
        depth,
        background: background.unwrap_or_default(),
        read,
    }
}

/// Returns the text of the user's theme file with a name, if there is one.
pub(crate) fn read(name: &str) -> io::Result<Option<String>> {
    let Some(directory) = config::directory() else {
        return Ok(None);
    };
    let path = directory.join(format!("themes/{name}.toml"));
    match fs::metadata(&path) {
        Ok(file) if file.is_file() && file.len() <= FILE_LEN_MAX => {
            fs::read_to_string(path).map(Some)
        }
        Ok(_) => Err(io::Error::other(
            "it must be a regular file of at most 1 MiB",
        )),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}
