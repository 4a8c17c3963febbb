//! A tool that takes texts that are looked at, or not.
//!
//! It tells the user of each that it is asked for, and answers by what stands there: it takes
//! `take-1`, leaves `leave-1` to others, and answers to `wait-1` when nobody waits any more. Of
//! what is executed in the window that has the focus when it comes, it takes `Mine`.

#![cfg(target_family = "wasm")]

use std::time::{Duration, Instant};

use apex::tool::types::{Error, Executed};
use apex::tool::{desk, session};
use exports::apex::tool::{lifecycle, plumber};

wit_bindgen::generate!({
    path: "../../../wit",
    inline: "
        package apex:tests;
        world plumb {
            import apex:tool/desk@1.6.0;
            import apex:tool/session@1.6.0;
            export apex:tool/lifecycle@1.6.0;
            export apex:tool/plumber@1.6.0;
        }
    ",
    world: "apex:tests/plumb",
    generate_all,
});
export!(Plumb);

const INFO: u32 = 2;
/// Longer than a UI waits in the test, which scales that deadline by 5.
const WAIT: Duration = Duration::from_millis(1400);

struct Plumb;

impl lifecycle::Guest for Plumb {
    fn start(_settings: Vec<(String, String)>) -> Result<lifecycle::Interest, Error> {
        for port in ["take", "leave", "wait"] {
            desk::add_rule(0, &format!("{port}-[0-9]+"), port)?;
        }
        // One that is taken back at once never counts.
        let gone = desk::add_rule(0, "word", "take")?;
        desk::remove_rule(gone);
        desk::take_commands(session::focus(), "commands")?;
        Ok(lifecycle::Interest {
            follow: Vec::new(),
            history: false,
        })
    }

    fn stop() {}
}

impl plumber::Guest for Plumb {
    fn plumb(port: String, message: Executed) -> Result<bool, Error> {
        let Executed { text, argument, .. } = &message;
        let with = match argument.as_str() {
            "" => String::new(),
            argument => format!(" with {argument}"),
        };
        desk::notify(INFO, &format!("{port} is asked for {text}{with}"))?;
        if port == "wait" {
            let start = Instant::now();
            while start.elapsed() < WAIT {}
        }
        Ok(port == "take" || message.text == "Mine")
    }
}
