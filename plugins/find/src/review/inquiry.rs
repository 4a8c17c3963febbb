//! Asks for a pattern and its replacement, and searches for their lines.
//!
//! The command stays unfinished throughout, so that keys typed ahead wait for the next step.

use apex_sdk::files::Query;
use apex_sdk::{Call, Error, LineMatch, Result, ask};

use super::form::{Field, Form};
use super::plan::{CHANGE_COUNT_MAX, Plan};
use crate::filters::Filters;
use crate::lines::{content, current_text};
use crate::listing::{TOO_MANY, check_complete, collect_matches};

const FILTER_HINT: &str = "(TEXT in:*.EXT not:FOLDER is:word case:yes|keep)";

/// A search and its result.
pub struct Findings {
    pub form: Form,
    pub plan: Plan,
    /// Why the search may have missed matches.
    pub omission: Option<String>,
    /// Whether the text was meant as a regular expression, but is not one.
    pub is_invalid_regex: bool,
}

/// Asks for a pattern with filters, unless the command has one. Returns `None` if it is cancelled.
pub async fn ask_for_query(
    call: &Call,
    title: &str,
    suggested: Option<String>,
) -> Result<Option<String>> {
    let title = format!("{title} {FILTER_HINT}");
    let query = match call.arguments() {
        "" => ask::text(call, &title, &suggested.unwrap_or_default()).await?,
        given => Some(given.into()),
    };
    if query.as_deref() == Some("") {
        return Err(Error::failed("type a pattern to search for"));
    }
    Ok(query)
}

/// Returns the form with a new value for a field, or `None` if the user cancels.
pub async fn ask_for_field(call: &Call, mut form: Form, field: Field) -> Result<Option<Form>> {
    let mut title = match field {
        Field::Replace => replacement_title(&form)?,
        _ => field.question().into(),
    };

    loop {
        let Some(value) = ask::text(call, &title, &form.value(field)).await? else {
            return Ok(None);
        };
        form.set(field, value);

        match form.template(&form.pattern()?) {
            Err(error) if field == Field::Replace => title = error.message,
            _ => return Ok(Some(form)),
        }
    }
}

pub async fn search(root: &str, form: Form) -> Result<Findings> {
    if form.text.is_empty() {
        return Err(Error::failed("type a pattern to search for"));
    }
    let pattern = form.pattern()?;
    let template = form.template(&pattern)?;

    let query = Query {
        limit: CHANGE_COUNT_MAX,
        ..pattern.query.clone()
    };
    let (mut lines, response) = collect_matches(form.filters.search(root, &query)?).await?;

    let unread = template.as_ref().and_then(|_| complete(root, &mut lines));
    let plan = Plan::new(lines, &pattern, template.as_ref());
    let omission = check_complete(&response).err().map(|error| error.message);
    Ok(Findings {
        omission: omission
            .or(plan.is_cut_short.then(|| TOO_MANY.into()))
            .or(unread),
        is_invalid_regex: form.is_regex && pattern.is_plain,
        form,
        plan,
    })
}

/// Returns the selection as a query, if it is short and within one line.
pub fn selected_query(call: &Call) -> Option<String> {
    const LEN_MAX: usize = 200;

    let at = Some(call.body_selection).filter(|at| at.range().len() <= LEN_MAX);
    let selected = at.and_then(|at| call.body().ok()?.read(at).ok());
    let selected = selected.filter(|text| !text.is_empty() && !text.contains('\n'));
    let query = regex::escape(&selected?);

    // The end of the selection must not be read as a filter.
    if Filters::split(&query).0 == query {
        return Some(query);
    }
    Some(query.replace(':', r"\:"))
}

fn replacement_title(form: &Form) -> Result<String> {
    let scope = form.filters.describe().map(|words| format!(" ({words})"));
    let kind = if form.pattern()?.is_plain {
        "the plain text "
    } else {
        ""
    };

    let (text, scope) = (&form.text, scope.unwrap_or_default());
    Ok(format!("Replace {kind}{text}{scope} with"))
}

/// Reads the lines that the search has cut short. Drops those that it cannot, and says so.
fn complete(root: &str, lines: &mut Vec<LineMatch>) -> Option<String> {
    let files = lines.chunk_by_mut(|a, b| a.path == b.path);
    for file in files.filter(|file| file.iter().any(|it| it.partial)) {
        let text = current_text(&format!("{root}/{}", file[0].path)).unwrap_or_default();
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
