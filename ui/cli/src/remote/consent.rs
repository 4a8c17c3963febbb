//! Asks whether to install, and remembers a refusal for one server and version.

use std::io::{self, Write as _};

use apex_client::keep::state_dir;
use apex_client::link::remote::Destination;
use apex_sys::{file, private};

use super::keyboard;
use super::version::VERSION;
use crate::output::complain;

/// The file of refusals in the state directory. Each line is `VERSION DESTINATION`.
const REFUSALS: &str = "declined-installs";
const REFUSALS_LEN_MAX: u64 = 1 << 20;

pub(super) fn was_declined(destination: &Destination) -> bool {
    let bytes = state_dir(REFUSALS).and_then(|path| file::read_bounded(&path, REFUSALS_LEN_MAX));
    let refusal = format!("{VERSION} {destination}");
    String::from_utf8_lossy(&bytes.unwrap_or_default())
        .lines()
        .any(|line| line == refusal)
}

/// Only a whole word on its own line answers, because the user may still be typing for the editor.
pub(super) fn ask(destination: &Destination, question: &str) -> io::Result<bool> {
    loop {
        keyboard::discard()?;
        complain(&format!("{question} (yes/no) "));
        let mut line = Vec::new();
        if io::BufRead::read_until(&mut io::stdin().lock(), b'\n', &mut line)? == 0 {
            complain("\n");
            return Ok(false);
        }
        match &line.trim_ascii().to_ascii_lowercase()[..] {
            b"yes" => return Ok(true),
            b"no" => break,
            _ => complain("That line was ignored. Please type yes or no.\n"),
        }
    }
    complain(&match remember_refusal(destination) {
        Ok(()) => "apex will not ask again for this version; --install installs it.\n".into(),
        Err(error) => format!("warning: cannot remember the answer: {error}\n"),
    });
    Ok(false)
}

fn remember_refusal(destination: &Destination) -> io::Result<()> {
    private::create_dir(&state_dir("")?)?;
    let path = state_dir(REFUSALS)?;
    let mut file = private::options().create(true).append(true).open(path)?;
    file.write_all(format!("{VERSION} {destination}\n").as_bytes())
}
