//! The formats in which runners report results.

mod cargo;
mod go;
mod jest;
pub mod junit;
mod lines;
mod tap;

use std::rc::Rc;

use runners::{Format, Package};

use crate::report::Report;

pub use go::has_failfast;

/// Starts a [`Report`] in JSON, which ends with its line.
const JSON_MARK: &str = "##apex ";

pub enum Parser {
    Json,
    Lines(lines::Parser),
    Go(go::Parser),
    Cargo(cargo::Parser),
    Jest(jest::Parser),
    Tap(tap::Parser),
    Junit(junit::Parser),
    Any(tap::Parser, junit::Parser),
}

impl Parser {
    pub fn new(package: &Package) -> Self {
        let runner = &package.runner;
        match runner.output {
            Format::Json => Self::Json,
            Format::Lines => Self::Lines(lines::Parser::new(Rc::clone(runner))),
            Format::Go => Self::Go(go::Parser::default()),
            Format::Cargo => Self::Cargo(cargo::Parser::default()),
            Format::Jest => Self::Jest(jest::Parser::new(&package.directory)),
            Format::Tap => Self::Tap(tap::Parser::new(package)),
            Format::Junit => Self::Junit(junit::Parser::new(package)),
            Format::Any => Self::Any(tap::Parser::new(package), junit::Parser::new(package)),
        }
    }

    /// Reads a line without its end. If it is not meant for people, returns what to show instead.
    pub fn read(&mut self, line: &str, reports: &mut Vec<Report>) -> Option<String> {
        match self {
            Self::Json => {
                let (before, json) = line.split_once(JSON_MARK)?;
                reports.push(serde_json::from_str(json).ok()?);
                return Some(before.into());
            }
            Self::Go(parser) => return parser.read(line, reports),
            Self::Jest(parser) => return parser.read(line, reports),
            Self::Cargo(parser) => parser.read(line, reports),
            Self::Lines(parser) => parser.read(line, reports),
            Self::Tap(parser) => parser.read(line, reports),
            Self::Junit(parser) => parser.read(line),
            Self::Any(tap, junit) => {
                tap.read(line, reports);
                junit.read(line);
            }
        }
        None
    }

    /// Returns whether tests have begun to run, and the runner's last words are missing.
    pub fn is_unfinished(&self) -> bool {
        match self {
            Self::Json | Self::Jest(_) | Self::Lines(_) => false,
            Self::Go(parser) => parser.is_unfinished,
            Self::Cargo(parser) => parser.is_unfinished,
            Self::Tap(parser) => parser.is_unfinished(),
            Self::Junit(parser) => parser.is_unfinished,
            Self::Any(tap, junit) => tap.is_unfinished() || junit.is_unfinished,
        }
    }

    pub fn finish(&mut self, reports: &mut Vec<Report>) {
        match self {
            Self::Json | Self::Jest(_) => {}
            Self::Go(parser) => parser.finish(reports),
            Self::Cargo(parser) => parser.finish(reports),
            Self::Lines(parser) => parser.finish(reports),
            Self::Tap(parser) => parser.finish(reports),
            Self::Junit(parser) => parser.finish(reports),
            Self::Any(tap, junit) => {
                tap.finish(reports);
                junit.finish(reports);
            }
        }
    }
}
