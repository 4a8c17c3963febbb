//! Performs the examples of the README and the guides, as a new user of an installation with the
//! bundled tools.
//!
//! With `APEX_TRACE=1`, each step is printed with the screen before it.

mod steps;

use std::fs;
use std::io::{Write as _, stderr};
use std::path::{Path, PathBuf};

use apex_tests::harness::home::{Patience, program, toolchains};
use apex_tests::harness::pty::{HEIGHT, WIDTH};
use apex_tests::harness::{Ended, Home, Pty};

use self::steps::Step;
use super::links::markdown_files;
use super::{read, root};

const TOOLS: &str = "agent debug find fmt git lsp syntax task test tidy tree watch";
/// Installs the engine for scripts and the programs, and gives the user an identity in git.
const SET_UP: &str = r#"mkdir -p ~/.local/bin ~/.local/lib/apex
cp "$0" ~/plugins
ln "$@" ~/.local/bin || cp "$@" ~/.local/bin
mv ~/plugins ~/.local/lib/apex
printf '[user]\nname = User\nemail = user@example.org\n[init]\ndefaultBranch = main\n' >~/.gitconfig
mv ~/config ~/.config && ln -s .config ~/config
mkdir -p ~/data && ln -s ../data ~/.local/share"#;

struct Reader {
    uis: Vec<Pty>,
    /// The `cd` and `export` commands so far, which precede each later command.
    preamble: String,
    home: Home,
}

impl Reader {
    fn new() -> Self {
        let home = Home::new();
        TOOLS.split(' ').for_each(|tool| home.install(tool));
        home.precompile_script_engine();
        let mut shell = home.program(Path::new("sh"), &["-ec", SET_UP]);
        shell.arg(root().join("plugins/script.engine"));
        let set_up = shell
            .args(["apex", "apexd", "apex-gateway"].map(program))
            .output();
        assert!(set_up.unwrap().status.success());
        let preamble = format!(
            "unset APEX_PLUGINS XDG_CONFIG_HOME EDITOR VISUAL GIT_DIR GIT_INDEX_FILE\n\
             export PATH=~/.local/bin:$PATH SHELL=/bin/sh CHECKOUT='{}' TOOLCHAINS='{}'\n",
            root().display(),
            toolchains().display(),
        );
        Self {
            uis: Vec::new(),
            preamble,
            home,
        }
    }

    fn follow(&mut self, page: &str) {
        let steps = steps::parse(&read(page));
        let is_check = |step: &Step| matches!(step, Step::Await(_) | Step::Shell(_, Some(_)));
        assert!(steps.iter().any(is_check), "{page} has no example");

        for step in steps {
            if std::env::var_os("APEX_TRACE").is_some() {
                let screen = self.uis.last().map(Pty::text).unwrap_or_default();
                writeln!(stderr().lock(), "{screen}\n>>> {step:?}").unwrap();
            }
            self.perform(step);
        }
    }

    fn perform(&mut self, step: Step) {
        match step {
            Step::Shell(command, expected) => {
                self.check(&command, expected.as_deref());
                if command.starts_with("cd ") || command.starts_with("export ") {
                    self.preamble += &format!("{command}\n");
                }
            }
            Step::Write(name, contents) => {
                let path = self.run(&format!("realpath -m {name}")).text();
                let path = PathBuf::from(path.trim_end());
                fs::create_dir_all(path.parent().unwrap()).unwrap();
                fs::write(path, contents).unwrap();
            }
            Step::StartUi(command) => {
                let script = format!("{}exec {command}", self.preamble);
                let shell = (Path::new("sh"), &["-c", &script][..]);
                let ui = Pty::program(&self.home, shell, (WIDTH, HEIGHT), |_| {});
                ui.wait_for(" menu");
                self.uis.push(ui);
            }
            Step::Keys(keys) => self.ui().keys(&keys),
            Step::Click(button, words) => {
                let cell = self.ui().wait_for(&words);
                self.ui().click(button, cell);
            }
            Step::Await(words) => drop(self.ui().wait_for(&words)),
            Step::AwaitGone(words) => self.ui().wait_gone(&words),
        }
    }

    fn ui(&mut self) -> &mut Pty {
        self.uis.last_mut().unwrap()
    }

    fn run(&self, command: &str) -> Ended {
        let script = format!("{}exec 2>&1\n{command}", self.preamble);
        let mut shell = self.home.program(Path::new("sh"), &["-c", &script]);
        Ended::new(shell.output().unwrap())
    }

    /// Beside a UI, a command with an output is repeated until the keys have had their effect.
    fn check(&self, command: &str, expected: Option<&str>) {
        let patience = Patience::new();
        loop {
            let ended = self.run(command);
            let output = ended.text();
            let is_right = match expected {
                None | Some("") if ended.code != Some(0) => false,
                None => true,
                Some(expected) => matches(output.trim_end(), expected),
            };
            if is_right {
                return;
            }
            let failure = || format!("`{command}` printed:\n{output}");
            let may_change = !self.uis.is_empty() && expected.is_some_and(|it| !it.is_empty());
            assert!(may_change, "{}", failure());
            patience.check(failure);
        }
    }
}

/// Returns whether an output is the expected one, in which `…` stands for any text.
fn matches(output: &str, expected: &str) -> bool {
    let Some((start, rest)) = expected.split_once('…') else {
        return output == expected;
    };
    output.strip_prefix(start).is_some_and(|output| {
        let starts = (0..=output.len()).filter_map(|index| output.get(index..));
        starts.into_iter().any(|end| matches(end, rest))
    })
}

#[test]
fn the_tool_in_the_readme_works_once_it_is_saved_and_granted() {
    let mut reader = Reader::new();

    // The README starts apex with `cargo xtask run`, which would build it again.
    reader.perform(Step::StartUi("apex notes.txt".into()));
    reader.follow("README.md");
}

/// Declares a test for each page of a directory.
macro_rules! guide {
    ($directory:ident: $($page:ident)*) => {
        mod $directory {
            use super::*;

            const PAGES: &[&str] = &[$(stringify!($page)),*];

            fn path(page: &str) -> String {
                format!("docs/{}/{}.md", stringify!($directory), page.replace('_', "-"))
            }

            $(#[test] fn $page() { Reader::new().follow(&path(stringify!($page))); })*

            #[test]
            fn every_page_has_a_test() {
                let directory = root().join("docs").join(stringify!($directory));
                let mut files = markdown_files(&directory);
                files.retain(|file| file.parent() == Some(&directory));
                for file in files {
                    let has_test = PAGES.iter().any(|page| file.ends_with(path(page)));
                    assert!(has_test, "{}", file.display());
                }
            }
        }
    };
}

guide!(guide:
    installation getting_started concepts moving_around changing_text using_vim_keys searching
    writing_code testing_code debugging_code committing branching going_back running_programs
    keeping_work working_remotely using_a_browser using_an_agent customizing automating
);

guide!(tools:
    first_tool tool_text tool_keys tool_windows tool_outside tool_tests compiled_tools awaiting
    publishing
);
