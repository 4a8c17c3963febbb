//! The commands that change commits, branches, stashes and remotes.

mod settings;

mod drafts;

mod prepared;

mod undone;

mod signing;

mod context;

mod work_tree;

mod message;

mod branches;

mod restaging;

mod merges;

mod rewrite;

mod range;

mod todo;

mod rebasing;

mod regrouping;

mod step_message;

mod commit;

mod sides;

mod operations;

mod recovery;

mod stashes;

mod transfer;

mod remotes;

mod pull;

mod push;

mod steps;

mod undo;

mod replay;

mod subcommands;

pub use context::{Context, Outcome, Stop, Workflow};
pub use drafts::MessageWindow;
pub use sides::take_side;
pub use subcommands::{run, run_commit, takes_commit};
pub use undo::repository_in;
pub use work_tree::reload;
