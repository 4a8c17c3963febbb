//! The built-in languages. Where two match a file equally well, the earlier one wins.

use super::builtin::Language;
use super::property::Property::{
    Aliases, AlignsArguments, AutoClose, BlockComment, CharLiterals, ClosesWith, ContinuationWidth,
    Directives, Fences, Files, FlushCases, FormatOnSave, Formatter, Heredocs, IndentUnit,
    Interpreters, Jsx, Keywords, Like, LongStrings, Markers, NeedsTabs, OpensAfter, OpensWith,
    Prose, RawStrings, ReflowWidth, RegexLiterals, Servers, SharedExtensions, Statements,
    StringPrefixes, Tags,
};

/// Each row starts with a name, the file extensions and the mark that starts a comment.
#[rustfmt::skip]
pub(super) const LANGUAGES: &[Language] = &[
    // Languages with bundled grammars or common servers.
    Language::new("rust", "rs", "//").with(&[
        (Aliases, "rs"), (BlockComment, "/* */"), (LongStrings, "\""),
        (RawStrings, "r\" \" r#\" \"# r##\" \"##"), (StringPrefixes, "bcr"), (CharLiterals, "on"),
        (Statements, "braces"), (Formatter, "rustfmt"), (Servers, "rust-analyzer"),
    ]),
    Language::new("c", "c h", "//").with(&[
        (ContinuationWidth, "4"),
        (BlockComment, "/* */"), (StringPrefixes, "LuU"), (Statements, "braces"),
        (AlignsArguments, "on"), (FlushCases, "on"), (Directives, "on"),
        (Formatter, "clang-format"), (Servers, "clangd"),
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
        (FlushCases, "on"), (IndentUnit, "tabs"), (Formatter, "gofmt"), (Servers, "gopls"),
    ]),
    Language::new("gomod", "", "//").with(&[
        (Files, "go.mod go.work"), (IndentUnit, "tabs"), (Servers, "gopls"),
    ]),
    Language::new("python", "py pyi pyw", "#").with(&[
        (Files, "SConstruct SConscript"), (Interpreters, "python pypy uv"),
        (Aliases, "py python3"), (LongStrings, "\"\"\" '''"), (StringPrefixes, "bfrtuBFRTU"),
        (Statements, "offside"), (OpensAfter, ":"), (AlignsArguments, "on"), (Formatter, "black"),
        (Servers, "pyright|basedpyright|ty|pylsp|jedi-language-server ruff"),
    ]),
    Language::new("javascript", "js mjs cjs jsx", "//").with(&[
        (Interpreters, "node nodejs bun"), (Aliases, "js jsx javascriptreact"),
        (BlockComment, "/* */"), (LongStrings, "`"), (RegexLiterals, "on"),
        (Statements, "braces"), (Jsx, "on"), (IndentUnit, "2"), (Formatter, "prettier"),
        (Servers, "typescript-language-server|vtsls|tsc vscode-eslint-language-server \
            tailwindcss-language-server"),
    ]),
    Language::new("typescript", "ts mts cts", "//").with(&[
        (Like, "javascript"), (Interpreters, "deno ts-node tsx"), (Aliases, "ts"), (Jsx, "off"),
    ]),
    Language::new("tsx", "tsx", "//").with(&[
        (Like, "typescript"), (Aliases, "typescriptreact"), (Jsx, "on"),
    ]),
    Language::new("java", "java", "//").with(&[
        (BlockComment, "/* */"), (LongStrings, "\"\"\""), (Statements, "braces"),
        (Formatter, "google-java-format"), (FormatOnSave, "off"), (Servers, "jdtls"),
    ]),
    Language::new("bash", "sh bash zsh ksh bats ebuild zsh-theme", "#").with(&[
        (Files, ".bashrc .bash_profile .bash_aliases .bash_logout .profile .zshrc \
            .zshenv .zprofile .zlogin .zlogout .kshrc .xinitrc .xprofile \
            .envrc PKGBUILD APKBUILD .bashrc.* .zshrc.*"),
        (Interpreters, "sh bash dash ash ksh zsh"), (Aliases, "sh shell zsh shellscript"),
        (LongStrings, "\""), (RawStrings, "' '"), (OpensWith, "case else"),
        (OpensAfter, "then do"), (ClosesWith, "fi done esac else elif"), (Formatter, "shfmt"),
        (FormatOnSave, "off"), (Servers, "bash-language-server"), (Heredocs, "on"),
        (FlushCases, "on"),
    ]),
    Language::new("json", "json jsonc json5 jsonl ndjson geojson webmanifest ipynb \
                code-workspace code-snippets", "//").with(&[
        (Files, "flake.lock composer.lock Pipfile.lock deno.lock bun.lock .babelrc \
            .eslintrc .prettierrc .swcrc"),
        (Aliases, "jsonc json5"), (BlockComment, "/* */"), (IndentUnit, "2"),
        (Formatter, "prettier"), (Servers, "vscode-json-language-server"),
    ]),
    Language::new("toml", "toml", "#").with(&[
        (Files, "Cargo.lock Pipfile poetry.lock uv.lock"), (LongStrings, "\"\"\""),
        (RawStrings, "''' '''"), (Formatter, "taplo"), (FormatOnSave, "off"),
        (Servers, "taplo|tombi"),
    ]),
    Language::new("yaml", "yaml yml cff", "#").with(&[
        (Files, ".clang-format .clang-tidy .clangd"), (Aliases, "yml"),
        (Statements, "entries"), (OpensAfter, ":"), (IndentUnit, "2"),
        (Formatter, "prettier"), (Servers, "yaml-language-server"),
    ]),
    Language::new("markdown", "md markdown mdx mkd mdown", "<!--").closed_by("-->").with(&[
        (Aliases, "md"), (Fences, "on"), (Prose, "on"), (Formatter, "prettier"),
        (FormatOnSave, "off"), (Servers, "marksman"),
    ]),
    Language::new("html", "html htm xhtml shtml", "<!--").closed_by("-->").with(&[
        (Tags, "on"), (IndentUnit, "2"), (Prose, "on"), (Formatter, "prettier"),
        (Servers, "vscode-html-language-server tailwindcss-language-server"),
    ]),
    Language::new("vue", "vue", "<!--").closed_by("-->").with(&[
        (Like, "html"),
        (Servers, "typescript-language-server vue-language-server vscode-eslint-language-server \
            tailwindcss-language-server"),
    ]),
    Language::new("svelte", "svelte", "<!--").closed_by("-->").with(&[
        (Like, "html"), (Formatter, ""), (Servers, "svelteserver tailwindcss-language-server"),
    ]),
    Language::new("astro", "astro", "<!--").closed_by("-->").with(&[
        (Like, "html"), (Formatter, ""), (Servers, ""),
    ]),
    Language::new("xml", "xml svg xsl xslt xsd plist rss atom xaml csproj fsproj vbproj \
                props targets wsdl", "<!--").closed_by("-->").with(&[
        (Aliases, "svg"), (Tags, "on"), (Prose, "on"), (Servers, "lemminx"),
    ]),
    Language::new("css", "css pcss", "/*").closed_by("*/").with(&[
        (Aliases, "postcss"), (IndentUnit, "2"),
        (Formatter, "prettier"),
        (Servers, "vscode-css-language-server tailwindcss-language-server"),
    ]),
    Language::new("scss", "scss", "//").with(&[(Like, "css"), (BlockComment, "/* */")]),
    Language::new("less", "less", "//").with(&[(Like, "scss")]),
    Language::new("sass", "sass", "//").with(&[(IndentUnit, "2")]),
    Language::new("stylus", "styl", "//").with(&[(IndentUnit, "2")]),
    Language::new("make", "mk mak make", "#").with(&[
        (Files, "Makefile makefile GNUmakefile Kbuild Makefile.* makefile.*"),
        (Interpreters, "make"), (Aliases, "makefile"), (NeedsTabs, "on"),
    ]),
    Language::new("cmake", "cmake", "#").with(&[
        (Files, "CMakeLists.txt"), (Servers, "neocmakelsp"), (LongStrings, "\""),
        (RawStrings, "[[ ]] [=[ ]=] [==[ ]==]"), (BlockComment, "#[[ ]]"),
        (OpensWith, "if elseif else foreach while function macro block"),
        (ClosesWith, "elseif else endif endforeach endwhile endfunction endmacro endblock"),
    ]),
    Language::new("dockerfile", "dockerfile containerfile", "#").with(&[
        (Heredocs, "on"),
        (Files, "Dockerfile Containerfile Dockerfile.* Containerfile.*"), (Aliases, "docker"),
        (Servers, "docker-langserver"),
    ]),
    Language::new("ruby", "rb rake gemspec ru podspec", "#").with(&[
        (RawStrings, "%q( ) %Q( ) %q{ } %Q{ } %q[ ] %Q[ ]"),
        (Files, "Gemfile Rakefile Vagrantfile Podfile Brewfile Guardfile Fastfile \
            .irbrc"),
        (Interpreters, "ruby"), (Aliases, "rb"), (RegexLiterals, "on"), (Heredocs, "on"),
        (OpensWith, "def class module if unless while until for case begin else elsif \
            when in rescue ensure"),
        (OpensAfter, "do"), (ClosesWith, "end else elsif when in rescue ensure"),
        (IndentUnit, "2"), (Servers, "ruby-lsp|solargraph"),
    ]),
    Language::new("php", "php phtml", "//").with(&[
        (Interpreters, "php"), (BlockComment, "/* */"), (LongStrings, "\" '"),
        (Statements, "braces"), (Servers, "intelephense"), (Heredocs, "on"),
    ]),
    Language::new("lua", "lua rockspec", "--").with(&[
        (RawStrings, "[[ ]] [=[ ]=] [==[ ]==]"),
        (Files, ".luacheckrc"), (Interpreters, "lua luajit"), (BlockComment, "--[[ ]]"),
        (OpensWith, "else"), (OpensAfter, "then do repeat function"),
        (ClosesWith, "end else elseif until"), (Formatter, "stylua"), (FormatOnSave, "off"),
        (Servers, "lua-language-server"),
    ]),
    Language::new("csharp", "cs csx", "//").with(&[
        (LongStrings, "\"\"\""),
        (Aliases, "c# cs"), (BlockComment, "/* */"), (RawStrings, "@\" \""),
        (Statements, "braces"), (Servers, "csharp-ls"),
    ]),
    Language::new("kotlin", "kt kts", "//").with(&[
        (Aliases, "kt"), (BlockComment, "/* */"), (LongStrings, "\"\"\""), (Statements, "braces"),
        (Formatter, "ktfmt"), (FormatOnSave, "off"), (Servers, "kotlin-language-server"),
    ]),
    Language::new("swift", "swift", "//").with(&[
        (BlockComment, "/* */"), (LongStrings, "\"\"\""), (Statements, "braces"),
        (FlushCases, "on"), (Formatter, "swift-format"), (FormatOnSave, "off"),
        (Servers, "sourcekit-lsp"),
    ]),
    Language::new("zig", "zig zon", "//").with(&[
        (Statements, "braces"), (Formatter, "zig"), (FormatOnSave, "off"), (Servers, "zls"),
    ]),
    Language::new("sql", "sql ddl psql", "--").with(&[
        (Aliases, "mysql postgresql plsql"), (BlockComment, "/* */"), (LongStrings, "'"),
    ]),
    Language::new("nix", "nix", "#").with(&[
        (BlockComment, "/* */"), (LongStrings, "\""), (RawStrings, "'' ''"), (CharLiterals, "on"),
        (IndentUnit, "2"), (Formatter, "nixfmt"), (FormatOnSave, "off"), (Servers, "nil"),
    ]),
    Language::new("haskell", "hs hsc", "--").with(&[
        (Interpreters, "runghc runhaskell"), (Aliases, "hs"), (BlockComment, "{- -}"),
        (CharLiterals, "on"), (IndentUnit, "2"), (Formatter, "ormolu"), (FormatOnSave, "off"),
        (Servers, "haskell-language-server"),
    ]),
    // Other programming languages.
    Language::new("actionscript", "as", "//").with(&[(BlockComment, "/* */")]),
    Language::new("ada", "adb ads gpr", "--").with(&[(CharLiterals, "on")]),
    Language::new("agda", "agda", "--").with(&[
        (BlockComment, "{- -}"),
        (Keywords, "abstract constructor data field forall hiding import in infix infixl \
            infixr instance let module mutual open postulate private public record renaming \
            rewrite using variable where with"),
        (CharLiterals, "on"),
    ]),
    Language::new("applescript", "applescript", "--").with(&[
        (Interpreters, "osascript"), (BlockComment, "(* *)"),
    ]),
    Language::new("asp", "asp asa", "'"),
    Language::new("assembly", "asm nasm yasm", ";").with(&[(Aliases, "asm nasm")]),
    Language::new("autohotkey", "ahk", ";").with(&[
        (BlockComment, "/* */"),
        (Keywords, "break case catch class continue else extends finally for global goto if in \
            local loop return static switch throw try until while"),
    ]),
    Language::new("awk", "awk", "#").with(&[(Interpreters, "awk gawk mawk")]),
    Language::new("batch", "bat cmd", "REM").with(&[(Aliases, "bat dosbatch")]),
    Language::new("c3", "c3 c3i", "//").with(&[
        (BlockComment, "/* */"), (Statements, "braces"),
        (Keywords, "alias bitstruct break case catch const continue default defer do else enum \
            extern faultdef fn for foreach if import interface macro module return struct switch \
            try typedef union while"),
    ]),
    Language::new("cairo", "cairo", "//").with(&[
        (Statements, "braces"),
        (Keywords, "as break const continue else enum extern fn for if impl let loop match mod \
            mut of pub ref return struct trait type use while"),
    ]),
    Language::new("camlp4", "ml4", "(*").closed_by("*)").with(&[
        (Like, "ocaml"), (Formatter, ""), (Servers, ""),
    ]),
    Language::new("cfml", "cfm cfml cfc", "<!---").closed_by("--->"),
    Language::new("chapel", "chpl", "//").with(&[
        (BlockComment, "/* */"), (Statements, "braces"),
        (Keywords, "begin by class cobegin coforall config const do else for forall if in iter \
            module on param proc record reduce ref return select then use var when while yield"),
    ]),
    Language::new("clojure", "clj cljs cljc edn bb", ";;").with(&[
        (Like, "lisp"), (Interpreters, "bb"), (Aliases, "clj"), (Servers, "clojure-lsp"),
    ]),
    Language::new("cobol", "cbl cob cpy", "*>"),
    Language::new("coffeescript", "coffee cson", "#").with(&[
        (Interpreters, "coffee"), (Aliases, "coffee"), (IndentUnit, "2"),
    ]),
    Language::new("crystal", "cr", "#").with(&[
        (Like, "ruby"), (Interpreters, "crystal"), (IndentUnit, "2"), (Servers, ""),
    ]),
    Language::new("cython", "pyx pxd pxi", "#").with(&[
        (Like, "python"), (Formatter, ""), (Servers, ""),
    ]),
    Language::new("d", "d di", "//").with(&[
        (Interpreters, "rdmd"), (BlockComment, "/* */"), (Statements, "braces"),
    ]),
    Language::new("dart", "dart", "//").with(&[
        (BlockComment, "/* */"), (LongStrings, "\"\"\" '''"), (Statements, "braces"),
        (IndentUnit, "2"), (Formatter, "dart"), (FormatOnSave, "off"), (Servers, "dart"),
    ]),
    Language::new("eiffel", "e", "--").with(&[
        (CharLiterals, "on"),
        (Keywords, "across and class create deferred do else elseif end ensure feature from if \
            inherit inspect invariant local loop not note once or redefine require then until \
            when"),
    ]),
    Language::new("elisp", "el", ";;").with(&[
        (Like, "lisp"), (Files, ".emacs .spacemacs"), (Aliases, "emacs-lisp"),
    ]),
    Language::new("elixir", "ex exs", "#").with(&[
        (LongStrings, "\"\"\" ''' \""),
        (Files, "mix.lock"), (Interpreters, "elixir"),
        (OpensWith, "else rescue catch after"), (OpensAfter, "do fn ->"),
        (ClosesWith, "end else rescue catch after"),
        (IndentUnit, "2"), (Formatter, "mix"), (FormatOnSave, "off"), (Servers, "elixir-ls"),
    ]),
    Language::new("elm", "elm", "--").with(&[(BlockComment, "{- -}"), (CharLiterals, "on")]),
    Language::new("elvish", "elv", "#").with(&[
        (Interpreters, "elvish"),
        (Keywords, "and catch del elif else finally fn for if or pragma set tmp try use var \
            while with"),
    ]),
    Language::new("erlang", "erl hrl escript", "%").with(&[
        (Files, "rebar.config"), (Interpreters, "escript"), (Servers, "elp"),
    ]),
    Language::new("fennel", "fnl", ";;").with(&[(Like, "lisp"), (Interpreters, "fennel")]),
    Language::new("fish", "fish", "#").with(&[
        (Interpreters, "fish"), (OpensWith, "function if for while switch begin else"),
        (ClosesWith, "end else"), (Formatter, "fish_indent"), (FormatOnSave, "off"),
    ]),
    Language::new("forth", "4th fth forth", "\\").with(&[
        (Interpreters, "gforth"), (CharLiterals, "on"),
        (Keywords, "again begin case constant create do else endcase endof exit if loop of \
            repeat then until value variable while"),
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
    Language::new("gleam", "gleam", "//").with(&[
        (IndentUnit, "2"),
        (Keywords, "as assert case const echo fn if import let opaque panic pub todo type use"),
        (LongStrings, "\""), (Formatter, "gleam"), (FormatOnSave, "off"), (Servers, "gleam"),
    ]),
    Language::new("glsl", "glsl vert frag geom tesc tese comp vsh fsh", "//").with(&[
        (BlockComment, "/* */"), (Statements, "braces"), (Directives, "on"),
    ]),
    Language::new("gnuplot", "gp gnuplot gpi", "#").with(&[(Interpreters, "gnuplot")]),
    Language::new("groovy", "groovy gvy gradle", "//").with(&[
        (Files, "Jenkinsfile Jenkinsfile.*"), (Interpreters, "groovy"), (Aliases, "gradle"),
        (BlockComment, "/* */"), (LongStrings, "\"\"\" '''"), (Statements, "braces"),
    ]),
    Language::new("hare", "ha", "//").with(&[
        (IndentUnit, "tabs"),
        (Keywords, "abort alloc as assert break case const continue def defer else enum \
            export fn for free if is let match return static struct switch type union use yield"),
    ]),
    Language::new("haxe", "hx", "//").with(&[
        (BlockComment, "/* */"),
        (Keywords, "abstract break case cast catch class continue default do else enum extends \
            extern final for function if implements import in inline interface macro new override \
            package private public return static switch throw try typedef using var while"),
    ]),
    Language::new("hlsl", "hlsl hlsli", "//").with(&[(Like, "glsl")]),
    Language::new("idris", "idr", "--").with(&[(BlockComment, "{- -}")]),
    Language::new("janet", "janet", "#").with(&[
        (Interpreters, "janet"),
        (Keywords, "break case cond def defmacro defn do each fn for if import let loop match \
            quote set unless use var when while"),
        (CharLiterals, "on"),
    ]),
    Language::new("jcl", "jcl", "//*"),
    Language::new("jq", "jq", "#").with(&[(Interpreters, "jq")]),
    Language::new("jsp", "jsp", "<%--").closed_by("--%>"),
    Language::new("julia", "jl", "#").with(&[
        (LongStrings, "\"\"\" \""),
        (Interpreters, "julia"), (BlockComment, "#= =#"),
        (CharLiterals, "on"),
        (OpensWith, "function if for while struct mutable module macro let try else \
            elseif catch finally"),
        (OpensAfter, "begin do"), (ClosesWith, "end else elseif catch finally"),
    ]),
    Language::new("koka", "kk", "//").with(&[
        (BlockComment, "/* */"), (CharLiterals, "on"),
        (Keywords, "alias ctl effect elif else extern fn fun handle handler if import match \
            module pub return struct then type val var with"),
    ]),
    Language::new("lean", "lean", "--").with(&[
        (BlockComment, "/- -/"), (CharLiterals, "on"), (IndentUnit, "2"),
    ]),
    Language::new("lisp", "lisp cl lsp asd", ";;").with(&[
        (Interpreters, "sbcl"), (LongStrings, "\""), (CharLiterals, "on"), (AutoClose, "( [ { \""),
        (IndentUnit, "2"), (Aliases, "common-lisp"),
    ]),
    Language::new("literate-haskell", "lhs", "").with(&[(Prose, "on")]),
    Language::new("livescript", "ls", "#").with(&[(Interpreters, "lsc")]),
    Language::new("llvm", "ll", ";"),
    Language::new("luau", "luau", "--").with(&[(Like, "lua"), (Formatter, ""), (Servers, "")]),
    Language::new("m4", "m4", "dnl").with(&[
        (Files, "configure.ac"), (CharLiterals, "on"),
        (Keywords, "changequote define divert dumpdef eval ifdef ifelse include popdef pushdef \
            undefine undivert"),
    ]),
    Language::new("matlab", "matlab", "%").with(&[
        (Interpreters, "octave"), (Aliases, "octave"), (SharedExtensions, "m"),
        (Markers, "function end % classdef"), (CharLiterals, "on"),
    ]),
    Language::new("metal", "metal", "//").with(&[(Like, "cpp"), (Formatter, ""), (Servers, "")]),
    Language::new("mojo", "mojo", "#").with(&[(Like, "python"), (Formatter, ""), (Servers, "")]),
    Language::new("moonscript", "moon", "--").with(&[
        (Interpreters, "moon"), (IndentUnit, "2"),
        (Keywords, "and break class continue do else elseif export extends for from if import \
            in local not or return super switch then unless using when while with"),
    ]),
    Language::new("move", "move", "//").with(&[
        (BlockComment, "/* */"), (Statements, "braces"),
        (Keywords, "abort acquires as break const continue else entry enum friend fun has if \
            let loop module move mut native public return struct use while"),
    ]),
    Language::new("nim", "nim nims nimble", "#").with(&[(OpensAfter, ": ="), (IndentUnit, "2")]),
    Language::new("nsis", "nsi nsh", ";"),
    Language::new("nushell", "nu", "#").with(&[
        (Interpreters, "nu"), (Aliases, "nu"),
        (Keywords, "alias break catch const continue def do else export extern for if in let \
            loop match module mut return source try use where while"),
    ]),
    Language::new("objective-c", "m", "//").with(&[(Like, "c"), (Aliases, "objc")]),
    Language::new("objective-cpp", "mm", "//").with(&[(Like, "cpp"), (Aliases, "objcpp")]),
    Language::new("ocaml", "ml mli", "(*").closed_by("*)").with(&[
        (RawStrings, "{| |}"),
        (Interpreters, "ocaml"), (CharLiterals, "on"), (IndentUnit, "2"),
        (Formatter, "ocamlformat"), (FormatOnSave, "off"), (Servers, "ocamllsp"),
    ]),
    Language::new("ocamllex", "mll", "(*").closed_by("*)"),
    Language::new("ocamlyacc", "mly", "/*").closed_by("*/"),
    Language::new("odin", "odin", "//").with(&[(BlockComment, "/* */"), (IndentUnit, "tabs")]),
    Language::new("opencl", "ocl", "//").with(&[(Like, "c"), (Servers, "")]),
    Language::new("openscad", "scad", "//").with(&[
        (BlockComment, "/* */"), (Statements, "braces"),
        (Keywords, "assert each echo else for function if include let module use"),
    ]),
    Language::new("pascal", "pas dpr lpr", "//").with(&[
        (Aliases, "delphi"), (BlockComment, "{ }"),
    ]),
    Language::new("perl", "pl pm t pod psgi", "#").with(&[
        (Files, "cpanfile Makefile.PL"), (Interpreters, "perl"), (RegexLiterals, "on"),
        (Heredocs, "on"),
    ]),
    Language::new("pony", "pony", "//").with(&[
        (BlockComment, "/* */"), (LongStrings, "\"\"\""), (CharLiterals, "on"), (IndentUnit, "2"),
        (Keywords, "actor be class consume do else elseif end error for fun if in interface is \
            let match new primitive recover return then trait try type use var while"),
    ]),
    Language::new("powershell", "ps1 psm1 psd1", "#").with(&[
        (RawStrings, "@\" \"@ @' '@"),
        (Interpreters, "pwsh"), (Aliases, "ps1 pwsh"), (BlockComment, "<# #>"),
    ]),
    Language::new("prolog", "prolog", "%").with(&[
        (Interpreters, "swipl"), (BlockComment, "/* */"),
        (Keywords, "discontiguous dynamic initialization is mod module multifile rem table \
            use_module"),
    ]),
    Language::new("purescript", "purs", "--").with(&[
        (BlockComment, "{- -}"), (CharLiterals, "on"), (IndentUnit, "2"),
    ]),
    Language::new("qml", "qml", "//").with(&[(BlockComment, "/* */")]),
    Language::new("r", "r", "#").with(&[
        (Files, ".Rprofile"), (Interpreters, "Rscript"), (IndentUnit, "2"),
    ]),
    Language::new("racket", "rkt", ";;").with(&[(Like, "lisp"), (Interpreters, "racket")]),
    Language::new("raku", "raku rakumod p6", "#").with(&[
        (Interpreters, "raku"),
        (Keywords, "class constant default do else elsif enum for given grammar has if is last \
            loop method module multi my next our return role rule sub token unit unless use when \
            while"),
    ]),
    Language::new("reason", "re rei", "//").with(&[
        (BlockComment, "/* */"), (CharLiterals, "on"), (IndentUnit, "2"),
        (Keywords, "and as else exception external for fun if in include let module mutable of \
            open rec switch try type when while"),
    ]),
    Language::new("rego", "rego", "#").with(&[(IndentUnit, "tabs")]),
    Language::new("rescript", "res resi", "//").with(&[
        (BlockComment, "/* */"), (IndentUnit, "2"),
        (Keywords, "and as assert async await else exception external for if in include let \
            module mutable of open rec switch try type when while"),
        (CharLiterals, "on"),
    ]),
    Language::new("robot", "robot resource", "#"),
    Language::new("roc", "roc", "#").with(&[
        (LongStrings, "\"\"\""),
        (Keywords, "app as crash dbg else expect exposes exposing if implements import is \
            match module package platform return then when where"),
    ]),
    Language::new("scala", "scala sbt sc", "//").with(&[
        (Interpreters, "scala"), (BlockComment, "/* */"), (LongStrings, "\"\"\""),
        (CharLiterals, "on"), (Statements, "braces"), (IndentUnit, "2"), (Servers, "metals"),
    ]),
    Language::new("scheme", "scm ss sld", ";;").with(&[(Like, "lisp"), (Interpreters, "guile")]),
    Language::new("smalltalk", "st", "\"").closed_by("\"").with(&[
        (Keywords, "self super thisContext"),
    ]),
    Language::new("sml", "sml sig fun", "(*").closed_by("*)").with(&[(CharLiterals, "on")]),
    Language::new("solidity", "sol", "//").with(&[(BlockComment, "/* */"), (Statements, "braces")]),
    Language::new("starlark", "bzl star bazel", "#").with(&[
        (Like, "python"), (Files, "BUILD WORKSPACE Tiltfile BUCK"), (Aliases, "bazel"),
        (Formatter, "buildifier"), (FormatOnSave, "off"), (Servers, ""),
    ]),
    Language::new("systemverilog", "sv svh", "//").with(&[
        (BlockComment, "/* */"), (CharLiterals, "on"),
    ]),
    Language::new("tcl", "tcl tk", "#").with(&[(Interpreters, "tclsh wish expect")]),
    Language::new("tcsh", "csh tcsh", "#").with(&[
        (Files, ".cshrc .tcshrc"), (Interpreters, "csh tcsh"), (Aliases, "csh"),
        (Keywords, "alias breaksw case default else end endif endsw foreach goto if set setenv \
            source switch then unset unsetenv while"),
    ]),
    Language::new("tla", "tla", "\\*").with(&[
        (BlockComment, "(* *)"), (CharLiterals, "on"), (Aliases, "tla+ tlaplus"),
        (Keywords, "ASSUME CASE CHOOSE CONSTANT CONSTANTS DOMAIN ELSE ENABLED EXCEPT EXTENDS \
            IF IN INSTANCE LET MODULE SUBSET THEN THEOREM UNCHANGED UNION VARIABLE VARIABLES"),
    ]),
    Language::new("vala", "vala vapi", "//").with(&[(Like, "csharp"), (Servers, "")]),
    Language::new("verilog", "v vh", "//").with(&[(BlockComment, "/* */"), (CharLiterals, "on")]),
    Language::new("vhdl", "vhd vhdl", "--").with(&[(CharLiterals, "on")]),
    Language::new("vim", "vim", "\"").with(&[
        (Files, ".vimrc .gvimrc vimrc .exrc"), (Aliases, "viml"),
    ]),
    Language::new("visual-basic", "vb vbs bas", "'").with(&[(Aliases, "vb vba")]),
    Language::new("vyper", "vy", "#").with(&[(Statements, "offside"), (OpensAfter, ":")]),
    Language::new("wat", "wat wast", ";;").with(&[(Like, "lisp")]),
    Language::new("wgsl", "wgsl", "//").with(&[(BlockComment, "/* */")]),
    Language::new("wren", "wren", "//").with(&[
        (BlockComment, "/* */"),
        (Keywords, "as break class construct continue else for foreign if import in is return \
            static super this var while"),
    ]),
    // Templates, documents and markup.
    Language::new("adp", "adp", "<!--").closed_by("-->").with(&[
        (Like, "html"), (Formatter, ""), (Servers, ""),
    ]),
    Language::new("asciidoc", "adoc asciidoc", "//").with(&[(Prose, "on")]),
    Language::new("bibtex", "bib", "%").with(&[(Servers, "texlab")]),
    Language::new("eex", "eex heex leex", "<%#").closed_by("%>").with(&[
        (Aliases, "heex"), (IndentUnit, "2"),
    ]),
    Language::new("erb", "erb rhtml", "<%#").closed_by("%>").with(&[(IndentUnit, "2")]),
    Language::new("graphviz", "dot gv", "//").with(&[(Aliases, "dot"), (BlockComment, "/* */")]),
    Language::new("groff", "roff groff troff man 1 2 3 4 5 6 7 8 9", ".\\\"").with(&[
        (Aliases, "roff nroff troff"), (Prose, "on"),
    ]),
    Language::new("haml", "haml", "-#").with(&[(IndentUnit, "2")]),
    Language::new("handlebars", "hbs handlebars mustache", "{{!--").closed_by("--}}").with(&[
        (Like, "html"), (Formatter, ""), (Servers, ""),
    ]),
    Language::new("jinja", "j2 jinja jinja2 njk", "{#").closed_by("#}").with(&[
        (Aliases, "jinja2"),
    ]),
    Language::new("latex", "tex sty cls ltx dtx", "%").with(&[
        (Aliases, "tex"), (Prose, "on"), (Servers, "texlab"),
    ]),
    Language::new("mediawiki", "mediawiki wiki", "<!--").closed_by("-->").with(&[(Prose, "on")]),
    Language::new("mermaid", "mmd mermaid", "%%").with(&[
        (Prose, "on"),
        (Keywords, "alt class classDef classDiagram else end erDiagram flowchart gantt graph \
            loop note opt participant pie section sequenceDiagram state stateDiagram style \
            subgraph title"),
    ]),
    Language::new("org", "org", "#").with(&[(Prose, "on")]),
    Language::new("plantuml", "puml plantuml iuml", "'").with(&[
        (BlockComment, "/' '/"),
        (Keywords, "@enduml @startuml actor alt as class component database else end endif \
            enum if interface loop note package participant skinparam start state stop then \
            title"),
    ]),
    Language::new("pug", "pug jade", "//-").with(&[
        (IndentUnit, "2"), (Prose, "on"),
        (Keywords, "append block case default doctype each else extends if include mixin \
            prepend unless when while"),
    ]),
    Language::new("rd", "rd", "%"),
    Language::new("restructuredtext", "rst rest", "..").with(&[(Aliases, "rst"), (Prose, "on")]),
    Language::new("slim", "slim", "/").with(&[(IndentUnit, "2")]),
    Language::new("textile", "textile", "").with(&[(Prose, "on")]),
    Language::new("twig", "twig", "{#").closed_by("#}"),
    Language::new("typst", "typ", "//").with(&[
        (BlockComment, "/* */"), (IndentUnit, "2"), (Prose, "on"), (Formatter, "typstyle"),
        (FormatOnSave, "off"), (Servers, "tinymist"),
    ]),
    Language::new("vim-help", "vimhelp", "").with(&[(Aliases, "help"), (Prose, "on")]),
    Language::new("yaws", "yaws", "<!--").closed_by("-->").with(&[
        (Like, "html"), (Formatter, ""), (Servers, ""),
    ]),
    // Configuration, data and build files.
    Language::new("apache", "htaccess", "#").with(&[
        (Files, "httpd.conf apache2.conf"), (Aliases, "apacheconf"),
    ]),
    Language::new("apt-sources", "", "#").with(&[
        (Files, "sources.list */sources.list.d/*.list"), (Aliases, "debsources"),
    ]),
    Language::new("authorized-keys", "", "#").with(&[(Files, "authorized_keys authorized_keys2")]),
    Language::new("bicep", "bicep bicepparam", "//").with(&[
        (BlockComment, "/* */"), (RawStrings, "''' '''"), (IndentUnit, "2"),
        (Keywords, "existing for func if import in metadata module output param resource \
            targetScope type using var"),
    ]),
    Language::new("cabal", "cabal", "--").with(&[(Files, "cabal.project"), (IndentUnit, "2")]),
    Language::new("caddyfile", "caddyfile", "#").with(&[
        (Files, "Caddyfile Caddyfile.*"), (IndentUnit, "tabs"),
    ]),
    Language::new("capnp", "capnp", "#").with(&[
        (IndentUnit, "2"),
        (Keywords, "annotation const enum extends group import interface struct union using"),
    ]),
    Language::new("cmake-cache", "", "#").with(&[(Files, "CMakeCache.txt")]),
    Language::new("crontab", "crontab cron", "#").with(&[(Files, "crontab crontab.* */cron.d/*")]),
    Language::new("csv", "csv", ""),
    Language::new("cue", "cue", "//").with(&[(IndentUnit, "tabs")]),
    Language::new("cypher", "cypher cyp", "//").with(&[
        (BlockComment, "/* */"),
        (Keywords, "AND AS BY CALL CREATE DELETE DETACH LIMIT MATCH MERGE NOT OPTIONAL OR \
            ORDER REMOVE RETURN SET UNION UNWIND WHERE WITH YIELD"),
    ]),
    Language::new("desktop", "desktop", "#").with(&[(Like, "ini")]),
    Language::new("devicetree", "dts dtsi dtso", "//").with(&[
        (BlockComment, "/* */"), (Aliases, "dts"), (IndentUnit, "tabs"),
        (Keywords, "#define #include compatible interrupts model phandle ranges reg status"),
    ]),
    Language::new("dhall", "dhall", "--").with(&[
        (BlockComment, "{- -}"),
        (Keywords, "as assert else forall if in let merge missing then toMap using with"),
        (CharLiterals, "on"),
    ]),
    Language::new("diff", "diff patch rej", "").with(&[(Aliases, "patch")]),
    Language::new("dotenv", "env", "#").with(&[(Files, ".env .flaskenv .env.*")]),
    Language::new("email", "eml mbox", "").with(&[(Aliases, "mail"), (Prose, "on")]),
    Language::new("flatbuffers", "fbs", "//").with(&[
        (BlockComment, "/* */"), (IndentUnit, "2"),
        (Keywords, "attribute enum file_extension file_identifier include namespace root_type \
            rpc_service struct table union"),
    ]),
    Language::new("fortran-namelist", "nml namelist", "!"),
    Language::new("fstab", "", "#").with(&[(Files, "fstab crypttab mtab")]),
    Language::new("gettext", "po pot", "#").with(&[
        (Aliases, "po"), (Keywords, "msgctxt msgid msgid_plural msgstr"),
    ]),
    Language::new("git-attributes", "", "#").with(&[
        (Files, ".gitattributes */.git/info/attributes"), (Aliases, "gitattributes"),
    ]),
    Language::new("git-commit", "", "#").with(&[
        (Files, "COMMIT_EDITMSG MERGE_MSG TAG_EDITMSG SQUASH_MSG"), (Aliases, "gitcommit"),
        (Prose, "on"), (ReflowWidth, "72"),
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
    Language::new("git-log", "gitlog", ""),
    Language::new("git-mailmap", "", "#").with(&[(Files, ".mailmap")]),
    Language::new("git-rebase", "", "#").with(&[
        (Files, "git-rebase-todo"), (Aliases, "gitrebase"),
    ]),
    Language::new("gn", "gn gni", "#").with(&[
        (IndentUnit, "2"),
        (Keywords, "action config declare_args else executable foreach group if import \
            shared_library source_set static_library template"),
    ]),
    Language::new("gosum", "", "").with(&[(Files, "go.sum go.work.sum")]),
    Language::new("graphql", "graphql gql graphqls", "#").with(&[(IndentUnit, "2")]),
    Language::new("group", "", "").with(&[(Files, "/etc/group")]),
    Language::new("hcl", "tf hcl tfvars nomad", "#").with(&[
        (Heredocs, "on"),
        (Aliases, "terraform"), (BlockComment, "/* */"), (IndentUnit, "2"),
        (Formatter, "terraform"), (FormatOnSave, "off"), (Servers, "terraform-ls"),
    ]),
    Language::new("hosts", "", "#").with(&[(Files, "/etc/hosts")]),
    Language::new("http", "http", "#"),
    Language::new("ini", "ini cfg conf inf reg", "#").with(&[
        (Files, ".editorconfig .npmrc .pylintrc .flake8 .coveragerc .hgrc"), (Aliases, "dosini"),
    ]),
    Language::new("jsonnet", "jsonnet libsonnet", "//").with(&[
        (RawStrings, "||| |||"),
        (BlockComment, "/* */"), (IndentUnit, "2"),
    ]),
    Language::new("just", "just", "#").with(&[
        (Files, "justfile Justfile .justfile"), (Aliases, "justfile"),
        (Keywords, "alias else export if import mod set unexport"),
    ]),
    Language::new("kconfig", "", "#").with(&[
        (Files, "Kconfig Kconfig.*"), (IndentUnit, "tabs"), (Prose, "on"),
        (Keywords, "bool choice comment config default depends endchoice endif endmenu help \
            hex if imply int menu menuconfig prompt range select source string tristate"),
    ]),
    Language::new("kdl", "kdl", "//").with(&[
        (BlockComment, "/* */"), (Keywords, "#false #inf #nan #null #true"),
    ]),
    Language::new("known-hosts", "", "#").with(&[(Files, "known_hosts")]),
    Language::new("linker-script", "ld lds", "/*").closed_by("*/").with(&[
        (Aliases, "ld"),
        (Keywords, "ALIGN ASSERT AT ENTRY INCLUDE KEEP LENGTH MEMORY NOLOAD ORIGIN OUTPUT_ARCH \
            OUTPUT_FORMAT PHDRS PROVIDE SECTIONS SIZEOF"),
    ]),
    Language::new("log", "log", ""),
    Language::new("meson", "", "#").with(&[
        (Files, "meson.build meson.options meson_options.txt"), (IndentUnit, "2"),
        (Keywords, "and break continue elif else endforeach endif foreach if in not or"),
        (LongStrings, "'''"),
    ]),
    Language::new("nant", "", "<!--").closed_by("-->").with(&[
        (Like, "xml"), (Files, "default.build *.nant"), (Servers, ""),
    ]),
    Language::new("nginx", "", "#").with(&[(Files, "nginx.conf */nginx/*.conf */nginx/sites-*/*")]),
    Language::new("nickel", "ncl", "#").with(&[
        (CharLiterals, "on"), (IndentUnit, "2"),
        (Keywords, "default doc else forall force fun if import in let match optional priority \
            rec then"),
    ]),
    Language::new("ninja", "ninja", "#").with(&[(IndentUnit, "2")]),
    Language::new("passwd", "", "").with(&[(Files, "/etc/passwd")]),
    Language::new("pkl", "pkl", "//").with(&[
        (BlockComment, "/* */"), (LongStrings, "\"\"\""), (IndentUnit, "2"),
        (Keywords, "abstract amends as class const else extends for function hidden if import \
            in is let local module new open typealias when"),
    ]),
    Language::new("prisma", "prisma", "//").with(&[
        (IndentUnit, "2"), (Keywords, "datasource enum generator model type view"),
    ]),
    Language::new("properties", "properties", "#"),
    Language::new("protobuf", "proto", "//").with(&[
        (Aliases, "proto"), (BlockComment, "/* */"), (IndentUnit, "2"),
    ]),
    Language::new("prql", "prql", "#").with(&[
        (Keywords, "aggregate append case derive filter from func group into join let select \
            sort take window"),
    ]),
    Language::new("puppet", "pp epp", "#").with(&[(IndentUnit, "2")]),
    Language::new("regex", "regex regexp", "").with(&[(Aliases, "regexp")]),
    Language::new("requirements", "", "#").with(&[
        (Files, "requirements*.txt requirements*.in constraints.txt"),
        (Aliases, "pip-requirements"),
    ]),
    Language::new("resolv", "", "#").with(&[(Files, "resolv.conf")]),
    Language::new("ron", "ron", "//").with(&[(Like, "rust"), (Formatter, ""), (Servers, "")]),
    Language::new("rpm-spec", "spec", "#").with(&[
        (Aliases, "spec"), (Prose, "on"),
        (Keywords, "%build %changelog %check %define %description %else %endif %files %global \
            %if %install %package %post %prep BuildRequires License Name Release Requires Summary \
            Version"),
    ]),
    Language::new("salt", "sls", "#").with(&[(IndentUnit, "2")]),
    Language::new("smithy", "smithy", "//").with(&[
        (LongStrings, "\"\"\""),
        (Keywords, "apply enum for list map metadata namespace operation resource service \
            structure union use with"),
    ]),
    Language::new("sparql", "rq sparql", "#").with(&[
        (Keywords, "ASK BASE BIND BY CONSTRUCT DESCRIBE DISTINCT FILTER FROM GRAPH GROUP LIMIT \
            OPTIONAL ORDER PREFIX SELECT UNION VALUES WHERE"),
    ]),
    Language::new("ssh-config", "", "#").with(&[
        (Files, "ssh_config */.ssh/config"), (Aliases, "sshconfig"),
    ]),
    Language::new("sshd-config", "", "#").with(&[(Files, "sshd_config"), (Aliases, "sshdconfig")]),
    Language::new("strace", "strace", ""),
    Language::new("syslog", "syslog", "").with(&[(Files, "syslog")]),
    Language::new("systemd", "service socket timer mount target slice", "#").with(&[(Like, "ini")]),
    Language::new("textproto", "textproto txtpb pbtxt prototxt", "#").with(&[(IndentUnit, "2")]),
    Language::new("thrift", "thrift", "//").with(&[
        (BlockComment, "/* */"),
        (Keywords, "const enum exception extends include namespace oneway optional required \
            service struct throws typedef union"),
    ]),
    Language::new("tmux", "tmux", "#").with(&[
        (Files, ".tmux.conf tmux.conf"),
        (Keywords, "bind bind-key if-shell run run-shell set set-environment set-hook \
            set-option set-window-option setw source source-file unbind unbind-key"),
    ]),
    Language::new("todo-txt", "", "").with(&[(Files, "todo.txt done.txt")]),
    Language::new("tsv", "tsv", "").with(&[(NeedsTabs, "on")]),
    Language::new("varlink", "varlink", "#"),
    Language::new("wit", "wit", "//").with(&[
        (BlockComment, "/* */"), (IndentUnit, "2"),
        (Keywords, "as async constructor enum export flags func import include interface \
            package record resource static type use variant with world"),
    ]),
];
