//! The terminal: raw mode, what is written to it, and its restoration on every way out.
//!
//! A frame is the difference between two grids, written with one system call.

mod scroll;
mod styles;

use std::io;
use std::rc::Rc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use rustix::event::{PollFd, PollFlags, poll};
use rustix::process::{Signal, getpid, kill_current_process_group, kill_process};
use rustix::stdio::stdin;
use rustix::termios::{OptionalActions, Termios, tcgetattr, tcsetattr};

use self::scroll::Scroll;
use self::styles::Styles;
use apex_ui_model::layout::Size;
use apex_ui_model::theme::rgb::Rgb;
use apex_ui_model::theme::scheme::Scheme;
use apex_ui_model::theme::{Colours, Depth, Role, Theme};
use apex_ui_model::view::grid::{Cell, Content, Grid};

/// The terminal modes that the UI needs: the sequence that sets each, and the one that undoes it.
const MODES: [(&str, &str); 10] = [
    // The alternate screen.
    ("\x1b[?1049h", "\x1b[?1049l"),
    // Mouse buttons, motion while a button is down, and SGR coordinates.
    ("\x1b[?1000h", "\x1b[?1000l"),
    ("\x1b[?1002h", "\x1b[?1002l"),
    ("\x1b[?1006h", "\x1b[?1006l"),
    // Focus reports and bracketed paste.
    ("\x1b[?1004h", "\x1b[?1004l"),
    ("\x1b[?2004h", "\x1b[?2004l"),
    // Meta and Alt send an escape; a stock xterm would send "ð" for Alt-P. Most other terminals
    // start with these modes set, so they are saved and restored instead of being reset.
    ("\x1b[?1036;1039s\x1b[?1036h\x1b[?1039h", "\x1b[?1036;1039r"),
    // xterm's modifyOtherKeys. Without level 1, Ctrl-1 would type a 1, and without level 2,
    // Ctrl-Shift-H would be Backspace. A terminal ignores a level that it lacks. Some mistake these
    // sequences for underlining, so the style is reset too.
    ("\x1b[>4;1m\x1b[>4;2m", "\x1b[>4m\x1b[0m"),
    // kitty's keyboard protocol.
    ("\x1b[>5u", "\x1b[<u"),
    // A bar as the cursor.
    ("\x1b[6 q", "\x1b[0 q\x1b[?25h"),
];
/// Resets the style and clears the screen.
const CLEAR: &str = "\x1b[0m\x1b[2J";
/// From this length on a frame is wrapped so that the terminal shows it at once.
const SYNCHRONIZED_LEN_MIN: usize = 512;
/// Unchanged cells that are written again rather than jumped over.
const GAP_COUNT_MAX: usize = 4;

/// Whether the terminal is in raw mode and shows the alternate screen.
static IS_ENTERED: AtomicBool = AtomicBool::new(false);
/// The modes that the terminal gets back, while it is raw.
static USER_MODES: Mutex<Option<Termios>> = Mutex::new(None);
/// Whether the cursor has a colour of the theme.
static IS_CURSOR_COLOURED: AtomicBool = AtomicBool::new(false);
/// Whether the original title is on the terminal's title stack.
static IS_TITLE_SAVED: AtomicBool = AtomicBool::new(false);
/// Whether the terminal reports all mouse motion.
static IS_TRACKING_MOTION: AtomicBool = AtomicBool::new(false);

/// The terminal, as long as it is ours; dropping it restores it.
#[derive(Debug)]
pub(crate) struct Terminal {
    styles: Styles,
    shown: Rc<Grid>,
    /// Whether the next frame starts from nothing.
    is_stale: bool,
    /// What the terminal writes in since the last frame, if that is certain: most keys write in
    /// what the key before wrote in.
    role: Option<Role>,
    frame: Vec<u8>,
    /// The background colour that the terminal has reported.
    background: Option<Rgb>,
    title: Option<String>,
}

