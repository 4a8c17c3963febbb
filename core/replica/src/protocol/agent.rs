//! File access for `apex mcp`. The daemon confines it to a project, because the files may be on
//! another machine.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::typed::{Payload, answer_types};
use crate::ids::{BufferId, Version};

/// The directory that an agent may access.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Root {
    /// This directory.
    Exactly(String),
    /// The root of the project that contains this directory.
    ProjectOf(String),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AgentRequest {
    /// The payload is the canonical root, a `String`.
    Root,
    /// The payload is a `Vec<File>` of the accessible buffers.
    Buffers,
    /// Resolves a path from the root. The payload is a [`File`].
    File(String),
    /// The payload is a `Vec<Match>`, sorted by path and line.
    Search(Search),
    /// Compares the accessible buffers at or under a path with their files. The payload is a
    /// `BTreeMap<BufferId, OnDisk>` of those that differ.
    Compare(String),
    /// Reloads a buffer unless it has unsaved changes. The answer has no payload.
    Reload(BufferId),
    /// Lists a directory. The payload is a `Vec<String>` of sorted paths from the root. That of a
    /// directory ends in a slash.
    List {
        /// The directory, from the root.
        path: String,
        /// Whether to list the files at any depth that are not ignored, instead of its entries.
        is_recursive: bool,
        /// The most paths to return.
        limit: usize,
    },
    /// Creates a directory and its parents. The payload is its path from the root, a `String`.
    CreateDirectory(String),
    /// Releases a buffer that the client loaded without a window. The answer has no payload.
    Unload(BufferId),
    /// Lets the next save of this version of a buffer create its file, although that was renamed or
    /// deleted. Unlike a forced save, it overwrites nothing. The answer has no payload.
    Recreate(BufferId, Version),
}

answer_types! {
    AgentRequest => TypedAgentRequest;
    root: Root -> String;
    buffers: Buffers -> Vec<File>;
    file: File(path: String) -> File;
    search: Search(search: Search) -> Findings<Match>;
    compare: Compare(path: String) -> BTreeMap<BufferId, OnDisk>;
    reload: Reload(buffer: BufferId) -> ();
    list: List { path: String, is_recursive: bool, limit: usize } -> Findings<String>;
    create_directory: CreateDirectory(path: String) -> String;
    unload: Unload(buffer: BufferId) -> ();
    recreate: Recreate(buffer: BufferId, version: Version) -> ();
}

/// The default encoding.
impl Payload for File {}
impl Payload for Findings<Match> {}
impl Payload for Findings<String> {}

/// How a file differs from what its buffer last loaded or saved.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OnDisk {
    /// It has other contents, or cannot be read.
    Changed,
    /// It no longer exists.
    Deleted,
    /// It has not been created yet.
    New,
}

/// An accessible file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct File {
    /// Its canonical path, relative to the root.
    pub path: String,
    /// Its text.
    pub content: Content,
}

/// Where the text of a file is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Content {
    /// In a buffer.
    Open(BufferId),
    /// On disk only.
    Disk(String),
    /// On disk, and too large for an answer. The client has to open it.
    Large,
    /// The file does not exist.
    Missing,
}

/// A search of buffers and of files that are not ignored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Search {
    /// The text or regular expression.
    pub pattern: String,
    /// Whether it is a regular expression.
    pub is_regex: bool,
    /// The file or directory to search, from the root.
    pub path: String,
    /// The most matches to return.
    pub limit: usize,
}

/// The result of looking through a directory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Findings<T> {
    pub items: Vec<T>,
    /// Whether everything could be read. What could not is not named, because it may be private.
    pub is_complete: bool,
}

/// A matching line.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Match {
    /// The file, relative to the root.
    pub path: String,
    /// The line number, from 1.
    pub line: u64,
    /// The line, shortened if it is long.
    pub text: String,
}
