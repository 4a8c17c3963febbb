//! A package's source files, and the command lines that run its tests.

use std::rc::Rc;

use crate::names::{self, ANY, Test};
use crate::outline::{self, Item};
use crate::runner::{Format, Naming, Runner, is_named};
use crate::{cargo, disk, java};

/// Keeps a command line below the 64 KiB that a tool may use.
const NAMES_LEN_MAX: usize = 16 << 10;

/// A runner, and the directory in which it runs.
#[derive(Clone, Debug)]
pub struct Package {
    pub runner: Rc<Runner>,
    pub directory: String,
}

/// A file that can have tests.
#[derive(Clone, Debug)]
pub struct Source {
    pub package: Package,
    /// The smallest group that has all of them.
    pub group: Test,
}

/// One start of a runner.
#[derive(Clone, Debug)]
pub struct Invocation {
    /// The words after the runner's command.
    pub arguments: Vec<String>,
    /// The unit of results that name none.
    pub unit: String,
    /// The selected tests. With none, it is for the whole package.
    pub tests: Vec<Test>,
}

impl Source {
    pub fn items(&self, text: &str) -> Vec<Item> {
        let text = text.trim_start_matches('\u{feff}');
        outline::scan(&self.package.runner, &self.group, text)
    }

    /// Returns whether anything in a text looks like a test, which is far cheaper than its items.
    pub fn may_have_test(&self, text: &str) -> bool {
        let text = text.trim_start_matches('\u{feff}');
        let pattern = self.package.runner.find_test.as_ref();
        pattern.is_some_and(|pattern| pattern.0.is_match(text))
    }

    /// Returns whether another source has its items on the same lines of any text.
    pub fn finds_same_items(&self, other: &Self) -> bool {
        outline::rules(&self.package.runner) == outline::rules(&other.package.runner)
    }

    /// Returns the innermost test or group around a line.
    pub fn test_at(&self, text: &str, line: usize) -> Option<Test> {
        let mut items = self.items(text).into_iter();
        items.rfind(|it| it.lines.contains(&line)).map(|it| it.test)
    }

    /// Returns what to run for the whole file.
    pub fn tests(&self, text: &str) -> Vec<Test> {
        if self.package.runner.naming != Naming::Go {
            return vec![self.group.clone()];
        }
        let all = self.items(text).into_iter().map(|it| it.test);
        all.filter(|it| it.names.len() == 1).collect()
    }
}

impl Package {
    /// Returns a file as part of this package, if it can be.
    pub fn source(&self, path: &str) -> Option<Source> {
        let file = disk::inside(&self.directory, path).filter(|_| self.runner.is_for(path))?;
        let (unit, names) = match self.runner.naming {
            Naming::Titles | Naming::Pytest | Naming::Java => (file.into(), Vec::new()),
            Naming::Go if file.contains('/') => return None,
            Naming::Go => (String::new(), Vec::new()),
            Naming::Cargo => {
                let target = cargo::target_of(path).filter(|it| it.directory == self.directory)?;
                (target.root.clone(), target.module(path)?)
            }
        };
        Some(Source {
            package: self.clone(),
            group: Test {
                unit,
                names,
                is_group: true,
            },
        })
    }

    /// Returns the files in which a test can be defined, the likeliest first.
    pub fn files_of(&self, test: &Test) -> Vec<String> {
        let unit = disk::join(&self.directory, &test.unit);
        let mut files = Vec::new();
        match self.runner.naming {
            Naming::Titles | Naming::Pytest | Naming::Java => {}
            Naming::Go => {
                let names = disk::list(&unit)
                    .into_iter()
                    .filter(|it| it.ends_with("_test.go"));
                files.extend(names.map(|it| disk::join(&unit, &it)));
            }
            Naming::Cargo => {
                for count in (1..=test.names.len()).rev() {
                    let module = disk::join(disk::parent(&unit), &test.names[..count].join("/"));
                    files.extend([format!("{module}.rs"), format!("{module}/mod.rs")]);
                }
            }
        }
        files.push(unit);
        files.retain(|it| disk::is_file(it));
        files
    }

    /// Returns whether a test's file has been deleted or renamed.
    pub fn lacks_file(&self, test: &Test) -> bool {
        let path = disk::join(&self.directory, &test.unit);
        !test.unit.is_empty() && self.runner.is_for(&path) && !disk::is_file(&path)
    }

