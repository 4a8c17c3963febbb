//! Texts that the user looked at (B3) and that match a rule of the tool.
//!
//! The owners of rules have their turns in the order of the rules. Each reads in the metalog what
//! the one before it said, so that no two tools answer one look.

use apex_core::model::entry::Exec;
use apex_core::model::plumb::{self, CLAIM_MS, DECLINED_MS};
use tokio::time::{Duration, Instant};

use super::{Actor, End, Life};
use crate::tools::packages::manifest::Cap;
use crate::tools::runtime::events;

/// A look that waits for its text or for the tool's turn.
#[derive(Debug)]
pub(super) struct Look {
    exec: Exec,
    /// When the screen no longer waits for an answer.
    deadline: Instant,
}

impl Look {
    /// Returns a look that has just been told.
    pub(super) fn new(exec: Exec) -> Self {
        let deadline = Instant::now() + Duration::from_millis(CLAIM_MS);
        Self { exec, deadline }
    }
}

/// Whose turn it is.
enum Turn {
    /// The tool's: its rules send the text to these ports.
    Own(Vec<String>),
    /// It comes, or the text has not come so far yet.
    Later,
    /// It does not come.
    Never,
}

impl Actor {
    /// Offers the tool the looks whose turn it has.
    pub(super) async fn run_looks(&mut self, life: &mut Life) -> Result<(), End> {
        for look in std::mem::take(&mut life.looks) {
            if look.deadline < Instant::now() {
                continue;
            }
            match self.turn(&look.exec) {
                Turn::Never => {}
                Turn::Later => life.looks.push(look),
                Turn::Own(ports) => {
                    let is_taken = self.offer_look(life, &look.exec, &ports).await?;
                    let me = self.identity.me;
                    self.desk.claim(look.exec.id, me, is_taken);
                }
            }
        }
        Ok(())
    }

    fn turn(&self, look: &Exec) -> Turn {
        let meta = self.seen.meta();
        let mut takers = plumb::takers(meta, look);
        let Some(own) = takers
            .iter()
            .position(|(owner, _)| *owner == self.identity.me)
        else {
            return Turn::Never;
        };
        let said = meta.claims.get(&look.id);
        if said.is_some_and(|(_, ms)| *ms != DECLINED_MS) {
            return Turn::Never;
        }
        let buffer = self.seen.buffer(look.buffer);
        let is_here = buffer.is_none_or(|buffer| buffer.version() >= look.version);
        let before = own.checked_sub(1).map(|index| takers[index].0);
        if is_here && said.map(|(by, _)| *by) == before {
            Turn::Own(takers.swap_remove(own).1)
        } else {
            Turn::Later
        }
    }

    /// Returns whether the tool takes a look, at the first port that does.
    async fn offer_look(
        &mut self,
        life: &mut Life,
        look: &Exec,
        ports: &[String],
    ) -> Result<bool, End> {
        let Some(buffer) = self.seen.buffer(look.buffer) else {
            return Ok(false);
        };
        // What it may not read it does not hear of in this way either.
        let name = format!("buffer:{}", buffer.name());
        if self.part.rights.check(Cap::Follow, &name).is_err() {
            return Ok(false);
        }
        for port in ports {
            self.enter(life);
            let message = events::executed(look, &self.seen);
            let answer = life.instance.plumb(port, &message).await?;
            self.carry_out(life).await?;
            match answer {
                Ok(false) => {}
                Ok(true) => return Ok(true),
                Err(error) => {
                    self.desk
                        .command_failed(&self.identity, look, &self.seen, &error);
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }
}
