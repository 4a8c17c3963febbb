//! The server's shell, which runs one line at a time until it becomes `apex proxy`.
//!
//! 1. Everything travels through one ssh command, so a password is asked for once.
//! 2. Nothing is sent before the first reply, because a login script could read it.
//! 3. Several tars read to the end of their input, so the archive needs a frame: `head -c`, or
//!    else a second shell that runs `printf` commands. Either may read ahead, which is harmless
//!    because nothing more is sent until the reply.

use std::cmp::Ordering;
use std::io::{self, IsTerminal as _, Write as _};

use apex_client::link::remote::{FIND_APEX, Remote};
use apex_client::link::ssh::Ssh;
use apex_client::link::{Link, LinkError};
use apex_replica::protocol::wording::programs::{is_unfit_build, without_program};

use super::archive::{self, Archive};
use super::running;
use super::version::{self, VERSION};
use crate::error::CliError;
use crate::output::complain;

const FUNCTIONS: &str = include_str!("server.sh");
/// Even when escaped, a chunk fits into one argument of a `printf` that is not built in.
const CHUNK_LEN: usize = 16 << 10;

pub(super) struct Shell<'a> {
    remote: &'a Remote,
    ssh: Ssh,
    /// Whether the shell reads commands. If not, a daemon has answered or ssh has failed.
    pub(super) is_waiting: bool,
    /// The server's apex compared with this one, if it has one that runs.
    pub(super) version: Option<Ordering>,
}

/// The reply of `apex_describe`.
pub(super) struct Server {
    process: u32,
    helpers: String,
    /// The minor version of its glibc, if it has that.
    pub(super) glibc: Option<u32>,
    /// As `uname -sm` prints it, or empty.
    pub(super) system: String,
}

