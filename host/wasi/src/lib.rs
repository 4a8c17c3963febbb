//! WASI for the components that apexd runs: the network by names, the data of a store, programs.
//!
//! All of WASI is compiled for the type of a store's data, which takes minutes. Here that is done
//! once, for one type, and not again with each change of the daemon.
//! Read in this order; a module imports only modules above it.

pub mod network;

pub mod guard;

pub mod directories;

pub mod filesystem;

mod module_files;

mod route;

mod transport;

pub mod http;

pub mod data;

pub mod p3;

pub mod program;
