//! Finds soft resets (DECSTR) in a program's output, because the emulator's parser discards them.

const SEQUENCE: &[u8] = b"\x1b[!p";

#[derive(Debug, Default)]
pub(super) struct SoftResets {
    /// The bytes of the sequence with which the previous output ended.
    matched_len: usize,
}

impl SoftResets {
    /// Returns the offset after the first soft reset that ends in `output`. The next call must
    /// continue from there, or from the end of `output` if there is none.
    pub(super) fn find(&mut self, output: &[u8]) -> Option<usize> {
        let matched_len = std::mem::take(&mut self.matched_len);
        let missing = &SEQUENCE[matched_len..];
        if output.starts_with(missing) {
            return Some(missing.len());
        }
        if missing.starts_with(output) {
            self.matched_len = matched_len + output.len();
            return None;
        }
        if let Some(start) = memchr::memmem::find(output, SEQUENCE) {
            return Some(start + SEQUENCE.len());
        }
        let cut = (1..SEQUENCE.len()).find(|len| output.ends_with(&SEQUENCE[..*len]));
        self.matched_len = cut.unwrap_or(0);
        None
    }
}
