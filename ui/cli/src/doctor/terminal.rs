//! Checks of the terminal and the clipboard. The clipboard's contents are never read or changed.

use std::time::Duration;

use apex_client::client::desktop::Desktop;
use apex_replica::timeouts::Deadline;
use apex_ui_model::theme::Depth;
use tokio::process::Command;

use super::report::Finding;

/// How long tmux may take to report an option.
const TMUX_TIMEOUT: Duration = Duration::from_secs(2);

/// Checks the terminal's type and character encoding.
pub(super) fn check() -> [Finding; 2] {
    [check_type(), check_locale()]
}

fn check_type() -> Finding {
    let Some(term) = variable("TERM").filter(|term| term != "dumb") else {
        return Finding::warning(
            "TERM is unset or \"dumb\", so this terminal may be unable to show the editor",
            "run apex in a terminal emulator, with TERM=xterm-256color or similar",
        );
    };
    let (no_color, colorterm) = (variable("NO_COLOR"), variable("COLORTERM"));
    let colours = match Depth::of(no_color.as_deref(), colorterm.as_deref(), Some(&term)) {
        Depth::Mono => "no colour",
        Depth::Sixteen => "16 colours",
        Depth::Indexed => "256 colours",
        Depth::True => "24-bit colour",
    };
    if term == "linux" || term.starts_with("vt") && !term.starts_with("vte") {
        return Finding::warning(
            format!("{term}, {colours}; this terminal does not report the mouse"),
            "use an xterm-compatible terminal, or the keys that F1 lists",
        );
    }
    Finding::ok(format!("{term}, {colours}"))
}

fn check_locale() -> Finding {
    let mut names = ["LC_ALL", "LC_CTYPE", "LANG"].into_iter();
    let chosen = names.find_map(|name| Some((name, variable(name)?)));
    let (name, locale) = chosen.unwrap_or_else(|| ("LANG", "C".into()));
    if locale.to_lowercase().replace('-', "").contains("utf8") {
        return Finding::ok(format!("the locale is {locale}"));
    }
    Finding::warning(
        format!("the locale {locale} is not UTF-8, so some characters may look wrong"),
        format!("export {name}=C.UTF-8"),
    )
}

/// Checks that copied text has a way to reach the system clipboard.
pub(super) async fn check_clipboard() -> Finding {
    if let Some(program) = Desktop::find().copy_program() {
        return Finding::ok(format!("uses {program}"));
    }
    for (desktop, package) in [("WAYLAND_DISPLAY", "wl-clipboard"), ("DISPLAY", "xclip")] {
        if variable(desktop).is_some() {
            return Finding::warning(
                "no clipboard program found; copying works only if the terminal allows OSC 52",
                format!("install the package {package}"),
            );
        }
    }
    match tmux_clipboard().await {
        Some(value) if value != "on" => Finding::warning(
            format!("tmux ignores text that apex copies, because set-clipboard is {value}"),
            "run `tmux set -s set-clipboard on`, and add that setting to ~/.tmux.conf",
        ),
        _ => Finding::ok("uses the terminal; if copying fails, allow OSC 52 in its settings"),
    }
}

/// Returns the `set-clipboard` option of the tmux that this process runs in, if any.
async fn tmux_clipboard() -> Option<String> {
    variable("TMUX")?;
    let mut tmux = Command::new("tmux");
    tmux.args(["show-options", "-sv", "set-clipboard"])
        .kill_on_drop(true);
    let limit = Deadline::Answer.scale_duration(TMUX_TIMEOUT);
    let output = tokio::time::timeout(limit, tmux.output())
        .await
        .ok()?
        .ok()?;
    let value = String::from_utf8_lossy(&output.stdout);
    output.status.success().then(|| value.trim().to_owned())
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}
