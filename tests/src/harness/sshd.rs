//! A real sshd on a free loopback port, behind a link that a test can freeze and drop.
//!
//! Each connection is relayed to its own `sshd -i`, so no server outlives the test.

use std::fs;
use std::io::{Read, Write};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::os::fd::OwnedFd;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex};
use std::thread;

use super::home::{Home, program, text};
use super::ordinary::is_root;
use super::proxy::Way;

const SSHD: &str = "/usr/sbin/sshd";

/// The server. Pass [`Self::ssh`] as `APEX_SSH` and connect to [`Self::HOST`].
#[derive(Debug)]
pub struct Sshd {
    directory: PathBuf,
    address: SocketAddr,
    links: Arc<Mutex<Links>>,
}

#[derive(Debug, Default)]
struct Links {
    all: Vec<Link>,
    is_closed: bool,
}

#[derive(Debug)]
struct Link {
    client: TcpStream,
    is_frozen: [bool; 2],
}

impl Sshd {
    /// The server's name in the client's configuration.
    pub const HOST: &'static str = "there";

    /// Starts a server whose logins use the directories of `home`. `options` are further lines of
    /// the client's configuration.
    #[must_use]
    pub fn start(home: &Home, options: &str) -> Self {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let server = Self {
            directory: home.path().join("sshd"),
            address: listener.local_addr().unwrap(),
            links: Arc::default(),
        };
        fs::create_dir(&server.directory).unwrap();
        let mut command = server.configure_server(home);
        server.configure_client(options);
        let links = server.links.clone();
        thread::spawn(move || {
            for client in listener.incoming() {
                if links.lock().unwrap().is_closed {
                    return;
                }
                serve(&client.unwrap(), &mut command, &links);
            }
        });
        server
    }

    /// Returns an ssh that uses only the test's configuration and key.
    #[must_use]
    pub fn ssh(&self) -> PathBuf {
        self.directory.join("ssh")
    }

    /// Has later logins run these shell commands first, in the home directory.
    pub fn on_login(&self, commands: &str) {
        self.script("profile", commands);
    }

    /// Has later logins give a password and then a code, in place of the key. Each answer is
    /// appended to the returned file. It needs root, for PAM and for a mount that only sshd sees.
    #[must_use]
    pub fn require_answers(&self, password: &str, code: &str) -> PathBuf {
        let dir = text(&self.directory);
        let check = format!("[ \"$given\" = {password} ] || [ \"$given\" = {code} ]");
        self.script(
            "check",
            &format!("read -r given; echo \"$given\" >>{dir}/answers; {check}"),
        );
        fs::create_dir(self.directory.join("pam")).unwrap();
        let rules = format!(
            "auth requisite pam_exec.so expose_authtok quiet {dir}/check\n\
             auth required pam_permit.so\naccount required pam_permit.so\n\
             session required pam_permit.so\n"
        );
        fs::write(self.directory.join("pam/sshd"), rules).unwrap();
        let options = "-oPermitRootLogin=yes -oAuthenticationMethods=password,keyboard-interactive";
        let start = format!("mount --bind {dir}/pam /etc/pam.d && exec {SSHD} {options} \"$@\"");
        self.script(
            "sshd",
            &format!("exec unshare -m sh -c '{start}' sh \"$@\""),
        );
        self.directory.join("answers")
    }

    /// Gives the client's key a passphrase.
    pub fn lock_key(&self, home: &Home, passphrase: &str) {
        let key = self.directory.join("key");
        let arguments = ["-q", "-p", "-P", "", "-N", passphrase, "-f", text(&key)];
        let changed = home.program(Path::new("ssh-keygen"), &arguments).output();
        assert!(changed.unwrap().status.success());
    }

    /// Returns how many connections it has accepted.
    #[must_use]
    pub fn connection_count(&self) -> usize {
        self.links.lock().unwrap().all.len()
    }

    /// Makes the current connections silently discard what is sent one way.
    pub fn freeze(&self, way: Way) {
        for link in &mut self.links.lock().unwrap().all {
            link.is_frozen[way as usize] = true;
        }
    }

    /// Drops the current connections. New ones work.
    pub fn cut(&self) {
        for link in &self.links.lock().unwrap().all {
            link.client.shutdown(Shutdown::Both).ok();
        }
    }

