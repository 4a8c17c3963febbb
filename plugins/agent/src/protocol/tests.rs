//! Tests of the wire format, and of messages that do not follow the specification.

use runners::lenient::read;
use serde_json::json;

use super::agent::{AgentInfo, ChangeSetting};
use super::client::{FileResponse, RequestPermission, WriteFile};
use super::rpc::{Incoming, Outgoing};
use super::updates::{Status, ToolKind, Update};

#[test]
fn requests_and_responses_have_only_their_own_fields() {
    let request = ChangeSetting::Model {
        session_id: "s",
        model_id: "m",
    };
    let expected = json!({"jsonrpc": "2.0", "id": 1, "method": "session/set_model",
        "params": {"sessionId": "s", "modelId": "m"}});
    assert_eq!(json!(Outgoing::request(1, &request)), expected);

    let response = Outgoing::success(&json!("a"), FileResponse::Written {});
    let expected = json!({"jsonrpc": "2.0", "id": "a", "result": {}});
    assert_eq!(json!(response), expected);
}

#[test]
fn any_error_but_null_is_a_failure() {
    for error in [json!(null), json!("no"), json!({}), json!({"code": "x"})] {
        let response: Incoming = read(&json!({"id": 1, "error": error}));
        assert_eq!(response.error.is_none(), error.is_null());
    }
}

#[test]
fn a_tool_call_survives_bad_fields_and_unknown_values() {
    let update = json!({
        "sessionUpdate": "tool_call", "toolCallId": "1", "title": 7, "kind": "teleport",
        "status": "failed", "rawOutput": "text", "locations": [{"path": "a", "line": -1}],
        "content": [null, {"content": {"type": "video"}}],
    });
    let Update::ToolCall(call) = Update::new(&read(&update)) else {
        panic!("the update is lost");
    };

    assert_eq!(call.title, None);
    assert_eq!(call.kind, Some(ToolKind::Other));
    assert_eq!(call.status, Some(Status::Failed));
    assert_eq!(call.locations[0].path, "a");
    assert_eq!(call.content[1].content.to_text(), "[video]");
}

#[test]
fn a_bad_option_does_not_lose_a_request_for_permission() {
    let options = json!(["bad", {"optionId": 2, "name": "Allow"}]);
    let request: RequestPermission = read(&json!({"toolCall": null, "options": options}));

    assert_eq!(request.options[1].option_id, 2);
    assert_eq!(request.options[1].name, "Allow");
}

#[test]
fn a_bad_capability_does_not_hide_the_others() {
    let capabilities =
        json!({"loadSession": true, "promptCapabilities": 1, "sessionCapabilities": {"list": 1}});
    let info: AgentInfo = read(&json!({"agentCapabilities": capabilities, "authMethods": {}}));

    assert!(info.agent_capabilities.load_session);
    assert!(info.agent_capabilities.session_capabilities.list.is_some());
}

#[test]
fn bad_content_is_not_taken_for_an_empty_file() {
    for content in [json!(null), json!(1), json!(["a"])] {
        let request: WriteFile = read(&json!({"path": "a", "content": content}));
        assert_eq!(request.content, None);
    }
}
