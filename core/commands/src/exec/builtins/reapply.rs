//! `Reapply`: resolves a conflict in `+Recovered` in favour of the user's text.

use alloc::string::ToString;
use alloc::vec::Vec;
use alloc::{format, vec};

use apex_replica::ids::{BufferId, Shard, Version, ViewId, WindowId};
use apex_replica::limits::PIECE_LEN_MAX;
use apex_replica::model::buffer::is_recovered_name;
use apex_replica::model::comparison::{Description, Mode};
use apex_replica::protocol::comparison::{Content, Show};
use apex_replica::replica::rewriting::{self, Rewrite};
use apex_replica::replica::windows;
use apex_replica::text::conflict::block::{Block, Mismatch};
use apex_replica::text::edit::{self, Splice};
use apex_replica::text::{Span, name};

use super::comparisons;
use super::open::{self, Target};
use crate::exec::call::Call;
use crate::exec::context::Context;
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};

/// Follows the name of `+Recovered` in that of a conflict's comparison.
const SUFFIX: &str = "+Diff";

/// The chosen block, while the command waits for its file and the leases.
struct Choice {
    block: Block,
    /// The body of `+Recovered`.
    source: ViewId,
    version: Version,
    removal: Vec<Splice>,
}

pub(crate) fn reapply(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let (_, buffer) = cx.env.buffer(cx.env.body(call.view)?)?;
    let choice = match Choice::compared(&cx.env, call.view) {
        Some(choice) => choice,
        None if is_recovered_name(buffer.name()) => Choice::at_cursor(&cx.env, call)?,
        None => return show_first(cx),
    };
    let path = choice.block.conflict.name.clone();
    if choice.target(&cx.env).is_some() || !path.starts_with('/') {
        return choice.take_leases(cx);
    }
    cx.probe(vec![path], |cx, found| {
        let path = found.first().ok_or_else(|| choice.missing())?;
        let target = Target {
            is_private: cx.has_private_body(),
            awaits_load: true,
            ..Target::default()
        };
        open::open(cx, "/", path, target)?;
        cx.join(|cx| match cx.task().report.error {
            Some(_) => Ok(()),
            None => choice.take_leases(cx),
        });
        Ok(())
    })
}

/// Compares the conflict at the cursor in `+Recovered`.
pub(super) fn compare(cx: &mut Context<'_>, call: &Call) -> Result {
    let choice = Choice::at_cursor(&cx.env, call)?;
    let (_, source) = cx.env.buffer(choice.source)?;
    let conflict = &choice.block.conflict;
    let lines = || [&conflict.yours, &conflict.current].map(|it| Content::Text(format!("{it}\n")));
    let show = Show {
        description: Description {
            name: format!("{}{SUFFIX}", source.name()),
            path: conflict.name.clone(),
            labels: ["yours".into(), "current".into()],
            line: u32::try_from(conflict.line).unwrap_or(0),
            commands: vec!["Reapply".into()],
            ..Description::default()
        },
        sides: choice.in_file(&cx.env).unwrap_or_else(lines),
        is_private: source.is_private(),
        mode: Mode::Focus,
    };
    if conflict.yours.len() + conflict.current.len() > PIECE_LEN_MAX {
        return Err(Error::alert(
            "this conflict is too large to compare; read it in +Recovered",
        ));
    }
    comparisons::show(cx, show)
}

/// Returns the buffer, the window and the position of the session's first conflict.
fn find_first(env: &Env<'_>) -> Option<(BufferId, WindowId, u64)> {
    let buffers = env.state().buffers();
    let mut recovered = buffers.filter(|(_, buffer)| is_recovered_name(buffer.name()));
    recovered.find_map(|(id, buffer)| {
        let start = Block::find_all(buffer.text()).first()?.at.q0;
        Some((id, windows::window_of_buffer(env.node(), id)?, start))
    })
}

/// Goes to the first conflict, so that the user sees it before it is applied.
fn show_first(cx: &mut Context<'_>) -> Result {
    let none = || Error::alert("no conflict here or in +Recovered");
    let (id, window, start) = find_first(&cx.env).ok_or_else(none)?;
    cx.task().moves_focus = true;
    cx.with_lead([Shard::Buffer(id)].into(), move |cx| {
        let view = ViewId::Body(window);
        cx.focus(view, open::ROWS_MIN)?;
        open::reveal(cx, view, Span::at(start))?;
        cx.say("this is the conflict; run `Reapply` again to take your side");
        if cx.task().script.is_none() && comparisons::is_available(&cx.env) {
            compare(
                cx,
                &Call {
                    view,
                    at: Span::at(start),
                    argument: "".into(),
                },
            )?;
        }
        Ok(())
    })
}

impl Choice {
    fn at_cursor(env: &Env<'_>, call: &Call) -> Result<Self> {
        let source = env.body(call.view)?;
        let (_, buffer) = env.buffer(source)?;
        let none = || Error::alert("no conflict here; put the cursor on one in +Recovered");
        let at = if source == call.view {
            call.at
        } else {
            env.dot(source)
        };
        let is_alone = Block::find_all(buffer.text()).len() == 1;
        Self::find(env, source, |block| is_alone || block.contains(at.q0)).ok_or_else(none)
    }

