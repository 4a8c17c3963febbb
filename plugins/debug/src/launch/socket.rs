//! A Unix socket for an adapter that serves whoever connects. Every user of the machine can reach a
//! port on loopback, but only the owner of this socket's directory can reach the socket.

use apex_sdk::Result;
use apex_sdk::program::Program;

use super::workspace::Workspace;

/// Stands for the socket's path in an adapter's command.
pub const PLACEHOLDER: &str = "{socket}";

/// Dropping it removes the socket and its directory.
pub struct Socket {
    directory: String,
    /// The trusted folder in which its programs run.
    folder: String,
}

impl Socket {
    pub(super) async fn create(workspace: &Workspace<'_>) -> Result<Self> {
        // The path of a socket can have only about 100 bytes, which the user's `TMPDIR` may exceed.
        let command = ["env", "TMPDIR=/tmp", "mktemp", "-d"];
        Ok(Self {
            directory: workspace.output(&command).await?,
            folder: workspace.folder.clone(),
        })
    }

    pub fn path(&self) -> String {
        format!("{}/socket", self.directory)
    }

    /// Returns a program whose input and output are a new connection. A tool cannot open a socket.
    pub fn relay(&self) -> Program {
        let words = ["node", "-e", include_str!("relay.js"), &self.path()];
        // The project's options could load code that prints.
        Program::new(&words, &self.folder).variables(&[("NODE_OPTIONS".into(), String::new())])
    }
}

impl Drop for Socket {
    fn drop(&mut self) {
        let removal = r#"rm -f "$0" && rmdir "$1""#;
        let words = ["sh", "-c", removal, &self.path(), &self.directory];
        // If this fails, only an unused directory is left.
        if let Ok(process) = Program::new(&words, &self.folder).start() {
            process.release();
        }
    }
}
