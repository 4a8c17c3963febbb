//! The released modules of `node` whose contents have moved.
#![expect(missing_docs, reason = "hidden")]

pub mod decide {
    pub use crate::compat::records::decide::*;
    pub use crate::replica::judge::FollowUp;
}

pub mod editing {}

pub mod hashes {}

pub mod rewriting {
    pub use crate::replica::rewriting::Rewrite;
}

pub mod tags {
    pub use crate::replica::tag_text::{split_tag, tag_name};
}

pub mod undoing {
    pub use crate::replica::undo::{Direction, Diverged, Undone};
}

pub mod windows {
    pub use crate::replica::windows::Placement;
}
