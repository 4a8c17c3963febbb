//! The connections that ssh shares (`ControlMaster`). After a change of networks, such a master can
//! take many minutes to notice that it is dead, and every ssh that uses it hangs until then.

use std::ffi::OsStr;
use std::path::PathBuf;
use std::process::Stdio;
use std::sync::atomic::{AtomicBool, Ordering};

use tokio::process::Command;

use super::destination::{Destination, shell_word};

/// The masters that a destination can have.
#[derive(Debug, Default)]
pub(super) struct Masters {
    /// Whether the program is an ssh that can share connections.
    pub(super) are_supported: bool,
    /// The destination's `ControlPath`.
    path: Option<PathBuf>,
    /// Whether an ssh that finds no master there becomes one.
    is_automatic: bool,
    /// Whether the last check has found a master there.
    is_open: AtomicBool,
    /// The jump hosts as destinations, nearest first.
    hops: Vec<String>,
    /// The arguments of a `ProxyCommand` that is an ssh.
    proxy: Option<String>,
    are_dead: AtomicBool,
}

impl Masters {
    /// Takes a configuration as `ssh -G` prints it.
    pub(super) fn new(configured: &str) -> Self {
        let setting = |start| {
            let value = configured.lines().find_map(|it| it.strip_prefix(start));
            value.filter(|it| *it != "none")
        };
        let hops = setting("proxyjump ")
            .into_iter()
            .flat_map(|it| it.split(','));
        let hops = hops.map(|it| format!("ssh://{}", it.trim_start_matches("ssh://")));
        Self {
            are_supported: setting("controlmaster ").is_some(),
            path: setting("controlpath ").map(PathBuf::from),
            is_automatic: setting("controlmaster ").is_some_and(|value| value != "false"),
            is_open: AtomicBool::default(),
            hops: hops.collect(),
            proxy: setting("proxycommand ssh ").map(Into::into),
            are_dead: AtomicBool::default(),
        }
    }

    /// Returns whether the destination has a master, or with `counts_hops`, a jump host may have.
    pub(super) async fn exist(&self, ssh: &OsStr, to: &Destination, counts_hops: bool) -> bool {
        let hops = self.hops.iter().filter(|_| counts_hops);
        self.is_open.store(false, Ordering::Relaxed);
        for host in self.path.is_some().then_some(&to.0).into_iter().chain(hops) {
            let mut check = Command::new(ssh);
            check.args(["-O", "check", "--", host]).stdin(Stdio::null());
            let output = check.kill_on_drop(true).output().await;
            if output.is_ok_and(|it| it.status.success()) {
                self.is_open.store(*host == to.0, Ordering::Relaxed);
                return true;
            }
        }
        counts_hops && self.proxy.is_some()
    }

    /// Returns the socket of the user's master, if the next ssh will use it or become it.
    pub(super) fn shared_path(&self) -> Option<PathBuf> {
        let is_used = self.is_automatic || self.is_open.load(Ordering::Relaxed);
        if !is_used || self.are_dead.load(Ordering::Relaxed) {
            return None;
        }
        self.path.clone()
    }

    pub(super) fn set_dead(&self, are_dead: bool) {
        self.are_dead.store(are_dead, Ordering::Relaxed);
    }

    /// Returns the options that go around dead masters. They stay, for the user's other sessions.
    pub(super) fn options(&self, ssh: &OsStr) -> Vec<String> {
        if !self.are_dead.load(Ordering::Relaxed) {
            return Vec::new();
        }
        let word = |text: &str| shell_word(text).replace('%', "%%");
        // ssh passes no options to the ssh of a jump host, so its command is spelled out.
        let mut options = vec!["-oControlPath=none".to_owned()];
        let proxy = self.proxy.iter();
        options.extend(proxy.map(|it| format!("-oProxyCommand=ssh -oControlPath=none {it}")));
        for hop in &self.hops {
            let inner = Vec::from_iter(options.iter().map(|it| word(it))).join(" ");
            let (ssh, hop) = (word(&ssh.to_string_lossy()), word(hop));
            options.truncate(1);
            options.push(format!("-oProxyCommand={ssh} {inner} -W '[%h]:%p' {hop}"));
        }
        options
    }
}
