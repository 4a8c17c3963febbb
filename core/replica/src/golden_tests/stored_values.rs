//! The values that are stored outside entries and snapshots.

use alloc::string::String;
use alloc::vec;

use super::{Codec, File, STRANGE, Variants, check, check_plain, golden, variants};
use crate::ids::{Seq, Shard};
use crate::model::entry::ChainHash;
use crate::stored::Mark;
use crate::stored::history::{LineEdit, OperationKind, Period, Remark};
use crate::stored::terminal::Position;

variants!(KINDS, OperationKind: Change Mark Other Undo);
variants!(PERIODS, Period: Marks Operations Since SinceMark Unfinished);

#[test]
fn operations_keep_their_bytes() {
    use OperationKind::{Change, Mark, Other, Undo};
    let kinds = [Change, Mark, Other, Undo].map(|kind| ("kind", kind));
    check(
        golden!("operation_kinds.txt"),
        &KINDS,
        &Codec::PLAIN,
        &kinds,
    );

    let periods = [
        ("two names", Period::Marks("first".into(), STRANGE.into())),
        ("two ids", Period::Operations(vec![1, u64::MAX])),
        ("an id", Period::Since(300)),
        ("a name", Period::SinceMark("first".into())),
        ("an id", Period::Unfinished(300)),
    ];
    check(golden!("periods.txt"), &PERIODS, &Codec::PLAIN, &periods);
}

#[test]
fn records_keep_their_bytes() {
    let mark = Mark {
        shard: Shard::Layout,
        seq: Seq::new(300),
        chain: ChainHash([0xC3; 32]),
    };
    let remark = Remark {
        path: STRANGE.into(),
        reason: "it is private".into(),
        conflict: true,
    };
    let edit = LineEdit {
        line: 300,
        before: String::new(),
        after: STRANGE.into(),
    };
    let position = Position {
        stream: u64::MAX,
        offset: 300,
    };

    let name = "a mark, a remark, an edit of a line and a position";
    let records = (mark, remark, edit, position);
    check_plain(golden!("stored_values.txt"), &[(name, records)]);
}
