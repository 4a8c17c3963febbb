//! Calls of the `panels` interface.

use apex_sdk::panels::{self, Panel, Row};
use apex_sdk::{Call, Result, desk};

use crate::{expand, number};

/// Parses `ID:DEPTH:STATE:TEXT:STYLE`, whose later fields are optional, or `N#` for N rows.
fn rows(words: &[&str]) -> Vec<Row> {
    let parse = |word: &&str| {
        if let Some(count) = word.strip_suffix('#') {
            let row = |n| Row::new(format!("r{n}"), 0).text(format!("row {n}"), "keyword");
            return (0..number(count)).map(row).collect();
        }
        let fields: Vec<_> = word.split(':').collect();
        let field = |index: usize, default| fields.get(index).copied().unwrap_or(default);
        let mut row = Row::new(expand(fields[0]), number(field(1, "0")));
        row.state = number(field(2, "0"));
        vec![row.text(expand(field(3, fields[0])), &expand(field(4, "")))]
    };
    words.iter().flat_map(parse).collect()
}

fn show(name: &str, side: u32, focus: Option<u64>, rows: &[Row]) -> Result {
    let options = Panel {
        name: expand(name),
        side,
        size: 0,
        activate: "Call panel,note".into(),
        toggle: "Call panel,update,+list.txt,dir:0:2,child:1,file".into(),
    };
    panels::show(&options, rows, None, focus)
}

pub(crate) fn call(call: &Call, words: &[&str]) -> Result<String> {
    let id = |text: &str| text.parse().unwrap_or(call.call);
    match *words {
        ["show", name, side, focus, ref rest @ ..] => {
            show(name, number(side), Some(id(focus)), &rows(rest))?;
        }
        ["many"] => (0..9).try_for_each(|n| show(&format!("+{n}.txt"), 0, None, &[]))?,
        ["update", name, ref rest @ ..] => panels::update(name, &rows(rest), None)?,
        ["reveal", name, current, ref rest @ ..] => {
            panels::update(name, &rows(rest), Some(current))?;
        }
        ["close", name] => panels::close(name)?,
        ["open", name] => return Ok(panels::window_of(name).is_some().to_string()),
        ["row", which] => return Ok(format!("row {:?}", panels::row_of(id(which)))),
        ["gutter", line] => panels::on_gutter_click(&expand(line).replace(';', ","))?,
        ["note"] => {
            let at = || format!("{}-{}", call.at.q0, call.at.q1);
            let place = panels::row_of(call.call).unwrap_or_else(at);
            desk::set("tool.caller.place", &place)?;
        }
        _ => panic!("unknown call"),
    }
    Ok(String::new())
}
