//! The tests that need more than `run` does, plus git and tmux. Only `test --all` runs them.

use std::collections::BTreeSet;
use std::env;
use std::ffi::OsStr;
use std::path::Path;

use crate::files::{self, FileError};
use crate::process::ProcessError;
use crate::toolchain;

/// The programs that `test` hides from its tests, so that a test which needs one fails on every
/// machine until it is listed in [`NEEDS`].
const HIDDEN: &str = "chromium fish go gofmt gpg less make node npm npx openssl python python3 rg \
                      shellcheck ssh ssh-keygen top vi vim xdotool xterm Xvfb zsh";

/// Something that some integration and installation tests need.
#[derive(Debug)]
pub(crate) struct Need {
    pub(crate) what: &'static str,
    /// The starts of those tests' names.
    pub(crate) tests: &'static [&'static str],
    /// The space-separated programs that come from the system's packages.
    programs: &'static str,
    /// Installs the rest.
    install: fn() -> Result<(), ProcessError>,
}

pub(crate) const NEEDS: &[Need] = &[
    Need {
        what: "pytest, debugpy, npm or make",
        tests: &[
            "docs::walkthrough::guide::debugging_code",
            "docs::walkthrough::guide::testing_code",
            "tools::debug::",
            "tools::tasks::",
            "tools::testing::",
        ],
        programs: "make node npm python3",
        install: toolchain::require_python_tools,
    },
    Need {
        what: "Python, its MCP and ACP packages, or a registry",
        tests: &[
            "docs::walkthrough::guide::automating",
            "docs::walkthrough::guide::using_an_agent",
            "mcp::the_official_client_",
            "tools::agent::",
            "tools::equal::copies::",
            "tools::hostile::streams::a_tool_connects_only_",
            "tools::interleaving::",
            "tools::sharing::",
            "tools::timeline::",
        ],
        programs: "openssl python3",
        install: || toolchain::of("sharing").run_quietly(),
    },
    Need {
        what: "real language servers",
        tests: &[
            "docs::screenshot::",
            "docs::walkthrough::guide::writing_code",
            "tools::lsp::real::",
            "tools::lsp::unconfigured::",
        ],
        programs: "node npm",
        install: || toolchain::require_servers(toolchain::USUAL_SERVERS),
    },
    Need {
        what: "OpenSSH",
        tests: &[
            "e2e::install::",
            "e2e::shell::environment::ssh_",
            "e2e::ssh::",
            "e2e::term_input::keys_arrive_once_over_",
            "tools::scripts::passwords::ssh_",
            "web::commands::a_remote_session_",
        ],
        programs: "fish ssh /usr/sbin/sshd zsh",
        install: || Ok(()),
    },
    Need {
        what: "fish, less, setpriv, top or vim",
        tests: &[
            "e2e::handover::vim_",
            "e2e::programs::a_fork_bomb_",
            "e2e::programs::a_pager_",
            "e2e::programs::an_editor_edits_",
            "e2e::programs::what_fills_the_screen_",
            "e2e::vim::like_vim::",
            "e2e::win::fish_",
        ],
        programs: "fish less setpriv top vim",
        install: || Ok(()),
    },
    Need {
        what: "fish and zsh",
        tests: &["e2e::timeline_shell::other_shells_"],
        programs: "fish zsh",
        install: || Ok(()),
    },
    Need {
        what: "programs that sign commits",
        tests: &["tools::git::signing::"],
        programs: "gpg ssh-keygen",
        install: || Ok(()),
    },
    Need {
        what: "a certificate",
        tests: &["tools::wasi::network::"],
        programs: "openssl",
        install: || Ok(()),
    },
    Need {
        what: "ripgrep",
        tests: &["tools::find::ripgrep::"],
        programs: "rg",
        install: || Ok(()),
    },
    Need {
        what: "the newest git",
        tests: &["tools::git::newest::"],
        programs: "",
        install: || toolchain::of("running").arg("git").run_quietly(),
    },
    Need {
        what: "jj",
        tests: &["tools::jj::"],
        programs: "",
        install: || toolchain::of("running").arg("jj").run_quietly(),
    },
    Need {
        what: "xterm",
        tests: &["e2e::keys::xterm::"],
        programs: "xdotool xterm Xvfb",
        install: || Ok(()),
    },
    Need {
        what: "tools in other languages",
        tests: &[
            "tools::conform::a_component_in_c_",
            "tools::conform::events::c_receives_",
            "tools::grants::a_build_that_crashes_",
            "tools::json::",
            "tools::markdown::",
            "tools::overlays::a_tool_in_c_",
            "tools::rehearsal::a_replay_shows_",
            "tools::scripted::an_interrupted_",
            "tools::scripted::scripts_drive_",
            "tools::secrets::no_feature_leaves_",
            "tools::templates::",
            "tools::todo::",
            "tools::words::",
        ],
        programs: "make python3",
        install: || Ok(()),
    },
    Need {
        what: "the benchmarks' peers",
        tests: &["bench_smoke::"],
        programs: "rg setpriv vim",
        install: || {
            toolchain::require_python_tools()?;
            toolchain::require_servers("rust-analyzer")
        },
    },
    Need {
        what: "the programs that make an archive",
        tests: &["install::", "outside::", "static_archives::"],
        programs: "gzip sha256sum strip tar",
        install: || Ok(()),
    },
    Need {
        what: "the programs that download and unpack a release",
        tests: &["release::"],
        programs: "busybox curl gzip sha256sum tar wget",
        install: || Ok(()),
    },
];

impl Need {
    pub(crate) fn is_of(&self, test: &str) -> bool {
        self.tests.iter().any(|start| test.starts_with(start))
    }
}

/// Installs what some tests need. The system's packages come first and together with those for
/// `other_programs`, so that sudo is needed once.
pub(crate) fn install(needs: &[&Need], other_programs: &str) -> Result<(), ProcessError> {
    let lists = needs.iter().map(|need| need.programs);
    let programs = lists
        .chain([other_programs])
        .flat_map(str::split_whitespace);
    toolchain::require(&Vec::from_iter(BTreeSet::from_iter(programs)).join(" "))?;
    needs.iter().try_for_each(|need| (need.install)())
}

/// Fills a directory with links to the programs on a `PATH`, except for the [`HIDDEN`] ones.
pub(crate) fn link_other_programs(path: &OsStr, directory: &Path) -> Result<(), FileError> {
    files::remove_folder(directory)?;
    let mut seen = BTreeSet::from_iter(HIDDEN.split_whitespace().map(Into::into));
    for source in env::split_paths(path).filter(|source| source.is_absolute()) {
        // A shell also ignores the directories that it cannot read.
        for program in files::list(&source).unwrap_or_default() {
            let name = program.file_name().unwrap_or_default().to_owned();
            if program.is_file() && seen.insert(name.clone()) {
                files::link(&program, &directory.join(name))?;
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_program_of_each_name_is_linked_unless_it_is_hidden() {
        let root = env::temp_dir().join(format!("xtask-hidden-{}", std::process::id()));
        for path in ["a/git", "a/python3", "b/git", "b/tmux", "links/old"] {
            files::write_if_changed(&root.join(path), path.as_bytes()).unwrap();
        }
        let path = env::join_paths(["a", "missing", "b"].map(|name| root.join(name))).unwrap();
        link_other_programs(&path, &root.join("links")).unwrap();
        let links = files::list(&root.join("links")).unwrap();
        let targets = links.iter().map(|link| files::read_or_empty(link).unwrap());
        assert_eq!(Vec::from_iter(targets), ["a/git", "b/tmux"]);
        files::remove_folder(&root).unwrap();
    }
}
