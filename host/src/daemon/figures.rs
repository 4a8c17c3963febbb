//! How the daemon, its sessions and its tools do, put together for whoever asks.

use apex_core::ids::RequestId;
use apex_core::protocol::v2::{Answer, Figures};

use super::{Daemon, ask_all};
use crate::link::connection::BUILD;
use crate::seam::{Asker, SessionInput};

impl Daemon {
    /// Asks sessions and tools how they do, and answers when they have.
    pub(super) fn tell_figures(&self, asker: Asker, request: RequestId) {
        let mut figures = Figures {
            build: BUILD.to_owned(),
            process: std::process::id(),
            socket: self.config.paths.socket().display().to_string(),
            uptime_ms: self.clock.now().raw(),
            connections: self.connections.len() as u64,
            sessions: Vec::new(),
            tools: Vec::new(),
        };
        let (sessions, tools) = (self.inputs(), self.config.tools.clone());
        tokio::spawn(async move {
            let asking = ask_all(sessions, |reply| SessionInput::Figures { reply });
            (figures.sessions, figures.tools) = tokio::join!(asking, tools.list());
            figures.sessions.sort_by(|a, b| a.label.cmp(&b.label));
            asker.reply(request, Ok(Answer::Figures(figures)));
        });
    }
}
