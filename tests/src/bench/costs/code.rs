//! Measures the machine code of a program.

use std::path::Path;

use crate::bench::BenchError;
use crate::bench::processes::run;
use crate::harness::Home;

/// Returns the size of a program's `.text` section, in MiB.
pub(super) fn size(program: &Path) -> Result<f64, BenchError> {
    let home = Home::new();
    let table = run(home.program(Path::new("size"), &["-A"]).arg(program))?;
    let no_code = || BenchError::Wrong(format!("{} has no .text section", program.display()));
    let len = text_len(&table).ok_or_else(no_code)?;
    Ok(len / f64::from(1 << 20))
}

/// Reads the bytes of `.text` from the table of sections.
fn text_len(table: &str) -> Option<f64> {
    let row = table.lines().find_map(|row| row.strip_prefix(".text "))?;
    row.split_whitespace().next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_section_of_code_counts() {
        let table = "apex  :\nsection  size  addr\n.text.cold  7  0\n.text  2048  4096\nTotal  9\n";
        assert_eq!(text_len(table), Some(2048.0));
        assert_eq!(text_len("apex  :\n.rodata  5  0\n"), None);
    }
}
