//! Works out what the file names in a line of output are relative to, from the lines around it.

mod announcement;
mod command_line;
mod directories;

use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::protocol::shell::{Convention, Origin, Reach};
use apex_replica::settings::conventions::Base;
use apex_replica::text::{Span, Text};

use self::command_line::{CommandLine, HERE};
use self::directories::{DIRECTORY_COUNT_MAX, Directories};
use super::error_formats::ErrorFormats;
use super::escapes;

/// How many characters before a line are read. A command's output is never longer.
const ABOVE_COUNT_MAX: u64 = 16 << 20;
/// How many characters after a Go test's message are searched for its package.
const BELOW_COUNT_MAX: u64 = 1 << 20;

/// The commands whose output a window shows.
#[derive(Clone, Debug)]
pub(super) enum Commands {
    /// One build, whose command follows `$ ` in the first line.
    Build,
    /// Each command and where its output starts, in order. Other text has an unknown command.
    Listed(Vec<(u64, String)>),
    /// Any number of unknown ones.
    Terminal,
}

impl Commands {
    /// Returns the origins of the lines that contain these positions.
    pub(super) fn origins(
        &self,
        formats: &ErrorFormats,
        text: &Text,
        positions: &[u64],
    ) -> Vec<Origin> {
        let line_of = |q: &u64| text.line_of(*q.min(&text.len()));
        let mut lines: Vec<u64> = positions.iter().map(line_of).collect();
        lines.sort_unstable();
        lines.dedup();
        let run = |line: &u64| self.run_at(text.line_end(text.line_start(*line)));
        let origins: Vec<Origin> = lines
            .chunk_by(|a, b| run(a) == run(b))
            .flat_map(|lines| {
                let (start, command) = run(&lines[0]);
                self.reader(formats, text, command)
                    .origins(text, start, lines)
            })
            .collect();
        let index = |q| lines.partition_point(|line| *line < line_of(q));
        positions
            .iter()
            .map(|q| origins[index(q)].clone())
            .collect()
    }

    /// Returns where the output around a position starts, and its command if that is listed.
    fn run_at(&self, q: u64) -> (u64, &str) {
        let Self::Listed(runs) = self else {
            return (0, "");
        };
        let run = runs.iter().rfind(|(start, _)| *start <= q);
        run.map_or((0, ""), |(start, command)| (*start, command))
    }

    fn reader<'a>(&self, formats: &'a ErrorFormats, text: &Text, listed: &str) -> Reader<'a> {
        let is_build = matches!(self, Self::Build);
        let mut command = if is_build {
            let heading = text.slice(text.line_content(0));
            CommandLine::parse(formats, heading.strip_prefix("$ ").unwrap_or_default())
        } else {
            CommandLine::parse(formats, listed)
        };
        let reach = if is_build || command.directories != [HERE] {
            Reach::Below
        } else {
            Reach::Project
        };
        Reader {
            formats,
            packages: core::mem::take(&mut command.packages),
            has_cargo_finished: false,
            directories: Directories::new(command, reach, !matches!(self, Self::Terminal)),
        }
    }
}

/// Returns whether the program ran in its window's directory, as far as is known.
pub(super) fn is_here(origin: &Origin) -> bool {
    origin.directories.iter().all(|group| *group == [HERE])
}

/// Reads the output of one command.
struct Reader<'a> {
    formats: &'a ErrorFormats,
    directories: Directories,
    /// The directories of the packages that cargo has said it compiles.
    packages: Vec<String>,
    has_cargo_finished: bool,
}

impl Reader<'_> {
    /// Returns the origin of each of some ascending line numbers, in output that starts at `start`.
    fn origins(mut self, text: &Text, start: u64, wanted: &[u64]) -> Vec<Origin> {
        let [first, last] = [0, wanted.len() - 1].map(|index| text.line_start(wanted[index]));
        let from = start.max(first.saturating_sub(ABOVE_COUNT_MAX));
        let output = text.slice(Span::new(from, last + BELOW_COUNT_MAX).clamped(text.len()));
        let mut lines = (text.line_of(from)..).zip(output.split('\n'));
        let mut origins = Vec::new();
        // The number of the line that names the last Go package found, and that package.
        let mut go_package = (0, None);
        while origins.len() < wanted.len()
            && let Some((number, line)) = lines.next()
        {
            let line = escapes::strip(line);
            let line = line.trim_end().rsplit('\r').next().unwrap_or_default();
            self.read(line);
            if number != wanted[origins.len()] {
                continue;
            }

            let bases = self.formats.bases.iter();
            let mut matching = bases.filter(|(patterns, _)| patterns.matches(line));
            let convention = matching.find_map(|(_, base)| match base {
                Base::CargoWorkspace => Some(Convention::Cargo(self.packages.clone())),
                Base::GoPackage if is_test_message(line) => {
                    if go_package.0 <= number {
                        let named = |(at, line)| Some((at, Some(tested_package(line)?)));
                        go_package = lines.clone().find_map(named).unwrap_or((u64::MAX, None));
                    }
                    go_package.1.clone().map(Convention::GoTest)
                }
                Base::GoPackage => None,
                Base::JavaPackage => frame_package(line).map(Convention::Java),
            });
            let (directories, reach) = self.directories.of(line);
            origins.push(Origin::new(
                directories,
                reach,
                convention.unwrap_or_default(),
            ));
        }
        origins.resize(wanted.len(), Origin::default());
        origins
    }

    fn read(&mut self, line: &str) {
        self.directories.read(self.formats, line);
        let line = line.trim_start();
        let package = compiled_package(line);
        // Tests panic after the compilation, but a diagnostic belongs to a later run of cargo.
        if self.has_cargo_finished && (package.is_some() || line.starts_with("--> ")) {
            self.packages.clear();
            self.has_cargo_finished = false;
        }
        self.packages.extend(package.map(String::from));
        if self.packages.len() > DIRECTORY_COUNT_MAX {
            self.packages.remove(0);
        }
        self.has_cargo_finished |= line.starts_with("Finished ");
    }
}

