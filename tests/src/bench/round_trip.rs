//! A key runs a tool, the tool reads the line and adds a letter to it, and the screen shows that.
//!
//! The peers are a Lua mapping inside Neovim, and a Python plugin in a process beside it.

use std::time::Duration;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::{self, START, is_installed, tail};
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::home::text;
use crate::harness::screen::Screen;
use crate::harness::{Home, Peer};

/// The letters that each plugin adds in turn. No editor shows them elsewhere.
const LETTERS: [char; 3] = ['Q', 'Z', 'J'];
const FIRST_LINE: &str = "letters:";
/// The rest after each key. As between a person's keys, threads go to sleep and caches turn cold.
const PAUSE: Duration = Duration::from_millis(40);
/// Wide enough for all the letters.
const SIZE: (u16, u16) = (200, 40);
/// The Python that has Neovim's client library.
const PYTHON: &str = "pynvim-python";

const TOOL: &str = r#"// apex-tool
// summary = "Adds a letter."
// want = [{ cap = "shard.follow", scope = "buffer:*" },
//         { cap = "shard.propose", scope = "buffer:*" }]
// keys = { "Ctrl-Alt-G" = "Letter" }

import apex from "apex";
let count = 0;
apex.command("Letter", "adds a letter", (call) => {
  const { end, version } = call.buffer.lineAt(call.selection.start);
  return call.buffer.replace({ start: end, end, version }, "QZJ"[count++ % 3]);
});
"#;

const LUA_MAPPING: &str = r#"local count = 0
vim.keymap.set("n", "<F6>", function()
  local last = #vim.api.nvim_get_current_line()
  vim.api.nvim_buf_set_text(0, 0, last, 0, last, { ("QZJ"):sub(count % 3 + 1, count % 3 + 1) })
  count = count + 1
end)
"#;

const REMOTE_MAPPING: &str = r#"
local job = vim.fn.jobstart({ "pynvim-python", "plugin.py" }, { rpc = true })
vim.keymap.set("n", "<F6>", function() vim.rpcnotify(job, "letter") end)
"#;

const REMOTE_PLUGIN: &str = r#"import itertools, pynvim
nvim, letters = pynvim.attach("stdio"), itertools.cycle("QZJ")
def letter(*_):
    end = len(nvim.api.get_current_line())
    nvim.api.buf_set_text(0, 0, end, 0, end, [next(letters)])
nvim.run_loop(None, letter)
"#;

/// An editor with its plugin.
struct Editor {
    name: &'static str,
    terminal: Terminal,
    /// The bytes of the key that runs the plugin.
    key: &'static [u8],
    times_us: Samples,
}

/// Measures `count` keys in each editor, in turns. apex also runs its bundled tools.
///
/// # Errors
/// An editor does not show its letters.
pub fn run(count: usize) -> Result<Table, BenchError> {
    let home = Home::new();
    keys::start_bundled_tools(&home);

    let mut peers = Vec::new();
    if is_installed("nvim") {
        peers.push(start_neovim(&home, "Lua in Neovim", LUA_MAPPING)?);
    }
    if is_installed("nvim") && is_installed(PYTHON) {
        home.file("plugin.py", REMOTE_PLUGIN.as_bytes());
        peers.push(start_neovim(&home, "Python beside Neovim", REMOTE_MAPPING)?);
    }
    measure(start_apex(&home)?, peers, count)
}

/// Like [`run`], without the peers and the bundled tools.
///
/// # Errors
/// As [`run`].
pub fn run_alone(count: usize) -> Result<Table, BenchError> {
    let home = Home::new();
    home.ok(&["new", "main"]);
    measure(start_apex(&home)?, Vec::new(), count)
}

fn measure(mut apex: Editor, mut peers: Vec<Editor>, count: usize) -> Result<Table, BenchError> {
    for letter in LETTERS.into_iter().cycle().take(count) {
        apex.press(letter)?;
        for peer in &mut peers {
            peer.press(letter)?;
        }
    }

    let title = format!("round trip: µs from a key through a plugin to its letter, {count} keys");
    let mut table = Table::new(title, &["plugin", "p50", "p99", "apex relative to it"]);
    for editor in [&apex].into_iter().chain(&peers) {
        let median = editor.times_us.median();
        table.row([
            editor.name.into(),
            figure(median),
            figure(tail(&editor.times_us)),
            ratio(apex.times_us.median(), median),
        ]);
    }
    table.remark("goal: at most 1x Python beside Neovim");
    Ok(table)
}

fn start_apex(home: &Home) -> Result<Editor, BenchError> {
    let tool = home.file("letter.js", TOOL.as_bytes());
    home.ok(&["tool", "grant", "--dev", text(&tool)]);
    Peer::follow(home).wait(|peer| peer.state().meta().tool_of("Letter").map(drop));

    let command = CommandBuilder::new(keys::built("apex")?);
    Editor::start(home, "JavaScript in apex", command, b"\x1b\x07")
}

fn start_neovim(home: &Home, name: &'static str, mapping: &str) -> Result<Editor, BenchError> {
    let mut command = CommandBuilder::new("nvim");
    command.args(["--clean", "-n", "-u"]);
    command.arg(home.file(&format!("{name}.lua"), mapping.as_bytes()));
    Editor::start(home, name, command, b"\x1b[17~")
}

impl Editor {
    /// Runs a command on a file of its own.
    fn start(
        home: &Home,
        name: &'static str,
        mut command: CommandBuilder,
        key: &'static [u8],
    ) -> Result<Self, BenchError> {
        let file = format!("{}.txt", name.to_lowercase());
        command.arg(home.file(&file, format!("{FIRST_LINE}\n").as_bytes()));

        let mut terminal = Terminal::spawn_sized(home, None, command, SIZE)?;
        terminal.until(|screen| screen.find(FIRST_LINE).is_some())?;
        terminal.settle(START)?;
        Ok(Self {
            name,
            terminal,
            key,
            times_us: Samples::default(),
        })
    }

    fn press(&mut self, letter: char) -> Result<(), BenchError> {
        let count = |screen: &Screen| {
            let text = screen.text();
            let line = text.lines().find(|line| line.contains(FIRST_LINE));
            line.unwrap_or_default().matches(letter).count()
        };
        let before = count(self.terminal.screen());

        let start = now();
        self.terminal.press(self.key)?;
        let end = self.terminal.until(|screen| count(screen) > before)?;
        let time = end.saturating_duration_since(start);
        self.times_us.push(time.as_secs_f64() * 1e6);
        self.terminal.pause(PAUSE)
    }
}
