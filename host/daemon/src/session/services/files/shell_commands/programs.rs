//! Names the programs of a command line, and leaves out its arguments, which may hold secrets.

use std::mem;

use apex_history::timeline::commands::Programs;

const NAME_COUNT_MAX: usize = 3;
const NAME_LEN_MAX: usize = 40;
/// The words after which a program's name still follows.
const PREFIXES: &str = "! { and begin command do doas elif else env exec if \
    nice nohup not or sudo then time until while";
/// The words that start a part without a program of interest.
const SKIPPED: &str = "} [ [[ case cd done end esac exit export fi for function select set test";
/// The programs whose first argument is a subcommand.
const SUITES: &str = "apex cargo git go hg jj npm pnpm svn uv yarn";

/// The programs that may give a new file an old time, and never remove its original.
const COPYING: &str = "7z bsdtar bun cargo cp curl git go gunzip install mkdir npm pip pnpm rm scp \
    tar touch unzip uv wget yarn";

/// The names are a text such as "git reset, rm".
pub(super) fn describe(lines: &[String]) -> Programs {
    let mut names = Vec::new();
    for words in lines.iter().flat_map(|text| simple_commands(text)) {
        if let Some(name) = name(&words)
            && !names.contains(&name)
        {
            names.push(name);
        }
    }

    let is_copying = |name: &String| is_in(COPYING, name.split(' ').next().unwrap_or_default());
    Programs {
        cannot_move: !names.is_empty() && names.iter().all(is_copying),
        names: join(names),
    }
}

fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}

fn join(mut names: Vec<String>) -> String {
    if names.len() > NAME_COUNT_MAX {
        names.truncate(NAME_COUNT_MAX);
        names.push("…".into());
    }
    if names.is_empty() {
        return "a command".into();
    }
    names.join(", ")
}

fn name(words: &[String]) -> Option<String> {
    let is_prefix = |word: &&String| is_in(PREFIXES, word) || word.contains('=');
    let mut words = words.iter().skip_while(is_prefix);

    let program = words.next()?.rsplit('/').next()?;
    let is_name = program.len() <= NAME_LEN_MAX
        && program.starts_with(char::is_alphanumeric)
        && program
            .chars()
            .all(|c| c.is_alphanumeric() || "._+-".contains(c));
    if !is_name || is_in(SKIPPED, program) {
        return None;
    }

    let is_subcommand = |word: &&String| {
        word.len() <= NAME_LEN_MAX
            && word.starts_with(char::is_lowercase)
            && word.chars().all(|c| c.is_ascii_lowercase() || c == '-')
    };
    match words.next().filter(is_subcommand) {
        Some(subcommand) if is_in(SUITES, program) => Some(format!("{program} {subcommand}")),
        _ => Some(program.into()),
    }
}

/// Splits a command into the words of each of its parts. The lines after a `<<` are a program's
/// input, and are left out.
fn simple_commands(text: &str) -> Vec<Vec<String>> {
    let mut commands = vec![Vec::new()];
    let mut word = String::new();
    let mut quote = None;
    let mut previous = ' ';

    let input = text
        .find("<<")
        .and_then(|at| Some(at + text[at..].find('\n')?));
    let mut chars = text[..input.unwrap_or(text.len())].chars().chain([' ']);
    while let Some(c) = chars.next() {
        let is_redirection = c == '&' && "<>".contains(previous);
        let is_separator = ";|&(\n".contains(c) && !is_redirection;
        previous = c;

        if c == '\\' && quote != Some('\'') {
            word.extend(chars.next());
        } else if quote == Some(c) {
            quote = None;
        } else if quote.is_some() {
            word.push(c);
        } else if c == '\'' || c == '"' {
            quote = Some(c);
        } else if c == '#' && word.is_empty() {
            chars.find(|c| *c == '\n');
            commands.push(Vec::new());
        } else if is_separator || c == ')' || c.is_whitespace() {
            let words = commands.last_mut().expect("there is always one");
            words.extend(Some(mem::take(&mut word)).filter(|word| !word.is_empty()));
            if is_separator {
                commands.push(Vec::new());
            }
        } else {
            word.push(c);
        }
    }
    commands
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_names_of_programs_are_kept() {
        for (line, expected) in [
            ("rm -r src", "rm"),
            ("git reset --hard", "git reset"),
            ("git -C x reset", "git"),
            (
                "TOKEN=secret sudo /usr/bin/sed -i 's/a;b/c|d/' f 2>&1",
                "sed",
            ),
            (
                "cd src && ./gen.sh \"a && b\" | tee out; rm a; rm b",
                "gen.sh, tee, rm",
            ),
            ("for f in *.c; do mv $f old; done", "mv"),
            ("a; b; c; d", "a, b, c, …"),
            ("echo \\; secret # ; more", "echo"),
            ("cat >f <<E\nsecret\nE", "cat"),
            ("rm a # ; secret\nmv b c\necho 'x\nsecret'", "rm, mv, echo"),
            ("> f", "a command"),
            ("'unfinished; secret", "a command"),
        ] {
            assert_eq!(describe(&[line.into()]).names, expected, "{line}");
        }
    }
}
