//! Opens URLs on the UI's machine.

use std::path::Path;
use std::process::Stdio;

use tokio::process::Command;
use tokio::task::JoinSet;

/// The running openers. Each task returns its URL if no program could open it.
#[derive(Debug, Default)]
pub struct Browser(JoinSet<Option<String>>);

impl Browser {
    pub fn open(&mut self, url: String) {
        self.0.spawn(async move {
            let configured = std::env::var("BROWSER").unwrap_or_default();
            for opener in configured.split(':').chain(system_opener()) {
                if run(&command_line(opener, &url)).await {
                    return None;
                }
            }
            Some(url)
        });
    }

    /// Waits for a URL that could not be opened. Safe to cancel.
    pub async fn failed(&mut self) -> Option<String> {
        loop {
            if let Ok(Some(url)) = self.0.join_next().await? {
                return Some(url);
            }
        }
    }
}

fn system_opener<'a>() -> Option<&'a str> {
    if !cfg!(target_os = "macos") {
        return Some("xdg-open");
    }
    // Over ssh, the page would open on a screen that the user is not at.
    std::env::var_os("SSH_CONNECTION")
        .is_none()
        .then_some("open")
}

/// Returns an entry of `$BROWSER` as words, with the URL in place of `%s` or at the end.
fn command_line(opener: &str, url: &str) -> Vec<String> {
    if Path::new(opener).is_file() {
        return vec![opener.into(), url.into()];
    }
    let mut words: Vec<String> = apex_replica::text::name::split(opener)
        .map(|word| word.replace("%s", url))
        .collect();
    if !words.is_empty() && !opener.contains("%s") {
        words.push(url.into());
    }
    words
}

async fn run(words: &[String]) -> bool {
    let Some((program, arguments)) = words.split_first() else {
        return false;
    };
    let mut command = Command::new(program);
    command
        .args(arguments)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .process_group(0);
    command.status().await.is_ok_and(|status| status.success())
}
