//! The version of a package whose data is in use, and the installation of its downloads.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use apex_daemon::lock::lock;
use apex_replica::model::packaged::Packaged;
use apex_replica::model::records::PACKAGED;
use rustix::process::{Pid, Signal, kill_process_group};
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::Command;
use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use crate::packages::conventions::PackagedConvention;
use crate::packages::data::theme_name;
use crate::packages::depot::Depot;
use crate::packages::grammar::InnerPath;
use crate::packages::package::Package;
use crate::packages::{sections, watch};

/// How often a long step is reported again. A UI shows a notice for ten seconds.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(8);
/// How long a success is news. Until then, each session and UI that starts is told of it.
const NEWS_DURATION: Duration = Duration::from_secs(10);

/// How far the downloads of a package are.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Progress {
    /// There is nothing to do or to tell.
    Ready,
    /// Has the current step.
    Installing(String),
    /// It has just succeeded.
    Installed,
    /// Has the cause. Whatever was installed before is still there.
    Failed(String),
}

/// What all installations share.
pub(super) struct Installer {
    pub(super) packages_dir: PathBuf,
    pub(super) workers: Handle,
    /// Gets a message whenever a [`Progress`] has changed.
    pub(super) changes: mpsc::UnboundedSender<()>,
}

impl Installer {
    pub(super) fn depot(&self, name: &str) -> Depot {
        Depot::new(self.packages_dir.join(name))
    }
}

/// Dropping it cancels its installation.
pub(super) struct Accepted {
    pub(super) package: Arc<Package>,
    pub(super) depot: Depot,
    /// What sessions get of it.
    pub(super) records: BTreeMap<String, String>,
    progress: Arc<Mutex<Progress>>,
    installation: JoinSet<()>,
}

impl Accepted {
    /// Takes a version that the user has granted, and installs what it lacks.
    pub(super) fn new(
        name: &str,
        file: &Path,
        package: Arc<Package>,
        installer: &Installer,
    ) -> Result<Self, String> {
        let mut accepted = Self {
            records: records(name, file, &package)?,
            depot: installer.depot(name),
            package,
            progress: Arc::new(Mutex::new(Progress::Ready)),
            installation: JoinSet::new(),
        };
        if !accepted.depot.is_ready(&accepted.package) {
            accepted.install(file, installer);
        }
        Ok(accepted)
    }

    pub(super) fn progress(&self) -> Progress {
        lock(&self.progress).clone()
    }

    /// Returns whether its grammars can be loaded.
    pub(super) fn has_grammars(&self) -> bool {
        self.depot.has_grammars(&self.package.manifest.data)
    }

    /// Starts to install what is missing, unless that is going on already.
    pub(super) fn install(&mut self, file: &Path, installer: &Installer) {
        let is_busy = matches!(self.progress(), Progress::Installing(_));
        if is_busy || !self.package.manifest.data.needs_downloads() {
            return;
        }

        // The last installation may still be waiting to withdraw its news.
        self.installation = JoinSet::new();
        let (progress, changes) = (Arc::clone(&self.progress), installer.changes.clone());
        let report = move |new| {
            *lock(&progress) = new;
            // The supervisor may have stopped.
            changes.send(()).ok();
        };
        report(Progress::Installing("installing".into()));

        let arguments = [
            file.into(),
            self.package.sha256.clone().into(),
            self.depot.directory().into(),
        ];
        let installation = async move {
            let ended = set_up(arguments, &report).await;
            let ended =
                ended.unwrap_or_else(|why| Progress::Failed(format!("cannot run apexd: {why}")));
            report(ended.clone());

            if ended == Progress::Installed {
                sleep(NEWS_DURATION).await;
                report(Progress::Ready);
            }
        };
        self.installation.spawn_on(installation, &installer.workers);
    }
}

/// Kills a process group when it is dropped, unless that has ended.
struct Group(Option<Pid>);

impl Drop for Group {
    fn drop(&mut self) {
        if let Some(leader) = self.0 {
            kill_process_group(leader, Signal::KILL).ok();
        }
    }
}

async fn set_up(arguments: [PathBuf; 3], report: &impl Fn(Progress)) -> io::Result<Progress> {
    let mut child = Command::new(apex_sys::program::path()?)
        .args(["set-up", "--"])
        .args(arguments)
        .process_group(0)
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()?;
    let mut group = Group(child.id().and_then(|id| Pid::from_raw(id.cast_signed())));

    let mut steps = BufReader::new(child.stdout.take().expect("it is piped")).lines();
    let (mut step, mut start) = (String::from("installing"), Instant::now());
    loop {
        let shown = match timeout(PROGRESS_INTERVAL, steps.next_line()).await {
            Ok(line) => {
                let Some(line) = line? else { break };
                (step, start) = (line, Instant::now());
                step.clone()
            }
            Err(_) => format!("{step} ({} s)", start.elapsed().as_secs()),
        };
        report(Progress::Installing(shown));
    }

    let output = child.wait_with_output().await?;
    group.0 = None;
    Ok(match String::from_utf8_lossy(&output.stderr).trim() {
        _ if output.status.success() => Progress::Installed,
        "" => Progress::Failed(format!("its installation has ended with {}", output.status)),
        why => Progress::Failed(why.into()),
    })
}

/// Returns the key and the text of each record that a package adds to sessions.
fn records(name: &str, file: &Path, package: &Package) -> Result<BTreeMap<String, String>, String> {
    let data = &package.manifest.data;
    let mut records = BTreeMap::new();
    let mut add = |what: Packaged<'_>, text: &str| records.extend([PACKAGED.at(what).entry(text)]);

    for (language, properties) in &data.languages {
        for (key, value) in &properties.0 {
            add(
                Packaged::Property {
                    language: &language.0,
                    key,
                },
                value,
            );
        }
    }
    for (key, value) in data
        .conventions
        .iter()
        .flat_map(PackagedConvention::settings)
    {
        add(Packaged::Convention(&key), value);
    }
    if let Some(keymap) = &data.keymap {
        add(Packaged::Keymap(name), &keymap.text);
    }

    if !data.themes.is_empty() || !data.snippets.is_empty() {
        let bytes = watch::read_version(file, &package.sha256)?;
        let text = |InnerPath(path): &InnerPath| {
            let contents = sections::file(&bytes, path).map(String::from_utf8_lossy);
            contents.ok_or_else(|| format!("it lacks its file {path}; run `apex tool pack` on it"))
        };
        for theme in &data.themes {
            add(Packaged::Theme(theme_name(theme)), &text(theme)?);
        }
        for snippets in &data.snippets {
            add(
                Packaged::Snippets(&format!("{name}/{}", snippets.0)),
                &text(snippets)?,
            );
        }
    }
    Ok(records)
}
