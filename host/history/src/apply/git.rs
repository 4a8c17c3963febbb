//! Reads and restores a repository's state with git's plumbing commands.
//!
//! Reading is safe in any project. Writing the index can run the filters that a project names, so
//! only `restore` changes anything, and only in a trusted project.

pub(crate) mod commits;
pub(crate) mod read;
pub(crate) mod restore;
