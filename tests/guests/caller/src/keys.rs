//! Calls to `keymaps` and `selections`.

use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::proposals::{self, Change, Edit};
use apex_sdk::selections::{self, Range};
use apex_sdk::{Call, Result, Span, Splice};

use crate::{expand, number};

/// `own` stands for the id of the command or of its window.
fn id(text: &str, own: u64) -> u64 {
    text.parse().unwrap_or(own)
}

fn scope(call: &Call, kind: &str, name: &str) -> Scope {
    match kind {
        "window" => Scope::Window(id(name, call.window)),
        "output" => Scope::Output(expand(name)),
        _ => Scope::Mode(expand(name)),
    }
}

/// Parses `KEYS:COMMAND:ACTION`, which `:MODE` may follow. A semicolon stands for a comma.
fn binding(text: &str) -> Binding {
    let fields: Vec<_> = text.split(':').collect();
    Binding {
        keys: fields[0].into(),
        command: expand(fields[1]).replace(';', ","),
        action: fields[2].into(),
        mode: fields.get(3).map(|mode| (*mode).into()),
    }
}

/// Puts brackets around each selection, and leaves a cursor after its text in upper case.
fn wrap(call: u64) -> Result {
    let list = selections::current(call)?;
    let insert = |q, text: &str| Splice {
        at: Span { q0: q, q1: q },
        text: text.into(),
    };
    let ranges = list.ranges.iter();
    let splices = ranges.flat_map(|it| [insert(it.anchor, "["), insert(it.head, "]")]);
    proposals::propose(&[Change::Edit(Edit {
        buffer: list.buffer,
        base: list.version,
        splices: splices.collect(),
    })])?;
    selections::select(call, list.version, &list.ranges, list.primary)?;
    selections::run_action(call, "upper-case")?;
    selections::run_action(call, "cursor-right")
}

pub(crate) fn call(call: &Call, words: &[&str]) -> Result<String> {
    match *words {
        ["bind", kind, name, ref bindings @ ..] => {
            let bindings: Vec<_> = bindings.iter().copied().map(binding).collect();
            keymaps::bind(&scope(call, kind, name), &bindings)?;
        }
        ["fill", name, keymap_count, binding_count] => {
            let keys = ('\u{4e00}'..).take(number(binding_count) as usize);
            let bindings: Vec<_> = keys.map(|key| binding(&format!("{key}::"))).collect();
            for index in 0..number(keymap_count) {
                keymaps::bind(&Scope::Mode(format!("{name}{index}")), &bindings)?;
            }
        }
        ["mode", which, name] => keymaps::enter_mode(id(which, call.call), name)?,
        ["current", which] => {
            let list = selections::current(id(which, call.call))?;
            let ranges = list.ranges.iter();
            return Ok(ranges
                .map(|it| format!("{}-{}", it.anchor, it.head))
                .collect());
        }
        ["select", which, later, head, count, primary] => {
            let (anchor, head) = (0, number(head).into());
            let ranges = vec![Range { anchor, head }; number(count) as usize];
            let base = call.body()?.version + u64::from(number(later));
            selections::select(id(which, call.call), base, &ranges, number(primary))?;
        }
        ["action", which, name] => selections::run_action(id(which, call.call), name)?,
        ["wrap"] => wrap(call.call)?,
        _ => panic!("unknown call"),
    }
    Ok(String::new())
}
