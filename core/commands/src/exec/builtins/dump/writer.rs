//! Writes the layout in acme's dump format.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, ViewId, WindowId};
use apex_replica::model::entry::BufferKind;
use apex_replica::replica::windows::tags;
use apex_replica::text::Span;

use crate::exec::env::Env;
use crate::exec::error::{Error, Result};

/// The largest dump, in bytes. It is sent to the daemon in one frame.
const LEN_MAX: u64 = 7 << 20;

pub(super) fn write(env: &Env<'_>, directory: &str) -> Result<String> {
    let columns = env
        .state()
        .layout()
        .map_or(&[][..], |layout| &layout.columns);
    let edges: Vec<String> = offsets(columns.iter().map(|column| column.weight))
        .map(|x| format!("{x:11.7}"))
        .collect();
    let mut writer = Writer {
        text: format!("{directory}\n\n\n{}\n", edges.join(" ")),
        buffers: Vec::new(),
    };
    for (index, column) in columns.iter().enumerate() {
        let tops = offsets(column.windows.iter().map(|slot| slot.weight));
        for (slot, top) in column.windows.iter().zip(tops) {
            writer.window(env, slot.window, index, top)?;
        }
    }
    Ok(writer.text)
}

/// Returns where each weighted part starts, in percent.
fn offsets(weights: impl Iterator<Item = u32> + Clone) -> impl Iterator<Item = f64> {
    let weights = weights.map(|weight| f64::from(weight.max(1)));
    let total: f64 = weights.clone().sum();
    weights.scan(0.0, move |sum, weight| {
        let start = *sum;
        *sum += weight;
        Some(100.0 * start / total)
    })
}

struct Writer {
    text: String,
    /// The buffer of each window so far. Positions serve as ids, because acme's have 11 digits.
    buffers: Vec<BufferId>,
}

impl Writer {
    fn window(&mut self, env: &Env<'_>, window: WindowId, column: usize, top: f64) -> Result {
        let view = ViewId::Body(window);
        env.require_text(view)?;
        let (id, buffer) = env.buffer(view)?;
        // Load would open any of these as an ordinary file.
        if buffer.is_private()
            || env.state().dock(id).is_some()
            || env.state().console(id).is_some()
            || env.state().is_spare_side(window)
        {
            return Ok(());
        }
        let original = self.buffers.iter().position(|other| *other == id);
        self.buffers.push(id);
        let (number, len) = (self.buffers.len(), buffer.text().len());
        let tag = tags::text(env.node(), window).unwrap_or_default();
        let tag = tag.lines().next().unwrap_or_default();
        let control = format!(
            "{number:>11} {:>11} {len:>11} {:>11} {:>11} {tag}\n",
            tag.chars().count(),
            u8::from(buffer.kind() == BufferKind::Directory),
            u8::from(buffer.is_unsaved())
        );
        let Span { q0, q1 } = env.dot(view);
        let head = |id: usize| format!("{column:>11} {id:>11} {q0:>11} {q1:>11} {top:11.7} ");
        let record = if let Some((_, term)) = env.terminal(view) {
            format!(
                "e{}\n{control}{}\nwin {}\n",
                head(number),
                term.cwd,
                term.command
            )
        } else if let Some(index) = original {
            format!("x{}\n{control}", head(index + 1))
        } else if !buffer.name().is_empty() && (!buffer.is_unsaved() || env.state().is_secret(id)) {
            format!("f{}\n{control}", head(number))
        } else if self.text.len() as u64 + buffer.text().len_bytes() > LEN_MAX {
            return Err(Error::logged(format!(
                "Dump: more than {} MiB of unsaved text; save large files first",
                LEN_MAX >> 20
            )));
        } else {
            format!("F{}{len:>11} \n{control}{}", head(number), buffer.text())
        };
        self.text += &record;
        Ok(())
    }
}
