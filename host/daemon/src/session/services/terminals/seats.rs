//! Decides which of the UIs that use a terminal it follows.
//!
//! Each UI reports the size of its window once, and again when that changes. The terminal has the
//! size of the UI that typed last, among those that are present.

use apex_replica::ids::AttachmentId;

/// Columns, then rows.
type Size = (u16, u16);

#[derive(Debug, Default)]
pub(super) struct Seats {
    /// The UI that typed last is at the end, and those that never typed are at the start.
    all: Vec<Seat>,
    applied: Option<Size>,
}

#[derive(Debug)]
struct Seat {
    ui: AttachmentId,
    size: Option<Size>,
    has_typed: bool,
}

impl Seats {
    pub(super) fn on_typing(&mut self, ui: AttachmentId) {
        let old = self.all.extract_if(.., |seat| seat.ui == ui).last();
        self.all.push(Seat {
            ui,
            size: old.and_then(|seat| seat.size),
            has_typed: true,
        });
    }

    pub(super) fn on_resize(&mut self, ui: AttachmentId, size: Size) {
        let (size, has_typed) = (Some(size), false);
        match self.all.iter_mut().find(|seat| seat.ui == ui) {
            Some(seat) => seat.size = size,
            None => self.all.insert(
                0,
                Seat {
                    ui,
                    size,
                    has_typed,
                },
            ),
        }
        // A script may have resized the terminal meanwhile.
        self.applied.take_if(|applied| Some(*applied) == size);
    }

    pub(super) fn retain(&mut self, is_attached: impl Fn(AttachmentId) -> bool) {
        self.all.retain(|seat| is_attached(seat.ui));
    }

    /// Returns the UI that typed last.
    pub(super) fn typist(&self, is_present: impl Fn(AttachmentId) -> bool) -> Option<AttachmentId> {
        let mut seats = self.all.iter();
        let seat = seats.rfind(|seat| seat.has_typed && is_present(seat.ui));
        seat.map(|seat| seat.ui)
    }

    /// Returns the size that the terminal must get, if that has changed since the last call.
    pub(super) fn take_size(&mut self, is_present: impl Fn(AttachmentId) -> bool) -> Option<Size> {
        let mut present = self.all.iter().rev().filter(|seat| is_present(seat.ui));
        let size = present.find_map(|seat| seat.size)?;
        (self.applied.replace(size) != Some(size)).then_some(size)
    }
}

/// Returns whether input is more than a request for confirmation or reports of the focus.
pub(super) fn is_typing(bytes: &[u8]) -> bool {
    !bytes
        .chunks(3)
        .all(|it| matches!(it, b"\x1b[I" | b"\x1b[O"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_size_follows_the_last_typist_that_is_present() {
        let [a, b] = [1, 2].map(AttachmentId::new);
        let (mut seats, all) = (Seats::default(), |_| true);
        seats.on_resize(a, (80, 24));
        assert_eq!(seats.take_size(all), Some((80, 24)));
        seats.on_resize(b, (40, 10));
        assert_eq!((seats.take_size(all), seats.typist(all)), (None, None));
        seats.on_typing(b);
        assert_eq!(seats.take_size(all), Some((40, 10)));
        seats.on_resize(a, (100, 30));
        assert_eq!((seats.take_size(all), seats.typist(all)), (None, Some(b)));
        assert_eq!(seats.take_size(|ui| ui == a), Some((100, 30)));
        assert_eq!(seats.take_size(|_| false), None);
    }

    #[test]
    fn reports_of_the_focus_are_not_typing() {
        assert!(!is_typing(b"") && !is_typing(b"\x1b[O\x1b[I"));
        assert!(is_typing(b"\x1b[Ia") && is_typing(b"\x1b[A"));
    }
}