impl Terminal {
    /// Takes the terminal; a panic restores it before it is reported. `modes` are those of the
    /// user, if the terminal is raw already.
    ///
    /// # Errors
    /// When standard input or output is no terminal, or it refuses.
    pub(crate) fn enter(depth: Depth, modes: Option<Termios>) -> io::Result<Self> {
        let before = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |info| {
            restore();
            before(info);
        }));
        let theme = Theme::default();
        let terminal = Self {
            styles: Styles::new(Colours { depth, theme }.scheme().clone(), depth),
            shown: Rc::default(),
            is_stale: true,
            role: None,
            frame: Vec::with_capacity(8192),
            background: None,
            title: None,
        };
        take_over(modes)?;
        Ok(terminal)
    }

    /// Restores the terminal, but leaves it raw. Returns the user's modes.
    pub(crate) fn leave_raw(self) -> Option<Termios> {
        let modes = user_modes().take();
        drop(self);
        modes
    }

    /// Restores the terminal and stops this process. Once it continues, takes the terminal again.
    /// A shell waits for the whole job, which may include a parent such as git.
    pub(crate) fn suspend(&mut self, stops_job: bool) -> io::Result<()> {
        let tracks_motion = IS_TRACKING_MOTION.load(Ordering::SeqCst);
        restore();
        if stops_job {
            kill_current_process_group(Signal::STOP)?;
        } else {
            kill_process(getpid(), Signal::STOP)?;
        }
        take_over(None)?;
        self.forget();
        write_all((title(self.title.as_deref()) + motion(tracks_motion)).as_bytes())
    }

    /// Sets the title, which must have no control characters, or restores the original.
    pub(crate) fn set_title(&mut self, text: Option<String>) -> io::Result<()> {
        self.title = text;
        write_all(title(self.title.as_deref()).as_bytes())
    }

    /// Starts or stops the reports of mouse motion while no button is down.
    pub(crate) fn track_motion(is_wanted: bool) -> io::Result<()> {
        write_all(motion(is_wanted).as_bytes())
    }

    /// Returns the size of the terminal.
    ///
    /// # Errors
    /// When the terminal does not tell.
    pub(crate) fn size() -> io::Result<Size> {
        let (width, height) = crossterm::terminal::size()?;
        Ok(Size { width, height })
    }

    /// Chooses the colours of the frames to come.
    pub(crate) fn set_theme(&mut self, theme: Theme) {
        let depth = self.styles.depth;
        self.set_scheme(Colours { depth, theme }.scheme());
    }

    pub(crate) fn set_scheme(&mut self, scheme: &Arc<Scheme>) {
        if !Arc::ptr_eq(&self.styles.scheme, scheme) {
            self.styles.scheme = scheme.clone();
            self.forget();
        }
    }

    /// Queries the background colour (OSC 11). The answer arrives among the keys, or never.
    pub(crate) fn ask_background(&self) -> io::Result<()> {
        match self.styles.depth {
            Depth::Mono | Depth::Sixteen => Ok(()),
            Depth::Indexed | Depth::True => write_all(b"\x1b]11;?\x07"),
        }
    }

    pub(crate) const fn set_background(&mut self, background: Option<Rgb>) {
        self.background = background;
        self.forget();
    }

    /// Makes the next frame a whole one, whatever the terminal shows now.
    pub(crate) const fn forget(&mut self) {
        self.is_stale = true;
    }

    /// Shows a grid. Returns whether the terminal showed another one.
    ///
    /// # Errors
    /// When the terminal is gone.
    pub(crate) fn show(&mut self, grid: Rc<Grid>) -> io::Result<bool> {
        self.frame.clear();
        let has_new_looks = !self.shown.looks.is_same_table(&grid.looks);
        if self.is_stale || has_new_looks || self.shown.size != grid.size {
            self.styles.clear();
            self.shown = Rc::default();
            self.frame.extend_from_slice(CLEAR.as_bytes());
            let cursor = cursor_colour(self.styles.scheme.cursor(self.background));
            self.frame.extend_from_slice(cursor.as_bytes());
            self.role = None;
            self.is_stale = false;
        }
        let mut pen = Pen {
            grids: (&self.shown, &grid),
            styles: &mut self.styles,
            at: None,
            role: self.role,
            frame: &mut self.frame,
        };
        pen.difference();
        self.role = pen.role;
        self.shown = grid;
        if self.frame.is_empty() {
            return Ok(false);
        }
        if self.frame.len() >= SYNCHRONIZED_LEN_MIN {
            self.frame.splice(0..0, *b"\x1b[?2026h");
            self.frame.extend_from_slice(b"\x1b[?2026l");
        }
        write_all(&self.frame).map(|()| true)
    }

    /// Writes ASCII over the last row. The next frame must start from nothing.
    pub(crate) fn cover_last_row(text: &str) -> io::Result<()> {
        let Size { width, height } = Self::size()?;
        // Writing the last cell would scroll some terminals.
        let width = usize::from(width).saturating_sub(2);
        write_all(format!("\x1b[{height}H\x1b[0;7m {text:width$.width$}\x1b[0m").as_bytes())
    }

    /// Rings.
    ///
    /// # Errors
    /// When the terminal is gone.
    pub(crate) fn ring() -> io::Result<()> {
        write_all(b"\x07")
    }

    /// Puts text on the clipboard of the terminal's user (OSC 52).
    ///
    /// # Errors
    /// When the terminal is gone.
    pub(crate) fn copy(&self, text: &str) -> io::Result<()> {
        write_all(format!("\x1b]52;c;{}\x07", BASE64.encode(text)).as_bytes())
    }

    /// Asks what is on that clipboard; the terminal answers among the keys, or never.
    ///
    /// # Errors
    /// When the terminal is gone.
    pub(crate) fn ask_clipboard(&self) -> io::Result<()> {
        write_all(b"\x1b]52;c;?\x07")
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        restore();
    }
}

