//! `%`, `#`, `<cword>` and their modifiers, in the names of files and in shell commands.
//!
//! Whatever they stand for is one word to the shell, and is never read as its syntax.

use apex_commands::exec::path;
use apex_replica::text::name;
use apex_replica::word::is_word;

use super::line;
use crate::app::failure::{Result, miss};
use crate::app::vim::scene::Scene;

/// vim's other names in angle brackets. The shell would read them as redirections.
const UNSUPPORTED: &str = "cexpr afile abuf amatch sfile slnum sflnum stack script client SID";

/// The value of vim's option `suffixes`.
const SUFFIXES: [&str; 7] = [".bak", "~", ".o", ".h", ".info", ".swp", ".obj"];

/// The names in an argument.
pub(super) struct Names {
    /// As they are if the shell has nothing to expand.
    pub(super) literal: Vec<String>,
    /// The same as words for the shell.
    pub(super) words: Vec<String>,
    /// Whether they have a wildcard, a variable or a command.
    pub(super) need_shell: bool,
}

pub(super) fn absolute(scene: &Scene<'_>, name: &str) -> String {
    path::resolve(scene.ws.state(), &scene.ws.start_directory(), name)
}

/// Returns whether vim moves a name to the end of a list of files.
pub(super) fn comes_last(name: &str) -> bool {
    SUFFIXES.iter().any(|suffix| name.ends_with(suffix))
}

/// Reads the name of one file, or with `is_list`, names that blanks separate.
pub(super) fn names(scene: &mut Scene<'_>, mut text: &str, is_list: bool) -> Result<Names> {
    let mut names = Names {
        literal: Vec::new(),
        words: Vec::new(),
        need_shell: false,
    };
    while !text.is_empty() {
        let quoted = name::split_quoted(text).filter(|(_, rest)| is_list || rest.is_empty());
        if let Some((name, rest)) = quoted {
            names.push(name);
            text = rest;
        } else if let Some(rest) = text.strip_prefix("##").filter(|_| is_list) {
            let all = scene.memory.arguments.paths.iter();
            all.for_each(|path| names.push(scene.relative(path)));
            text = rest;
        } else {
            text = names.read_word(scene, text, is_list)?;
        }
        text = text.trim_start();
    }
    Ok(names)
}

impl Names {
    fn push(&mut self, name: String) {
        self.words.push(name::quote(&name).into());
        self.literal.push(name);
    }

    /// Reads a name that is not quoted, and returns the rest of the text.
    fn read_word<'a>(
        &mut self,
        scene: &mut Scene<'_>,
        mut text: &'a str,
        is_list: bool,
    ) -> Result<&'a str> {
        let mut literal = String::new();
        let mut word = String::new();
        while let Some(c) = text
            .chars()
            .next()
            .filter(|c| !(is_list && c.is_whitespace()))
        {
            let rest = &text[c.len_utf8()..];
            let (part, rest) = match c {
                _ if let Some((values, rest)) = special(scene, text)? => (values.join(" "), rest),
                _ if let Some((syntax, rest)) = shell_syntax(text, literal.is_empty()) => {
                    self.need_shell |= "*?[{$`".contains(c);
                    literal += &text[..text.len() - rest.len()];
                    word += &syntax;
                    text = rest;
                    continue;
                }
                '\\' if let Some(next) = rest.chars().next() => {
                    (next.into(), &rest[next.len_utf8()..])
                }
                '"' => return Err("a \" would start a comment; write \\\" in a name".into()),
                _ => (c.into(), rest),
            };
            word += &name::quote(&part);
            literal += &part;
            text = rest;
        }
        self.literal.push(literal);
        self.words.push(word);
        Ok(text)
    }
}

/// Returns the start of a name as the shell is to get it, if the shell expands it, and the rest.
fn shell_syntax(text: &str, is_first: bool) -> Option<(String, &str)> {
    let (sign, rest) = text.split_at_checked(1)?;
    match sign {
        "`" => {
            let (command, rest) = rest.split_once('`')?;
            Some((format!("`{command}`"), rest))
        }
        "$" => {
            let braced = rest.strip_prefix('{').and_then(|it| it.split_once('}'));
            let is_name = |c: char| c.is_ascii_alphanumeric() || c == '_';
            let len = rest.find(|c| !is_name(c)).unwrap_or(rest.len());
            let (name, rest) = braced.unwrap_or_else(|| rest.split_at(len));
            let is_variable = name.starts_with(|c: char| !c.is_ascii_digit());
            // As in vim, a variable that is not set is part of the name.
            (is_variable && name.chars().all(is_name))
                .then(|| (format!("\"${{{name}-\\${name}}}\""), rest))
        }
        "~" => is_first.then(|| (sign.into(), rest)),
        _ => "*?[]{}!^".contains(sign).then(|| (sign.into(), rest)),
    }
}

