//! Asks for a pattern and its replacement, and searches for their lines.
//!
//! The command stays unfinished throughout, so that keys typed ahead wait for the next step.

use apex_sdk::files::Query;
use apex_sdk::{Call, Error, LineMatch, Result, ask};

use super::form::{Field, Form, Syntax};
use super::plan::{CHANGE_COUNT_MAX, Plan};
use crate::filters::Filters;
use crate::folders::Folders;
use crate::lines::{content, current_text};
use crate::listing::{TOO_MANY, search_all};
use crate::pattern::Pattern;

pub const SEARCH_TITLE: &str = "Search in a panel (TEXT in:src not:*.md is:word case:yes)";
const REPLACE_TITLE: &str = "Replace in project (TEXT in:src not:*.md is:word is:regex case:yes)";
const SEARCHED_AS_TEXT: &str = "Not a regular expression; searched as text";

/// A search and its result.
pub struct Findings {
    pub form: Form,
    pub plan: Plan,
    /// Why the search may have missed matches.
    pub omission: Option<String>,
    /// Says that the text was not searched for as a regular expression, although the form has one.
    pub warning: Option<String>,
}

/// Asks for a pattern with filters, unless the command has one. Returns `None` if it is cancelled.
pub async fn ask_for_query(
    call: &Call,
    title: &str,
    suggested: Option<String>,
) -> Result<Option<String>> {
    let query = match call.arguments() {
        "" => ask::line(call, title, &suggested.unwrap_or_default()).await?,
        given => Some(given.into()),
    };
    if query.as_deref() == Some("") {
        return Err(Error::failed("type a pattern to search for"));
    }
    Ok(query)
}

/// Asks what to replace, which is plain text unless the user says otherwise.
pub async fn ask_what_to_replace(call: &Call) -> Result<Option<Form>> {
    let selected = selected_text(call);
    let Some(query) = ask_for_query(call, REPLACE_TITLE, selected.clone()).await? else {
        return Ok(None);
    };

    // The end of the selection must not be read as a filter.
    let (text, filters) = if selected.as_ref() == Some(&query) {
        (query.as_str(), Filters::default())
    } else {
        Filters::split(&query)
    };
    Ok(Some(Form::new(text, filters, Syntax::Plain)))
}

/// Returns the form with a new value for a field, or `None` if the user cancels.
pub async fn ask_for_field(call: &Call, mut form: Form, field: Field) -> Result<Option<Form>> {
    let mut title = match field {
        Field::Replace => {
            form.settle_syntax();
            replacement_title(&form)
        }
        _ => field.question().into(),
    };

    loop {
        let Some(value) = ask::line(call, &title, &form.value(field)).await? else {
            return Ok(None);
        };
        form.set(field, value);

        // The panel reports an invalid pattern.
        match form.pattern().map(|pattern| form.template(&pattern)) {
            Ok(Err(error)) if field == Field::Replace => title = error.message,
            _ => return Ok(Some(form)),
        }
    }
}

pub async fn search(folders: &Folders, mut form: Form) -> Result<Findings> {
    if form.text.is_empty() {
        return Err(Error::failed("type a pattern to search for"));
    }
    let pattern = match form.pattern() {
        Ok(pattern) => pattern,
        // The panel still opens. Otherwise its keys, typed ahead, would edit the file.
        Err(error) => {
            return Ok(Findings {
                form,
                plan: Plan::default(),
                omission: None,
                warning: Some(error.message),
            });
        }
    };
    let template = form.template(&pattern)?;

    let query = Query {
        limit: CHANGE_COUNT_MAX,
        ..pattern.query.clone()
    };
    let (mut lines, completeness) = search_all(folders, &form.filters, &query).await?;

    if let Syntax::Unstated { is_found_as_text } = &mut form.syntax {
        let plain = Pattern::plain(&form.text, form.filters.clone())?;
        let has_text = |line: &LineMatch| plain.matches(&line.text).next().is_some();
        *is_found_as_text = pattern.is_plain || lines.iter().any(has_text);
    }

    let unread = template
        .as_ref()
        .and_then(|_| complete(folders, &mut lines));
    let plan = Plan::new(lines, &pattern, template.as_ref());
    let omission = completeness.err().map(|error| error.message);
    Ok(Findings {
        omission: omission
            .or(plan.is_cut_short.then(|| TOO_MANY.into()))
            .or(unread),
        warning: (form.is_regex() && pattern.is_plain).then(|| SEARCHED_AS_TEXT.into()),
        form,
        plan,
    })
}

/// Returns the selection, if it is short and within one line.
fn selected_text(call: &Call) -> Option<String> {
    const LEN_MAX: usize = 200;

    let at = Some(call.body_selection).filter(|at| at.range().len() <= LEN_MAX);
    let selected = at.and_then(|at| call.body().ok()?.read(at).ok());
    selected.filter(|text| !text.is_empty() && !text.contains('\n'))
}

/// Returns a regular expression that matches the selection.
pub fn selected_query(call: &Call) -> Option<String> {
    let query = regex::escape(&selected_text(call)?);

    // The end of the selection must not be read as a filter.
    if Filters::split(&query).0 == query {
        return Some(query);
    }
    Some(query.replace(':', r"\:"))
}

fn replacement_title(form: &Form) -> String {
    let scope = form.filters.describe().map(|words| format!(" ({words})"));

    let (text, scope) = (&form.text, scope.unwrap_or_default());
    match form.is_regex() {
        true => format!("Replace the regex {text}{scope} with ($1 is its first group)"),
        false => format!("Replace the text {text}{scope} with"),
    }
}

/// Reads the lines that the search has cut short. Drops those that it cannot, and says so.
fn complete(folders: &Folders, lines: &mut Vec<LineMatch>) -> Option<String> {
    let files = lines.chunk_by_mut(|a, b| a.path == b.path);
    for file in files.filter(|file| file.iter().any(|it| it.partial)) {
        let text = current_text(&folders.absolute(&file[0].path)).unwrap_or_default();
        let all = Vec::from_iter(text.split_inclusive('\n'));
        for found in file {
            if let Some(line) = all.get(found.line as usize) {
                found.text = line[content(line, found.line)].into();
                found.partial = false;
            }
        }
    }

    let unread = lines.extract_if(.., |it| it.partial).last()?;
    Some(format!(
        "skipped {}, which cannot be read whole",
        unread.path
    ))
}
