//! Project trust as clients see it: the user's answers to the daemon's questions.

use serde::{Deserialize, Serialize};

/// A change to the trust of a project.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    /// Lets tools run the project's code.
    Trust,
    /// Refuses, and stops further questions.
    Deny,
    /// Forgets the decision, so that the daemon asks again.
    Revoke,
}