fn user_modes() -> MutexGuard<'static, Option<Termios>> {
    USER_MODES.lock().unwrap_or_else(PoisonError::into_inner)
}

fn take_over(modes: Option<Termios>) -> io::Result<()> {
    let modes = modes.map_or_else(|| tcgetattr(stdin()), Ok)?;
    let mut raw = modes.clone();
    raw.make_raw();
    tcsetattr(stdin(), OptionalActions::Now, &raw)?;
    *user_modes() = Some(modes);

    IS_ENTERED.store(true, Ordering::SeqCst);
    let modes = MODES.map(|(set, _)| set).concat();
    write_all((modes + CLEAR).as_bytes())
}

/// Gives the terminal back as it was; does nothing when it is not ours.
pub(crate) fn restore() {
    if IS_ENTERED.swap(false, Ordering::SeqCst) {
        // Without clearing, a tmux that was resized would push full rows into its scrollback.
        let resets = MODES.iter().rev().map(|(_, reset)| *reset);
        let changes = cursor_colour(None) + &title(None) + motion(false);
        let sequence: String = [CLEAR, &changes].into_iter().chain(resets).collect();
        // The way out goes on, whatever a terminal that may be gone says.
        let _written = write_all(sequence.as_bytes());
        if let Some(modes) = user_modes().take() {
            let _restored = tcsetattr(stdin(), OptionalActions::Now, &modes);
        }
    }
}

/// Returns the sequence that sets the cursor's colour, or resets it if it was set.
fn cursor_colour(colour: Option<Rgb>) -> String {
    let was_set = IS_CURSOR_COLOURED.swap(colour.is_some(), Ordering::SeqCst);
    match colour {
        Some([r, g, b]) => format!("\x1b]12;#{r:02x}{g:02x}{b:02x}\x07"),
        None if was_set => "\x1b]112\x07".into(),
        None => String::new(),
    }
}

/// Returns the sequence that sets the title or restores the original. A title cannot be queried
/// safely, so the terminal keeps the original on its stack.
fn title(text: Option<&str>) -> String {
    let was_saved = IS_TITLE_SAVED.swap(text.is_some(), Ordering::SeqCst);
    match text {
        Some(text) if was_saved => format!("\x1b]0;{text}\x07"),
        Some(text) => format!("\x1b[22;0t\x1b]0;{text}\x07"),
        // A terminal without a stack falls back to its default title.
        None if was_saved => "\x1b]0;\x07\x1b[23;0t".into(),
        None => String::new(),
    }
}

