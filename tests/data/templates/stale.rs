//! Edits the body, and then asks for it in both ways.

use apex_sdk::{Call, ErrorKind, Progress, Result, Span, Tool, tasks};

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
    let old = call.body()?;
    tasks::decided(old.replace(start, "first ".into())?).await?;
    assert_eq!(old.text().unwrap_err().kind(), ErrorKind::Stale);
    tasks::decided(call.current_body()?.replace(start, "second ".into())?).await?;

    call.body()?.replace(call.body_selection, "wrong ".into())?;
    Ok(())
}

apex_sdk::export_tool!(Stale);
