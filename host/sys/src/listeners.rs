//! Finds out who listens on a local TCP port, from `/proc` or from `lsof`.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::process::Command;
use std::{fs, io, iter};

use rustix::process::Pid;

use crate::layer::IS_PORTABLE;
use crate::process::{Process, Status};

/// The state `TCP_LISTEN` in `proc_net(5)`.
const LISTEN: &str = "0A";
/// The most ancestors of a process that are looked at.
const DEPTH_MAX: usize = 64;

/// A socket that accepts connections from the loopback interface.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Listener {
    /// The loopback address at which it can be reached.
    pub address: IpAddr,
    identity: Identity,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Identity {
    Inode(u64),
    /// A socket that several processes share is listed once for each.
    Owner(u32),
}

impl Listener {
    /// Returns all that listen on a port.
    ///
    /// # Errors
    /// The kernel's tables cannot be read.
    pub fn on(port: u16) -> io::Result<Vec<Self>> {
        if IS_PORTABLE {
            return Self::ask_lsof(port);
        }
        let mut table = fs::read_to_string("/proc/net/tcp")?;
        match fs::read_to_string("/proc/net/tcp6") {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            more => table += &more?,
        }
        Ok(table
            .lines()
            .filter_map(|line| Self::parse(line, port))
            .collect())
    }

    fn parse(line: &str, port: u16) -> Option<Self> {
        let fields: Vec<&str> = line.split_whitespace().collect();
        let (address, own_port) = fields.get(1)?.split_once(':')?;
        if *fields.get(3)? != LISTEN || u16::from_str_radix(own_port, 16) != Ok(port) {
            return None;
        }
        let inode = fields.get(9)?.parse().ok()?;
        Self::new(parse_address(address)?, Identity::Inode(inode))
    }

    /// Unless it runs as root, `lsof` sees only this user's processes.
    fn ask_lsof(port: u16) -> io::Result<Vec<Self>> {
        #[expect(clippy::disallowed_methods, reason = "this crate's only program")]
        let mut lsof = Command::new("lsof");
        lsof.env_clear().env("PATH", "/usr/sbin:/usr/bin");
        lsof.args(["-nPw", "-Fptn", &format!("-iTCP:{port}"), "-sTCP:LISTEN"]);
        // Its exit code is the same for a failure and for an unused port.
        let output = lsof
            .output()
            .map_err(|error| io::Error::other(format!("cannot run lsof: {error}")))?;
        let mut found = Vec::new();
        let mut owner = None;
        let mut any = "0.0.0.0";
        for line in String::from_utf8_lossy(&output.stdout).lines() {
            match line.split_at_checked(1) {
                Some(("p", pid)) => owner = pid.parse().ok().map(Identity::Owner),
                Some(("t", kind)) => any = if kind == "IPv6" { "::" } else { "0.0.0.0" },
                Some(("n", name)) => found.extend(name.rsplit_once(':').and_then(|(host, _)| {
                    let host = host.trim_matches(['[', ']']).replace('*', any);
                    Self::new(host.parse().ok()?, owner?)
                })),
                _ => {}
            }
        }
        Ok(found)
    }

    fn new(bound: IpAddr, identity: Identity) -> Option<Self> {
        let address: IpAddr = match bound.to_canonical() {
            IpAddr::V4(any) if any.is_unspecified() => Ipv4Addr::LOCALHOST.into(),
            IpAddr::V6(any) if any.is_unspecified() => Ipv6Addr::LOCALHOST.into(),
            address => address,
        };
        address.is_loopback().then_some(Self { address, identity })
    }

    /// Returns whether it is open in the group or session of `leader`, or in a descendant.
    #[must_use]
    pub fn belongs_to(&self, leader: Pid) -> bool {
        let is_member = |it: Status| it.group == leader.as_raw_pid() || it.session == Some(leader);
        let parent = |it: &Status| Process::from(it.parent?).status();
        let is_related = |process: &Process| {
            let mut lineage = iter::successors(process.status(), parent).take(DEPTH_MAX);
            lineage.any(is_member)
        };
        match self.identity {
            Identity::Owner(pid) => is_related(&pid.into()),
            Identity::Inode(inode) => {
                let name = format!("socket:[{inode}]");
                let mut related = Process::all().filter(is_related);
                related.any(|process| process.open_files().any(|it| it.as_os_str() == &*name))
            }
        }
    }
}

/// The kernel prints an address as words of 32 bits, in the machine's byte order.
fn parse_address(hex: &str) -> Option<IpAddr> {
    let mut bytes = Vec::new();
    for start in (0..hex.len()).step_by(8) {
        bytes.extend(
            u32::from_str_radix(hex.get(start..start + 8)?, 16)
                .ok()?
                .to_ne_bytes(),
        );
    }
    match <[u8; 4]>::try_from(bytes) {
        Ok(short) => Some(short.into()),
        Err(long) => <[u8; 16]>::try_from(long).ok().map(IpAddr::from),
    }
}