/// Returns the sequence that starts or stops the reports of all motion, if that is a change.
fn motion(is_wanted: bool) -> &'static str {
    match (
        IS_TRACKING_MOTION.swap(is_wanted, Ordering::SeqCst),
        is_wanted,
    ) {
        (false, true) => "\x1b[?1003h",
        // Most terminals have only one mouse mode, so resetting it also turns off the buttons.
        (true, false) => "\x1b[?1003l\x1b[?1000h\x1b[?1002h",
        _ => "",
    }
}

fn write_all(mut bytes: &[u8]) -> io::Result<()> {
    let out = rustix::stdio::stdout();
    while !bytes.is_empty() {
        match rustix::io::write(out, bytes) {
            Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
            Ok(len) => bytes = &bytes[len..],
            Err(rustix::io::Errno::INTR) => {}
            Err(rustix::io::Errno::AGAIN) => {
                // Somebody made our terminal non-blocking; wait for room.
                let _ready = poll(&mut [PollFd::new(&out, PollFlags::OUT)], None)?;
            }
            Err(error) => return Err(error.into()),
        }
    }
    Ok(())
}

struct Pen<'a> {
    /// What the terminal shows, and what it is to show.
    grids: (&'a Grid, &'a Grid),
    styles: &'a mut Styles,
    /// Where the terminal's cursor is, if that is certain.
    at: Option<(u16, u16)>,
    role: Option<Role>,
    frame: &'a mut Vec<u8>,
}

