//! Splits a shell's line into commands and words, which keep their quotes and variables.
//!
//! shlex would remove the quotes, and then a glob could not be told from a quoted one.

/// Makes a word of any text.
pub fn quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// Makes a line that runs these words. Only those that need it are quoted.
pub fn join(words: &[String]) -> String {
    let quoted = words.iter().map(|word| match is_plain(word) {
        true => word.clone(),
        false => quote(word),
    });
    Vec::from_iter(quoted).join(" ")
}

/// Returns whether a text is the same word with and without quotes.
pub(crate) fn is_plain(text: &str) -> bool {
    let is_safe = |c: char| c.is_alphanumeric() || "-_./:=,+@".contains(c);
    // At the start of a line, `NAME=VALUE` would be no word.
    !text.is_empty() && text.chars().all(is_safe) && assignment(text).is_none()
}

/// Returns whether a line ends inside `$(` or backquotes, which have their own quoting.
pub(crate) fn is_in_substitution(line: &str) -> bool {
    let is_open = |(start, _): (usize, &str)| {
        let rest = &line[start..];
        rest.matches('(').count() > rest.matches(')').count()
    };
    line.matches('`').count() % 2 == 1 || line.match_indices("$(").any(is_open)
}

/// Removes a word's quotes. Its variables stay as they are written.
pub(crate) fn unquote(word: &str) -> String {
    shlex::split(word).map_or(word.into(), |parts| parts.concat())
}

/// Returns the name and the quoted value of a word that sets a variable.
pub(crate) fn assignment(word: &str) -> Option<(&str, &str)> {
    let (name, value) = word.split_once('=')?;
    let is_name = name.starts_with(|c: char| !c.is_ascii_digit())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
    is_name.then_some((name, value))
}

/// Returns whether a word starts a pipe, an alternative or a redirection.
pub(crate) fn is_operator(word: &str) -> bool {
    let rest = word.trim_start_matches(['1', '2']);
    rest.starts_with(['|', '&', '<', '>'])
}

/// One command of a line.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Listed {
    pub words: Vec<String>,
    /// Whether the next one runs even if it fails.
    pub may_fail: bool,
}

/// Returns the commands between `&&`, `;` and line breaks.
pub(crate) fn commands(line: &str) -> Vec<Listed> {
    let mut commands = Vec::new();
    let mut words = Vec::new();
    let mut rest = line;
    while let Some(first) = rest.chars().next() {
        if let Some(after) = rest.strip_prefix("&&").or(rest.strip_prefix([';', '\n'])) {
            commands.push(Listed {
                words: std::mem::take(&mut words),
                may_fail: first != '&',
            });
            rest = after;
        } else if first.is_whitespace() {
            rest = &rest[first.len_utf8()..];
        } else {
            let (word, after) = rest.split_at(word_len(rest));
            words.push(word.to_owned());
            rest = after;
        }
    }

    commands.push(Listed {
        words,
        may_fail: false,
    });
    commands.retain(|command| !command.words.is_empty());
    commands
}

/// Returns the length of the word or the pipe at the start of a text. It is never 0.
fn word_len(text: &str) -> usize {
    if text.starts_with('|') {
        return text.len() - text.trim_start_matches('|').len();
    }

    // The characters that end the quotes and parentheses which are open.
    let mut closers = Vec::new();
    let mut chars = text.char_indices();
    while let Some((offset, c)) = chars.next() {
        let is_end = c.is_whitespace() || ";|".contains(c) || text[offset..].starts_with("&&");
        match (closers.last().copied(), c) {
            (None, _) if is_end => return offset,
            (Some(closer), _) if closer == c => drop(closers.pop()),
            (Some('\''), _) => {}
            (_, '\\') => drop(chars.next()),
            (Some('"' | '`'), _) => {}
            (_, '\'' | '"' | '`') => closers.push(c),
            (_, '(') => closers.push(')'),
            _ => {}
        }
    }
    text.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_keep_their_quotes_and_only_bare_separators_end_a_command() {
        let line = r#"A='x y' a "b && \" c"&&(cd d; e) ;f $(g h) 2>&1|i || j 'open"#;
        let expected = [
            vec!["A='x y'", "a", r#""b && \" c""#],
            vec!["(cd d; e)"],
            vec!["f", "$(g h)", "2>&1", "|", "i", "||", "j", "'open"],
        ];
        let commands = commands(line).into_iter();
        assert_eq!(Vec::from_iter(commands.map(|it| it.words)), expected);
    }

    #[test]
    fn a_joined_line_has_the_same_words() {
        let words = ["A=b", "", "it's $(x)", "--a=b", "*", "é\n"].map(String::from);
        let line = format!("printf %s/ {}", join(&words));
        let shell = std::process::Command::new("sh")
            .args(["-c", &line])
            .output();

        assert_eq!(shell.unwrap().stdout, (words.join("/") + "/").as_bytes());
        assert!(join(&words).starts_with("'A=b'"));
    }
}
