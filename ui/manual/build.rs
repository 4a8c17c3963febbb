//! Lists the pages that `Help` shows.

mod table;

fn main() -> std::io::Result<()> {
    table::write("../../docs", ".md", "pages.rs")
}
