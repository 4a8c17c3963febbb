//! What the bits of a terminal's modes mean: what its program asked for, as far as a screen needs
//! to know it.

/// The alternate screen is shown, which has no scrollback of its own (`?1049`).
pub const ALTERNATE: u64 = 1;
/// Cursor keys are sent as `ESC O` (`?1`).
pub const CURSOR_KEYS: u64 = 1 << 1;
/// Pasted text is sent between brackets (`?2004`).
pub const PASTE: u64 = 1 << 2;
/// Mouse buttons are sent (`?1000`).
pub const MOUSE: u64 = 1 << 3;
/// So is motion while a button is down (`?1002`, `?1003`).
pub const DRAG: u64 = 1 << 4;
/// Both in decimal numbers (`?1006`).
pub const MOUSE_DECIMAL: u64 = 1 << 5;
/// It is told when it gets and loses the keyboard (`?1004`).
pub const FOCUS: u64 = 1 << 6;
/// The wheel is cursor keys on the alternate screen (`?1007`).
pub const WHEEL_KEYS: u64 = 1 << 7;
/// Keys that the old ways of sending them confuse are sent unmistakably: the first flag of kitty's
/// keyboard protocol.
pub const CLEAR_KEYS: u64 = 1 << 11;
/// So are all others, also those that type: its flag 8.
pub const ALL_KEYS: u64 = 1 << 12;
/// The pty is in canonical mode with echo off, as at a password prompt.
pub const HIDDEN_INPUT: u64 = 1 << 13;
/// The terminal runs more than an idle shell.
pub const JOBS: u64 = 1 << 14;
/// Mouse motion is sent even while no button is down (`?1003`).
pub const MOTION: u64 = 1 << 15;
/// Where the number of finished commands begins: 16 bits that wrap around. No entry has a field
/// for it.
pub const FINISHED_SHIFT: u32 = 32;
/// Where the shape of the cursor begins: three bits, numbered as in DECSCUSR; 0 is the default.
pub const CURSOR_SHIFT: u32 = 8;

/// Returns the shape of the cursor, from 0 to 6.
#[must_use]
pub const fn cursor_shape(modes: u64) -> u8 {
    ((modes >> CURSOR_SHIFT) & 0b111) as u8
}

/// Returns how many commands have finished in the terminal's shell, modulo 65,536.
#[must_use]
pub const fn finished_count(modes: u64) -> u16 {
    ((modes >> FINISHED_SHIFT) & 0xffff) as u16
}
