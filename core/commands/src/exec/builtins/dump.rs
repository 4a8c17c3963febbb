//! Dump and Load, which exchange layouts with acme.

mod reader;
mod writer;

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, ColumnId, ViewId};
use apex_replica::model::buffer::is_errors_name;
use apex_replica::model::entry::{BufferKind, LayoutOp};
use apex_replica::model::layout::WEIGHT_DEFAULT;
use apex_replica::protocol::request::ProcessRequest;
use apex_replica::protocol::{Answer, Run};
use apex_replica::replica::node::{Node, NodeError};
use apex_replica::replica::windows::{self, Placement};
use apex_replica::replica::{buffers, rewriting};
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use apex_replica::text::name::{quote, unquote};

use self::reader::{Contents, Dump, Window};
use super::open::{self, Target};
use super::shell;
use crate::exec::call::Call;
use crate::exec::context::{Applied, Context, Purpose};
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::exec::path::{join, resolve};

/// Returns the dump's file name as a shell word.
fn file(env: &Env<'_>, call: &Call) -> String {
    match call.argument.as_str() {
        "" => "\"$HOME/acme.dump\"".into(),
        name => {
            let path = resolve(env.state(), &env.directory(call.view), &unquote(name));
            quote(&path).into_owned()
        }
    }
}

pub(crate) fn dump(cx: &mut Context<'_>, call: &Call) -> Result {
    let (file, directory) = (file(&cx.env, call), cx.env.directory(call.view));
    // An older dump is replaced only by a complete one.
    let command = format!("umask 077; test ! -d {file} && cat >{file}.new && mv {file}.new {file}");
    let run = Run {
        input: writer::write(&cx.env, &directory)?,
        directory,
        command,
        environment: Vec::new(),
    };
    let message = ProcessRequest::Run(run);
    cx.ask(Purpose::Other, message, |cx, reply| {
        if let Answer::Started(process) = reply.answer? {
            cx.task().report.required = Some(process);
        }
        Ok(())
    })
}

/// Adds the windows of a dump to the session.
pub(crate) fn load(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let file = file(&cx.env, call);
    let command = format!("cat {file}");
    shell::capture(cx, &command, None, Vec::new(), move |cx, reply| {
        if reply.answer? != Answer::Exited(0) {
            return Err(Error::logged(format!("Load: cannot read {file}")));
        }
        let dump = Dump::parse(&reply.text).map_err(|line| {
            Error::logged(format!(
                "Load: line {line} is not in acme's dump format; nothing was loaded"
            ))
        })?;
        cx.env.require_lead()?;
        cx.task().applied = Applied::Irreversible;
        let columns = restore_columns(cx.env.node_mut(), &dump)?;
        Loader {
            dump,
            columns,
            texts: BTreeMap::new(),
        }
        .next(cx)
    })
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the value is clamped"
)]
fn weight(percent: f64) -> u32 {
    (percent.clamp(0.1, 100.0) * f64::from(WEIGHT_DEFAULT) / 100.0 + 0.5) as u32
}

fn restore_columns(node: &mut Node, dump: &Dump) -> Result<Vec<ColumnId>> {
    let layout = node.state().layout();
    let layout = layout.ok_or(NodeError::Missing("the layout"))?;
    let mut columns: Vec<ColumnId> = layout.columns.iter().map(|column| column.id).collect();
    while columns.len() < dump.columns.len().max(1) {
        columns.push(windows::new_column(node)?);
    }
    if columns.len() == dump.columns.len() {
        let ends = dump.columns.iter().skip(1).chain([&100.0]);
        let widths = ends.zip(&dump.columns).map(|(end, start)| end - start);
        let weights = columns.iter().copied().zip(widths.map(weight));
        node.append_layout(LayoutOp::ColumnWeights(weights.collect()))?;
    }
    for (column, text) in dump.tags.iter() {
        let view = column.map_or(ViewId::Top, |index| ViewId::Column(columns[index]));
        rewriting::set_scratch_text(node, node.buffer_of(view)?, text)?;
    }
    Ok(columns)
}

/// Restores windows one at a time, so that they keep their order.
struct Loader {
    dump: Dump,
    columns: Vec<ColumnId>,
    /// The buffers whose text came from the dump, by the dump's window ids.
    texts: BTreeMap<u64, BufferId>,
}

impl Loader {
    fn next(mut self, cx: &mut Context<'_>) -> Result {
        let Some(window) = self.dump.windows.pop_front() else {
            return Ok(());
        };
        cx.env.require_lead()?;
        let column = self.columns[window.column.min(self.columns.len() - 1)];
        let layout = cx.env.state().layout();
        let above = layout.and_then(|layout| layout.column(column)?.windows.last().copied());
        let placement = above.map_or(Placement::Column(column), |slot| {
            Placement::Below(slot.window)
        });
        cx.attempt(|cx| self.create(cx, &window, placement));
        cx.join(move |cx| {
            if let Some(id) = cx.task().created.take() {
                open::set_tag(cx, id, &window.tag)?;
                let body = ViewId::Body(id);
                let len = cx.env.buffer(body)?.1.text().len();
                open::reveal(cx, body, window.dot.clamped(len))?;
                let next = self.dump.windows.front();
                let below = next.filter(|next| next.column == window.column);
                let height = below.map_or(100.0, |next| next.top) - window.top;
                let mut weights = vec![(id, weight(height))];
                weights.extend(above.map(|slot| (slot.window, slot.weight)));
                cx.env
                    .node_mut()
                    .append_layout(LayoutOp::WindowWeights(weights))?;
            }
            self.next(cx)
        });
        Ok(())
    }

    fn create(&mut self, cx: &mut Context<'_>, window: &Window, placement: Placement) -> Result {
        let last = window.name.rsplit('/').next();
        let is_scratch = last.is_some_and(|last| last.starts_with(['+', '-']));
        let node = cx.env.node_mut();
        let created = match &window.contents {
            Contents::Text(text) => {
                let kind = if is_errors_name(&window.name) {
                    BufferKind::Scratch
                } else {
                    BufferKind::File
                };
                let buffer = node.new_buffer(kind, &window.name)?;
                let (id, group) = (
                    windows::new_window(node, buffer, placement)?,
                    node.new_group(),
                );
                let splice = Splice::new(Span::at(0), text.as_str());
                buffers::replace(node, ViewId::Body(id), splice, Span::at(0), group)?;
                self.texts.insert(window.id, buffer);
                id
            }
            Contents::Clone(id) if let Some(buffer) = self.texts.get(id) => {
                windows::new_window(node, *buffer, placement)?
            }
            Contents::File | Contents::Clone(_) if is_scratch => return Ok(()),
            Contents::File | Contents::Clone(_) => {
                let target = Target {
                    awaits_load: true,
                    placement: Some(placement),
                    is_clone: window.contents != Contents::File,
                    ..Target::default()
                };
                return open::open(cx, &self.dump.directory, &window.name, target);
            }
            Contents::Program { directory, command } => {
                let directory = join(&self.dump.directory, directory);
                let own = core::mem::replace(&mut cx.task().directory, join(&directory, "./"));
                cx.print(command, false);
                cx.task().directory = own;
                cx.status(
                    "the dump's programs are listed in +Errors; execute them there to start them",
                );
                return Ok(());
            }
        };
        cx.task().created = Some(created);
        Ok(())
    }
}