impl Pen<'_> {
    /// Appends what turns a terminal that shows the one grid into one that shows the other.
    fn difference(&mut self) {
        let (old, new) = self.grids;
        let is_moved = (old.cursor, old.cursor_shape) != (new.cursor, new.cursor_shape);
        let start = self.frame.len();
        let changed = Vec::from_iter((0..new.size.height).filter(|y| !new.has_same_row(old, *y)));
        if let Some(scroll) = Scroll::find(old, new, &changed) {
            self.frame.extend_from_slice(scroll.sequence().as_bytes());
            for y in 0..new.size.height {
                self.row(y, scroll.source(y));
            }
        } else {
            changed.into_iter().for_each(|y| self.row(y, Some(y)));
        }
        if self.frame.len() == start && !is_moved {
            return;
        }
        if old.cursor_shape != new.cursor_shape {
            // A bar, as a text has it, is number 6.
            let shape = if new.cursor_shape == 0 {
                6
            } else {
                new.cursor_shape
            };
            self.frame.extend_from_slice(b"\x1b[");
            self.number(shape.into());
            self.frame.extend_from_slice(b" q");
        }
        match new.cursor {
            Some((x, y)) => {
                self.jump(x, y);
                if old.cursor.is_none() {
                    self.frame.extend_from_slice(b"\x1b[?25h");
                }
            }
            None if old.cursor.is_some() || old.size != new.size => {
                self.frame.extend_from_slice(b"\x1b[?25l");
            }
            None => {}
        }
    }

    /// Writes row `y`, where the terminal shows the old grid's row `source`.
    fn row(&mut self, y: u16, source: Option<u16>) {
        let (old_grid, new_grid) = self.grids;
        let (old, new) = (source.map_or(&[][..], |y| old_grid.row(y)), new_grid.row(y));
        let is_same = |x: usize| {
            old.get(x)
                .is_some_and(|cell| new_grid.looks_like(new[x], old_grid, *cell))
        };
        let mut x = 0;
        while x < new.len() {
            if is_same(x) {
                x += 1;
                continue;
            }
            // A change in the second half of a wide character starts at its first half.
            let is_half = new_grid.content(new[x]) == Content::Half;
            let from = if is_half { x.saturating_sub(1) } else { x };
            let mut to = x + 1;
            let mut same = 0;
            while to + same < new.len() && same <= GAP_COUNT_MAX {
                if is_same(to + same) {
                    same += 1;
                } else {
                    to += same + 1;
                    same = 0;
                }
            }

            x = from;
            while x < to {
                self.cell(new[x], u16::try_from(x).unwrap_or(u16::MAX), y);
                if let Content::Cluster(cluster) = new_grid.content(new[x]) {
                    to = to.max(x + width_max(cluster)).min(new.len());
                }
                x += 1;
            }
        }
    }

    fn cell(&mut self, cell: Cell, x: u16, y: u16) {
        let content = self.grids.1.content(cell);
        if content == Content::Half {
            return;
        }
        self.jump(x, y);
        if self.role != Some(cell.role) {
            self.role = Some(cell.role);
            self.styles
                .write(cell.role, &self.grids.1.looks, self.frame);
        }
        // Terminals disagree on the width of anything but plain narrow characters.
        let is_certain = match content {
            Content::Cluster(cluster) => {
                if cell.is_wide {
                    self.wide_cluster(cluster, x, y);
                } else {
                    self.frame.extend_from_slice(cluster.as_bytes());
                }
                false
            }
            Content::Char(c) => {
                self.frame
                    .extend_from_slice(c.encode_utf8(&mut [0; 4]).as_bytes());
                !cell.is_wide
            }
            Content::Half => false,
        };
        self.at = is_certain.then_some((x + 1, y));
    }

    fn wide_cluster(&mut self, cluster: &str, x: u16, y: u16) {
        // xterm draws emoji such as ✔️ in one cell, and would leave old text in the other.
        self.frame.extend_from_slice(b"  ");
        self.at = None;
        self.jump(x, y);

        // What does not fit must not wrap into the next row, or scroll the screen.
        let may_wrap = usize::from(x) + width_max(cluster) > self.grids.1.row(y).len();
        if may_wrap {
            self.frame.extend_from_slice(b"\x1b[?7l");
        }
        self.frame.extend_from_slice(cluster.as_bytes());
        if may_wrap {
            self.frame.extend_from_slice(b"\x1b[?7h");
        }
    }

    fn jump(&mut self, x: u16, y: u16) {
        if self.at != Some((x, y)) {
            self.frame.extend_from_slice(b"\x1b[");
            self.number(y + 1);
            self.frame.push(b';');
            self.number(x + 1);
            self.frame.push(b'H');
            self.at = Some((x, y));
        }
    }

    fn number(&mut self, number: u16) {
        if number >= 10 {
            self.number(number / 10);
        }
        let digit = u8::try_from(number % 10).expect("a digit is below 10");
        self.frame.push(b'0' + digit);
    }
}

/// Returns how many cells a terminal may cover with a cluster. Some draw its code points one by
/// one, such as an emoji and its skin tone, so the cells after it have to be written again.
fn width_max(cluster: &str) -> usize {
    2 * cluster.chars().count()
}

#[cfg(test)]
mod tests {
    use super::*;
    use apex_ui_model::layout::Rect;
    use apex_ui_model::theme::Surface;

    fn grid(words: &str, cursor: Option<(u16, u16)>) -> Grid {
        let mut grid = Grid::new(Size {
            width: 12,
            height: 1,
        });
        grid.words(row(&grid, 0), words, Role::plain(Surface::Body));
        grid.cursor = cursor;
        grid
    }

    fn row(grid: &Grid, y: u16) -> Rect {
        let (x, width, height) = (0, grid.size.width, 1);
        Rect {
            x,
            y,
            width,
            height,
        }
    }

    fn check(old: &Grid, new: &Grid, expect: &str) {
        check_in(None, old, new, expect);
    }

    /// Checks the frame for a terminal that writes in a role.
    fn check_in(role: Option<Role>, old: &Grid, new: &Grid, expect: &str) {
        assert_eq!(frame(role, old, new).replace('\x1b', "^"), expect);
    }

