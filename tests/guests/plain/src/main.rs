//! Does to its input what its first argument says.

use std::io::{self, Write as _};
use std::process::ExitCode;
use std::time::Duration;

fn main() -> io::Result<ExitCode> {
    let arguments = Vec::from_iter(std::env::args().skip(1));
    let input = io::read_to_string(io::stdin())?;
    match arguments[0].as_str() {
        "upper" => print!("{}", input.to_uppercase()),
        "reverse" => input.lines().rev().for_each(|line| println!("{line}")),
        "wait" => {
            std::fs::write("started", "")?;
            while !std::fs::exists("go")? {
                std::thread::sleep(Duration::from_millis(10));
            }
            input.lines().rev().for_each(|line| println!("{line}"));
        }
        "echo" => println!("{:?}", &arguments[1..]),
        "check" => return Ok(check(&arguments[1], &input)),
        "binary" => io::stdout().write_all(b"caf\xe9")?,
        "flood" => loop {
            println!("{}", "x".repeat(1 << 16));
        },
        "hang" => std::thread::sleep(Duration::from_secs(3600)),
        "nothing" => {}
        unknown => {
            println!("half");
            assert_eq!(unknown, "fail");
            eprintln!("bad input");
            return Ok(ExitCode::FAILURE);
        }
    }
    Ok(ExitCode::SUCCESS)
}

fn check(name: &str, input: &str) -> ExitCode {
    assert!(!input.contains("crash"));
    let mut code = ExitCode::SUCCESS;
    for (line, number) in input.lines().zip(1..) {
        if let Some((before, _)) = line.split_once("teh") {
            println!(
                "{name}:{number}:{}: warning: a typo",
                before.chars().count() + 1
            );
            code = ExitCode::FAILURE;
        }
    }
    code
}
