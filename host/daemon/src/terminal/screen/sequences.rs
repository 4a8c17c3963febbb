//! Separates ASCII output from the control sequences in it.

pub(super) const ESCAPE: u8 = 0x1b;

/// Returns how many cells a line fills.
pub(super) fn width_of(line: &[u8]) -> usize {
    let line = line.strip_suffix(b"\r").unwrap_or(line);
    if memchr::memchr(ESCAPE, line).is_none() {
        return line.len();
    }
    pieces(line).map(|(shown, _)| shown.len()).sum()
}

/// Returns the pieces of a text between sequences, each with the sequence behind it.
pub(super) fn pieces(text: &[u8]) -> impl Iterator<Item = (&[u8], &[u8])> {
    let mut rest = text;
    std::iter::from_fn(move || {
        if rest.is_empty() {
            return None;
        }
        let (shown, behind) = rest.split_at(memchr::memchr(ESCAPE, rest).unwrap_or(rest.len()));
        let sequence;
        (sequence, rest) = behind.split_at(sequence_len(behind));
        Some((shown, sequence))
    })
}

/// Returns how long the sequence is that bytes begin with: all of them if its end is not there.
fn sequence_len(bytes: &[u8]) -> usize {
    let parameters = bytes.iter().skip(2);
    let parameters = parameters.take_while(|byte| matches!(byte, b'0'..=b'9' | b';' | b':'));
    bytes.len().min(3 + parameters.count())
}
