//! The emulator, with what `alacritty_terminal` 0.26 does otherwise than terminals do put right.
//!
//! 1. The cursor stops at the margins of a region that scrolls.
//! 2. What is erased above the second row is the first row, too.
//! 3. More characters deleted than stand behind the cursor take none before it.
//! 4. The alternate screen has its older names (`?47`, `?1047`), the saved cursor has its own
//!    (`?1048`).
//! 5. A restored cursor does not wrap if the text that filled its row is gone.
//! 6. A soft reset (DECSTR) works. Switching to 80 or 132 columns (`?3`), which is part of the
//!    reset strings of `xterm-256color`, is ignored as in xterm instead of erasing the screen.
//! 7. Erasing or moving half of a wide character erases all of it.

use alacritty_terminal::grid::{Cursor, Dimensions as _};
use alacritty_terminal::index::{Column, Line};
use alacritty_terminal::term::{Term, TermMode};
use vte::ansi::{
    Attr, CharsetIndex, ClearMode, CursorShape, CursorStyle, Handler, Hyperlink, KeyboardModes,
    KeyboardModesApplyBehavior, LineClearMode, Mode, ModifyOtherKeys, NamedMode, NamedPrivateMode,
    PrivateMode, Rgb, StandardCharset, TabulationClearMode,
};

use super::cells;
use super::events::Said;
use super::pen::Pen;

/// The other screen, which leaves the cursor where it is.
const ALTERNATE: [u16; 2] = [47, 1047];
/// The cursor, saved and restored.
const CURSOR: u16 = 1048;

/// The first and the last row of a region that scrolls; none where that is the screen.
pub(super) type Region = Option<(i32, i32)>;

/// The state that the emulator does not keep or does not expose.
#[derive(Debug, Default)]
pub(super) struct Tracked {
    pub(super) region: Region,
    pub(super) charset: CharsetIndex,
    /// Whether the primary screen may have changed since its lines were last collected, although
    /// the alternate screen now hides it.
    pub(super) has_hidden_changes: bool,
    /// Whether the scrollback was erased since its lines were last collected.
    pub(super) is_history_cleared: bool,
    /// Whether the cursor is where the last character left it.
    follows_text: bool,
}

/// The emulator while it takes output.
pub(super) struct Mended<'a> {
    pen: Pen<'a>,
    tracked: &'a mut Tracked,
}

impl<'a> Mended<'a> {
    pub(super) const fn new(term: &'a mut Term<Said>, tracked: &'a mut Tracked) -> Self {
        Self {
            pen: Pen::new(term),
            tracked,
        }
    }

    /// Resets the modes, margins, attributes and saved cursor. The text and the cursor stay.
    pub(super) fn soft_reset(&mut self) {
        self.unset_mode(NamedMode::Insert.into());
        self.unset_private_mode(NamedPrivateMode::Origin.into());
        self.unset_private_mode(NamedPrivateMode::CursorKeys.into());
        self.set_private_mode(NamedPrivateMode::ShowCursor.into());
        self.set_private_mode(NamedPrivateMode::LineWrap.into());
        self.unset_keypad_application_mode();
        self.set_cursor_style(None);
        self.set_active_charset(CharsetIndex::G0);
        let old = &self.pen.term().grid().cursor;
        let cursor = Cursor {
            point: old.point,
            input_needs_wrap: old.input_needs_wrap,
            ..Cursor::default()
        };
        self.set_scrolling_region(1, None);
        let grid = self.pen.term().grid_mut();
        (grid.cursor, grid.saved_cursor) = (cursor, Cursor::default());
    }

    fn is_alternate(&mut self) -> bool {
        self.pen.term().mode().contains(TermMode::ALT_SCREEN)
    }

    fn last_row(&mut self) -> i32 {
        i32::try_from(self.pen.term().screen_lines()).unwrap_or(i32::MAX) - 1
    }

    /// Moves the cursor by rows, downwards positive: no further than the margin before it.
    fn move_rows(&mut self, count: i32) {
        self.tracked.follows_text = false;
        let (top, last) = self.tracked.region.unwrap_or((0, self.last_row()));
        let bottom = self.last_row();
        let cursor = &mut self.pen.term().grid_mut().cursor;
        let row = cursor.point.line.0;
        let least = if row >= top { top } else { 0 };
        let most = if row <= last { last } else { bottom };
        cursor.point.line = Line(row.saturating_add(count).clamp(least, most));
        cursor.input_needs_wrap = false;
    }

    fn start_row(&mut self) {
        self.pen.term().grid_mut().cursor.point.column = Column(0);
    }

    /// Shows the other screen, or the first one again.
    fn swap(&mut self, is_other: bool) {
        if self.is_alternate() != is_other {
            let point = self.pen.term().grid().cursor.point;
            self.pen.term().swap_alt();
            self.pen.term().grid_mut().cursor.point = point;
        }
    }
}

fn rows(count: usize) -> i32 {
    i32::try_from(count).unwrap_or(i32::MAX)
}

/// Passes methods on to the emulator. The optional closure runs after each.
macro_rules! forward {
    (|$this:ident| $after:expr; $($name:ident($($argument:ident: $kind:ty),*);)*) => {
        $(fn $name(&mut self, $($argument: $kind),*) {
            let $this = self;
            $this.pen.term().$name($($argument),*);
            $after;
        })*
    };
    ($($name:ident($($argument:ident: $kind:ty),*);)*) => {
        $(fn $name(&mut self, $($argument: $kind),*) {
            self.pen.term().$name($($argument),*);
        })*
    };
}

