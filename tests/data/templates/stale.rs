//! Edits the body, and then asks for it in both ways.

use apex_sdk::{Call, Progress, Result, Span, Tool, tasks};

#[derive(Default)]
struct Stale;

impl Tool for Stale {
    const COMMANDS: &[(&str, &str)] = &[("Twice", "edits the body")];

    fn command(&mut self, call: Call) -> Result<Progress> {
        Ok(call.spawn(twice))
    }
}

async fn twice(call: &Call) -> Result {
    let start = Span { q0: 0, q1: 0 };
    tasks::decided(call.body()?.replace(start, "first ".into())?).await?;
    tasks::decided(call.current_body()?.replace(start, "second ".into())?).await?;

    call.body()?.replace(call.body_selection, "wrong ".into())?;
    Ok(())
}

apex_sdk::export_tool!(Stale);
