//! Stopping at exceptions and at the failure of a test, and their descriptions.

use runners::{Debugging, plain};

use crate::preferences::Preferences;
use crate::protocol::events::{StopReason, Stopped};
use crate::protocol::requests::{FilterOptions, FunctionBreakpoint, Request};
use crate::protocol::responses::{Capabilities, ExceptionFilter, ExceptionInfo};

/// The name of the filter that apex adds to the adapter's.
const FAILURE: &str = "apex-test-failure";
const CAUSE_COUNT_MAX: usize = 8;

/// Returns the kinds of exception that the user can choose to stop on.
pub fn filters(capabilities: &Capabilities, test: Option<&Debugging>) -> Vec<ExceptionFilter> {
    let mut all = capabilities.filters().to_vec();
    if test.is_some_and(|it| !it.stop_in.is_empty() || it.stop_on.is_some()) {
        all.push(failure_filter());
    }
    all
}

/// Returns the requests that apply the user's choice.
pub fn requests(
    capabilities: &Capabilities,
    test: Option<&Debugging>,
    preferences: &Preferences,
) -> Vec<Request> {
    let stops = stops_at_failure(preferences);
    let mut requests = Vec::new();

    if let Some(test) = test
        && !test.stop_in.is_empty()
        && capabilities.supports_function_breakpoints
    {
        let names = if stops { &test.stop_in[..] } else { &[] };
        let breakpoint = |name: &String| FunctionBreakpoint {
            name: name.clone(),
            condition: test.stop_if.clone(),
        };
        let breakpoints = names.iter().map(breakpoint).collect();
        requests.push(Request::SetFunctionBreakpoints { breakpoints });
    }

    let offered = capabilities.filters();
    if offered.is_empty() {
        return requests;
    }

    let chosen = offered.iter().filter(|filter| preferences.stops_on(filter));
    let filters = Vec::from_iter(chosen.map(|filter| filter.id.clone()));

    let mut filter_options = None;
    if let Some(test) = test
        && let Some(filter) = &test.stop_on
        && !filters.contains(filter)
        && capabilities.supports_exception_filter_options
    {
        let options = FilterOptions {
            filter_id: filter.clone(),
            condition: test.stop_if.clone(),
        };
        filter_options = Some(Vec::from_iter(stops.then_some(options)));
    }

    requests.push(Request::SetExceptionBreakpoints {
        filters,
        filter_options,
    });
    requests
}

pub fn stops_at_failure(preferences: &Preferences) -> bool {
    preferences.stops_on(&failure_filter())
}

fn failure_filter() -> ExceptionFilter {
    ExceptionFilter {
        id: FAILURE.into(),
        label: "Test failures".into(),
        default: true,
    }
}

pub fn describe_stop(stop: &Stopped) -> Option<String> {
    let reason = match stop.reason {
        StopReason::Exception => "exception",
        StopReason::Signal => "signal",
        StopReason::Attach | StopReason::Other => return None,
    };

    let description = pair([&stop.text, &stop.description]);
    Some(plain(description.as_deref().unwrap_or(reason)))
}

/// Returns one line, and then the trace and the causes.
pub fn describe_info(info: &ExceptionInfo) -> Option<(String, String)> {
    let details = &info.details;
    let message = if info.description.is_empty() {
        &details.message
    } else {
        &info.description
    };
    let heading = pair([&info.exception_id, message])?;

    let trace = details.stack_trace.trim_end();
    let mut lines = vec![trace.trim_end_matches(heading.trim_end()).to_owned()];

    let causes = std::iter::successors(details.cause(), |exception| exception.cause());
    for cause in causes.take(CAUSE_COUNT_MAX) {
        let name = pair([&cause.type_name, &cause.message]);
        lines.push(format!("caused by {}", name.unwrap_or_default()));
        lines.push(cause.stack_trace.trim_end().into());
    }

    // The stack has the frames of libraries and of apex's own reporter.
    let foreign = ["node_modules/", "node:internal/", "File \"<string>\""];
    let is_foreign = |line: &str| foreign.iter().any(|it| line.contains(it));
    let all = lines.iter().flat_map(|it| it.lines());
    let kept = Vec::from_iter(all.filter(|it| !is_foreign(it)));
    Some((plain(&heading), plain(&kept.join("\n"))))
}

/// Takes the output of gdb's `info program`, because its event does not name the signal.
pub fn describe_signal(output: &str) -> Option<String> {
    let (_, rest) = output.split_once(" signal ")?;
    Some(rest.lines().next()?.trim_end_matches('.').into())
}

fn pair(parts: [&str; 2]) -> Option<String> {
    match parts {
        ["", ""] => None,
        ["", only] | [only, ""] => Some(only.into()),
        [name, message] if message.starts_with(name) => Some(message.into()),
        _ => Some(parts.join(": ")),
    }
}

#[cfg(test)]
mod tests {
    use runners::lenient::read;
    use serde_json::json;

    use super::*;

    #[test]
    fn an_exception_has_its_trace_and_its_causes() {
        let cause = json!({"typeName": "OSError", "message": "gone", "stackTrace": "b.py:2\n"});
        let details = json!({"message": "no", "stackTrace": "a.py:1", "innerException": [cause]});
        let info = json!({"exceptionId": "KeyError", "details": details});
        let found = describe_info(&read(&info));
        let rest = "a.py:1\ncaused by OSError: gone\nb.py:2";
        assert_eq!(found, Some(("KeyError: no".into(), rest.into())));
        assert_eq!(describe_info(&read(&json!(null))), None);
    }

    #[test]
    fn the_users_filter_is_not_narrowed_to_failures() {
        let capabilities = |default| {
            let filters = json!([{"filter": "all", "default": default}]);
            json!({"exceptionBreakpointFilters": filters, "supportsExceptionFilterOptions": true})
        };
        let test = Debugging {
            stop_on: Some("all".into()),
            stop_if: Some("x".into()),
            ..Debugging::default()
        };
        let sent = |default| {
            let capabilities = read(&capabilities(default));
            json!(requests(
                &capabilities,
                Some(&test),
                &Preferences::default()
            ))
        };
        assert_eq!(sent(true)[0]["arguments"], json!({"filters": ["all"]}));
        let options = json!([{"filterId": "all", "condition": "x"}]);
        assert_eq!(sent(false)[0]["arguments"]["filterOptions"], options);
    }
}
