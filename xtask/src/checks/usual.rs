//! Runs the stages of `test` and `test --all`, once everything is built.

use std::env;
use std::ffi::OsString;
use std::path::PathBuf;

use super::areas::{AREAS, Area, ESSENTIALS};
use super::inputs::Snapshot;
use super::outcomes::{self, Outcomes};
use super::places::{self, PROSE, SDK};
use super::report::Report;
use super::selection::{self, Test};
use crate::ChoreError;
use crate::bench;
use crate::browser;
use crate::daily::{self, Suite};
use crate::files;
use crate::guests;
use crate::lint;
use crate::notices;
use crate::outside::{self, NEEDS};
use crate::process::Step;
use crate::toolchain;
use crate::web;

type Job = fn() -> Result<(), ChoreError>;

/// The stages that only `test --all` has.
const EXTRAS: [(&str, Job); 5] = [
    ("licences", notices::check),
    // Only a long run documents every crate, because rustdoc makes cargo check wasmtime again.
    ("core's documentation", || {
        lint::check_documentation("-p apex-replica -p apex-editing -p apex-commands -p apex-core")
    }),
    ("lints of tools and scripts", lint::run),
    ("unit tests in C", || Ok(guests::test_c()?)),
    ("browser", || {
        Ok(browser::test(&daily::programs(), &web::check()?, "")?)
    }),
];

#[derive(Debug)]
pub(super) struct Run<'a> {
    pub(super) is_all: bool,
    pub(super) may_skip: bool,
    /// Taken before the build, so that a file that is saved during the run counts as changed.
    pub(super) snapshot: Option<Snapshot>,
    pub(super) report: &'a mut Report,
}

impl Run<'_> {
    pub(super) fn check(mut self, suites: &[Suite]) -> Result<(), ChoreError> {
        let tests = selection::list(suites)?;
        self.job("format", check_format, |path| !places::is_in(path, PROSE))?;
        self.job("SDK's examples", test_examples, |path| {
            places::is_read(path, &[SDK, &guests::LIBRARIES])
        })?;
        let outcomes = self.test(suites, &tests)?;
        self.report.note(outcomes.slowest());
        if self.is_all {
            for (name, job) in EXTRAS {
                self.report.check(name, None, job)?;
            }
        } else {
            self.report.note(describe_left_out(&tests));
        }
        for line in outcomes.summary() {
            self.report.note(line);
        }
        Ok(())
    }

    fn job(
        &mut self,
        name: &str,
        job: Job,
        is_read: fn(&std::path::Path) -> bool,
    ) -> Result<(), ChoreError> {
        let inputs = self.snapshot.as_ref().map(|now| now.fingerprint(is_read));
        if !(self.may_skip && self.report.skip_if_passed(name, inputs.as_deref())?) {
            self.report.check(name, inputs.as_deref(), job)?;
        }
        Ok(())
    }

    /// Starts each program once, with its tests of all the selected areas.
    fn test(&mut self, suites: &[Suite], tests: &[Test<'_>]) -> Result<Outcomes, ChoreError> {
        let areas = self.select_areas(tests)?;
        let mut selected = Vec::from_iter(tests);
        selected.retain(|test| self.is_all || test.need().is_none());
        selected.retain(|test| areas.iter().any(|(area, _)| test.is_in(area)));

        let skips = self.report.start_skips()?;
        let (path, toolchains) = self.visible_programs()?;
        let mut outcomes = Outcomes::default();
        for suite in suites {
            let own = selected.iter().filter(|test| test.suite == suite);
            let names = Vec::from_iter(own.map(|test| test.name.as_str()));
            if names.is_empty() {
                continue;
            }
            let program = suite.command().env("APEX_SKIPPED", &skips);
            let program = program
                .env("PATH", &path)
                .env("APEX_TOOLCHAINS", &toolchains);
            let run = || Ok(outcomes.run(&suite.source, program, &names)?);
            self.report
                .check(&outcomes::title(&suite.source), None, run)?;
        }
        for (area, inputs) in areas {
            let mut own = selected.iter().filter(|test| test.is_in(area));
            if own.all(|test| outcomes.has_passed(&test.suite.source, &test.name)) {
                self.report.remember(area.name, inputs.as_deref())?;
            }
        }
        Ok(outcomes)
    }

    /// Returns the areas that must run, each with its inputs.
    fn select_areas(
        &mut self,
        tests: &[Test<'_>],
    ) -> Result<Vec<(&'static Area, Option<String>)>, ChoreError> {
        let mut selected = Vec::new();
        for area in AREAS {
            let describe = |now| selection::fingerprint(area, tests, now);
            let inputs = self.snapshot.as_ref().map(describe);
            let may_skip = self.may_skip && area.name != ESSENTIALS.name;
            if !(may_skip && self.report.skip_if_passed(area.name, inputs.as_deref())?) {
                self.report.forget(area.name)?;
                selected.push((area, inputs));
            }
        }
        Ok(selected)
    }

    /// Returns the tests' `PATH` and their directory of toolchains. Without `--all`, both omit the
    /// programs in `target/toolchains`.
    fn visible_programs(&self) -> Result<(OsString, PathBuf), ChoreError> {
        if self.is_all {
            return Ok((toolchain::path(), files::toolchains()));
        }
        let links = files::target().join("checks/bin");
        outside::link_other_programs(&env::var_os("PATH").unwrap_or_default(), &links)?;
        Ok((links.into(), files::target().join("checks/no-toolchains")))
    }
}

fn describe_left_out(tests: &[Test<'_>]) -> String {
    let extras = EXTRAS.map(|(name, _)| name).join(", ");
    let mut text = format!("`cargo xtask test --all` adds these stages: {extras}\n");
    text += "It also adds the tests that need other programs (see xtask/src/outside.rs):";
    for need in NEEDS {
        let has_it = |test: &&Test<'_>| test.need().is_some_and(|own| own.what == need.what);
        text += &format!(
            "\n{:>9}  {}",
            tests.iter().filter(has_it).count(),
            need.what
        );
    }
    text
}

fn check_format() -> Result<(), ChoreError> {
    let folders = ["", "plugins", "tests/guests"].map(|folder| files::root().join(folder));
    for folder in folders.into_iter().chain([bench::peers_folder()]) {
        Step::new("cargo")
            .words("fmt --all --check")
            .folder(&folder)
            .run()?;
    }
    Ok(())
}

fn test_examples() -> Result<(), ChoreError> {
    Ok(daily::cargo_for_tools("test --doc --quiet").run()?)
}
