//! The duties of a project's session: it shows that project, offers to separate several, and has
//! its tools stopped while nobody uses it.

use apex_config::settings::{self, IDLE_SECONDS};
use apex_replica::ids::{Millis, ViewId};
use apex_replica::model::proposal::Change;
use apex_replica::model::records::USER_PROJECT;
use apex_replica::stored::warning::Warning;
use apex_replica::text::name;

use super::context::{Context, Then};
use super::services::tools::Tools;

#[derive(Debug)]
pub(super) struct Assignment {
    /// Whether the session is that of a project.
    pub(super) is_assigned: bool,
    usage: Usage,
}

#[derive(Clone, Copy, Debug)]
enum Usage {
    InUse,
    /// The tool host is told at this time, and again at intervals in case a tool was at work.
    Unused {
        next_report: Option<Millis>,
    },
}

impl Assignment {
    pub(super) const fn new(is_assigned: bool) -> Self {
        Self {
            is_assigned,
            usage: Usage::InUse,
        }
    }

    pub(super) fn assign(&mut self, ctx: &mut Context, roots: &[String]) {
        self.is_assigned = !roots.is_empty();
        // The time for which the session has been unused starts now.
        self.usage = Usage::InUse;

        let is_shared = roots.len() > 1;
        let offer = is_shared.then(|| Warning::SharedSession.text(&name::list(roots)));
        ctx.replace_warnings(Warning::SharedSession, Vec::from_iter(offer));

        // A UI that switches to the session finds its project there.
        let state = ctx.state();
        if let Some(root) = roots.first()
            && let Some(id) = state.buffer_of(ViewId::Top)
            && state
                .buffer(id)
                .is_some_and(|top| USER_PROJECT.get(top).is_none())
        {
            let change = Change::Set(id, USER_PROJECT.set(root));
            ctx.propose_then(vec![change], Then::Log("the project's root"));
        }
    }

    /// Follows whether a client or a program of the user is at work in the session.
    pub(super) fn advance(&mut self, ctx: &mut Context, tools: &Tools, is_in_use: bool) {
        if is_in_use {
            tools.resume(ctx);
            self.usage = Usage::InUse;
            return;
        }

        match self.usage {
            Usage::InUse => {}
            Usage::Unused { next_report } if next_report.is_some_and(|at| at <= ctx.now()) => {
                tools.suspend(ctx);
            }
            Usage::Unused { .. } => return,
        }
        let next_report = self.idle_ms(ctx).map(|wait| ctx.now().after(wait));
        self.usage = Usage::Unused { next_report };
    }

    pub(super) const fn next_deadline(&self) -> Option<Millis> {
        match self.usage {
            Usage::InUse => None,
            Usage::Unused { next_report } => next_report,
        }
    }

    /// Returns how long the tools keep running in an unused session, unless they never stop.
    fn idle_ms(&self, ctx: &Context) -> Option<u64> {
        let chosen = ctx.state().meta().settings.get(IDLE_SECONDS);
        let chosen = chosen.and_then(|value| value.parse::<u32>().ok());
        let seconds = chosen.or_else(|| settings::find(IDLE_SECONDS)?.default.parse().ok())?;
        (self.is_assigned && seconds > 0).then(|| u64::from(seconds) * 1000)
    }
}
