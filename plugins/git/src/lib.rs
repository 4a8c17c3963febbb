//! Marks changed lines, and stages, commits and merges with git.
//!
//! Read in this order; a module imports only modules above it.

use apex_sdk::{ask, tasks};

mod program;

mod question;

mod hooks;

mod transcript;

mod keys;

mod output;

mod running;

mod path;

mod refs;

mod operation;

mod status;

mod incremental;

mod conflict;

mod text;

mod attributes;

mod flags;

mod state;

mod recording;

mod repository;

mod risk;

mod file;

mod buffer;

mod staged;

mod filter;

mod index;

mod blame;

mod guide;

mod offers;

mod paint;

mod repainting;

mod windows;

mod watcher;

mod service;

mod newcomers;

mod tracker;

mod marks;

mod panel;

mod leftovers;

mod staging;

mod diff;

mod review;

mod browser;

mod top_row;

mod workflow;

mod editing;

mod tool;

apex_sdk::export_tool!(tool::Git);