    fn frame(role: Option<Role>, old: &Grid, new: &Grid) -> String {
        let (depth, theme) = (Depth::Mono, Theme::default());
        let mut frame = Vec::new();
        let mut pen = Pen {
            grids: (old, new),
            styles: &mut Styles::new(Colours { depth, theme }.scheme().clone(), depth),
            at: None,
            role,
            frame: &mut frame,
        };
        pen.difference();
        String::from_utf8(frame).unwrap()
    }

    #[test]
    fn every_private_mode_is_reset_or_restored_on_exit() {
        let numbers = |sequences: &'static str, last: char| -> Vec<&str> {
            let private = sequences.split("\x1b[?");
            let lists = private.filter_map(|sequence| sequence.strip_suffix(last));
            lists.flat_map(|list| list.split(';')).collect()
        };
        for (set, reset) in MODES {
            let undone = [numbers(reset, 'l'), numbers(reset, 'r')].concat();
            assert_eq!(numbers(set, 'h'), undone, "{set:?}");
            assert_eq!(numbers(set, 's'), numbers(reset, 'r'), "{set:?}");
        }
        let mut sets = MODES.iter().map(|(set, _)| numbers(set, 'h'));
        assert!(sets.any(|modes| modes == ["1036", "1039"]), "Alt");
    }

    #[test]
    fn the_cursor_is_coloured_only_where_the_theme_could_hide_it() {
        let (black, white) = (Some([0; 3]), Some([255; 3]));
        for (theme, background, expected) in [
            (Theme::Acme, white, ""),
            (Theme::Acme, black, "\x1b]12;#000000\x07"),
            (Theme::Acme, None, "\x1b]12;#000000\x07"),
            (Theme::Terminal, None, "\x1b]112\x07"),
            (Theme::Dark, black, ""),
        ] {
            let depth = Depth::True;
            let colour = Colours { depth, theme }.scheme().cursor(background);
            assert_eq!(cursor_colour(colour), expected);
        }
    }

    #[test]
    fn the_title_is_saved_once_and_restored_once() {
        let written = [None, Some("a"), Some("b"), None, None]
            .map(title)
            .join("|");
        assert_eq!(
            written.replace('\x1b', "^").replace('\x07', "."),
            "|^[22;0t^]0;a.|^]0;b.|^]0;.^[23;0t|"
        );
    }

    #[test]
    fn a_frame_holds_only_what_changed() {
        let old = grid("hello", Some((5, 0)));
        check(&old, &old, "");
        check(&old, &grid("hello!", Some((6, 0))), "^[1;6H^[0m!");
        check(&old, &grid("hello", Some((0, 0))), "^[1;1H");
        check(&old, &grid("hello", None), "^[?25l");
        check(&old, &grid("hexlx", Some((5, 0))), "^[1;3H^[0mxlx");
        check(&old, &grid("hell漢x", Some((7, 0))), "^[1;5H^[0m漢^[1;7Hx");
    }

    #[test]
    fn rows_that_move_are_scrolled_instead_of_written() {
        let page = |first: u16| {
            let (width, height) = (40, 12);
            let mut grid = Grid::new(Size { width, height });
            for y in 1..height - 1 {
                let letter = char::from(b'a' + u8::try_from(first + y).unwrap());
                let (row, text) = (row(&grid, y), letter.to_string().repeat(40));
                grid.words(row, &text, Role::plain(Surface::Body));
            }
            grid
        };
        let down = format!("^[2;11r^[2H^[1M^[r^[11;1H^[0m{}", "l".repeat(40));
        check(&page(0), &page(1), &down);
        let [b, c] = ["b", "c"].map(|letter| letter.repeat(40));
        let up = format!("^[2;11r^[2H^[2L^[r^[2;1H^[0m{b}^[3;1H{c}");
        check(&page(2), &page(0), &up);
    }

    #[test]
    fn a_terminal_shows_every_grid_however_its_rows_have_moved() {
        use alacritty_terminal::index::{Column, Line};
        use alacritty_terminal::term::test::TermSize;
        use alacritty_terminal::vte::ansi::Processor;
        use alacritty_terminal::{Term, event, term};
        use rand::prelude::*;

        let (size, random) = (
            Size {
                width: 90,
                height: 14,
            },
            &mut StdRng::seed_from_u64(1),
        );
        let mut term = Term::new(
            term::Config::default(),
            &TermSize::new(90, 14),
            event::VoidListener,
        );
        let (mut parser, mut old, mut scroll_count) = (<Processor>::new(), Grid::default(), 0);
        let mut lines = vec![String::new(); 14];
        for _ in 0..2000 {
            let [from, to] = [0..7, 7..15].map(|range| random.random_range(range));
            let count = random.random_range(0..to - from);
            lines[from..to].rotate_left(count);
            let word = format!("{}漢 ", random.random_range(0..40));
            lines[random.random_range(0..14)] = word.repeat(random.random_range(0..25));
            let mut new = Grid::new(size);
            for (y, line) in (0..).zip(&lines) {
                new.words(row(&new, y), line, Role::plain(Surface::Body));
            }
            let frame = frame(None, &old, &new);
            scroll_count += frame.matches("\x1b[r").count();
            parser.advance(&mut term, frame.as_bytes());
            for y in 0..size.height {
                for (x, cell) in new.row(y).iter().enumerate() {
                    if let Content::Char(c) = new.content(*cell) {
                        assert_eq!(term.grid()[Line(y.into())][Column(x)].c, c, "{frame:?}");
                    }
                }
            }
            old = new;
        }
        assert!(scroll_count > 100);
    }

    #[test]
    fn both_cells_of_a_wide_cluster_are_erased_first() {
        let (old, mut new) = (grid("hello", None), grid("hello", None));
        let (x, y, width, height) = (3, 0, 2, 1);
        let at = Rect {
            x,
            y,
            width,
            height,
        };
        new.set_cluster(at, "✔️".into(), Role::plain(Surface::Body));
        check(&old, &new, "^[1;4H^[0m  ^[1;4H✔️^[1;6H  ");
    }

    #[test]
    fn an_emoji_that_is_drawn_in_parts_leaves_the_other_cells_as_they_were() {
        use alacritty_terminal::term::test::TermSize;
        use alacritty_terminal::vte::ansi::Processor;
        use alacritty_terminal::{Term, event, term};

        let (width, height) = (12, 2);
        let mut plain = Grid::new(Size { width, height });
        let body = Role::plain(Surface::Body);
        plain.words(row(&plain, 0), "abcdefghijkl", body);
        plain.words(row(&plain, 1), "mnopqrstuvwx", body);

        for x in 0..width - 1 {
            let mut emoji = plain.clone();
            let at = Rect {
                x,
                y: 0,
                width: 2,
                height: 1,
            };
            emoji.set_cluster(at, "👍🏽".into(), body);

            // Like tmux, this terminal gives the skin tone two cells of its own.
            let size = TermSize::new(width.into(), height.into());
            let mut term = Term::new(term::Config::default(), &size, event::VoidListener);
            let mut parser = <Processor>::new();
            for pair in [&Grid::default(), &plain, &emoji, &plain].windows(2) {
                parser.advance(&mut term, frame(None, pair[0], pair[1]).as_bytes());
                let expected = [pair[1].row(0), pair[1].row(1)].concat();
                for (cell, shown) in expected.into_iter().zip(term.grid().display_iter()) {
                    if let Content::Char(c) = pair[1].content(cell) {
                        assert_eq!(shown.c, c, "with the emoji in column {x}");
                    }
                }
            }
        }
    }

    #[test]
    fn a_frame_names_colours_only_where_they_change() {
        let (old, new) = (grid("hello", Some((5, 0))), grid("hello!", Some((6, 0))));
        let body = Role::plain(Surface::Body);
        check_in(Some(body), &old, &new, "^[1;6H!");
        let tag = Role::plain(Surface::Tag);
        check_in(Some(tag), &old, &new, "^[1;6H^[0m!");
    }
}
