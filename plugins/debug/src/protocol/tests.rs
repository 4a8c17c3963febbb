//! Tests of the wire format, and of messages that do not follow the specification.

use runners::lenient::read;
use serde_json::json;

use super::envelope::{Incoming, Outgoing};
use super::events::{AdapterEvent, StopReason};
use super::requests::{Context, Request, StartDebugging};
use super::responses::{Children, Count, ReverseResponse, SetBreakpoints, StackTrace};

#[test]
fn a_request_always_has_arguments_but_no_null_ones() {
    let request = Request::Threads {};
    let expected = json!({"type": "request", "seq": 3, "command": "threads", "arguments": {}});
    assert_eq!(json!(Outgoing::Request { seq: 3, request }), expected);

    let request = Request::Evaluate {
        expression: "a".into(),
        context: Context::Repl,
        frame_id: None,
    };
    let expected = json!({"expression": "a", "context": "repl"});
    assert_eq!(json!(request)["arguments"], expected);
}

#[test]
fn the_body_of_a_reverse_response_is_an_object() {
    let bodies = [
        ReverseResponse::RunInTerminal { process_id: 7 },
        ReverseResponse::StartDebugging {},
    ];
    assert_eq!(json!(bodies), json!([{"processId": 7}, {}]));
}

#[test]
fn a_stop_with_an_unknown_reason_and_bad_fields_has_its_thread() {
    let body = json!({"reason": "fork", "allThreadsStopped": "yes", "text": null, "threadId": 0});
    let AdapterEvent::Stopped(stop) = AdapterEvent::new("stopped", &body) else {
        panic!("the event is lost");
    };

    assert_eq!(stop.reason, StopReason::Other);
    assert_eq!(stop.thread_id, Some(0));
    assert!(!stop.all_threads_stopped);
}

#[test]
fn a_bad_breakpoint_does_not_shift_the_others() {
    let body = json!({"breakpoints": [null, {"id": "a", "verified": true, "line": 3}]});
    let SetBreakpoints { breakpoints } = read(&body);

    assert!(!breakpoints[0].verified);
    assert!(breakpoints[1].verified);
    assert_eq!(breakpoints[1].line.index(), Some(2));
}

#[test]
fn numbers_out_of_range_do_not_lose_a_variable() {
    let variable = json!({"indexedVariables": u64::MAX, "namedVariables": -1, "value": "v"});
    let Children { variables, .. } = read(&json!({"variables": [variable]}));

    assert_eq!(variables[0].indexed_variables, Some(Count(0x7fff_ffff)));
    assert_eq!(variables[0].named_variables, Some(Count(0)));
    assert_eq!(variables[0].value, "v");
}

#[test]
fn sources_and_configurations_return_to_the_adapter_unchanged() {
    let own = json!({"name": null, "sourceReference": 7, "adapterData": [1]});

    let trace: StackTrace = read(&json!({"stackFrames": [{"source": own}]}));
    assert_eq!(trace.stack_frames[0].source.json, own);

    let start: StartDebugging = read(&json!({"configuration": own}));
    assert_eq!(start.configuration.json, own);
}

#[test]
fn a_refusal_without_a_message_names_its_command() {
    let response: Incoming = read(&json!({"command": "next", "message": 1, "body": "no"}));
    assert_eq!(
        response.into_result(),
        Err("the adapter refused `next`".into())
    );
}
