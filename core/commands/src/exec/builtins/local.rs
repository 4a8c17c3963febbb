//! `Local`: changes the environment of the session's programs.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::protocol::request::ProcessRequest;

use super::{edit, shell};
use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose};
use crate::exec::error::{Error, Result};

pub(crate) fn local(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let (message, request) = if call.argument == "--reset" {
        let message = "removed all changes made by Local".into();
        (message, ProcessRequest::ResetVariables)
    } else if let Some(names) = changed_names(&call.argument) {
        let message = format!("changed {} for new programs", names.join(", "));
        let variables = shell::variables(&cx.env, call.view, false);
        let run = shell::describe(cx, &call.argument, variables);
        (message, ProcessRequest::SetVariables(run, names))
    } else {
        cx.expect_output(cx.env.state().is_confidential_view(call.view));
        return edit::shell_command(cx, call.view, &call.argument, None);
    };
    cx.ask(Purpose::Open, request, move |cx, reply| {
        // The error may quote a value, so it must not reach the journaled error window.
        reply.answer.map_err(|error| Error::alert(error.message))?;
        cx.status(message);
        Ok(())
    })
}

/// Returns the variables that a command line sets or unsets, if it does nothing else.
pub(in crate::exec) fn changed_names(line: &str) -> Option<Vec<String>> {
    let words = words(line)?;
    let names: Vec<&str> = match &words[..] {
        ["unset", names @ ..] => names.to_vec(),
        all => {
            let assignments = all.strip_prefix(&["export"]).unwrap_or(all).iter();
            assignments
                .map(|word| Some(word.split_once('=')?.0))
                .collect::<Option<_>>()?
        }
    };
    let is_name = |name: &&str| {
        name.starts_with(|c: char| !c.is_ascii_digit())
            && name.chars().all(|c| c == '_' || c.is_ascii_alphanumeric())
    };
    (!names.is_empty() && names.iter().all(is_name))
        .then(|| names.into_iter().map(String::from).collect())
}

/// Splits a simple command into words, keeping quotes and substitutions whole.
fn words(line: &str) -> Option<Vec<&str>> {
    let (mut closers, mut is_escaped, mut is_simple) = (Vec::new(), false, true);
    let is_separator = |c: char| {
        match (closers.last().copied(), c) {
            _ if is_escaped => is_escaped = false,
            (Some(closer), _) if closer == c => closers.truncate(closers.len() - 1),
            (Some('\''), _) => {}
            (_, '\\') => is_escaped = true,
            (Some('"'), _) => {}
            (_, '\'' | '"' | '`') => closers.push(c),
            (_, '(') => closers.push(')'),
            (_, '{') => closers.push('}'),
            (None, ';' | '&' | '|' | '<' | '>') => is_simple = false,
            (None, _) => return c.is_ascii_whitespace(),
            (Some(_), _) => {}
        }
        false
    };
    let words = line
        .split(is_separator)
        .filter(|word| !word.is_empty())
        .collect();
    is_simple.then_some(words)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_assignments_and_unset_change_the_environment() {
        for line in [
            "A=1 B=",
            r"export A='x; y' B=a\ b",
            "A=$(ls | wc -l) B=\"it's $A\"",
            "unset A B",
        ] {
            assert_eq!(changed_names(line).unwrap(), ["A", "B"], "{line}");
        }
        for line in [
            "",
            "make A=1",
            "A=1 make",
            "A=1;make",
            "1=a",
            "=a",
            "unset",
            "unset -f a",
        ] {
            assert_eq!(changed_names(line), None, "{line}");
        }
    }
}
