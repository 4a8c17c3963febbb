//! The values that a launch needs from the user. Each is none if the user cancels.

use apex_sdk::program::Program;
use apex_sdk::{Call, Error, Result, ask};

/// Offers rows of a label, a detail and the value to return.
pub async fn pick<T>(
    call: &Call,
    title: &str,
    rows: Vec<(String, String, T)>,
) -> Result<Option<T>> {
    check_interactive(call)?;
    let items = rows
        .iter()
        .map(|(label, detail, _)| ask::item(label, detail));
    let index = ask::pick(call, title, &Vec::from_iter(items)).await?;
    Ok(index.and_then(|index| Some(rows.into_iter().nth(index)?.2)))
}

/// Offers the user's processes, highest id first.
pub async fn process(call: &Call, folder: &str) -> Result<Option<u32>> {
    let words = ["ps", "xww", "-o", "pid=", "-o", "args="];
    let listing = Program::new(&words, folder).text().await?;
    let others = listing
        .lines()
        .rev()
        .filter(|it| !it.ends_with(&words[1..].join(" ")));
    let rows = others.filter_map(|line| {
        let pid = line.split_whitespace().next()?.parse().ok()?;
        Some((line.trim().chars().take(250).collect(), String::new(), pid))
    });
    pick(call, "Attach to", rows.collect()).await
}

/// Asks for the program's arguments.
pub async fn arguments(call: &Call) -> Result<Option<String>> {
    check_interactive(call)?;
    ask::line(call, "Arguments", "").await
}

fn check_interactive(call: &Call) -> Result {
    if !call.is_interactive() {
        return Err(Error::failed(
            "a script cannot be asked; use `Debug NAME`, `Debug file` or `Debug attach PID`",
        ));
    }
    Ok(())
}