impl Handler for Mended<'_> {
    fn move_up(&mut self, count: usize) {
        self.move_rows(-rows(count));
    }

    fn move_down(&mut self, count: usize) {
        self.move_rows(rows(count));
    }

    fn move_up_and_cr(&mut self, count: usize) {
        self.move_rows(-rows(count));
        self.start_row();
    }

    fn move_down_and_cr(&mut self, count: usize) {
        self.move_rows(rows(count));
        self.start_row();
    }

    fn delete_chars(&mut self, count: usize) {
        let behind = self.pen.term().columns() - self.pen.term().grid().cursor.point.column.0;
        self.pen.term().delete_chars(count.min(behind));
        cells::repair_cursor_row(self.pen.term());
    }

    fn clear_screen(&mut self, mode: ClearMode) {
        let is_second = self.pen.term().grid().cursor.point.line == Line(1);
        if matches!(mode, ClearMode::Above) && is_second {
            self.pen.term().grid_mut().reset_region(..Line(1));
        }
        self.tracked.is_history_cleared |= matches!(mode, ClearMode::Saved) && !self.is_alternate();
        self.pen.term().clear_screen(mode);
        cells::repair_cursor_row(self.pen.term());
    }

    fn restore_cursor_position(&mut self) {
        self.tracked.follows_text = false;
        self.pen.term().restore_cursor_position();
        let grid = self.pen.term().grid_mut();
        // A single blank may be a space between words, or the second half of a wide character.
        let mut margin = grid[grid.cursor.point.line][..].iter().rev().take(2);
        if margin.all(|cell| cell.c == ' ') {
            grid.cursor.input_needs_wrap = false;
        }
    }

    fn set_active_charset(&mut self, index: CharsetIndex) {
        self.tracked.charset = index;
        self.pen.term().set_active_charset(index);
    }

    fn reset_state(&mut self) {
        *self.tracked = Tracked {
            is_history_cleared: true,
            ..Tracked::default()
        };
        self.pen.term().reset_state();
        // The emulator forgets its title without reporting that.
        self.pen.term().set_title(None);
    }

    fn set_scrolling_region(&mut self, top: usize, bottom: Option<usize>) {
        let last = self.last_row();
        let end = bottom.map_or(last, |bottom| last.min(rows(bottom) - 1));
        let start = rows(top) - 1;
        if start < end {
            let region = (start.max(0), end);
            self.tracked.region = Some(region).filter(|region| *region != (0, last));
        }
        self.pen.term().set_scrolling_region(top, bottom);
    }

    fn set_private_mode(&mut self, mode: PrivateMode) {
        let was_alternate = self.is_alternate();
        match mode {
            PrivateMode::Unknown(mode) if ALTERNATE.contains(&mode) => self.swap(true),
            PrivateMode::Unknown(CURSOR) => self.pen.term().save_cursor_position(),
            PrivateMode::Named(NamedPrivateMode::ColumnMode) => {}
            _ => self.pen.term().set_private_mode(mode),
        }
        self.tracked.has_hidden_changes |= self.is_alternate() != was_alternate;
    }

    fn unset_private_mode(&mut self, mode: PrivateMode) {
        match mode {
            PrivateMode::Unknown(mode) if ALTERNATE.contains(&mode) => self.swap(false),
            PrivateMode::Unknown(CURSOR) => self.restore_cursor_position(),
            PrivateMode::Named(NamedPrivateMode::ColumnMode) => {}
            _ => self.pen.term().unset_private_mode(mode),
        }
    }

    fn input(&mut self, c: char) {
        self.pen.write(c, self.tracked.follows_text);
        self.tracked.follows_text = true;
    }

    forward! {
        |this| this.tracked.follows_text = false;
        goto(line: i32, column: usize);
        goto_line(line: i32);
        goto_col(column: usize);
        move_forward(count: usize);
        move_backward(count: usize);
        put_tab(count: u16);
        backspace();
        carriage_return();
        linefeed();
        newline();
        move_backward_tabs(count: u16);
        move_forward_tabs(count: u16);
        reverse_index();
    }

    forward! {
        |this| cells::repair_cursor_row(this.pen.term());
        insert_blank(count: usize);
        erase_chars(count: usize);
        clear_line(mode: LineClearMode);
    }

    forward! {
        set_title(title: Option<String>);
        set_cursor_style(style: Option<CursorStyle>);
        set_cursor_shape(shape: CursorShape);
        identify_terminal(intermediate: Option<char>);
        device_status(what: usize);
        bell();
        substitute();
        set_horizontal_tabstop();
        scroll_up(count: usize);
        scroll_down(count: usize);
        insert_blank_lines(count: usize);
        delete_lines(count: usize);
        save_cursor_position();
        clear_tabs(mode: TabulationClearMode);
        set_tabs(interval: u16);
        terminal_attribute(attribute: Attr);
        set_mode(mode: Mode);
        unset_mode(mode: Mode);
        report_mode(mode: Mode);
        report_private_mode(mode: PrivateMode);
        set_keypad_application_mode();
        unset_keypad_application_mode();
        configure_charset(index: CharsetIndex, charset: StandardCharset);
        set_color(index: usize, colour: Rgb);
        dynamic_color_sequence(prefix: String, index: usize, terminator: &str);
        reset_color(index: usize);
        clipboard_store(clipboard: u8, base64: &[u8]);
        clipboard_load(clipboard: u8, terminator: &str);
        decaln();
        push_title();
        pop_title();
        text_area_size_pixels();
        text_area_size_chars();
        set_hyperlink(link: Option<Hyperlink>);
        report_keyboard_mode();
        push_keyboard_mode(mode: KeyboardModes);
        pop_keyboard_modes(count: u16);
        set_keyboard_mode(mode: KeyboardModes, behaviour: KeyboardModesApplyBehavior);
        set_modify_other_keys(mode: ModifyOtherKeys);
        report_modify_other_keys();
    }
}