    /// Returns the starts that run these tests, or the whole package if there are none.
    pub fn invocations(&self, tests: &[Test]) -> Vec<Invocation> {
        let invocation = |tests: &[Test]| Invocation {
            arguments: self.arguments(tests),
            unit: tests.first().map(|it| it.unit.clone()).unwrap_or_default(),
            tests: tests.into(),
        };
        if tests.is_empty() && self.runner.naming == Naming::Cargo {
            // Cargo names a target on one stream and its results on the other, in no known order.
            let targets = cargo::targets(&self.directory)
                .into_iter()
                .filter(cargo::Target::is_tested);
            let whole = |unit| Test {
                unit,
                names: Vec::new(),
                is_group: true,
            };
            return targets.map(|it| invocation(&[whole(it.root)])).collect();
        }
        if tests.is_empty() {
            return vec![invocation(&[])];
        }
        let mut len = 0;
        let batches = tests.chunk_by(|one, next| {
            len += next.unit.len() + self.pattern(next).len();
            let is_shared = len < NAMES_LEN_MAX
                && self.template(one) == self.template(next)
                && (one.unit == next.unit || self.can_mix(one, next));
            if !is_shared {
                len = 0;
            }
            is_shared
        });
        batches.map(invocation).collect()
    }

    /// Returns whether an invocation may run other tests too, and the runner can list them. cargo
    /// looks for a module's name anywhere in the name of a test.
    pub fn may_select_others(&self, invocation: &Invocation) -> bool {
        let runner = &self.runner;
        let is_module = |test: &Test| test.is_group && !test.names.is_empty();
        let can_list = runner.output == Format::Cargo && !runner.list.is_empty();
        if !can_list || !invocation.tests.iter().any(is_module) {
            return false;
        }

        // Another harness might run its tests when it is asked for a list.
        let mut targets = cargo::targets(&self.directory).into_iter();
        let target = targets.find(|target| target.root == invocation.unit);
        target.is_some_and(|target| target.kind != "doc" && target.has_harness())
    }

    /// Returns the starts that replace an invocation, given the names of all that it would run.
    pub fn exact_invocations(
        &self,
        invocation: &Invocation,
        listed: Vec<Vec<String>>,
    ) -> Vec<Invocation> {
        let listed_count = listed.len();
        // The arguments for a single test would run it even if it is ignored.
        let as_group = |names| Test {
            unit: invocation.unit.clone(),
            names,
            is_group: true,
        };
        let is_selected = |test: &Test| invocation.tests.iter().any(|group| group.covers(test));
        let selected = Vec::from_iter(listed.into_iter().map(as_group).filter(is_selected));
        if selected.len() == listed_count {
            return vec![invocation.clone()];
        }
        if selected.is_empty() {
            return Vec::new();
        }

        let mut invocations = self.invocations(&selected);
        for exact in &mut invocations {
            exact.arguments.push("--exact".into());
        }
        invocations
    }

    /// Returns the arguments for tests of one unit and kind, or for the package if there are none.
    pub fn arguments(&self, tests: &[Test]) -> Vec<String> {
        let Some(first) = tests.first() else {
            return self.runner.package.clone();
        };
        let separator = match self.runner.naming {
            Naming::Java => ",",
            Naming::Titles | Naming::Pytest | Naming::Go | Naming::Cargo => "|",
        };
        let pattern = Vec::from_iter(tests.iter().map(|it| self.pattern(it))).join(separator);
        let mut words = Vec::new();
        let mut has_harness = true;
        for word in self.template(first) {
            if word == "{target}" {
                let mut targets = cargo::targets(&self.directory).into_iter();
                let target = targets.find(|it| it.root == first.unit);
                words.extend(target.iter().flat_map(cargo::Target::arguments));
                has_harness = target.is_none_or(|it| it.has_harness());
            } else if has_harness || word != "--show-output" {
                let mut each = Vec::from_iter(tests.iter().map(|it| self.fill(word, it, &pattern)));
                each.dedup();
                words.extend(each);
            }
        }
        words
    }

    /// Returns the options that run a class's test in the classes that inherit it, if the runner
    /// has any.
    pub fn inheritors(&self, test: &Test) -> Vec<String> {
        let words = self.runner.inheritors.iter();
        words.map(|word| self.fill(word, test, "")).collect()
    }

    /// Returns whether one start of the runner can have these tests of different units.
    fn can_mix(&self, one: &Test, other: &Test) -> bool {
        match self.runner.naming {
            Naming::Pytest => true,
            Naming::Java => self.module(one) == self.module(other),
            Naming::Titles | Naming::Go | Naming::Cargo => false,
        }
    }

