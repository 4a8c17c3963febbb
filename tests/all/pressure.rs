//! Too little of something: room on the disk, files to open, peers that read. Whoever can be served
//! is, and nothing that was typed is lost.

mod disk;
mod files;
mod readers;
