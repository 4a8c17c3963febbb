//! The built-in languages. Where two match a file equally well, the earlier one wins.

use super::builtin::Language;
use super::property::Property::{
    Aliases, AlignsArguments, AutoClose, BlockComment, CharLiterals, ClosesWith, ContinuationWidth,
    Directives, Fences, Files, FlushCases, Formatter, IndentUnit, Interpreters, Jsx, Like,
    LongStrings, Markers, NeedsTabs, OpensAfter, OpensWith, Prose, RawStrings, RegexLiterals,
    SharedExtensions, Statements, StringPrefixes, Tags,
};

/// Each row starts with a name, the file extensions and the mark that starts a comment.
#[rustfmt::skip]
pub(super) const LANGUAGES: &[Language] = &[
    // Languages with bundled grammars or common servers.
    Language::new("rust", "rs", "//").with(&[
        (Aliases, "rs"), (BlockComment, "/* */"), (LongStrings, "\""),
        (RawStrings, "r\" \" r#\" \"# r##\" \"##"), (StringPrefixes, "bcr"), (CharLiterals, "on"),
        (Statements, "braces"), (Formatter, "rustfmt"),
    ]),
    Language::new("c", "c h", "//").with(&[
        (ContinuationWidth, "4"),
        (BlockComment, "/* */"), (StringPrefixes, "LuU"), (Statements, "braces"),
        (AlignsArguments, "on"), (FlushCases, "on"), (Directives, "on"),
        (Formatter, "clang-format"),
    ]),
    Language::new("cpp", "cc cpp cxx c++ hh hpp hxx h++ ipp inl tpp cppm ixx cu cuh \
        ino", "//").with(&[
        (Like, "c"), (Aliases, "c++ cuda"), (SharedExtensions, "h"),
        (Markers, "namespace template class public: private: protected: using virtual \
            constexpr"),
        (RawStrings, "R\"( )\""),
    ]),
    Language::new("go", "go", "//").with(&[
        (Aliases, "golang"), (BlockComment, "/* */"), (RawStrings, "` `"), (Statements, "braces"),
        (FlushCases, "on"), (IndentUnit, "tabs"), (Formatter, "gofmt"),
    ]),
    Language::new("gomod", "", "//").with(&[(Files, "go.mod go.work"), (IndentUnit, "tabs")]),
    Language::new("python", "py pyi pyw", "#").with(&[
        (Files, "SConstruct SConscript"), (Interpreters, "python pypy uv"),
        (Aliases, "py python3"), (LongStrings, "\"\"\" '''"), (StringPrefixes, "bfrtuBFRTU"),
        (Statements, "offside"), (OpensAfter, ":"), (AlignsArguments, "on"), (Formatter, "black"),
    ]),
    Language::new("javascript", "js mjs cjs jsx", "//").with(&[
        (Interpreters, "node nodejs bun"), (Aliases, "js jsx javascriptreact"),
        (BlockComment, "/* */"), (LongStrings, "`"), (RegexLiterals, "on"),
        (Statements, "braces"), (Jsx, "on"), (IndentUnit, "2"), (Formatter, "prettier"),
    ]),
    Language::new("typescript", "ts mts cts", "//").with(&[
        (Like, "javascript"), (Interpreters, "deno ts-node tsx"), (Aliases, "ts"), (Jsx, "off"),
    ]),
    Language::new("tsx", "tsx", "//").with(&[
        (Like, "typescript"), (Aliases, "typescriptreact"), (Jsx, "on"),
    ]),
    Language::new("java", "java", "//").with(&[
        (BlockComment, "/* */"), (LongStrings, "\"\"\""), (Statements, "braces"),
    ]),
    Language::new("bash", "sh bash zsh ksh bats ebuild zsh-theme", "#").with(&[
        (Files, ".bashrc .bash_profile .bash_aliases .bash_logout .profile .zshrc \
            .zshenv .zprofile .zlogin .zlogout .kshrc .xinitrc .xprofile \
            .envrc PKGBUILD APKBUILD .bashrc.* .zshrc.*"),
        (Interpreters, "sh bash dash ash ksh zsh"), (Aliases, "sh shell zsh shellscript"),
        (LongStrings, "\""), (RawStrings, "' '"), (OpensWith, "case else"),
        (OpensAfter, "then do"), (ClosesWith, "fi done esac else elif"),
    ]),
    Language::new("json", "json jsonc json5 jsonl ndjson geojson webmanifest ipynb \
                code-workspace code-snippets", "//").with(&[
        (Files, "flake.lock composer.lock Pipfile.lock deno.lock bun.lock .babelrc \
            .eslintrc .prettierrc .swcrc"),
        (Aliases, "jsonc json5"), (BlockComment, "/* */"), (IndentUnit, "2"),
        (Formatter, "prettier"),
    ]),
    Language::new("toml", "toml", "#").with(&[
        (Files, "Cargo.lock Pipfile poetry.lock uv.lock"), (LongStrings, "\"\"\""),
        (RawStrings, "''' '''"),
    ]),
    Language::new("yaml", "yaml yml cff", "#").with(&[
        (Files, ".clang-format .clang-tidy .clangd"), (Aliases, "yml"),
        (OpensAfter, ": | > |- >-"), (IndentUnit, "2"), (Formatter, "prettier"),
    ]),
    Language::new("markdown", "md markdown mdx mkd mdown", "<!--").closed_by("-->").with(&[
        (Aliases, "md"), (Fences, "on"), (Prose, "on"),
    ]),
    Language::new("html", "html htm xhtml shtml", "<!--").closed_by("-->").with(&[
        (Tags, "on"), (IndentUnit, "2"), (Prose, "on"), (Formatter, "prettier"),
    ]),
    Language::new("vue", "vue", "<!--").closed_by("-->").with(&[(Like, "html")]),
    Language::new("svelte", "svelte", "<!--").closed_by("-->").with(&[
        (Like, "html"), (Formatter, ""),
    ]),
    Language::new("astro", "astro", "<!--").closed_by("-->").with(&[
        (Like, "html"), (Formatter, ""),
    ]),
    Language::new("xml", "xml svg xsl xslt xsd plist rss atom xaml csproj fsproj vbproj \
                props targets wsdl", "<!--").closed_by("-->").with(&[
        (Aliases, "svg"), (Tags, "on"), (Prose, "on"),
    ]),
    Language::new("css", "css pcss", "/*").closed_by("*/").with(&[
        (IndentUnit, "2"), (Formatter, "prettier"),
    ]),
    Language::new("scss", "scss", "//").with(&[(Like, "css"), (BlockComment, "/* */")]),
    Language::new("less", "less", "//").with(&[(Like, "scss")]),
    Language::new("sass", "sass", "//").with(&[(IndentUnit, "2")]),
    Language::new("stylus", "styl", "//").with(&[(IndentUnit, "2")]),
    Language::new("make", "mk mak make", "#").with(&[
        (Files, "Makefile makefile GNUmakefile Kbuild Makefile.* makefile.*"),
        (Interpreters, "make"), (Aliases, "makefile"), (NeedsTabs, "on"),
    ]),
    Language::new("cmake", "cmake", "#").with(&[(Files, "CMakeLists.txt")]),
    Language::new("dockerfile", "dockerfile containerfile", "#").with(&[
        (Files, "Dockerfile Containerfile Dockerfile.* Containerfile.*"), (Aliases, "docker"),
    ]),
    Language::new("ruby", "rb rake gemspec ru podspec", "#").with(&[
        (Files, "Gemfile Rakefile Vagrantfile Podfile Brewfile Guardfile Fastfile \
            .irbrc"),
        (Interpreters, "ruby"), (Aliases, "rb"), (RegexLiterals, "on"),
        (OpensWith, "def class module if unless while until for case begin else elsif \
            when rescue ensure"),
        (OpensAfter, "do"), (ClosesWith, "end else elsif when rescue ensure"), (IndentUnit, "2"),
    ]),
    Language::new("php", "php phtml", "//").with(&[
        (Interpreters, "php"), (BlockComment, "/* */"), (LongStrings, "\" '"),
        (Statements, "braces"),
    ]),
    Language::new("lua", "lua rockspec", "--").with(&[
        (Files, ".luacheckrc"), (Interpreters, "lua luajit"), (BlockComment, "--[[ ]]"),
        (RawStrings, "[[ ]]"), (OpensWith, "else"), (OpensAfter, "then do repeat function"),
        (ClosesWith, "end else elseif until"),
    ]),
    Language::new("csharp", "cs csx", "//").with(&[
        (Aliases, "c# cs"), (BlockComment, "/* */"), (RawStrings, "@\" \""),
        (Statements, "braces"),
    ]),
    Language::new("kotlin", "kt kts", "//").with(&[
        (Aliases, "kt"), (BlockComment, "/* */"), (LongStrings, "\"\"\""), (Statements, "braces"),
    ]),
    Language::new("swift", "swift", "//").with(&[
        (BlockComment, "/* */"), (LongStrings, "\"\"\""), (Statements, "braces"),
        (FlushCases, "on"),
    ]),
    Language::new("zig", "zig zon", "//").with(&[(Statements, "braces")]),
    Language::new("sql", "sql ddl psql", "--").with(&[
        (Aliases, "mysql postgresql plsql"), (BlockComment, "/* */"),
    ]),
    Language::new("nix", "nix", "#").with(&[
        (BlockComment, "/* */"), (LongStrings, "\""), (RawStrings, "'' ''"), (CharLiterals, "on"),
        (IndentUnit, "2"),
    ]),
    Language::new("haskell", "hs hsc", "--").with(&[
        (Interpreters, "runghc runhaskell"), (Aliases, "hs"), (BlockComment, "{- -}"),
        (CharLiterals, "on"), (IndentUnit, "2"),
    ]),
    // Other programming languages.
    Language::new("actionscript", "as", "//").with(&[(BlockComment, "/* */")]),
    Language::new("ada", "adb ads gpr", "--").with(&[(CharLiterals, "on")]),
    Language::new("agda", "agda", "--").with(&[(BlockComment, "{- -}")]),
    Language::new("applescript", "applescript", "--").with(&[
        (Interpreters, "osascript"), (BlockComment, "(* *)"),
    ]),
    Language::new("asp", "asp asa", "'"),
    Language::new("assembly", "asm nasm yasm", ";").with(&[(Aliases, "asm nasm")]),
    Language::new("awk", "awk", "#").with(&[(Interpreters, "awk gawk mawk")]),
    Language::new("batch", "bat cmd", "REM").with(&[(Aliases, "bat dosbatch")]),
    Language::new("cfml", "cfm cfml cfc", "<!---").closed_by("--->"),
    Language::new("clojure", "clj cljs cljc edn bb", ";;").with(&[
        (Like, "lisp"), (Interpreters, "bb"), (Aliases, "clj"),
    ]),
    Language::new("cobol", "cbl cob cpy", "*>"),
    Language::new("coffeescript", "coffee cson", "#").with(&[
        (Interpreters, "coffee"), (Aliases, "coffee"), (IndentUnit, "2"),
    ]),
    Language::new("crystal", "cr", "#").with(&[
        (Like, "ruby"), (Interpreters, "crystal"), (IndentUnit, "2"),
    ]),
    Language::new("cython", "pyx pxd pxi", "#").with(&[
        (Like, "python"), (Formatter, ""),
    ]),
    Language::new("d", "d di", "//").with(&[
        (Interpreters, "rdmd"), (BlockComment, "/* */"), (Statements, "braces"),
    ]),
    Language::new("dart", "dart", "//").with(&[
        (BlockComment, "/* */"), (LongStrings, "\"\"\" '''"), (Statements, "braces"),
        (IndentUnit, "2"),
    ]),
    Language::new("elisp", "el", ";;").with(&[
        (Like, "lisp"), (Files, ".emacs .spacemacs"), (Aliases, "emacs-lisp"),
    ]),
    Language::new("elixir", "ex exs", "#").with(&[
        (Files, "mix.lock"), (Interpreters, "elixir"), (LongStrings, "\"\"\""),
        (OpensWith, "else"), (OpensAfter, "do fn ->"), (ClosesWith, "end else"),
        (IndentUnit, "2"),
    ]),
    Language::new("elm", "elm", "--").with(&[(BlockComment, "{- -}"), (CharLiterals, "on")]),
    Language::new("erlang", "erl hrl escript", "%").with(&[
        (Files, "rebar.config"), (Interpreters, "escript"),
    ]),
    Language::new("fennel", "fnl", ";;").with(&[(Like, "lisp"), (Interpreters, "fennel")]),
    Language::new("fish", "fish", "#").with(&[
        (Interpreters, "fish"), (OpensWith, "function if for while switch begin else"),
        (ClosesWith, "end else"),
    ]),
    Language::new("fortran", "f90 f95 f03 f08", "!"),
    Language::new("fortran-fixed", "f for f77 fpp", "!"),
    Language::new("fsharp", "fs fsi fsx", "//").with(&[
        (Aliases, "f#"), (BlockComment, "(* *)"), (CharLiterals, "on"),
    ]),
    Language::new("gas", "s", "/*").closed_by("*/").with(&[(Aliases, "arm")]),
    Language::new("gdscript", "gd", "#").with(&[
        (Statements, "offside"), (OpensAfter, ":"), (IndentUnit, "tabs"),
    ]),
    Language::new("gleam", "gleam", "//").with(&[(IndentUnit, "2")]),
    Language::new("glsl", "glsl vert frag geom tesc tese comp vsh fsh", "//").with(&[
        (BlockComment, "/* */"), (Statements, "braces"), (Directives, "on"),
    ]),
    Language::new("gnuplot", "gp gnuplot gpi", "#").with(&[(Interpreters, "gnuplot")]),
    Language::new("groovy", "groovy gvy gradle", "//").with(&[
        (Files, "Jenkinsfile Jenkinsfile.*"), (Interpreters, "groovy"), (Aliases, "gradle"),
        (BlockComment, "/* */"), (LongStrings, "\"\"\" '''"), (Statements, "braces"),
    ]),
    Language::new("haxe", "hx", "//").with(&[(BlockComment, "/* */")]),
    Language::new("hlsl", "hlsl hlsli", "//").with(&[(Like, "glsl")]),
    Language::new("idris", "idr", "--").with(&[(BlockComment, "{- -}")]),
    Language::new("janet", "janet", "#").with(&[(Interpreters, "janet")]),
    Language::new("jq", "jq", "#").with(&[(Interpreters, "jq")]),
    Language::new("jsp", "jsp", "<%--").closed_by("--%>"),
    Language::new("julia", "jl", "#").with(&[
        (Interpreters, "julia"), (BlockComment, "#= =#"), (LongStrings, "\"\"\""),
        (CharLiterals, "on"),
        (OpensWith, "function if for while struct mutable module macro let try else \
            elseif catch finally"),
        (OpensAfter, "begin do"), (ClosesWith, "end else elseif catch finally"),
    ]),
    Language::new("lean", "lean", "--").with(&[
        (BlockComment, "/- -/"), (CharLiterals, "on"), (IndentUnit, "2"),
    ]),
    Language::new("lisp", "lisp cl lsp asd", ";;").with(&[
        (Interpreters, "sbcl"), (LongStrings, "\""), (CharLiterals, "on"),
        (AutoClose, "( [ { \""), (IndentUnit, "2"),
    ]),
    Language::new("literate-haskell", "lhs", "").with(&[(Prose, "on")]),
    Language::new("livescript", "ls", "#").with(&[(Interpreters, "lsc")]),
    Language::new("llvm", "ll", ";"),
    Language::new("matlab", "matlab", "%").with(&[
        (Interpreters, "octave"), (Aliases, "octave"), (SharedExtensions, "m"),
        (Markers, "function end % classdef"), (CharLiterals, "on"),
    ]),
    Language::new("metal", "metal", "//").with(&[(Like, "cpp"), (Formatter, "")]),
    Language::new("mojo", "mojo", "#").with(&[(Like, "python"), (Formatter, "")]),
    Language::new("nim", "nim nims nimble", "#").with(&[(OpensAfter, ": ="), (IndentUnit, "2")]),
    Language::new("nsis", "nsi nsh", ";"),
    Language::new("nushell", "nu", "#").with(&[(Interpreters, "nu"), (Aliases, "nu")]),
    Language::new("objective-c", "m", "//").with(&[(Like, "c"), (Aliases, "objc")]),
    Language::new("objective-cpp", "mm", "//").with(&[(Like, "cpp"), (Aliases, "objcpp")]),
    Language::new("ocaml", "ml mli", "(*").closed_by("*)").with(&[
        (Interpreters, "ocaml"), (CharLiterals, "on"), (IndentUnit, "2"),
    ]),
    Language::new("ocamllex", "mll", "(*").closed_by("*)"),
    Language::new("ocamlyacc", "mly", "/*").closed_by("*/"),
    Language::new("odin", "odin", "//").with(&[(BlockComment, "/* */"), (IndentUnit, "tabs")]),
    Language::new("opencl", "ocl", "//").with(&[(Like, "c")]),
    Language::new("pascal", "pas dpr lpr", "//").with(&[
        (Aliases, "delphi"), (BlockComment, "{ }"),
    ]),
    Language::new("perl", "pl pm t pod psgi", "#").with(&[
        (Files, "cpanfile Makefile.PL"), (Interpreters, "perl"), (RegexLiterals, "on"),
    ]),
    Language::new("powershell", "ps1 psm1 psd1", "#").with(&[
        (Interpreters, "pwsh"), (Aliases, "ps1 pwsh"), (BlockComment, "<# #>"),
    ]),
    Language::new("prolog", "prolog", "%").with(&[
        (Interpreters, "swipl"), (BlockComment, "/* */"),
    ]),
    Language::new("purescript", "purs", "--").with(&[
        (BlockComment, "{- -}"), (CharLiterals, "on"), (IndentUnit, "2"),
    ]),
    Language::new("qml", "qml", "//").with(&[(BlockComment, "/* */")]),
    Language::new("r", "r", "#").with(&[
        (Files, ".Rprofile"), (Interpreters, "Rscript"), (IndentUnit, "2"),
    ]),
    Language::new("racket", "rkt", ";;").with(&[(Like, "lisp"), (Interpreters, "racket")]),
    Language::new("raku", "raku rakumod p6", "#").with(&[(Interpreters, "raku")]),
    Language::new("rego", "rego", "#").with(&[(IndentUnit, "tabs")]),
    Language::new("rescript", "res resi", "//").with(&[(BlockComment, "/* */"), (IndentUnit, "2")]),
    Language::new("robot", "robot resource", "#"),
    Language::new("scala", "scala sbt sc", "//").with(&[
        (Interpreters, "scala"), (BlockComment, "/* */"), (LongStrings, "\"\"\""),
        (CharLiterals, "on"), (Statements, "braces"), (IndentUnit, "2"),
    ]),
    Language::new("scheme", "scm ss sld", ";;").with(&[(Like, "lisp"), (Interpreters, "guile")]),
    Language::new("sml", "sml sig fun", "(*").closed_by("*)").with(&[(CharLiterals, "on")]),
    Language::new("solidity", "sol", "//").with(&[(BlockComment, "/* */"), (Statements, "braces")]),
    Language::new("starlark", "bzl star bazel", "#").with(&[
        (Like, "python"), (Files, "BUILD WORKSPACE Tiltfile BUCK"), (Aliases, "bazel"),
        (Formatter, ""),
    ]),
    Language::new("systemverilog", "sv svh", "//").with(&[
        (BlockComment, "/* */"), (CharLiterals, "on"),
    ]),
    Language::new("tcl", "tcl tk", "#").with(&[(Interpreters, "tclsh wish expect")]),
    Language::new("vala", "vala vapi", "//").with(&[(Like, "csharp")]),
    Language::new("verilog", "v vh", "//").with(&[(BlockComment, "/* */"), (CharLiterals, "on")]),
    Language::new("vhdl", "vhd vhdl", "--").with(&[(CharLiterals, "on")]),
    Language::new("vim", "vim", "\"").with(&[
        (Files, ".vimrc .gvimrc vimrc .exrc"), (Aliases, "viml"),
    ]),
    Language::new("visual-basic", "vb vbs bas", "'").with(&[(Aliases, "vb vba")]),
    Language::new("vyper", "vy", "#").with(&[(Statements, "offside"), (OpensAfter, ":")]),
    Language::new("wat", "wat wast", ";;").with(&[(Like, "lisp")]),
    Language::new("wgsl", "wgsl", "//").with(&[(BlockComment, "/* */")]),
    // Templates, documents and markup.
    Language::new("asciidoc", "adoc asciidoc", "//").with(&[(Prose, "on")]),
    Language::new("bibtex", "bib", "%"),
    Language::new("erb", "erb rhtml", "<%#").closed_by("%>").with(&[(IndentUnit, "2")]),
    Language::new("graphviz", "dot gv", "//").with(&[(Aliases, "dot"), (BlockComment, "/* */")]),
    Language::new("groff", "roff groff troff man 1 2 3 4 5 6 7 8 9", ".\\\"").with(&[
        (Aliases, "roff nroff troff"), (Prose, "on"),
    ]),
    Language::new("haml", "haml", "-#").with(&[(IndentUnit, "2")]),
    Language::new("handlebars", "hbs handlebars mustache", "{{!--").closed_by("--}}").with(&[
        (Like, "html"), (Formatter, ""),
    ]),
    Language::new("jinja", "j2 jinja jinja2 njk twig", "{#").closed_by("#}").with(&[
        (Aliases, "jinja2 twig"),
    ]),
    Language::new("latex", "tex sty cls ltx dtx", "%").with(&[(Aliases, "tex"), (Prose, "on")]),
    Language::new("mediawiki", "mediawiki wiki", "<!--").closed_by("-->").with(&[(Prose, "on")]),
    Language::new("org", "org", "#").with(&[(Prose, "on")]),
    Language::new("rd", "rd", "%"),
    Language::new("restructuredtext", "rst rest", "..").with(&[(Aliases, "rst"), (Prose, "on")]),
    Language::new("slim", "slim", "/").with(&[(IndentUnit, "2")]),
    Language::new("textile", "textile", "").with(&[(Prose, "on")]),
    Language::new("typst", "typ", "//").with(&[
        (BlockComment, "/* */"), (IndentUnit, "2"), (Prose, "on"),
    ]),
    // Configuration, data and build files.
    Language::new("apache", "htaccess", "#").with(&[
        (Files, "httpd.conf apache2.conf"), (Aliases, "apacheconf"),
    ]),
    Language::new("apt-sources", "", "#").with(&[
        (Files, "sources.list */sources.list.d/*.list"), (Aliases, "debsources"),
    ]),
    Language::new("cabal", "cabal", "--").with(&[(Files, "cabal.project"), (IndentUnit, "2")]),
    Language::new("caddyfile", "caddyfile", "#").with(&[
        (Files, "Caddyfile Caddyfile.*"), (IndentUnit, "tabs"),
    ]),
    Language::new("crontab", "crontab cron", "#").with(&[(Files, "crontab crontab.* */cron.d/*")]),
    Language::new("csv", "csv", ""),
    Language::new("cue", "cue", "//").with(&[(IndentUnit, "tabs")]),
    Language::new("desktop", "desktop", "#").with(&[(Like, "ini")]),
    Language::new("dhall", "dhall", "--").with(&[(BlockComment, "{- -}")]),
    Language::new("diff", "diff patch rej", "").with(&[(Aliases, "patch")]),
    Language::new("dotenv", "env", "#").with(&[(Files, ".env .flaskenv .env.*")]),
    Language::new("email", "eml mbox", "").with(&[(Aliases, "mail"), (Prose, "on")]),
    Language::new("fstab", "", "#").with(&[(Files, "fstab crypttab mtab")]),
    Language::new("git-attributes", "", "#").with(&[
        (Files, ".gitattributes */.git/info/attributes"), (Aliases, "gitattributes"),
    ]),
    Language::new("git-commit", "", "#").with(&[
        (Files, "COMMIT_EDITMSG MERGE_MSG TAG_EDITMSG SQUASH_MSG"), (Aliases, "gitcommit"),
        (Prose, "on"),
    ]),
    Language::new("git-config", "", "#").with(&[
        (Like, "ini"), (Files, ".gitconfig .gitmodules */.git/config */git/config"),
        (Aliases, "gitconfig"), (IndentUnit, "tabs"),
    ]),
    Language::new("git-ignore", "", "#").with(&[
        (Files, ".gitignore .ignore .dockerignore .npmignore .prettierignore \
            .eslintignore .hgignore .rgignore CODEOWNERS */.git/info/exclude \
            */git/ignore"),
        (Aliases, "gitignore ignore"),
    ]),
    Language::new("git-mailmap", "", "#").with(&[(Files, ".mailmap")]),
    Language::new("git-rebase", "", "#").with(&[
        (Files, "git-rebase-todo"), (Aliases, "gitrebase"),
    ]),
    Language::new("graphql", "graphql gql graphqls", "#").with(&[(IndentUnit, "2")]),
    Language::new("hcl", "tf hcl tfvars nomad", "#").with(&[
        (Aliases, "terraform"), (BlockComment, "/* */"), (IndentUnit, "2"),
    ]),
    Language::new("hosts", "", "#").with(&[(Files, "/etc/hosts")]),
    Language::new("http", "http", "#"),
    Language::new("ini", "ini cfg conf inf reg", "#").with(&[
        (Files, ".editorconfig .npmrc .pylintrc .flake8 .coveragerc .hgrc"), (Aliases, "dosini"),
    ]),
    Language::new("jsonnet", "jsonnet libsonnet", "//").with(&[
        (BlockComment, "/* */"), (IndentUnit, "2"),
    ]),
    Language::new("just", "just", "#").with(&[
        (Files, "justfile Justfile .justfile"), (Aliases, "justfile"),
    ]),
    Language::new("kdl", "kdl", "//").with(&[(BlockComment, "/* */")]),
    Language::new("known-hosts", "", "#").with(&[(Files, "known_hosts")]),
    Language::new("log", "log", ""),
    Language::new("meson", "", "#").with(&[
        (Files, "meson.build meson.options meson_options.txt"), (IndentUnit, "2"),
    ]),
    Language::new("nginx", "", "#").with(&[(Files, "nginx.conf */nginx/*.conf */nginx/sites-*/*")]),
    Language::new("ninja", "ninja", "#").with(&[(IndentUnit, "2")]),
    Language::new("passwd", "", "").with(&[(Files, "/etc/passwd")]),
    Language::new("prisma", "prisma", "//").with(&[(IndentUnit, "2")]),
    Language::new("properties", "properties", "#"),
    Language::new("protobuf", "proto", "//").with(&[
        (Aliases, "proto"), (BlockComment, "/* */"), (IndentUnit, "2"),
    ]),
    Language::new("puppet", "pp epp", "#").with(&[(IndentUnit, "2")]),
    Language::new("requirements", "", "#").with(&[
        (Files, "requirements*.txt requirements*.in constraints.txt"),
        (Aliases, "pip-requirements"),
    ]),
    Language::new("resolv", "", "#").with(&[(Files, "resolv.conf")]),
    Language::new("ron", "ron", "//").with(&[(Like, "rust"), (Formatter, "")]),
    Language::new("salt", "sls", "#").with(&[(IndentUnit, "2")]),
    Language::new("ssh-config", "", "#").with(&[
        (Files, "ssh_config */.ssh/config"), (Aliases, "sshconfig"),
    ]),
    Language::new("sshd-config", "", "#").with(&[(Files, "sshd_config"), (Aliases, "sshdconfig")]),
    Language::new("strace", "strace", ""),
    Language::new("systemd", "service socket timer mount target slice", "#").with(&[(Like, "ini")]),
    Language::new("thrift", "thrift", "//").with(&[(BlockComment, "/* */")]),
    Language::new("tmux", "tmux", "#").with(&[(Files, ".tmux.conf tmux.conf")]),
    Language::new("todo-txt", "", "").with(&[(Files, "todo.txt done.txt")]),
    Language::new("tsv", "tsv", "").with(&[(NeedsTabs, "on")]),
    Language::new("varlink", "varlink", "#"),
    Language::new("wit", "wit", "//").with(&[(BlockComment, "/* */"), (IndentUnit, "2")]),
];