    /// Returns the part of a workspace that has a test, relative to the package.
    fn module<'a>(&self, test: &'a Test) -> &'a str {
        let is_root = |name: &String| self.runner.roots.iter().any(|glob| is_named(name, glob));
        let mut above = disk::ancestors(disk::parent(&test.unit));
        let module = above.find(|inner| {
            let names = disk::list(&disk::join(&self.directory, inner));
            names.iter().any(is_root)
        });
        module.unwrap_or(".")
    }

    /// Returns what to run to repeat some results, which is nothing for the whole package.
    pub fn selection(&self, results: &[Test]) -> Vec<Test> {
        let mut tests = Vec::from_iter(results.iter().map(Test::selectable));
        if tests.iter().any(|it| self.is_all(it)) {
            tests.clear();
        }
        // The name of a documentation test changes with its line.
        for test in tests.iter_mut().filter(|it| it.unit == cargo::DOCTESTS) {
            test.names.clear();
        }
        tests.sort();
        tests.dedup_by(|next, kept| kept.covers(next));
        tests
    }

    /// Returns whether a result can be repeated only by running the whole package.
    fn is_all(&self, test: &Test) -> bool {
        test.unit.is_empty() && (test.names.is_empty() || self.runner.naming != Naming::Go)
    }

    /// Returns a test's names as its runner writes them.
    pub fn name(&self, test: &Test) -> String {
        match self.runner.naming {
            Naming::Titles => test.names.join(" "),
            Naming::Pytest => test.names.join("::").replacen("::[", "[", 1),
            Naming::Go => test.names.join("/"),
            Naming::Cargo => test.names.join("::"),
            Naming::Java => match java::class_and_method(test) {
                (class, Some(method)) => format!("{class}.{method}"),
                (class, None) => class,
            },
        }
    }

    /// Returns the narrowest arguments that the runner has for a test.
    fn template(&self, test: &Test) -> &[String] {
        let runner = &self.runner;
        let group = runner.group.as_ref().filter(|_| test.is_group);
        // rustdoc splits its filters at spaces, which the name of every documentation test has.
        let is_named = !test.names.is_empty() && test.unit != cargo::DOCTESTS;
        let named = group.or(runner.test.as_ref()).filter(|_| is_named);
        named.or(runner.file.as_ref()).unwrap_or(&runner.package)
    }

    /// Replaces the placeholders in one pass, because a name can look like one.
    fn fill(&self, word: &str, test: &Test, pattern: &str) -> String {
        let fill = |part: &str| match part.rsplit_once('{') {
            // The runner would take these for an option, or for a file of arguments.
            Some(("", "file}")) if test.unit.starts_with(['-', '@']) => format!("./{}", test.unit),
            Some((before, "file}")) => format!("{before}{}", test.unit),
            Some((before, "path}")) => format!("{before}{}/{}", self.directory, test.unit),
            Some((before, "name}")) => format!("{before}{}", self.name(test)),
            Some((before, "pattern}")) => format!("{before}{pattern}"),
            Some((before, "module}")) => format!("{before}{}", self.module(test)),
            Some((before, "title}")) => {
                // ava takes a first `!` for a negation.
                format!("{before}{}", title(test).replace([ANY, '!'], "*"))
            }
            Some((before, "title-pattern}")) => {
                format!("{before}^{}$", names::expression(title(test)))
            }
            _ => part.into(),
        };
        word.split_inclusive('}').map(fill).collect()
    }

    fn pattern(&self, test: &Test) -> String {
        let names = Vec::from_iter(test.names.iter().map(|it| names::expression(it)));
        match self.runner.naming {
            Naming::Go => format!("^{}$", names.join("$/^")),
            Naming::Pytest | Naming::Cargo => names::expression(&self.name(test)),
            Naming::Java => match java::class_and_method(test) {
                (class, Some(method)) => format!("{class}#{method}"),
                (class, None) => class,
            },
            // Versions of vitest differ in the first space and in the separator.
            Naming::Titles if test.is_group => format!("^ ?{} ", names.join("( >)? ")),
            Naming::Titles => format!("^ ?{}$", names.join("( >)? ")),
        }
    }
}

/// Returns a test's name without those of its groups.
fn title(test: &Test) -> &str {
    test.names.last().map_or("", String::as_str)
}
