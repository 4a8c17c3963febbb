use apex_replica::model::proposal::Landed as CoreLanded;

use super::proposals::Change as Wit;
use super::*;
use crate::permissions::testing::granted;
use crate::runtime::testing::Script;

fn applied(old: &str, new: &str) -> Vec<Splice> {
    let splices = diff::splices(&old.into(), &new.into());
    let mut text = apex_replica::text::Text::from(old);
    edit::check(&splices, text.len()).unwrap();
    edit::apply(&mut text, &splices);
    assert_eq!(text.to_string(), new);
    for pair in splices.windows(2) {
        assert!(pair[0].at.q1 < pair[1].at.q0, "{splices:?}");
    }
    splices
}

const PROPOSE: &str = "{ cap = 'shard.propose', scope = 'buffer:*' }";
/// The version of buffer 7.
const VERSION: u64 = 1;

fn all_permissions() -> Permissions {
    let others = "{ cap = 'file.put', scope = 'buffer:*' }, { cap = 'file.open', scope = '/a/*' }";
    granted(&format!("{PROPOSE}, {others}"))
}

/// Converts changes in a session with buffer 7 in window 9.
fn propose_as(permissions: &Permissions, changes: Vec<Wit>) -> Result<Vec<Change>> {
    let mut script = Script::new();
    script.buffer(7, "/a/x.rs", "one\ntwo\n");
    script.window(9, 7);
    convert(changes, &script.state, permissions)
}

fn propose(changes: Vec<Wit>) -> Result<Vec<Change>> {
    propose_as(&all_permissions(), changes)
}

#[track_caller]
fn assert_fails(result: Result<Vec<Change>>, code: Code) {
    assert_eq!(result.unwrap_err().code, code as u32);
}

fn edit_of(buffer: u64, q0: u64, q1: u64) -> Wit {
    let (at, text) = (types::Span { q0, q1 }, "x".into());
    Wit::Edit(proposals::Edit {
        buffer,
        base: VERSION,
        splices: vec![types::Splice { at, text }],
    })
}

#[test]
fn a_replaced_text_becomes_the_smallest_splices_that_make_it() {
    assert_eq!(applied("a\nb\nc\n", "a\nb\nc\n"), []);
    let deletions = [Span::new(1, 3), Span::new(7, 8)].map(|at| Splice::new(at, ""));
    assert_eq!(applied("a  \nb\nc \n", "a\nb\nc\n"), deletions);
    let splices = applied("é漢 one\n", "é漢 öne\n");
    assert_eq!(splices, [Splice::new(Span::new(3, 4), "ö")]);
}

#[test]
fn differences_of_any_shape_lead_to_the_new_text() {
    let texts = [
        "",
        "\n",
        "a",
        "a\n",
        "a\nb",
        "b\na\n",
        "x\ny\nz\n",
        "é\r\nb\r\n",
        "aaa\naaa\n",
    ];
    for old in texts {
        for new in texts {
            applied(old, new);
        }
    }
    let long: String = (0..20_000).map(|i| format!("line {i}\n")).collect();
    let other = long.replace("7\n", "seven\n");
    applied(&long, &other);
    applied(&"x".repeat(40_000), &"y".repeat(40_000));
}

#[test]
fn an_edit_needs_a_permission_a_buffer_and_a_position_in_it() {
    assert!(propose(vec![edit_of(7, 0, 8)]).is_ok());
    assert_fails(propose(vec![edit_of(7, 0, 9)]), Code::OutOfRange);
    assert_fails(propose(vec![edit_of(7, 3, 2)]), Code::OutOfRange);
    assert_fails(propose(vec![edit_of(8, 0, 0)]), Code::NotFound);
    assert_fails(propose(Vec::new()), Code::Limit);
    let (revoked, edit) = (all_permissions(), edit_of(7, 0, 1));
    revoked.revoke();
    assert_fails(propose_as(&revoked, vec![edit]), Code::NotGranted);
}

#[test]
fn a_second_edit_of_a_buffer_is_checked_by_the_leader() {
    // Its positions are those after the first edit, which only the leader computes.
    let twice = vec![edit_of(7, 8, 8), edit_of(7, 9, 9)];
    assert_eq!(propose(twice).unwrap().len(), 2);
}

