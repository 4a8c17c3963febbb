//! The command `{{Word}}` lists the most frequent words in a buffer in the window `+{{name}}`.

mod words;

use apex_sdk::{Call, Progress, Result, Tool, show_output};

#[derive(Default)]
struct Frequency;

impl Tool for Frequency {
    const COMMANDS: &[(&str, &str)] = &[("{{Word}}", "lists the most frequent words in a buffer")];

    fn command(&mut self, call: Call) -> Result<Progress> {
        let buffer = call.body()?;
        let text = if call.body_selection.is_empty() {
            buffer.text()?
        } else {
            buffer.read(call.body_selection)?
        };
        show_output("+{{name}}", words::most_frequent(&text))?;
        Ok(Progress::Done)
    }
}

apex_sdk::export_tool!(Frequency);
