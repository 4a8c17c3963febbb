//! Opening, editing and saving files in every line ending and several encodings.

use apex_replica::model::format::{Eol, FormatError, Reformat};
use apex_replica::protocol::request::Inspection;
use apex_replica::replica::buffers;
use apex_replica::replica::undo;
use apex_replica::replica::undo::Direction;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use super::harness::{Editor, TestDaemon};
use crate::storage::disk::testing::assert_fails;

/// A character with its bytes, written out so that the tests do not depend on the encoder.
type Symbol = (char, &'static [u8]);

/// An encoding's name, its BOM, and some characters, of which the first two are CR and LF.
type Sample = (&'static str, &'static [u8], [Symbol; 4]);

#[rustfmt::skip]
const SAMPLES: [Sample; 7] = [
    ("utf-8", b"", [CR, LF, ('a', b"a"), ('é', b"\xC3\xA9")]),
    ("utf-8", b"\xEF\xBB\xBF", [CR, LF, (' ', b" "), ('日', b"\xE6\x97\xA5")]),
    ("utf-16le", b"\xFF\xFE",
        [('\r', b"\r\0"), ('\n', b"\n\0"), ('上', b"\nN"), ('🙂', b"=\xD8B\xDE")]),
    ("utf-16be", b"\xFE\xFF",
        [('\r', b"\0\r"), ('\n', b"\0\n"), ('a', b"\0a"), ('🙂', b"\xD8=\xDEB")]),
    ("latin1", b"", [CR, LF, ('€', b"\x80"), ('é', b"\xE9")]),
    ("shift_jis", b"", [CR, LF, ('表', b"\x95\\"), ('日', b"\x93\xFA")]),
    ("gbk", b"", [CR, LF, ('一', b"\xD2\xBB"), ('中', b"\xD6\xD0")]),
];
const CR: Symbol = ('\r', b"\r");
const LF: Symbol = ('\n', b"\n");

impl Editor {
    fn format(&self) -> [Option<&str>; 2] {
        ["encoding", "eol"].map(|key| self.buffer().setting(key))
    }

    fn encoding(&mut self, name: &str) -> Result<(), FormatError> {
        let change = Reformat::encoding(self.buffer(), name)?;
        undo::reformat(self.ui.node(), self.id, change).unwrap();
        Ok(())
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn random_edits_change_only_the_edited_bytes_in_every_format() {
    for seed in 0..SAMPLES.len() * 6 {
        println!("seed {seed}");
        edit_at_random(seed).await;
    }
}

async fn edit_at_random(seed: usize) {
    let mut stream = blake3::Hasher::new()
        .update(seed.to_string().as_bytes())
        .finalize_xof();
    let mut below = |end: usize| {
        let mut byte = [0];
        stream.fill(&mut byte);
        usize::from(byte[0]) % end
    };
    let (name, bom, symbols) = SAMPLES[seed % SAMPLES.len()];
    let mut model: Vec<Symbol> = Vec::new();
    model.extend((!bom.is_empty()).then_some(('\u{FEFF}', bom)));
    let start = model.len();
    model.push(symbols[3]);
    for _ in 0..=below(8) {
        // CRLF, LF or a mixture.
        model.extend(&symbols[[0, 1, below(2)][seed % 3]..2]);
        model.extend((0..below(5)).map(|_| symbols[2 + below(2)]));
    }
    let bytes = |model: &[Symbol]| model.iter().flat_map(|s| s.1).copied().collect::<Vec<u8>>();
    let mut editor = Editor::open(&bytes(&model)).await;
    assert_eq!(editor.put().await.unwrap(), bytes(&model));
    if bom.is_empty() {
        editor.encoding(name).unwrap();
    }
    assert!(!editor.buffer().is_modified());
    for _ in 0..5 {
        let text: String = model.iter().map(|symbol| symbol.0).collect();
        assert_eq!(editor.text(), text);
        if text.contains('\n') {
            let is_crlf = text.matches("\r\n").count() * 2 > text.matches('\n').count();
            assert_eq!(editor.format()[1], is_crlf.then_some("crlf"));
        }
        let at = start + below(model.len() - start + 1);
        if at < model.len() && below(3) == 0 {
            model.remove(at);
            let (node, at) = (editor.ui.node(), at as u64);
            let group = node.new_group();
            buffers::replace(
                node,
                editor.view,
                Splice::new(Span::new(at, at + 1), ""),
                Span::at(at),
                group,
            )
            .unwrap();
        } else {
            model.insert(at, symbols[below(4)]);
            editor.insert(at, &model[at].0.to_string());
        }
        assert_eq!(editor.put().await.unwrap(), bytes(&model));
    }
    let query = Inspection::Text(editor.id.to_string());
    let text = editor.daemon.peer().await.bytes(query).await;
    assert_eq!(text.unwrap(), bytes(&model));
    editor.daemon.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn malformed_utf16_and_utf32_open_as_bytes_and_round_trip() {
    for bytes in [
        &b"\xFF\xFEa\0b"[..],
        b"\xFE\xFF\xD8=\0a",
        b"\xFF\xFE\0\0a\0\0\0",
    ] {
        let mut editor = Editor::open(bytes).await;
        assert_eq!(editor.format(), [None, None]);
        assert_eq!(editor.put().await.unwrap(), bytes);
        editor.daemon.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn put_refuses_to_mix_encodings_until_the_user_names_one() {
    let mut editor = Editor::open(b"caf\xE9\n").await;
    editor.insert(0, "é");
    assert_fails(editor.put().await, "would mix");
    assert_eq!(editor.encoding("gbk"), Err(FormatError::Modified));
    editor.encoding("latin1").unwrap();
    assert_eq!(editor.put().await.unwrap(), b"\xE9caf\xE9\n");
    editor.insert(6, "日");
    assert_fails(editor.put().await, "(U+65E5) on line 2");
    editor.encoding("utf-8").unwrap();
    assert_eq!(editor.put().await.unwrap(), "écafé\n日".as_bytes());
    let result = editor.encoding("latin1");
    assert!(matches!(result, Err(FormatError::Encode(_))));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_conversion_is_one_undo_step_that_includes_its_setting() {
    let mut editor = Editor::open("é\n".as_bytes()).await;
    for (name, expected) in [
        ("latin1", &b"\xE9\n"[..]),
        ("utf-16be", b"\xFE\xFF\0\xE9\0\n"),
        ("utf-8-bom", b"\xEF\xBB\xBF\xC3\xA9\n"),
        ("utf-8", b"\xC3\xA9\n"),
    ] {
        let before = editor.on_disk();
        editor.encoding(name).unwrap();
        assert!(editor.buffer().is_modified());
        editor.undo();
        assert_eq!(editor.put().await.unwrap(), before);
        undo::step(editor.ui.node(), editor.view, Direction::Forth).unwrap();
        assert_eq!(editor.put().await.unwrap(), expected);
    }
    let change = Reformat::eol(editor.buffer().text(), Eol::Crlf);
    undo::reformat(editor.ui.node(), editor.id, change).unwrap();
    assert_eq!(editor.text(), "é\r\n");
    assert_eq!(editor.format(), [None, Some("crlf")]);
    editor.undo();
    assert_eq!(editor.text(), "é\n");
    assert_eq!(editor.format(), [None, None]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reload_keeps_a_chosen_encoding_and_follows_conversions_on_disk() {
    let mut editor = Editor::open(b"\xE9\n").await;
    editor.encoding("koi8-r").unwrap();
    editor.encoding("latin1").unwrap();
    let latin1 = [Some("windows-1252"), Some("crlf")];
    for (bytes, text, format) in [
        (&b"\xE8\r\n"[..], "è\r\n", latin1),
        (b"\xC3\xA9\n", "é\n", [None, None]),
        (b"\xFF\xFEa\0", "\u{FEFF}a", [Some("UTF-16LE"), None]),
        (b"ab", "ab", [None, None]),
    ] {
        editor.daemon.write("file", bytes);
        editor.get().await.unwrap();
        assert_eq!((editor.text(), editor.format()), (text.into(), format));
    }
    editor.undo();
    assert_eq!(editor.put().await.unwrap(), b"\xFF\xFEa\0");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn utf16_applies_to_partial_writes_and_survives_a_restart() {
    let mut editor = Editor::open(b"\xFF\xFEa\0b\0").await;
    let written = editor.write_part(Span::new(2, 3), "part".into()).await;
    assert!(written.is_ok(), "{written:?}");
    assert_eq!(editor.daemon.read("part"), b"\xFF\xFEb\0");
    let mut editor = Editor::attach(TestDaemon::start_in(editor.daemon.stop().await)).await;
    editor.insert(3, "c");
    assert_eq!(editor.put().await.unwrap(), b"\xFF\xFEa\0b\0c\0");
}
