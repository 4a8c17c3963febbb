//! A program in a terminal, whose work is counted until all its processes are idle.

use std::panic::resume_unwind;
use std::thread;
use std::time::Duration;

use super::cpu;
use crate::bench::BenchError;
use crate::bench::processes::is_busy;
use crate::bench::stats::now;
use crate::bench::terminal::Terminal;

/// The CPU time that idle processes may use during the quiet time, as for a clock or a heartbeat.
const IDLE_MS_MAX: f64 = 2.0;
/// How often the processes are looked at during the quiet time.
const LOOK_COUNT: u32 = 20;
/// Covers the history's first snapshot of the larger tree.
const BUSY_MAX: Duration = Duration::from_secs(180);

/// apex, Neovim or tmux.
pub(super) struct Watched {
    pub(super) terminal: Terminal,
    /// The processes whose families are counted.
    ancestors: Vec<u32>,
    quiet: Duration,
}

impl Watched {
    /// Watches the terminal's program, and its server unless that is the program's child.
    pub(super) fn new(
        terminal: Terminal,
        server: Option<u32>,
        quiet: Duration,
    ) -> Result<Self, BenchError> {
        let mut ancestors = vec![terminal.pid()?];
        ancestors.extend(server);
        Ok(Self {
            terminal,
            ancestors,
            quiet,
        })
    }

    /// Presses keys, and waits until the screen shows a text.
    pub(super) fn press(&mut self, keys: &str, shown: &str) -> Result<(), BenchError> {
        self.terminal.press(keys.as_bytes())?;
        self.wait_for(shown)
    }

    pub(super) fn wait_for(&mut self, shown: &str) -> Result<(), BenchError> {
        self.terminal.until(|screen| screen.find(shown).is_some())?;
        Ok(())
    }

    /// Returns the CPU milliseconds that a step causes. The processes must be idle before it.
    pub(super) fn measure(
        &mut self,
        step: impl FnOnce(&mut Self) -> Result<(), BenchError>,
    ) -> Result<f64, BenchError> {
        let before = self.total_ms();
        step(self)?;
        self.wait_idle()?;
        Ok(self.total_ms() - before)
    }

    /// Waits until the processes have done next to nothing for the quiet time.
    pub(super) fn wait_idle(&mut self) -> Result<(), BenchError> {
        let start = now();
        let mut quiet_since = start;
        let mut quiet_since_ms = self.total_ms();

        while quiet_since.elapsed() < self.quiet {
            self.terminal.pause(self.quiet / LOOK_COUNT)?;

            let members = cpu::family(&self.ancestors);
            let total_ms = cpu::total_ms(&members);
            // The total can also fall, because an exited child's time is rounded down.
            let has_worked = (total_ms - quiet_since_ms).abs() > IDLE_MS_MAX;
            // A process that waits for a disk or a processor uses no time, but is not done.
            let is_waiting = members.iter().any(|&pid| is_busy(pid).unwrap_or(false));
            if has_worked || is_waiting {
                quiet_since = now();
                quiet_since_ms = total_ms;
            }

            if start.elapsed() > BUSY_MAX {
                return Err(BenchError::Wrong("the programs never become idle".into()));
            }
        }
        Ok(())
    }

    fn total_ms(&self) -> f64 {
        cpu::total_ms(&cpu::family(&self.ancestors))
    }
}

/// Measures apex and a peer at the same time. That suits steps that mostly wait for the next key
/// or line: they leave a processor for each other, and both meet the same load from elsewhere.
pub(super) fn side_by_side<Own, Peer: Send>(
    apex: impl FnOnce() -> Result<Own, BenchError>,
    peer: impl FnOnce() -> Result<Peer, BenchError> + Send,
) -> Result<(Own, Peer), BenchError> {
    thread::scope(|scope| {
        let peer = scope.spawn(peer);
        let own = apex();
        let peer = peer.join().unwrap_or_else(|panic| resume_unwind(panic));
        Ok((own?, peer?))
    })
}
