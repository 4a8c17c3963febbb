//! Finds the targets of make and the recipes of just in their files.
//!
//! Asking make itself would run the file's `$(shell ...)` before the user has chosen anything.

#[derive(Debug, PartialEq, Eq)]
pub struct Target {
    pub name: String,
    pub comment: String,
    /// The names of the arguments that it must be given.
    pub parameters: Vec<String>,
}

/// Returns the targets that a user would name: the phony ones, and others that are not like files.
pub fn of_makefile(text: &str) -> Vec<Target> {
    let text = text.replace("\r\n", "\n").replace("\\\n", " ");
    let mut targets: Vec<Target> = Vec::new();
    let mut phony = Vec::new();
    let mut is_in_definition = false;

    for (line, above) in with_previous(&text) {
        match line.split_whitespace().next() {
            Some("define") => is_in_definition = true,
            Some("endef") => is_in_definition = false,
            _ => {}
        }
        let (code, comment) = line.split_once('#').unwrap_or((line, ""));
        let Some((names, rest)) = code.split_once(':') else {
            continue;
        };

        let is_assignment = names.contains('=') || rest.trim_start_matches(':').starts_with('=');
        if is_in_definition || is_assignment || line.starts_with('\t') || names.contains('(') {
            continue;
        }
        if names.trim() == ".PHONY" {
            phony.extend(rest.split_whitespace());
        }

        let is_plain = |name: &&str| !name.starts_with(['.', '-']) && !name.contains(['%', '$']);
        for name in names.split_whitespace().filter(is_plain) {
            if targets.iter().all(|known| known.name != name) {
                targets.push(Target {
                    name: name.into(),
                    comment: description(comment, above),
                    parameters: Vec::new(),
                });
            }
        }
    }

    targets.retain(|target| !target.name.contains(['.', '/']) || phony.contains(&&*target.name));
    targets
}

/// Returns the literal names of the files that a Makefile includes.
pub fn includes(text: &str) -> impl Iterator<Item = &str> {
    let lines = text.lines().map(|line| line.trim_start_matches('-'));
    let lists = lines.filter_map(|line| line.strip_prefix("include "));
    lists.flat_map(str::split_whitespace)
}

/// Returns the paths of the files that a justfile imports.
pub fn imports(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter_map(|line| {
        let rest = line.strip_prefix("import")?.trim_start_matches(['?', ' ']);
        let quote = rest.chars().next().filter(|c| "'\"".contains(*c))?;
        Some(rest[1..].split_once(quote)?.0)
    })
}

/// Returns the recipes that are not private.
pub fn of_justfile(text: &str) -> Vec<Target> {
    let mut targets = Vec::new();
    let mut comment = "";
    let mut is_private = false;

    for line in text.lines() {
        if line.starts_with('[') {
            is_private |= line.contains("private");
            continue;
        }
        if let Some(recipe) = recipe(line, comment).filter(|_| !is_private) {
            targets.push(recipe);
        }
        comment = line;
        is_private = false;
    }
    targets
}

fn recipe(line: &str, above: &str) -> Option<Target> {
    let line = line.strip_prefix('@').unwrap_or(line);
    if !line.starts_with(|c: char| c.is_ascii_alphabetic()) {
        return None;
    }

    // A default value can have any character.
    let mut quote = None;
    let unquoted = String::from_iter(line.chars().filter(|c| {
        match quote {
            Some(open) if open == *c => quote = None,
            None if "'\"`".contains(*c) => quote = Some(*c),
            _ => return quote.is_none(),
        }
        false
    }));
    let (head, rest) = unquoted.split_once(':')?;
    if rest.starts_with('=') {
        return None;
    }

    let mut words = head.split_whitespace();
    let name = words.next()?.into();
    let required = words.take_while(|word| !word.contains('=') && !word.starts_with('*'));
    Some(Target {
        name,
        comment: description("", above),
        parameters: Vec::from_iter(required.map(|it| it.trim_start_matches(['+', '$']).into())),
    })
}

fn with_previous(text: &str) -> impl Iterator<Item = (&str, &str)> {
    text.lines().zip([""].into_iter().chain(text.lines()))
}

/// Returns the comment at the end of a line, or else the one in the line above.
fn description(comment: &str, above: &str) -> String {
    let comment = match comment {
        "" => above.strip_prefix('#').unwrap_or_default(),
        own => own,
    };
    comment.trim_start_matches('#').trim().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(targets: &[Target]) -> Vec<String> {
        let line = |it: &Target| format!("{} {:?} {}", it.name, it.parameters, it.comment);
        targets.iter().map(|it| line(it).trim().into()).collect()
    }

    #[test]
    fn a_makefile_has_the_targets_that_are_not_files_patterns_or_variables() {
        let text = "CC := cc\nURL = http://a:1\nB ::= b\n.PHONY: all \\\n  docs/html\n\
            all check: a.o ## Everything\n\techo no: target\n# Tidies\nclean::\n%.o: %.c\n\
            a.o: a.h\n$(OUT): b\ndefine X\ninner: x\nendef\ndocs/html:\nall: more\n--evil:\n\
            $(warning so: what)\n";
        let expected = [
            "all [] Everything",
            "check [] Everything",
            "clean [] Tidies",
            "docs/html []",
        ];

        assert_eq!(shown(&of_makefile(text)), expected);
        assert_eq!(shown(&of_makefile(&text.replace('\n', "\r\n"))), expected);
    }

    #[test]
    fn a_justfile_has_public_recipes_with_their_required_parameters() {
        let text = "set shell := ['sh']\nalias b := build\nurl := 'a:b'\nimport 'a:b.just'\n\
            # Builds\n[group('x')]\n@build target $mode port=':80 x' *rest: _pre\n    echo a: b\n\
            _pre:\n[private]\nhidden:\ntest +names:\n";
        let expected = [r#"build ["target", "mode"] Builds"#, r#"test ["names"]"#];

        assert_eq!(shown(&of_justfile(text)), expected);
    }
}