    /// Returns the conflict that a view's comparison shows. The cursor in `+Recovered` tells apart
    /// those of the same line.
    fn compared(env: &Env<'_>, view: ViewId) -> Option<Self> {
        let shown = env
            .state()
            .comparison_of(env.window(view).ok()?)?
            .description;
        let name = shown
            .name
            .strip_suffix(SUFFIX)
            .filter(|it| is_recovered_name(it))?;
        let source = ViewId::Body(windows::window_of_buffer(
            env.node(),
            env.state().buffer_named(name)?,
        )?);
        let is_shown = |it: &Block| {
            it.conflict.name == shown.path && it.conflict.line == u64::from(shown.line)
        };
        Self::find(env, source, |it| {
            is_shown(it) && it.contains(env.dot(source).q0)
        })
        .or_else(|| Self::find(env, source, is_shown))
    }

    fn find(env: &Env<'_>, source: ViewId, is_chosen: impl Fn(&Block) -> bool) -> Option<Self> {
        let (_, buffer) = env.buffer(source).ok()?;
        let mut blocks = Block::find_all(buffer.text());
        let block = blocks.remove(blocks.iter().position(is_chosen)?);
        Some(Self {
            removal: block.removal(&blocks),
            block,
            source,
            version: buffer.version(),
        })
    }

    /// Returns the file with the user's lines, and its buffer, if it is open and not too large.
    fn in_file(&self, env: &Env<'_>) -> Option<[Content; 2]> {
        let (id, file) = env.buffer(self.target(env)?).ok()?;
        let text = Some(file.text()).filter(|it| it.len_bytes() <= PIECE_LEN_MAX as u64)?;
        let mut yours = text.clone();
        edit::apply(
            &mut yours,
            &self.block.replacement(text, self.block.locate(text).ok()?),
        );
        Some([Content::Text(yours.to_string()), Content::Buffer(id)])
    }

    /// Returns the body that shows the file. Unnamed buffers are told apart by their text.
    fn target(&self, env: &Env<'_>) -> Option<ViewId> {
        let name = &self.block.conflict.name;
        let buffers = env.state().buffers();
        let mut windows = buffers
            .filter(|(_, buffer)| buffer.name() == name)
            .filter(|(_, buffer)| !name.is_empty() || self.block.locate(buffer.text()).is_ok())
            .filter_map(|(id, _)| windows::own_window(env.node(), id));
        let first = windows.next()?;
        windows.next().is_none().then_some(ViewId::Body(first))
    }

    fn missing(&self) -> Error {
        let name = name::list(&[&self.block.conflict.name]);
        Error::alert(format!(
            "cannot find {name}; correct the conflict's file name"
        ))
    }

    fn take_leases(self, cx: &mut Context<'_>) -> Result {
        let target = self.target(&cx.env).ok_or_else(|| self.missing())?;
        let buffers = [cx.env.buffer(self.source)?.0, cx.env.buffer(target)?.0];
        cx.task().moves_focus = true;
        cx.with_lead(buffers.map(Shard::Buffer).into(), move |cx| {
            cx.with_lease(target, move |cx| self.apply(cx, target))
        })
    }

    /// Changes both buffers in one undo group, so that the user's text is always in one of them.
    fn apply(self, cx: &mut Context<'_>, target: ViewId) -> Result {
        let (source_id, source) = cx.env.buffer(self.source)?;
        let (file_id, file) = cx.env.buffer(target)?;
        let refuse = |reason: &str| Error::alert(format!("cannot reapply: {reason}"));
        if source.version() != self.version {
            return Err(refuse("+Recovered was edited meanwhile; try again"));
        }
        if source_id == file_id {
            return Err(refuse("the conflict is about this window; edit it by hand"));
        }
        if source.is_private() && !file.is_private() {
            return Err(refuse(
                "the text is private; run `Private` in its file first",
            ));
        }
        let at = self.block.locate(file.text()).map_err(|mismatch| {
            refuse(match mismatch {
                Mismatch::Changed => "the lines have changed again; copy your text by hand",
                Mismatch::Ambiguous => "the place is ambiguous; correct the line number",
            })
        })?;
        let part = |buffer, base, splices| Rewrite {
            buffer,
            base,
            splices,
            dot: None,
        };
        let parts = vec![
            part(
                file_id,
                file.version(),
                self.block.replacement(file.text(), at),
            ),
            part(source_id, self.version, self.removal),
        ];
        let line = file.text().line_of(at.q0) + 1;
        let message = format!("reapplied at {}:{line}", name::list(&[file.name()]));
        let comparison = format!("{}{SUFFIX}", source.name());
        let node = cx.env.node_mut();
        let group = node.new_group();
        rewriting::rewrite(node, parts, group).map_err(|refusal| refuse(&refusal.to_string()))?;
        cx.focus(target, open::ROWS_MIN)?;
        let cursor = cx.env.buffer(target)?.1.text().align(at.q0);
        open::reveal(cx, target, Span::at(cursor))?;
        cx.say(&message);
        comparisons::close(cx, &comparison)
    }
}
