//! A filter for tests: prints in capitals what it reads, or what is in the files that it is given.
//! It needs no binding: any program is a filter. With `-o FILE`, it writes that file instead.

use std::io::{self, Read, Write};
use std::process::ExitCode;

fn main() -> ExitCode {
    match print() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("upper: {error}");
            ExitCode::FAILURE
        }
    }
}

fn print() -> io::Result<()> {
    let mut text = String::new();
    let mut files = std::env::args().skip(1).peekable();
    if files.peek().is_none() {
        io::stdin().read_to_string(&mut text)?;
    }
    let output = files.next_if_eq("-o").and_then(|_| files.next());
    for file in files {
        text.push_str(&std::fs::read_to_string(file)?);
    }
    match output {
        Some(path) => std::fs::write(path, text.to_uppercase()),
        None => io::stdout().write_all(text.to_uppercase().as_bytes()),
    }
}
