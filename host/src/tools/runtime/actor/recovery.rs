//! Restarts a tool after a crash, and resynchronizes it after it has missed entries.

use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::time::{Instant, sleep_until};

use super::{Actor, End, Life, Suspect};
use crate::tools::limits;
use crate::tools::runtime::instance::Stop;
use crate::tools::runtime::restarts::{Verdict, WINDOW};
use crate::tools::runtime::status::Doing;

impl Actor {
    /// Waits before the next instance, or gives the tool up.
    pub(super) async fn recover(&mut self, stop: &Stop) -> Result<(), End> {
        let most = limits::RESTART_COUNT_MAX;
        if self.part.trial_end.is_some_and(|end| Instant::now() < end) {
            return Err(End::Failed(stop.to_string()));
        }
        let Verdict::Wait { nth, wait } = self.restarts.next(Instant::now()) else {
            return Err(End::Failed(format!(
                "{stop}; disabled after {most} restarts within {} s; retry with `apex tool \
                 reload {}`",
                WINDOW.as_secs(),
                self.part.name
            )));
        };
        self.part.log.push_host(&stop.to_string());
        let batch = match &self.suspect {
            Some(suspect) if suspect.is_retold => " after the entries on which it crashed twice",
            Some(_) => " with the same entries once more",
            None => "",
        };
        let next = format!(
            "restarting{batch} in {} s (restart {nth} of {most} within {} s)",
            wait.as_secs(),
            WINDOW.as_secs()
        );
        self.part.say(Doing::Restarting, format!("{stop}; {next}"));
        self.history = format!("{stop}; restarted{batch} (restart {nth} of {most})");
        self.part.status.restarts.fetch_add(1, Ordering::Relaxed);
        self.rest(wait).await
    }

    /// Waits while nothing runs; what is decided meanwhile is told to nobody.
    async fn rest(&mut self, wait: Duration) -> Result<(), End> {
        let until = Instant::now() + wait;
        for mail in std::mem::take(&mut self.mails) {
            self.miss(mail)?;
        }
        loop {
            let mails = tokio::select! {
                biased;
                _ = self.part.leave.wait_for(|leave| *leave) => return Err(End::Left),
                mails = self.mailbox.recv() => mails.ok_or(End::Gone)?,
                () = sleep_until(until) => return Ok(()),
            };
            for mail in mails {
                self.miss(mail)?;
            }
            self.desk.run_deferred();
        }
    }

    pub(super) fn skip_suspect(&mut self) {
        let Some(Suspect { batch, .. }) = self.suspect.take() else {
            return;
        };
        let note = format!(
            "skipped entries {} to {}, on which it crashed twice",
            batch.upto.saturating_sub(batch.count() as u64) + 1,
            batch.upto
        );
        self.part.log.push_host(&note);
        let history = self.part.status.words().1;
        self.part
            .status
            .say(Doing::Running, format!("{history}; {note}"));
        self.move_on(batch.state, batch.upto);
    }

    /// Sends a `reset` in place of entries that the instance will never receive.
    pub(super) async fn resynchronize(&mut self, life: &mut Life) -> Result<(), End> {
        self.desk.interrupt_commands(&self.identity, &self.seen);
        life.membership.renew(&self.seen);
        if let Some(files) = &mut life.files {
            files.follow(&self.seen);
        }
        self.tell_reset(life).await
    }
}