/// Expands a shell command. With `has_previous`, each `!` stands for the last such command.
pub(super) fn shell_line(
    scene: &mut Scene<'_>,
    mut line: &str,
    has_previous: bool,
) -> Result<String> {
    let mut out = String::new();
    let mut nesting = Nesting::default();
    while let Some(c) = line.chars().next() {
        if let Some((values, rest)) = special(scene, line)? {
            let words = values.iter().map(|value| nesting.word(value, &out));
            out += &words.collect::<Result<Vec<_>>>()?.join(" ");
            line = rest;
            continue;
        }
        line = &line[c.len_utf8()..];
        match (c, line.chars().next()) {
            ('\\', Some(next)) if "%#".contains(next) || next == '!' && has_previous => {
                out.push(next);
                line = &line[1..];
            }
            ('\\', Some(next)) if nesting.0.last() != Some(&'\'') => {
                out.extend([c, next]);
                line = &line[next.len_utf8()..];
            }
            ('!', _) if has_previous => match &scene.memory.last_shell {
                Some(previous) => out += previous,
                None => return miss(r"! stands for the last command, but none has run; write \!"),
            },
            _ => {
                nesting.pass(c, out.ends_with('$'));
                out.push(c);
            }
        }
    }
    Ok(out)
}

/// The quotes and parentheses that are open at a point of a shell command.
#[derive(Default)]
struct Nesting(Vec<char>);

impl Nesting {
    fn pass(&mut self, c: char, follows_dollar: bool) {
        match (self.0.last().copied(), c) {
            (Some('\''), '\'') | (Some('"'), '"') | (Some('`'), '`') | (Some('('), ')') => {
                self.0.pop();
            }
            (Some('\''), _) | (Some('"'), '\'') => {}
            (Some('"'), '(') if !follows_dollar => {}
            (_, '\'' | '"' | '`' | '(') => self.0.push(c),
            _ => {}
        }
    }

    /// Returns a value as it must be written after `before`.
    fn word(&self, value: &str, before: &str) -> Result<String> {
        let is_first = before.trim_end_matches(['"', '\'']).ends_with(' ');
        let looks_like_option = is_first && value.starts_with('-');
        let value = [if looks_like_option { "./" } else { "" }, value].concat();
        let quoted = quote_for_any_shell(&value);
        if quoted == value {
            return Ok(value);
        }
        if self.0.contains(&'`') || before.ends_with('$') {
            return Err(format!("{value} cannot be quoted there; use $(...) or a space").into());
        }
        let around = String::from_iter(self.0.last().filter(|open| **open != '('));
        Ok(format!("{around}{quoted}{around}"))
    }
}

/// Within single quotes, fish still gives a meaning to `\`, and csh to `!`.
fn quote_for_any_shell(value: &str) -> String {
    if !value.contains(['\\', '!']) {
        return name::quote(value).into();
    }

    let mut quoted = String::from("'");
    for c in value.chars() {
        match c {
            '\'' | '\\' | '!' => quoted.extend(['\'', '\\', c, '\'']),
            _ => quoted.push(c),
        }
    }
    quoted + "'"
}

