//! Stopping at exceptions and at the failure of a test, and their descriptions.

use runners::{Debugging, plain};
use serde_json::{Value, json};

use crate::json::{items, text};
use crate::preferences::Preferences;

/// The name of the filter that apex adds to the adapter's.
const FAILURE: &str = "apex-test-failure";
const CAUSE_COUNT_MAX: usize = 8;

/// Returns the kinds of exception that the user can choose to stop on.
pub fn filters(capabilities: &Value, test: Option<&Debugging>) -> Vec<Value> {
    let mut all = items(&capabilities["exceptionBreakpointFilters"]).to_vec();
    if test.is_some_and(|it| !it.stop_in.is_empty() || it.stop_on.is_some()) {
        all.push(failure_filter());
    }
    all
}

/// Returns the commands and arguments that apply the user's choice.
pub fn requests(
    capabilities: &Value,
    test: Option<&Debugging>,
    preferences: &Preferences,
) -> Vec<(&'static str, Value)> {
    let stops = stops_at_failure(preferences);
    let with_condition = |mut value: Value| {
        if let Some(condition) = test.and_then(|it| it.stop_if.as_deref()) {
            value["condition"] = condition.into();
        }
        Vec::from_iter(stops.then_some(value))
    };
    let mut requests = Vec::new();
    if let Some(test) = test.filter(|it| !it.stop_in.is_empty())
        && capabilities["supportsFunctionBreakpoints"] == true
    {
        let names = test.stop_in.iter();
        let all = Vec::from_iter(names.flat_map(|it| with_condition(json!({"name": it}))));
        let arguments = json!({"breakpoints": all});
        requests.push(("setFunctionBreakpoints", arguments));
    }
    let offered = items(&capabilities["exceptionBreakpointFilters"]);
    if !offered.is_empty() {
        let chosen = offered.iter().filter(|it| preferences.stops_on(it));
        let chosen = Vec::from_iter(chosen.map(|it| text(&it["filter"])));
        let mut arguments = json!({"filters": chosen});
        if let Some(filter) = test.and_then(|it| it.stop_on.as_deref())
            && !chosen.contains(&filter)
            && capabilities["supportsExceptionFilterOptions"] == true
        {
            arguments["filterOptions"] = with_condition(json!({"filterId": filter})).into();
        }
        requests.push(("setExceptionBreakpoints", arguments));
    }
    requests
}

pub fn stops_at_failure(preferences: &Preferences) -> bool {
    preferences.stops_on(&failure_filter())
}

fn failure_filter() -> Value {
    json!({"filter": FAILURE, "label": "Test failures", "default": true})
}

/// Takes the body of a `stopped` event.
pub fn describe_stop(body: &Value) -> Option<String> {
    let reason = text(&body["reason"]);
    let parts = ["text", "description"].map(|it| text(&body[it]));
    ["exception", "signal"]
        .contains(&reason)
        .then(|| plain(&pair(parts).unwrap_or(reason.into())))
}

/// Takes the response to `exceptionInfo`. Returns one line, and then the trace and the causes.
pub fn describe_info(body: &Value) -> Option<(String, String)> {
    let details = &body["details"];
    let message = [&body["description"], &details["message"]].map(text);
    let message = message.into_iter().find(|it| !it.is_empty());
    let heading = pair([text(&body["exceptionId"]), message.unwrap_or_default()])?;
    let trace = text(&details["stackTrace"]).trim_end();
    let mut lines = vec![trace.trim_end_matches(heading.trim_end()).to_owned()];
    let first_cause = |it: &'_ Value| items(&it["innerException"]).first().cloned();
    for cause in std::iter::successors(first_cause(details), first_cause).take(CAUSE_COUNT_MAX) {
        let name = pair([&cause["typeName"], &cause["message"]].map(text));
        lines.push(format!("caused by {}", name.unwrap_or_default()));
        lines.push(text(&cause["stackTrace"]).trim_end().into());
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
    use super::*;

    #[test]
    fn an_exception_has_its_trace_and_its_causes() {
        let cause = json!({"typeName": "OSError", "message": "gone", "stackTrace": "b.py:2\n"});
        let details = json!({"message": "no", "stackTrace": "a.py:1", "innerException": [cause]});
        let found = describe_info(&json!({"exceptionId": "KeyError", "details": details}));
        let rest = "a.py:1\ncaused by OSError: gone\nb.py:2";
        assert_eq!(found, Some(("KeyError: no".into(), rest.into())));
        assert_eq!(describe_info(&Value::Null), None);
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
        let sent = |it| requests(&capabilities(it), Some(&test), &Preferences::default());
        assert_eq!(sent(true)[0].1, json!({"filters": ["all"]}));
        let options = json!([{"filterId": "all", "condition": "x"}]);
        assert_eq!(sent(false)[0].1["filterOptions"], options);
    }
}
