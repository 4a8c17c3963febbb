//! Finds the condition that keeps a test out of its build, about which compilers say nothing.

use crate::disk;
use crate::names::Test;
use crate::package::Package;
use crate::runner::Naming;

/// Returns a sentence for the user, if the test has such a condition.
pub fn exclusion(package: &Package, test: &Test) -> Option<String> {
    let mut files = package.files_of(test).into_iter();
    files.find_map(|path| {
        let text = disk::read(&path)?;
        let (condition, setting) = match package.runner.naming {
            Naming::Go => (build_constraint(&text, test)?, "go.testTags"),
            Naming::Cargo => (attribute(&text, test)?, "rust-analyzer.cargo.features"),
            Naming::Titles | Naming::Pytest | Naming::Java => return None,
        };
        let file = disk::inside(&package.directory, &path)?;
        Some(format!(
            "{file} has `{condition}`; set {setting} in .vscode/settings.json"
        ))
    })
}

fn build_constraint<'a>(text: &'a str, test: &Test) -> Option<&'a str> {
    let mut head = text.lines().take_while(|it| !it.starts_with("package "));
    let constraint = head.find(|it| it.starts_with("//go:build "))?;
    let definition = format!("func {}(", test.names.first()?);
    text.contains(&definition).then_some(constraint)
}

/// Looks at the file itself, and at the function and the modules around it.
fn attribute<'a>(text: &'a str, test: &Test) -> Option<&'a str> {
    let mut condition = None;
    for line in text.lines().map(str::trim) {
        if line.starts_with("#![cfg(") && line != "#![cfg(test)]" {
            return Some(line);
        }
        if line.starts_with("#[cfg(") && !line.starts_with("#[cfg(test)]") {
            condition = line.split_inclusive(")]").next();
        }
        let words = Vec::from_iter(line.split([' ', '(', ';', '{', '<', ']']));
        let is_defined = words
            .windows(2)
            .any(|it| matches!(it[0], "fn" | "mod") && test.names.iter().any(|name| name == it[1]));
        if is_defined && condition.is_some() {
            return condition;
        }
        if line.ends_with([';', '{', '}']) {
            condition = None;
        }
    }
    None
}
