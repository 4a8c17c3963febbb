//! The scopes or patterns that mark a definition in each Sublime Text syntax.
//!
//! By convention, the scope `entity.name` marks the name in a definition. Many syntaxes also give
//! it to calls and to the uses of types, and some give it to nothing. The common languages among
//! those have line patterns instead.

use syntax_engine::definitions::Kind::{self, Container, Function, Value};

#[derive(Clone, Copy)]
pub enum Marks {
    /// The syntax keeps to the convention.
    Scopes,
    /// The same, except in the lines that match a pattern, which the syntax gets wrong.
    ScopesExcept(&'static [Pattern]),
    /// It may not keep to the convention, so a name counts only after one of the [`KEYWORDS`].
    ScopesAfterKeyword,
    /// The first pattern that matches a line of code decides.
    Patterns(&'static [Pattern]),
}

pub struct Pattern {
    pub kind: Kind,
    /// Matches after the indentation, and `<modifiers>` stands for [`MODIFIERS`]. The first group
    /// is the name. Without a group, the line defines nothing.
    pub source: &'static str,
    /// Whether it counts only at the top level or directly in a container, because a statement can
    /// look the same.
    pub is_member: bool,
    /// Whether each word in the group is a name of its own.
    pub is_list: bool,
}

/// Words such as `private`, and annotations with their arguments.
pub const MODIFIERS: &str = r"(?:@?[\w.]+(?:\([^()]*\))?\s+)*?";

pub const KEYWORDS: &str = "\
    class contract def define defmacro defmodule defn defp defun entity enum fn fun func function \
    interface library macro message method modifier module namespace object package proc \
    procedure program protocol record service struct sub subroutine task template trait type union";

/// The prefixes of the scopes that mark a name.
pub const SCOPES: &[(Kind, &str)] = &[
    (Function, "entity.name.function entity.name.macro"),
    (
        Container,
        "entity.name.class entity.name.struct entity.name.enum entity.name.union entity.name.type \
         entity.name.trait entity.name.interface entity.name.impl entity.name.namespace \
         entity.name.module entity.name.section",
    ),
    (Value, "entity.name.constant"),
    // Other syntaxes also give `variable.other.member` to the uses of a field.
    (Value, "variable.other.member.cs"),
];

/// Returns the marks of a syntax, by its own name.
pub fn of(syntax: &str) -> Marks {
    match syntax {
        "Bourne Again Shell (bash)"
        | "C"
        | "C++"
        | "Clojure"
        | "D"
        | "Erlang"
        | "Go"
        | "Java"
        | "LaTeX"
        | "Objective-C"
        | "Objective-C++"
        | "Python"
        | "Rust" => Marks::Scopes,
        "C#" => Marks::ScopesExcept(CSHARP),
        "PHP" => Marks::ScopesExcept(PHP),
        "Ruby" => Marks::ScopesExcept(RUBY),
        "CMake" => Marks::Patterns(CMAKE),
        "CSS" | "Less" | "SCSS" => Marks::Patterns(STYLES),
        "Dart" => Marks::Patterns(DART),
        "Dockerfile (with bash)" => Marks::Patterns(DOCKERFILE),
        "Elixir" => Marks::Patterns(ELIXIR),
        "Haskell" => Marks::Patterns(HASKELL),
        "JavaScript" | "Svelte" | "TypeScript" | "TypeScriptReact" | "Vue Component" => {
            Marks::Patterns(SCRIPTS)
        }
        "Kotlin" => Marks::Patterns(KOTLIN),
        "Lua" => Marks::Patterns(LUA),
        "Makefile" => Marks::Patterns(MAKE),
        "Markdown" => Marks::Patterns(MARKDOWN),
        "Nix" => Marks::Patterns(NIX),
        "Perl" => Marks::Patterns(PERL),
        "PowerShell" => Marks::Patterns(POWERSHELL),
        "Protocol Buffer" => Marks::Patterns(PROTOBUF),
        "R" => Marks::Patterns(R),
        "Scala" => Marks::Patterns(SCALA),
        "SQL" => Marks::Patterns(SQL),
        "Swift" => Marks::Patterns(SWIFT),
        "Terraform" => Marks::Patterns(TERRAFORM),
        "TOML" => Marks::Patterns(TOML),
        "XML" => Marks::Patterns(XML),
        "Zig" => Marks::Patterns(ZIG),
        _ => Marks::ScopesAfterKeyword,
    }
}

const fn anywhere(kind: Kind, source: &'static str) -> Pattern {
    Pattern {
        kind,
        source,
        is_member: false,
        is_list: false,
    }
}

const fn member(kind: Kind, source: &'static str) -> Pattern {
    Pattern {
        is_member: true,
        ..anywhere(kind, source)
    }
}

const fn members(kind: Kind, source: &'static str) -> Pattern {
    Pattern {
        is_list: true,
        ..member(kind, source)
    }
}

#[rustfmt::skip]
const CMAKE: &[Pattern] = &[
    anywhere(Function, r"(?i:function|macro)\s*\(\s*([^\s()]+)"),
    anywhere(Value, concat!(
        r"(?i:project|option|add_(?:executable|library|custom_target))",
        r"\s*\(\s*([^\s()]+)",
    )),
];

#[rustfmt::skip]
const CSHARP: &[Pattern] = &[
    // A region is often not indented, and would then take the members from their class.
    anywhere(Container, r"#\s*region\b"),
    anywhere(Container, r"<modifiers>record\s+(?:struct|class)\s+(\w+)"),
];

#[rustfmt::skip]
const DART: &[Pattern] = &[
    anywhere(Container, r"<modifiers>(?:class|enum|mixin(?! class)|extension(?: type)?)\s+(\w+)"),
    member(Container, r"typedef\s+(\w+)(?:<.*>)?\s*="),
    member(Function, r"(?:[\w<>?,.]+\s+)*[gs]et\s+(\w+)"),
    member(Function, r"(?:[\w<>?,.]+\s+)+(?!Function\b)([\w.]+)(?:<[^()]*>)?\("),
    // A constructor. The values of an enum start with a small letter.
    member(Function, r"(_?[A-Z][\w.]*)\("),
    member(Value, r"(?!(?:library|part|import|export)\b)(?:[\w<>?,.]+\s+)+(\w+)\s*[=;]"),
];

const DOCKERFILE: &[Pattern] = &[
    anywhere(Container, r"(?i)FROM\s.*\sAS\s+(\S+)"),
    anywhere(Container, r"(?i)FROM\s+(?:--\S+\s+)*(\S+)\s*$"),
];

#[rustfmt::skip]
const ELIXIR: &[Pattern] = &[
    anywhere(Container, r"def(?:module|protocol|impl)\s+([\w.]+)"),
    anywhere(Function, r"def(?:p|macrop?|guardp?|delegate)?\s+(?!unquote\()(\w+[?!]?)"),
    anywhere(Container, r#"describe\s+"(.+)"\s+do\b"#),
    anywhere(Function, r#"test\s+"(.+?)".*\bdo\b"#),
];

#[rustfmt::skip]
const HASKELL: &[Pattern] = &[
    anywhere(Container, r"^(?:data|newtype|type|class)\s+(?:family\s+)?(?:.*=>\s*)?([A-Z][\w']*)"),
    anywhere(Container, r"^instance\s+(?:.*=>\s*)?(.+?)(?:\s+where\b.*)?\s*$"),
    member(Function, r"([a-z_][\w']*|\([^\w\s()]+\))(?:\s*,\s*[\w']+)*\s*::"),
    // An equation, or a name whose signature is on the next line.
    anywhere(Function, concat!(
        r"^(?!(?:import|module|deriving|foreign|infix[lr]?|where)\b)",
        r"([a-z_][\w']*)(?:\s*$|(?:\s[^`=]*)?\s=(?:\s|$))",
    )),
];

#[rustfmt::skip]
const KOTLIN: &[Pattern] = &[
    anywhere(Container, r"<modifiers>(?:class|interface|object|typealias)\s+(\w+)"),
    anywhere(Container, r"<modifiers>(companion) object\b"),
    anywhere(Function, r"<modifiers>fun\s+(?:<.*?>\s*)?(?:[^()]+\.)?(\w+|`[^`]+`)\s*\("),
    member(Function, r"<modifiers>(constructor)\s*\("),
    member(Value, r"<modifiers>va[lr]\s+(?:<.*?>\s*)?(?:[\w.<>?*]+\.)?(\w+)"),
];

const LUA: &[Pattern] = &[
    anywhere(Function, r"(?:local\s+)?function\s+([\w.:]+)"),
    anywhere(Function, r"(?:local\s+)?([\w.]+)\s*=\s*function\b"),
];

const MAKE: &[Pattern] = &[
    anywhere(Function, r"^define\s+(\S+)"),
    // This only sets a variable for a target.
    anywhere(Value, r"^[^\s:=#][^:=#]*:\s*(?:\w+\s+)?[\w.-]+\s*[:+?!]*="),
    // Special targets such as `.PHONY` only list the others.
    anywhere(
        Function,
        r"^(?!\.[A-Z_]+\s*:)([^\s:=#][^:=#]*?)\s*::?(?![:=])(?![^(]*\)\s*$)",
    ),
];

const MARKDOWN: &[Pattern] = &[anywhere(Container, r"^#{1,6}\s+(.+)")];

/// The bindings whose value is a function, or takes several lines.
const NIX: &[Pattern] = &[
    anywhere(
        Container,
        r"(?:let\s+)?([\w.'-]+)\s*=\s*(?:[\w'-]+|\{[^{}]*\}):\s",
    ),
    anywhere(
        Container,
        r"(?:let\s+)?([\w.'-]+)\s*=(?!=)(?!.*;\s*(?:#.*)?$)",
    ),
];

const PERL: &[Pattern] = &[
    anywhere(
        Container,
        r"(?:package|class)\s+([\w:]+)[\s\d.v]*(?:[;{:]|$)",
    ),
    anywhere(Function, r"(?:my\s+)?(?:sub|method)\s+([\w:]+)"),
];

#[rustfmt::skip]
const PHP: &[Pattern] = &[
    anywhere(Container, r"enum\s+(\w+)\s*(?:[:{]|implements\b|$)"),
    member(Value, r"case\s+(\w+)\s*[=;]"),
    member(Value, r"(?:\w+\s+)*const\s+(?:[\w?|\\]+\s+)?(\w+)\s*="),
    member(Value, r"(?:public|protected|private|var|readonly)\s+(?:[\w?|&\\]+\s+)*(\$\w+)"),
];

#[rustfmt::skip]
const POWERSHELL: &[Pattern] = &[
    anywhere(Function, r"(?i:function|filter|workflow)\s+([\w:.-]+)"),
    anywhere(Container, r"(?i:class|enum)\s+(\w+)"),
    member(Function, r"(?i:(?:static|hidden)\s+)*\[\S+\]\s*(\w+)\s*\("),
];

#[rustfmt::skip]
const PROTOBUF: &[Pattern] = &[
    anywhere(Container, r"(?:message|enum|service|oneof|extend)\s+([\w.]+)\s*(?:\{|$)"),
    anywhere(Function, r"rpc\s+(\w+)"),
];

#[rustfmt::skip]
const R: &[Pattern] = &[
    anywhere(Function, r"([\w.$]+|`[^`]+`)\s*<<?-\s*(?:function|\\)\s*\("),
    // Further in, `=` names an argument.
    anywhere(Function, r"^([\w.$]+)\s*=\s*(?:function|\\)\s*\("),
    anywhere(Container, r"([\w.]+)\s*(?:<-|=)\s*(?:\w+::)?(?:R6Class|setRefClass|setClass)\("),
    anywhere(Container, r#"set(?:Class|Generic|Method)\(\s*["']([\w.]+)"#),
];

#[rustfmt::skip]
const RUBY: &[Pattern] = &[
    members(Value, r"(?:private\s+)?attr_(?:reader|writer|accessor)[\s(]+((?::\w+[,\s]*)+)"),
    anywhere(Container, r#"(?:RSpec\.)?(?:describe|context)[\s(]+["']?(.+?)["']?\)?\s+do\b"#),
    anywhere(Function, r#"(?:it|test)[\s(]+["'](.+?)["'].*\sdo\b"#),
];

#[rustfmt::skip]
const SCALA: &[Pattern] = &[
    anywhere(Container, r"(?:\w+(?:\[\w+\])?\s+)*?(?:class|trait|object|enum)\s+(\w+)"),
    anywhere(Function, r"(?:@?\w+(?:\[\w+\])?\s+)*?def\s+(\w+|[^\w\s(\[]+)"),
    member(Value, r"(?:@?\w+(?:\[\w+\])?\s+)*?(?:va[lr]|type|given)\s+(\w+)\s*[:=\[]"),
];

#[rustfmt::skip]
const SCRIPTS: &[Pattern] = &[
    anywhere(Function, r"(?:(?:export|default|declare|async)\s+)*function\b[\s*]*([\w$]+)"),
    anywhere(Container, concat!(
        r"(?:(?:export|default|declare|abstract|const)\s+)*",
        r"(?:class|interface|enum|namespace)\s+([\w$]+)",
    )),
    anywhere(Container, r"(?:export\s+)?type\s+([\w$]+)(?:<.*>)?\s*="),
    anywhere(Function, r"\{#snippet\s+([\w$]+)"),
    member(Function, concat!(
        r"(?:export\s+)?(?:const|let|var)\s+([\w$]+)[^=]*=\s*",
        r"(?:async\s*)?(?:function\b|(?:\([^()]*\)[^=]*|[\w$]+\s*)=>)",
    )),
    member(Value, r"(?:export\s+)?(?:const|let|var)\s+([\w$]+)"),
    member(Function, concat!(
        r"(?:\w+\s+)*\*?(?!(?:if|for|while|switch|catch|with|function)\b)",
        r"(#?[\w$]+)\([^()]*\)[^=(){}]*\{",
    )),
];

#[rustfmt::skip]
const SQL: &[Pattern] = &[
    anywhere(Container, concat!(
        r"(?i)create\s+(?:\w+\s+)*?",
        r"(?:table|view|index|function|procedure|trigger|type|schema|sequence|domain)\s+",
        r"(?:concurrently\s+)?(?:if\s+not\s+exists\s+)?",
        r#"(?!on\s)([\w.$"`\[\]]+)"#,
    )),
];

#[rustfmt::skip]
const STYLES: &[Pattern] = &[
    anywhere(Function, r"@(?:mixin|function|keyframes)\s+([\w-]+)"),
    anywhere(Value, r"^([$@][\w-]+)\s*:"),
    anywhere(Container, r"(?![@}]|[\w-]+:\s)((?:#\{[^{}]*\}|[^{};])+?)\s*(?<!#)\{"),
];

#[rustfmt::skip]
const SWIFT: &[Pattern] = &[
    anywhere(Function, r"<modifiers>func\s+(\w+|[^\w\s(]+)"),
    member(Function, r"<modifiers>(init|deinit|subscript)[?!]?\s*[(<{]"),
    member(Value, r"(?!(?:if|guard|while|for|case)\b)<modifiers>(?:let|var)\s+(\w+)"),
    anywhere(Container, concat!(
        r"(?!import\b)<modifiers>",
        r"(?:class|struct|enum|protocol|extension|actor|typealias)\s+(?!(?:var|let)\b)([\w.]+)",
    )),
];

#[rustfmt::skip]
const TERRAFORM: &[Pattern] = &[
    anywhere(Container, r#"^([\w-]+(?:\s+(?:"[^"]*"|[\w-]+))*)\s*\{"#),
];

const TOML: &[Pattern] = &[anywhere(Container, r"^\[\[?([^\[\]]+)\]")];

#[rustfmt::skip]
const XML: &[Pattern] = &[
    anywhere(Container, r#"<[\w:.-]+\s(?:[^<>]*?\s)?(?i:(?:\w+:)?(?:id|name))\s*=\s*["']([^"']+)"#),
    // An element whose content is on further lines.
    anywhere(Container, r"<([\w:.-]+)(?:\s[^<>]*)?(?:(?<!/)>)?\s*$"),
];

#[rustfmt::skip]
const ZIG: &[Pattern] = &[
    anywhere(Function, r#"(?:(?:\w+|"\w+")\s+)*?fn\s+(\w+)"#),
    anywhere(Container, concat!(
        r"(?:pub\s+)?const\s+(\w+)\s*=\s*(?:\w+\s+)?",
        r"(?:struct|enum|union|opaque|error)\s*[({]",
    )),
    anywhere(Function, r#"test\s+"(.+)"\s*\{"#),
    member(Value, r"(?:pub\s+)?(?:const|var)\s+(\w+)(?!.*@import\()"),
];
