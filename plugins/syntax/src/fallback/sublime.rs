//! Colours lines with the Sublime Text syntaxes that two-face collects.

use std::sync::LazyLock;

use syntect::parsing::{ParseState, Scope, ScopeStack, SyntaxSet};

use super::styles;

/// The languages whose syntax has another name than apex's table gives them.
pub const RENAMED: &[(&str, &str)] = &[
    ("adp", "HTML (Tcl)"),
    ("apache", "Apache Conf"),
    ("apt-sources", "debsources"),
    ("asciidoc", "AsciiDoc (Asciidoctor)"),
    ("asp", "HTML (ASP)"),
    ("assembly", "x86_64 Assembly"),
    ("authorized-keys", "Authorized Keys"),
    ("bash", "Bourne Again Shell (bash)"),
    ("batch", "Batch File"),
    ("cmake-cache", "CMakeCache"),
    ("cpp", "C++"),
    ("csharp", "C#"),
    ("csv", "Separated Values"),
    ("dockerfile", "Dockerfile (with bash)"),
    ("eex", "HTML (EEx)"),
    ("erb", "HTML (Rails)"),
    ("fortran", "Fortran (Modern)"),
    ("fortran-fixed", "Fortran (Fixed Form)"),
    ("fortran-namelist", "Fortran Namelist"),
    ("fsharp", "F#"),
    ("gas", "ARM Assembly"),
    ("gdscript", "GDScript (Godot Engine)"),
    ("git-attributes", "Git Attributes"),
    ("git-commit", "Git Commit"),
    ("git-config", "Git Config"),
    ("git-ignore", "Git Ignore"),
    ("git-log", "Git Log"),
    ("git-mailmap", "Git Mailmap"),
    ("git-rebase", "Git Rebase Todo"),
    ("graphviz", "Graphviz (DOT)"),
    ("groff", "Groff/troff"),
    ("haml", "Ruby Haml"),
    ("hcl", "Terraform"),
    ("hosts", "Hosts File"),
    ("http", "HTTP Request and Response"),
    ("jinja", "Jinja2"),
    ("jsp", "Java Server Page (JSP)"),
    ("known-hosts", "Known Hosts"),
    ("lean", "Lean 4"),
    ("literate-haskell", "Literate Haskell"),
    ("make", "Makefile"),
    ("nant", "NAnt Build File"),
    ("objective-cpp", "Objective-C++"),
    ("org", "orgmode"),
    ("properties", "Java Properties"),
    ("protobuf", "Protocol Buffer"),
    ("rd", "Rd (R Documentation)"),
    ("regex", "Regular Expression"),
    ("requirements", "Requirements.txt"),
    ("robot", "Robot Framework"),
    ("salt", "Salt State (SLS)"),
    ("slim", "Ruby Slim"),
    ("ssh-config", "SSH Config"),
    ("sshd-config", "SSHD Config"),
    ("textproto", "Protocol Buffer (TEXT)"),
    ("todo-txt", "Todo.txt"),
    ("tsv", "Tab Separated Values"),
    ("tsx", "TypeScriptReact"),
    ("twig", "HTML (Twig)"),
    ("vim", "VimL"),
    ("vim-help", "VimHelp"),
    ("visual-basic", "ASP"),
    ("vue", "Vue Component"),
    ("yaws", "HTML (Erlang)"),
];
/// A search that backtracks more often, which takes a few milliseconds, counts as finding nothing.
const RETRY_COUNT_MAX: std::ffi::c_ulong = 200_000;

/// Loaded on first use. A syntax is then unpacked, and a pattern compiled, on its own first use.
static SYNTAXES: LazyLock<SyntaxSet> = LazyLock::new(|| {
    // SAFETY: This only stores a number, and no search can run before the syntaxes are loaded.
    unsafe { onig_sys::onig_set_retry_limit_in_search(RETRY_COUNT_MAX) };
    two_face::syntax::extra_newlines()
});

/// The parser's state between two lines.
#[derive(Clone, PartialEq)]
pub struct Parser {
    syntax_name: &'static str,
    contexts: ParseState,
    scopes: ScopeStack,
}

impl Parser {
    /// Returns the state at the start of a text, if there is a syntax for the language.
    pub fn new(language: &str) -> Option<Self> {
        let renamed = RENAMED.iter().find(|(own, _)| *own == language);
        let name = renamed.map_or(language, |(_, name)| name);
        let mut all = SYNTAXES.syntaxes().iter().filter(|it| !it.hidden);
        let syntax = all.find(|it| it.name.eq_ignore_ascii_case(name))?;
        Some(Self {
            syntax_name: &syntax.name,
            contexts: ParseState::new(syntax),
            scopes: ScopeStack::new(),
        })
    }

    pub const fn syntax_name(&self) -> &'static str {
        self.syntax_name
    }

    /// Calls `paint` with the end, in bytes, and the style of each part of a line.
    pub fn line(&mut self, line: &str, mut paint: impl FnMut(usize, Option<&'static str>)) {
        self.scan(line, |end, scopes| paint(end, styles::of(scopes)));
    }

    /// Calls `visit` with the end, in bytes, and the scopes of each part of a line.
    pub fn scan(&mut self, line: &str, mut visit: impl FnMut(usize, &[Scope])) {
        let mut contexts = self.contexts.clone();
        // A few syntaxes refer to others that are missing. Such a line is skipped.
        let Ok(operations) = contexts.parse_line(line, &SYNTAXES) else {
            return;
        };
        self.contexts = contexts;
        let mut done = 0;
        for (at, operation) in operations {
            if at > done {
                visit(at, self.scopes.as_slice());
                done = at;
            }
            self.scopes.apply(&operation).ok();
        }
        visit(line.len(), self.scopes.as_slice());
    }

    /// Returns how deeply the position is nested, or `None` inside a comment, a string or the like.
    pub fn depth(&self) -> Option<usize> {
        let is_plain = styles::of(self.scopes.as_slice()).is_none();
        is_plain.then(|| self.scopes.len())
    }
}

/// Returns the licences of the syntaxes that require a notice.
pub fn notices() -> String {
    let listing = two_face::acknowledgement::listing();
    let notice = |it: &two_face::acknowledgement::License| {
        format!(
            "\n==== {} ====\n\n{}\n",
            it.rel_path.display(),
            it.text.trim()
        )
    };
    let all: String = listing.for_syntaxes().iter().map(notice).collect();
    format!("These syntaxes come from the crate two-face, which takes most from bat.\n{all}")
}
