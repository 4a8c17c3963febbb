//! Caches the escape sequence of each role.

use std::sync::Arc;

use apex_ui_model::theme::scheme::Scheme;
use apex_ui_model::theme::{Depth, Role, sgr};
use apex_ui_model::view::grid::Looks;

#[derive(Debug)]
pub(super) struct Styles {
    pub(super) depth: Depth,
    pub(super) scheme: Arc<Scheme>,
    /// By the number of the look.
    sequences: Vec<Vec<(Role, String)>>,
}

impl Styles {
    pub(super) const fn new(scheme: Arc<Scheme>, depth: Depth) -> Self {
        Self {
            depth,
            scheme,
            sequences: Vec::new(),
        }
    }

    /// Must be called when the scheme or the table of looks is replaced.
    pub(super) fn clear(&mut self) {
        self.sequences.clear();
    }

    /// Appends the sequence that selects a role.
    pub(super) fn write(&mut self, role: Role, looks: &Looks, out: &mut Vec<u8>) {
        let number = role.look.index();
        if self.sequences.len() <= number {
            self.sequences.resize_with(number + 1, Vec::new);
        }
        let known = &mut self.sequences[number];
        if let Some((_, sequence)) = known.iter().find(|(other, _)| *other == role) {
            return out.extend_from_slice(sequence.as_bytes());
        }
        let style = looks.resolve(role, &self.scheme, self.depth);
        let sequence = format!("\x1b[{}m", sgr::parameters(style, self.depth));
        out.extend_from_slice(sequence.as_bytes());
        known.push((role, sequence));
    }
}
