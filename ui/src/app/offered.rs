//! What tools may take: looks by their rules, and commands of windows that they have asked for.
//! Each is offered, and means the usual when none takes it.

use apex_core::entry::{Exec, MetaOp};
use apex_core::ids::{ExecId, Millis, ViewId};
use apex_core::message::ClientMessage;
use apex_core::plumb::{self, CLAIM_MS, DECLINED_MS};
use apex_core::text::Span;

use super::App;

/// A look or a command that waits for what tools say to it.
#[derive(Clone, Debug)]
pub(super) struct Offered {
    /// Where it was.
    view: ViewId,
    deed: Deed,
    /// What was told of it. The session gives its own number, one behind this.
    exec: Exec,
    /// When the user has waited long enough.
    deadline: Millis,
}

/// What the user did.
#[derive(Clone, Debug)]
enum Deed {
    /// He looked at this.
    Look(Span),
    /// He executed what stands there, with the argument of a chord.
    Command(Span, String, Option<String>),
}

/// What became of an offered look or command.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    Waiting,
    Taken,
    Declined,
}

impl App {
    /// Offers a look to the tools whose rules it matches. Returns whether there are any.
    pub(super) fn offer_look(&mut self, view: ViewId, looked: Span) -> bool {
        let Some((buffer, text, old)) = self.text(view) else {
            return false;
        };
        let meta = self.node().state().meta();
        if meta.rules.is_empty() || text.is_private() || self.client.is_away() {
            return false;
        }
        let is_in_dot = old.dot.q0 <= looked.q0 && looked.q0 <= old.dot.q1;
        let is_selection = looked.is_empty() && is_in_dot && !old.dot.is_empty();
        let meant = if is_selection { old.dot } else { looked };
        let Some(at) = plumb::matched(meta, view.window(), text.text(), meant) else {
            return false;
        };
        let exec = Exec {
            id: meta.execs.back().map_or(ExecId::default(), |exec| exec.id),
            asked_by: self.node().attachment(),
            view,
            buffer,
            version: text.version(),
            at,
            text: text.text().slice(at),
            argument: String::new(),
            is_look: true,
        };
        let op = MetaOp::Exec(Box::new(exec.clone()));
        self.offer(view, Deed::Look(looked), (exec, op));
        true
    }

    /// Offers a command to the tool that takes those of its window. Returns whether there is one.
    pub(super) fn offer_command(
        &mut self,
        view: ViewId,
        (at, command): (Span, &str),
        chord: Option<&str>,
    ) -> bool {
        let Some((buffer, text, _)) = self.text(view) else {
            return false;
        };
        let meta = self.node().state().meta();
        if self.client.is_away() || text.is_private() || plumb::taker(meta, view.window()).is_none()
        {
            return false;
        }
        let exec = Exec {
            id: meta.execs.back().map_or(ExecId::default(), |exec| exec.id),
            asked_by: self.node().attachment(),
            view,
            buffer,
            version: text.version(),
            at,
            text: command.to_owned(),
            argument: chord.unwrap_or_default().to_owned(),
            is_look: false,
        };
        let op = MetaOp::Offer(Box::new(exec.clone()));
        let deed = Deed::Command(at, command.to_owned(), chord.map(str::to_owned));
        self.offer(view, deed, (exec, op));
        true
    }

    fn offer(&mut self, view: ViewId, deed: Deed, (exec, op): (Exec, MetaOp)) {
        self.send(|request| ClientMessage::MetaRequest { request, op });
        self.offered.push(Offered {
            view,
            deed,
            exec,
            deadline: self.now.after(CLAIM_MS),
        });
    }

    /// Ends the looks and commands that tools have decided on, or have not in time.
    pub(super) fn settle_offered(&mut self) {
        let mut waiting = std::mem::take(&mut self.offered);
        let mut ended = Vec::new();
        waiting.retain(|offered| {
            let fate = match self.fate(offered) {
                Fate::Waiting if self.now >= offered.deadline => Fate::Declined,
                fate => fate,
            };
            if fate == Fate::Declined {
                ended.push((offered.view, offered.deed.clone()));
            }
            fate == Fate::Waiting
        });
        self.offered = waiting;
        for (view, deed) in ended {
            match deed {
                Deed::Look(looked) => self.look_unplumbed(view, looked),
                Deed::Command(at, command, chord) => {
                    self.run_untaken(view, (at, &command), chord);
                }
            }
        }
    }

    fn fate(&self, offered: &Offered) -> Fate {
        let meta = self.node().state().meta();
        let asked = &offered.exec;
        let is_asked = |exec: &&Exec| {
            let id = asked.id;
            exec.id > id
                && Exec {
                    id,
                    ..Exec::clone(exec)
                } == *asked
        };
        let entered = meta.execs.iter().find(is_asked);
        let said = entered.and_then(|exec| meta.claims.get(&exec.id));
        let last = plumb::takers(meta, asked).pop().map(|(owner, _)| owner);
        match said {
            Some((_, ms)) if *ms != DECLINED_MS => Fate::Taken,
            Some((by, _)) if last.is_none_or(|owner| owner == *by) => Fate::Declined,
            // The tool that was to say something has gone.
            None if last.is_none() => Fate::Declined,
            _ => Fate::Waiting,
        }
    }

    /// Returns when something is to be done although nothing happens: the first that was offered
    /// has waited long enough, or a button that stays down does the same again.
    #[must_use]
    pub fn deadline(&self) -> Option<Millis> {
        let offered = self.offered.iter().map(|offered| offered.deadline);
        let echo = self.terminals.echo.deadline();
        offered.chain(self.next_repeat()).chain(echo).min()
    }
}