    fn configure_server(&self, home: &Home) -> Command {
        let dir = text(&self.directory);
        let key = format!("{dir}/key");
        let arguments = ["-q", "-t", "ed25519", "-N", "", "-f", &key];
        let made = home.program(Path::new("ssh-keygen"), &arguments).status();
        assert!(made.unwrap().success());
        let mut login = String::new();
        for (name, value) in home.environment() {
            login += &format!("export {name}='{}'\n", value.display());
        }
        let apex = program("apex");
        login += &format!("PATH='{}':$PATH\n", text(apex.parent().unwrap()));
        self.on_login("");
        login += &format!("cd; . {dir}/profile\n");
        self.script("login", &(login + "exec sh -c \"$SSH_ORIGINAL_COMMAND\""));
        let config = format!(
            "HostKey {dir}/host-key\nAuthorizedKeysFile {key}.pub\nStrictModes no\n\
             AuthenticationMethods publickey\nUsePAM yes\nPermitUserRC no\nSetEnv HOME={dir}\n\
             ForceCommand {dir}/login\n"
        );
        // PAM needs root. Without it, sshd refuses root if its password is locked.
        let config = if is_root() {
            fs::create_dir_all("/run/sshd").unwrap();
            config
        } else {
            config.replace("UsePAM yes\n", "")
        };
        let (path, log) = (format!("{dir}/sshd_config"), format!("{dir}/log"));
        fs::write(&path, config).unwrap();
        fs::copy(&key, format!("{dir}/host-key")).unwrap();
        self.script("sshd", &format!("exec {SSHD} \"$@\""));
        // A new script cannot be executed while a fork has it open.
        let arguments = [&format!("{dir}/sshd"), "-i", "-f", &path, "-E", &log];
        home.program(Path::new("/bin/sh"), &arguments)
    }

    fn configure_client(&self, options: &str) {
        let (dir, port) = (text(&self.directory), self.address.port());
        let config = format!(
            "{options}\nHost *\nHostName 127.0.0.1\nPort {port}\nIdentityFile {dir}/key\n\
             IdentitiesOnly yes\nUserKnownHostsFile {dir}/known_hosts\n\
             StrictHostKeyChecking accept-new\nKexAlgorithms curve25519-sha256\nLogLevel ERROR\n"
        );
        fs::write(self.directory.join("ssh_config"), config).unwrap();
        self.script("ssh", &format!("exec ssh -F {dir}/ssh_config \"$@\""));
    }

    fn script(&self, name: &str, body: &str) {
        let path = self.directory.join(name);
        fs::write(&path, format!("#!/bin/sh\n{body}\n")).unwrap();
        fs::set_permissions(path, PermissionsExt::from_mode(0o700)).unwrap();
    }
}

impl Drop for Sshd {
    fn drop(&mut self) {
        self.links.lock().unwrap().is_closed = true;
        self.cut();
        // Wakes the thread that accepts connections.
        TcpStream::connect(self.address).ok();
    }
}

fn serve(client: &TcpStream, command: &mut Command, links: &Arc<Mutex<Links>>) {
    let (server, theirs) = UnixStream::pair().unwrap();
    command.stdin(OwnedFd::from(theirs.try_clone().unwrap()));
    command.stdout(OwnedFd::from(theirs)).stderr(Stdio::null());
    let mut child = command.spawn().unwrap();
    command.stdin(Stdio::null()).stdout(Stdio::null());
    client.set_nodelay(true).unwrap();
    let all = &mut links.lock().unwrap().all;
    let index = all.len();
    all.push(Link {
        client: client.try_clone().unwrap(),
        is_frozen: [false; 2],
    });
    let (client, links) = (client.try_clone().unwrap(), links.clone());
    thread::spawn(move || {
        let is_frozen = |way: Way| links.lock().unwrap().all[index].is_frozen[way as usize];
        thread::scope(|scope| {
            scope.spawn(|| {
                relay(&client, &server, || is_frozen(Way::Up));
                server.shutdown(Shutdown::Both).ok();
            });
            relay(&server, &client, || is_frozen(Way::Down));
            client.shutdown(Shutdown::Both).ok();
        });
        child.wait().ok();
    });
}

fn relay(mut from: impl Read, mut to: impl Write, is_frozen: impl Fn() -> bool) {
    let mut bytes = [0; 16 << 10];
    while let Ok(len @ 1..) = from.read(&mut bytes) {
        if !is_frozen() && to.write_all(&bytes[..len]).is_err() {
            return;
        }
    }
}