#[test]
fn a_put_and_an_open_need_their_own_permissions() {
    let propose = |change| propose_as(&granted(PROPOSE), vec![change]);
    let (open, look) = (Wit::Open("/a/y".into()), Wit::Look((9, "y".into())));
    for change in [Wit::Put((7, 1)), Wit::GetIfClean((7, 1)), open, look] {
        assert_fails(propose(change), Code::NotGranted);
    }
    assert!(propose(Wit::Close(9)).is_ok());
}

#[test]
fn a_path_to_open_is_absolute_plain_and_granted() {
    let open = |place: &str| propose(vec![Wit::Open(place.into())]);
    let (path, address) = ("/a/y.rs".into(), "12".into());
    let expected = [Change::Open { path, address }];
    assert_eq!(open("/a/y.rs:12").unwrap(), expected);
    assert_fails(open("/etc/passwd"), Code::NotGranted);
    assert_fails(open("/a/../etc/passwd"), Code::OutOfRange);
    assert_fails(open("y.rs"), Code::OutOfRange);
}

#[test]
fn a_replacement_of_an_older_text_is_stale() {
    let replace = |base| {
        let (buffer, text) = (7, "one\n".into());
        let replacement = proposals::Replacement { buffer, base, text };
        propose(vec![Wit::Replace(replacement)])
    };
    let changes = replace(VERSION).unwrap();
    let [Change::Edit { splices, .. }] = changes.as_slice() else {
        panic!("{changes:?}")
    };
    assert_eq!(*splices, [Splice::new(Span::new(4, 8), "")]);
    let stale = replace(VERSION - 1).unwrap_err();
    assert_eq!((stale.code, stale.retry), (Code::Stale as u32, false));
}

#[test]
fn a_proposal_has_a_size() {
    let board = proposals::Board {
        name: "/a/+T".into(),
        text: "x".repeat(limits::PROPOSAL_LEN_MAX + 1),
        column: 0,
    };
    assert_fails(propose(vec![Wit::Board(board)]), Code::Limit);
}

#[test]
fn a_failed_action_is_an_error_that_names_it() {
    let landed = CoreLanded {
        version: Version::new(3),
        ..CoreLanded::default()
    };
    let failed = CoreLanded {
        refusal: Some(Refusal::Refused("the disk is full".to_owned())),
        ..landed.clone()
    };
    let good = decided(Ok(vec![landed.clone()]), &["edit"]).unwrap();
    assert_eq!(good[0].version, 3);
    let error = decided(Ok(vec![landed, failed]), &["edit", "put"]).unwrap_err();
    assert_eq!(error.code, Code::Refused as u32);
    assert_eq!(error.message, "put: the disk is full; the edits stand");
    let retry = decided(Err(Refusal::Retry("the leader is away".to_owned())), &[]).unwrap_err();
    assert_eq!((retry.code, retry.retry), (Code::Retry as u32, true));
}

#[test]
fn a_refusal_names_a_buffer_only_to_a_tool_that_may_read_it() {
    use Wit::{Close, GetIfClean, Put, Show};
    for (scope, expected) in [("*.rs", "on buffer:/a/x.rs"), ("*.md", "on buffer 7")] {
        let want = format!("{{ cap = 'shard.follow', scope = 'buffer:{scope}' }}");
        let (edit, show) = (edit_of(7, 0, 1), Show((7, String::new())));
        for change in [edit, show, Put((7, 1)), GetIfClean((7, 1)), Close(9)] {
            let refusal = propose_as(&granted(&want), vec![change]).unwrap_err();
            assert!(refusal.message.ends_with(expected), "{}", refusal.message);
        }
    }
}

#[test]
fn a_jump_selects_nothing() {
    let jump = |body: &str| propose(vec![Wit::Other(("jump".into(), body.into()))]);
    let text = apex_replica::text::Text::from("é\r\nb,c\r\nd");
    for (given, q) in [
        ("2", 3),
        ("2:2", 4),
        ("2,3", 3),
        ("#4,#6", 4),
        ("/,c/", 4),
        (",", 0),
    ] {
        let changes = jump(&format!(r#"{{"place": "/a/y:{given}"}}"#)).unwrap();
        let [Change::Open { address, .. }] = changes.as_slice() else {
            panic!("{changes:?}")
        };
        assert_eq!(
            address::resolve(&text, address),
            Some(Span::at(q)),
            "{given}"
        );
    }
    assert_fails(jump(r#"{"place": "/b/y"}"#), Code::NotGranted);
    assert_fails(jump("["), Code::OutOfRange);
}
