//! The keys that are typed for the editor before it has opened.

use std::io;

use rustix::stdio::stdin;
use rustix::termios::{
    InputModes, LocalModes, OptionalActions, QueueSelector, SpecialCodeIndex, Termios, tcflush,
    tcgetattr, tcsetattr,
};

use crate::output::complain;

/// While this exists, the terminal queues every key but Ctrl-C unchanged. Otherwise it would act
/// on keys such as Backspace and Ctrl-S itself.
pub(super) struct Queueing(Termios);

impl Queueing {
    pub(super) fn start() -> io::Result<Self> {
        let before = tcgetattr(stdin())?;
        let mut modes = before.clone();
        modes.local_modes -= LocalModes::ICANON | LocalModes::ECHO | LocalModes::IEXTEN;
        modes.input_modes -= InputModes::IXON | InputModes::ICRNL;
        // The value that disables a key differs between systems.
        for key in [SpecialCodeIndex::VSUSP, SpecialCodeIndex::VQUIT] {
            modes.special_codes[key] = before.special_codes[SpecialCodeIndex::VINTR];
        }
        tcsetattr(stdin(), OptionalActions::Now, &modes)?;
        Ok(Self(before))
    }
}

impl Drop for Queueing {
    fn drop(&mut self) {
        tcsetattr(stdin(), OptionalActions::Now, &self.0).ok();
    }
}

/// Discards the queued keys, and says so.
pub(super) fn discard() -> io::Result<()> {
    // An unfinished line would not be counted.
    let _queueing = Queueing::start()?;
    if rustix::io::ioctl_fionread(stdin())? > 0 {
        tcflush(stdin(), QueueSelector::IFlush)?;
        complain("\nThe keys that you typed ahead were discarded.\n");
    }
    Ok(())
}
