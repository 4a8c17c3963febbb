//! Asks for a pattern and its replacement, and searches for the lines to change.
//!
//! Its command stays unfinished throughout, so that keys typed ahead wait for the next step.

use apex_sdk::{
    Call, Error, Event, LineMatch, OverlayEvent, RequestEvent, Response, Result, overlays,
};

use super::plan::Plan;
use crate::apply::FILE_COUNT_MAX;
use crate::filters::Filters;
use crate::lines::{content, current_text};
use crate::listing::check_complete;
use crate::pattern::{Pattern, Template};

const PATTERN_TITLE: &str = "Replace in project (TEXT in:*.EXT not:FOLDER is:word case:yes|keep)";

pub struct Inquiry {
    pub call: Call,
    pub root: String,
    /// Why the search may have missed matches.
    pub omission: Option<String>,
    stage: Stage,
}

enum Stage {
    Pattern {
        prompt: u64,
    },
    Replacement {
        prompt: u64,
        pattern: Pattern,
    },
    Search {
        request: u64,
        pattern: Pattern,
        template: Template,
        lines: Vec<LineMatch>,
    },
}

pub enum Outcome {
    Waiting,
    Cancelled,
    Found(Plan),
}

impl Inquiry {
    pub fn new(root: String, call: Call) -> Result<Self> {
        if !call.is_interactive() {
            return Err(Error::failed(
                "GrepReplace needs a UI; in a script, use GrepEdit and Apply",
            ));
        }
        let stage = match call.arguments() {
            "" => {
                let selected = regex::escape(&selected_text(&call).unwrap_or_default());
                // The end of the selection must not be read as a filter.
                let selected = match Filters::split(&selected) {
                    (text, _) if text == selected => selected,
                    _ => selected.replace(':', r"\:"),
                };
                let prompt = overlays::prompt(call.call, PATTERN_TITLE, &selected)?;
                Stage::Pattern { prompt }
            }
            pattern => ask_for_replacement(&call, pattern)?,
        };
        Ok(Self {
            call,
            root,
            omission: None,
            stage,
        })
    }

    pub fn handle(&mut self, event: &Event) -> Result<Outcome> {
        match (&mut self.stage, event) {
            (
                Stage::Pattern { prompt } | Stage::Replacement { prompt, .. },
                Event::Overlay(id, event),
            ) if id == prompt => {
                let OverlayEvent::Submitted(text) = event else {
                    return Ok(Outcome::Cancelled);
                };
                self.stage = match &self.stage {
                    Stage::Replacement { pattern, .. } => self.search(pattern.clone(), text)?,
                    _ => ask_for_replacement(&self.call, text)?,
                };
            }
            (
                Stage::Search { request, lines, .. },
                Event::Request(id, RequestEvent::Matched(more)),
            ) if id == request => {
                lines.extend_from_slice(more);
            }
            (
                Stage::Search {
                    request,
                    pattern,
                    template,
                    lines,
                },
                Event::Request(id, RequestEvent::Finished(result)),
            ) if id == request => {
                self.omission = complete(&self.root, lines, &result.clone()?);
                let plan = Plan::new(std::mem::take(lines), pattern, template)?;
                return self.check(plan).map(Outcome::Found);
            }
            _ => {}
        }
        Ok(Outcome::Waiting)
    }

    /// Starts the search, or asks again for a replacement that is not valid.
    fn search(&self, pattern: Pattern, replacement: &str) -> Result<Stage> {
        Ok(match pattern.template(replacement) {
            Ok(template) => Stage::Search {
                request: pattern.filters.search(&self.root, &pattern.query)?,
                pattern,
                template,
                lines: Vec::new(),
            },
            Err(error) => Stage::Replacement {
                prompt: overlays::prompt(self.call.call, &error.message, replacement)?,
                pattern,
            },
        })
    }

    fn check(&self, plan: Plan) -> Result<Plan> {
        let problem = match (plan.files().count(), &self.omission) {
            (0, Some(omission)) => format!("found nothing to replace; {omission}"),
            (0, None) => "found nothing to replace".into(),
            (..=FILE_COUNT_MAX, _) => return Ok(plan),
            _ => format!("over {FILE_COUNT_MAX} files match; use a narrower pattern"),
        };
        Err(Error::failed(problem))
    }
}

/// Returns the selection if it is short and within one line.
fn selected_text(call: &Call) -> Option<String> {
    const LEN_MAX: usize = 200;
    let at = Some(call.body_selection).filter(|it| it.range().len() <= LEN_MAX)?;
    let text = call.body().and_then(|body| body.read(at));
    text.ok().filter(|it| !it.contains('\n'))
}

fn ask_for_replacement(call: &Call, text: &str) -> Result<Stage> {
    if text.is_empty() {
        return Err(Error::failed("type a pattern to search for"));
    }
    let (text, filters) = Filters::split(text);
    let scope = filters.describe().map(|words| format!(" ({words})"));
    let pattern = Pattern::new(text, filters)?;
    let kind = if pattern.is_plain {
        "the plain text "
    } else {
        ""
    };
    let title = format!("Replace {kind}{text}{} with", scope.unwrap_or_default());
    let prompt = overlays::prompt(call.call, &title, "")?;
    Ok(Stage::Replacement { prompt, pattern })
}

/// Sorts the lines, and reads those that the search has cut short. Returns what is missing.
fn complete(root: &str, lines: &mut Vec<LineMatch>, response: &Response) -> Option<String> {
    lines.sort_by(|a, b| a.path.cmp(&b.path));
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
    let unread = lines.extract_if(.., |it| it.partial).last();
    let unread = unread.map(|it| format!("skipped {}, which cannot be read whole", it.path));
    check_complete(response)
        .err()
        .map(|it| it.message)
        .or(unread)
}
