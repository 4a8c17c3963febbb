//! A client of the file history of the session `main`. Names are relative to the user's files.

use std::fs;
use std::path::PathBuf;

use apex_core::model::role::Role;
use apex_core::protocol::versions::{Contents, FileVersion, VersionRequest};
use apex_core::protocol::{Answer, ErrorMessage, payload};

use super::home::{Home, text};
use super::peer::Peer;

/// A connection with the rights of an `apex` subcommand.
#[derive(Debug)]
pub struct History {
    peer: Peer,
    files: PathBuf,
}

impl History {
    /// Attaches to the session.
    #[must_use]
    pub fn connect(home: &Home) -> Self {
        Self {
            peer: Peer::in_role(home, Role::Command),
            files: home.files(),
        }
    }

    /// Sends any request.
    pub fn ask(&mut self, request: VersionRequest) -> Result<Answer, ErrorMessage> {
        self.peer.ask(request)
    }

    /// Returns a file's versions, newest first.
    pub fn list(&mut self, name: &str) -> Vec<FileVersion> {
        let path = self.path(name);
        let answer = self.ask(VersionRequest::List { path });
        answer.and_then(|it| payload::decode(&it)).expect("a list")
    }

    /// Reads one version.
    pub fn read(&mut self, name: &str, id: u64) -> Contents {
        let path = self.path(name);
        let answer = self.ask(VersionRequest::Read { path, id });
        answer
            .and_then(|it| payload::decode(&it))
            .expect("contents")
    }

    /// Returns the texts of a file's versions, oldest first.
    pub fn texts(&mut self, name: &str) -> Vec<String> {
        let all = self.list(name).into_iter().rev();
        all.map(|it| self.read(name, it.id).text()).collect()
    }

    /// Forgets a file or directory, and returns the number of its versions.
    pub fn forget(&mut self, name: &str) -> u64 {
        let path = self.path(name);
        let answer = self.ask(VersionRequest::Forget { path });
        answer
            .and_then(|it| payload::decode(&it))
            .expect("a number")
    }

    fn path(&self, name: &str) -> String {
        text(&self.files.join(name)).into()
    }
}

/// Returns the database of the only session that has one.
#[must_use]
pub fn store_path(home: &Home) -> PathBuf {
    let sessions = fs::read_dir(home.path().join("state/apex/sessions")).expect("sessions");
    let mut paths = sessions
        .flatten()
        .map(|it| it.path().join("history.sqlite"));
    paths.find(|path| path.exists()).expect("a store")
}