impl<'a> Shell<'a> {
    /// Logs in. With `may_connect`, a server of this version connects without another round trip.
    pub(super) async fn open(remote: &'a Remote, may_connect: bool) -> Result<Self, CliError> {
        let shortcut = format!(r#"[ "$apex_v" = "apex {VERSION}" ] && exec "$apex_bin" proxy"#);
        let script = [
            FIND_APEX,
            r#"apex_v=$("$apex_bin" --version </dev/null 2>/dev/null)"#,
            if may_connect { &shortcut } else { ":" },
            "echo; echo apex-reply: $apex_v",
            r#"while read -r apex_do; do eval "$apex_do"; done"#,
        ];
        let command = format!("sh -c '{}' sh apex proxy", script.join("; "));
        let mut ssh = remote.start(&command).await.map_err(LinkError::Remote)?;
        let reply = ssh.exchange([]).await;
        let version = reply.as_deref().and_then(|it| it.rsplit_once("apex "));
        Ok(Self {
            remote,
            ssh,
            is_waiting: reply.is_some(),
            version: version.and_then(|(_, it)| version::compare(it)),
        })
    }

    /// Connects to the daemon, starting it if none runs.
    pub(super) async fn connect(mut self) -> Result<Link, CliError> {
        if self.is_waiting {
            let line = match self.version {
                Some(_) => format!("{FIND_APEX}; exec \"$apex_bin\" proxy\n"),
                // The login shell may have an alias or a function.
                None => "exec \"${SHELL:-sh}\" -c 'apex proxy'\n".into(),
            };
            self.ssh.exchange([line.into_bytes()]).await;
            self.remote.note_shell_access(true);
        }
        let link = self.remote.connect_through(self.ssh, true).await;
        Ok(link.map_err(LinkError::Remote)?)
    }

    pub(super) async fn describe(&mut self) -> Result<Server, CliError> {
        let reply = self.call("inspect", "apex_describe", []).await?;
        let mut words = reply.splitn(4, ' ');
        let process = words.next().and_then(|word| word.parse().ok());
        Ok(Server {
            process: process.ok_or_else(|| self.failure("inspect", &reply))?,
            helpers: words.next().unwrap_or_default().into(),
            glibc: words
                .next()
                .and_then(|it| it.split('.').nth(1)?.parse().ok()),
            system: words.next().unwrap_or_default().into(),
        })
    }

    /// Installs an archive, and replaces the daemon if that loses nothing.
    pub(super) async fn install(
        &mut self,
        server: &Server,
        archive: &Archive,
    ) -> Result<(), CliError> {
        let doing = "install apex on";
        if !server.helpers.contains("tar") {
            return Err(self.failure(doing, "tar was not found; install it there"));
        }
        let has_head = server.helpers.contains("head");
        let has_gzip = server.helpers.contains("gzip");
        let destination = self.remote.destination();
        complain(&format!("Installing apex {VERSION} on {destination}\n"));
        let bytes = archive::read(archive, has_gzip)?;
        let head = format!("head -c {}", bytes.len());
        let frame = if has_head { head.as_str() } else { "sh" };
        let filter = if has_gzip { " | gzip -dc" } else { "" };
        let stage = format!("new-{}-{}", uuid::Uuid::new_v4().simple(), server.process);
        let call = format!(
            "apex_unpack {stage} apex-{VERSION} '{frame}{filter}' {} {}",
            printf_format(&directory_archive(".apex-remote")),
            printf_format(&directory_archive(&stage)),
        );
        let chunks = with_progress(&bytes).map(|chunk| {
            if has_head {
                return chunk.to_vec();
            }
            format!("printf {}\n", printf_format(chunk)).into_bytes()
        });
        let end = (!has_head).then(|| b"exit\n".to_vec());
        let unpacked = self.call(doing, &call, chunks.chain(end)).await;
        show_progress("\n");
        unpacked.map_err(|error| match (archive, error) {
            (Archive::Running(_, advice), CliError::Tool(why)) if is_unfit_build(&why) => {
                CliError::Tool(format!("{why}, and {advice}"))
            }
            (_, error) => error,
        })?;
        self.version = Some(Ordering::Equal);
        let warning = self.call("restart apexd on", "apex_adopt", []).await?;
        if !warning.is_empty() {
            complain(&format!("apex: {destination}: {warning}\n"));
        }
        Ok(())
    }

    /// Removes the installation, and returns whether there was one.
    pub(super) async fn remove(&mut self) -> Result<bool, CliError> {
        Ok(self.call("remove apex from", "apex_remove", []).await? != "absent")
    }

    /// Runs a function of `server.sh`, and returns its output.
    async fn call(
        &mut self,
        doing: &str,
        call: &str,
        input: impl IntoIterator<Item = Vec<u8>>,
    ) -> Result<String, CliError> {
        let functions = printf_format(FUNCTIONS.as_bytes());
        let line = format!("eval \"$(printf {functions})\"; apex_call {call}\n");
        let input = [line.into_bytes()].into_iter().chain(input);
        let reply = self.ssh.exchange(input).await;
        reply.ok_or_else(|| match self.ssh.printed().join("\n    ").as_str() {
            "" => self.failure(doing, "the connection was lost; try again"),
            printed => self.failure(doing, without_program(printed)),
        })
    }

    pub(super) fn failure(&self, doing: &str, reason: &str) -> CliError {
        let destination = self.remote.destination();
        CliError::Tool(format!("cannot {doing} {destination}: {reason}"))
    }
}

/// Yields chunks, and shows how much has been taken.
fn with_progress(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    let megabytes = bytes.len().div_ceil(1_000_000);
    let count = bytes.len().div_ceil(CHUNK_LEN);
    let chunks = bytes.chunks(CHUNK_LEN).enumerate();
    chunks.map(move |(index, chunk)| {
        let percent = (index + 1) * 100 / count;
        if index == 0 || percent > index * 100 / count {
            show_progress(&format!("\r{percent}% of {megabytes} MB sent"));
        }
        chunk
    })
}

fn show_progress(text: &str) {
    if io::stderr().is_terminal() {
        io::stderr().write_all(text.as_bytes()).ok();
    }
}

/// Returns a quoted shell word for which `printf` prints these bytes.
fn printf_format(bytes: &[u8]) -> String {
    let mut word = String::from("'");
    for &byte in bytes {
        if matches!(byte, b' '..=b'~') && !matches!(byte, b'\'' | b'\\' | b'%' | b'-') {
            word.push(byte.into());
        } else {
            word.push('\\');
            for shift in [6, 3, 0] {
                word.push(char::from(b'0' + ((byte >> shift) & 7)));
            }
        }
    }
    word + "'"
}

/// Returns a ustar archive of one empty, private directory, so that tar can stand in for mkdir.
fn directory_archive(name: &str) -> Vec<u8> {
    let mut header = running::header(0o700);
    header.set_entry_type(tar::EntryType::Directory);
    let mut archive = tar::Builder::new(Vec::new());
    let appended = archive.append_data(&mut header, name, io::empty());
    (appended.and_then(|()| archive.into_inner())).expect("the name is short and relative")
}

#[cfg(test)]
mod tests {
    use apex_replica::protocol::wording::programs::UNFIT_BUILD;

    use super::FUNCTIONS;

    #[test]
    fn the_script_reports_an_unfit_build_in_the_expected_words() {
        assert!(FUNCTIONS.contains(&format!("echo '{UNFIT_BUILD}'")));
    }
}