/// Returns what the start of a text stands for, if it is special, and the rest.
fn special<'a>(scene: &mut Scene<'_>, text: &'a str) -> Result<Option<(Vec<String>, &'a str)>> {
    let (name, rest) = if let Some(rest) = text.strip_prefix('%') {
        match scene.body().map(|(_, it)| it.name()) {
            None | Some("") => return miss(r"% stands for the file's name, but it has none"),
            Some(path) => (scene.relative(path), rest),
        }
    } else if let Some(rest) = text.strip_prefix("##") {
        let all = scene.memory.arguments.paths.iter();
        return Ok(Some((all.map(|path| scene.relative(path)).collect(), rest)));
    } else if let Some(rest) = text.strip_prefix('#') {
        numbered(scene, rest)?
    } else if let Some((name, rest)) = text.strip_prefix('<').and_then(|it| it.split_once('>')) {
        let belongs: fn(char) -> bool = match name {
            "cword" => is_word,
            "cWORD" => |c| !c.is_whitespace(),
            "cfile" => |c| is_word(c) || "/.-+,#$%~=".contains(c),
            _ if UNSUPPORTED.split(' ').any(|known| known == name) => {
                return Err(format!("<{name}> is not supported; see Help vim").into());
            }
            _ => return Ok(None),
        };
        (scene.run_at_cursor(belongs)?, rest)
    } else {
        return Ok(None);
    };
    let (value, rest) = match rest.strip_prefix('<') {
        Some(rest) => (extension(&name, ":r").0.to_owned(), rest),
        None => modified(scene, name, rest)?,
    };
    if value.is_empty() {
        let written = &text[..text.len() - rest.len()];
        return miss(format!("{written} stands for nothing here"));
    }
    Ok(Some((vec![value], rest)))
}

/// Reads what follows a `#`: the number of a file, or nothing for the alternate file.
fn numbered<'a>(scene: &mut Scene<'_>, text: &'a str) -> Result<(String, &'a str)> {
    if text
        .strip_prefix('<')
        .is_some_and(|it| line::number(it).0.is_some())
    {
        return Err("#<N is not supported; Space o lists recent files".into());
    }
    let (number, rest) = line::number(text);
    let path = match number {
        Some(number @ 1..) => scene.memory.buffers.path(scene.ws, number),
        _ => scene.memory.buffers.alternate(scene.ws, scene.view),
    };
    match path.map(String::from) {
        Some(path) => Ok((scene.relative(&path), rest)),
        None => miss(r"# stands for another file, but there is none; write \# for the sign"),
    }
}

/// Applies the modifiers at the start of a text. As in vim, one that is out of order is plain text.
fn modified<'a>(
    scene: &Scene<'_>,
    mut name: String,
    mut text: &'a str,
) -> Result<(String, &'a str)> {
    let mut take = |modifier: &str| text.strip_prefix(modifier).map(|it| text = it).is_some();
    if take(":p") {
        name = absolute(scene, &name);
    }
    loop {
        if take(":.") {
            name = scene.relative(&absolute(scene, &name));
        } else if take(":~") {
            let full = absolute(scene, &name);
            let below = path::home(scene.ws.state()).and_then(|home| full.strip_prefix(home));
            if let Some(rest) = below.filter(|rest| rest.starts_with('/')) {
                name = format!("~{rest}");
            }
        } else if !take(":8") {
            break;
        }
    }
    while take(":h") {
        name = match name.rsplit_once('/') {
            Some(("", _)) => "/".into(),
            Some((directory, _)) => directory.into(),
            None => ".".into(),
        };
    }
    if take(":t") {
        name = name.rsplit('/').next().unwrap_or_default().into();
    }
    let (name, text) = extension(&name, text);
    if text.starts_with(":s") || text.starts_with(":gs") {
        return Err("the modifiers :s and :gs are not supported; use sed".into());
    }
    Ok((name.into(), text.strip_prefix(":S").unwrap_or(text)))
}

/// Applies each `:r` and `:e` at the start of a text. A name's leading dot is part of it.
fn extension<'a, 'b>(name: &'a str, mut text: &'b str) -> (&'a str, &'b str) {
    let tail = name.rfind('/').map_or(0, |slash| slash + 1);
    let dot_before = |end: usize| name[..end].rfind('.').filter(|dot| *dot > tail);
    let mut part = 0..name.len();
    loop {
        if let Some(rest) = text.strip_prefix(":r") {
            let dot = dot_before(part.end).filter(|dot| *dot > part.start);
            part.end = dot.unwrap_or(part.end);
            text = rest;
        } else if let Some(rest) = text.strip_prefix(":e") {
            let is_repeated = part.start > tail;
            match dot_before(if is_repeated {
                part.start - 1
            } else {
                part.end
            }) {
                Some(dot) => part.start = dot + 1,
                None if is_repeated => {}
                None => part.end = part.start,
            }
            text = rest;
        } else {
            return (&name[part], text);
        }
    }
}
