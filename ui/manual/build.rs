//! Lists the pages that `Help` shows.

mod table;

fn main() -> std::io::Result<()> {
    let directories = [
        "../../docs/guide",
        "../../docs/tools",
        "../../docs",
        "../../docs/tools/reference",
    ];
    table::write(&directories, ".md", "pages.rs")
}