/// Reads `Compiling name v1.0.0 (/directory)`.
fn compiled_package(line: &str) -> Option<&str> {
    let verbs = ["Compiling ", "Checking ", "Documenting "];
    let rest = verbs.iter().find_map(|verb| line.strip_prefix(verb))?;
    rest[rest.find(" (/")? + 2..].strip_suffix(')')
}

/// Recognizes `    a_test.go:12: text`, which has no directory.
fn is_test_message(line: &str) -> bool {
    let (name, rest) = line.trim_start().split_once(':').unwrap_or_default();
    let is_bare_name = name.contains('.') && !name.contains(['/', ' ']);
    let has_number = rest.starts_with(|c: char| c.is_ascii_digit());
    line.starts_with([' ', '\t']) && is_bare_name && has_number
}

/// Reads the line that ends the output of a Go package's tests.
fn tested_package(line: &str) -> Option<String> {
    let line = escapes::strip(line);
    let rest = line.strip_prefix("FAIL").or(line.strip_prefix("ok "))?;
    let package = rest.strip_prefix([' ', '\t'])?.split_whitespace().next();
    package.map(String::from)
}

/// Reads the package in `at module/com.example.Class.method(Class.java:12)`.
fn frame_package(line: &str) -> Option<String> {
    let (method, place) = line.trim_start().strip_prefix("at ")?.split_once('(')?;
    let class = method.rsplit('/').next()?.rsplit_once('.')?.0;
    let package = class.rsplit_once('.').map_or("", |(package, _)| package);
    (!method.contains(' ') && !place.contains('/')).then(|| package.into())
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    /// Returns the origin of the last line. `>DIR` and `<DIR` stand for make's announcements.
    fn origin(commands: &Commands, output: &str) -> String {
        let announce = |line: &str| match line.split_at(1) {
            (level @ ("1" | "2"), rest) => {
                let verb = if &rest[..1] == ">" {
                    "Entering"
                } else {
                    "Leaving"
                };
                format!("make[{level}]: {verb} directory '{}'", &rest[1..])
            }
            _ => line.into(),
        };
        let lines: Vec<String> = output.split('|').map(announce).collect();
        let text = Text::from(lines.join("\n").as_str());
        let origin = commands
            .origins(&ErrorFormats::built_in(), &text, &[text.len(), 0])
            .remove(0);
        let groups: Vec<_> = origin.directories.iter().map(|it| it.join(",")).collect();
        format!("{} {:?}", groups.join(";"), origin.reach)
    }

    #[test]
    fn a_line_belongs_to_the_innermost_programs_that_are_running() {
        let ninja = "ninja: Entering directory `b'";
        for (output, expected) in [
            ("$ make|x", ". Below"),
            ("$ cd a && make|x", "./a Below"),
            ("$ make|1>/a|2>/b|x", "/b Directories"),
            ("$ make|1>/a|2>/b|2</b|x", "/a Directories"),
            ("$ make|1>/a|1</a|1</z|x", ". Below"),
            ("$ make|1>a|2>b|x", "./a/b Directories"),
            ("$ make|1>/a|1>/b|2>/a/c|x", "/b,/a/c Directories"),
            ("$ make -j2|1>/a|1>/b|1</a|x", "/b;/b;. Directories"),
            (
                &format!("$ cd a; ninja -C b|{ninja}|x"),
                "./a/b Directories",
            ),
            (&format!("$ x|{ninja}|{ninja}|x"), "./b Directories"),
            (&format!("$ x|1>/a|{ninja}|x"), "/a/b Directories"),
            (&format!("$ x|1>/a|{ninja}|1</a|x"), ". Below"),
            (&format!("$ x|{ninja}|ninja: no work to do.|x"), ". Below"),
            ("$ make|cd a && cc x.c|x.c: In f:|x.c:1: e", "./a Below"),
            ("$ make|cd a && cc x.c|cc x.c|x.c:1: e", ".,./a Below"),
        ] {
            assert_eq!(origin(&Commands::Build, output), expected, "{output}");
        }
    }

    #[test]
    fn an_interrupted_make_does_not_capture_later_commands() {
        let second = Commands::Listed([(0, "make".into()), (33, "grep x".into())].into());
        assert_eq!(origin(&second, "1>/a|x"), ". Project");
        assert_eq!(origin(&Commands::Terminal, "1>/a|x"), "/a Project");
    }
}
