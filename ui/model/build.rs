//! Lists the files of the tools' interface, which `Help api` shows.

#[path = "../manual/table.rs"]
mod table;

fn main() -> std::io::Result<()> {
    table::write(&["../../wit"], ".wit", "wit.rs")
}
