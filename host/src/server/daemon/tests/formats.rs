//! Opening, editing and saving files in every line ending and several encodings.

use std::fs;
use std::path::PathBuf;

use apex_core::ids::{BufferId, Shard, ViewId};
use apex_core::model::buffer::Buffer;
use apex_core::model::format::{Eol, FormatError, Reformat};
use apex_core::protocol::v2::{ClientMessage, Query};
use apex_core::text::Span;

use super::files::{is_modified, put, type_at, window_on};
use super::reloads::request_get;
use super::{Party, TestDaemon, test};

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

/// A file that is open in a leading UI.
struct Editor {
    daemon: TestDaemon,
    ui: Party,
    path: PathBuf,
    id: BufferId,
    view: ViewId,
}

impl Editor {
    async fn open(bytes: &[u8]) -> Self {
        let daemon = TestDaemon::start();
        let path = daemon.path("file");
        fs::write(&path, bytes).unwrap();
        let mut ui = daemon.ui().await;
        let (id, view) = window_on(&mut ui, path.to_str().unwrap()).await;
        Self {
            daemon,
            ui,
            path,
            id,
            view,
        }
    }

    fn buffer(&self) -> &Buffer {
        self.ui
            .client
            .node()
            .unwrap()
            .state()
            .buffer(self.id)
            .unwrap()
    }

    fn format(&self) -> [Option<&str>; 2] {
        ["encoding", "eol"].map(|key| self.buffer().setting(key))
    }

    fn text(&self) -> String {
        self.ui.text_of(self.id)
    }

    fn insert(&mut self, at: usize, text: &str) {
        type_at(&mut self.ui, self.view, at as u64, text);
    }

    fn encoding(&mut self, name: &str) -> Result<(), FormatError> {
        let change = Reformat::encoding(self.buffer(), name)?;
        self.ui.node().reformat(self.id, change).unwrap();
        Ok(())
    }

    async fn reload(&mut self, bytes: &[u8]) {
        fs::write(&self.path, bytes).unwrap();
        let request = request_get(&mut self.ui, self.id).await;
        self.ui.reply(request).await.unwrap();
    }

    /// Returns the file's bytes, or the error message.
    async fn put(&mut self) -> Result<Vec<u8>, String> {
        put(&mut self.ui, self.id, false)
            .await
            .map_err(|error| error.message)?;
        self.ui.until(|ui| !is_modified(ui, self.id)).await;
        Ok(fs::read(&self.path).unwrap())
    }
}

#[test]
fn random_edits_change_only_the_edited_bytes_in_every_format() {
    for seed in 0..SAMPLES.len() * 6 {
        println!("seed {seed}");
        test(edit_at_random(seed));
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
            node.delete(editor.view, Span::new(at, at + 1), group)
                .unwrap();
        } else {
            model.insert(at, symbols[below(4)]);
            editor.insert(at, &model[at].0.to_string());
        }
        assert_eq!(editor.put().await.unwrap(), bytes(&model));
    }
    let query = Query::Text(editor.id.to_string());
    assert_eq!(
        editor.daemon.peer().await.bytes(query).await.unwrap(),
        bytes(&model)
    );
}

#[test]
fn malformed_utf16_and_utf32_open_as_bytes_and_round_trip() {
    for bytes in [
        &b"\xFF\xFEa\0b"[..],
        b"\xFE\xFF\xD8=\0a",
        b"\xFF\xFE\0\0a\0\0\0",
    ] {
        test(async {
            let mut editor = Editor::open(bytes).await;
            assert_eq!(editor.format(), [None, None]);
            assert_eq!(editor.put().await.unwrap(), bytes);
        });
    }
}

#[test]
fn put_refuses_to_mix_encodings_until_the_user_names_one() {
    test(async {
        let mut editor = Editor::open(b"caf\xE9\n").await;
        editor.insert(0, "é");
        assert!(editor.put().await.unwrap_err().contains("would mix"));
        assert_eq!(editor.encoding("gbk"), Err(FormatError::Modified));
        editor.encoding("latin1").unwrap();
        assert_eq!(editor.put().await.unwrap(), b"\xE9caf\xE9\n");
        editor.insert(6, "日");
        assert!(
            editor
                .put()
                .await
                .unwrap_err()
                .contains("(U+65E5) on line 2")
        );
        editor.encoding("utf-8").unwrap();
        assert_eq!(editor.put().await.unwrap(), "écafé\n日".as_bytes());
        assert!(matches!(
            editor.encoding("latin1"),
            Err(FormatError::Encode(_))
        ));
    });
}

#[test]
fn a_conversion_is_one_undo_step_that_includes_its_setting() {
    test(async {
        let mut editor = Editor::open("é\n".as_bytes()).await;
        for (name, expected) in [
            ("latin1", &b"\xE9\n"[..]),
            ("utf-16be", b"\xFE\xFF\0\xE9\0\n"),
            ("utf-8-bom", b"\xEF\xBB\xBF\xC3\xA9\n"),
            ("utf-8", b"\xC3\xA9\n"),
        ] {
            let before = fs::read(&editor.path).unwrap();
            editor.encoding(name).unwrap();
            assert!(editor.buffer().is_modified());
            editor.ui.node().undo(editor.view).unwrap();
            assert_eq!(editor.put().await.unwrap(), before);
            editor.ui.node().redo(editor.view).unwrap();
            assert_eq!(editor.put().await.unwrap(), expected);
        }
        let change = Reformat::eol(editor.buffer().text(), Eol::Crlf);
        editor.ui.node().reformat(editor.id, change).unwrap();
        assert_eq!(
            (editor.text(), editor.format()),
            ("é\r\n".into(), [None, Some("crlf")])
        );
        editor.ui.node().undo(editor.view).unwrap();
        assert_eq!(
            (editor.text(), editor.format()),
            ("é\n".into(), [None, None])
        );
    });
}

#[test]
fn a_reload_keeps_a_chosen_encoding_and_follows_conversions_on_disk() {
    test(async {
        let mut editor = Editor::open(b"\xE9\n").await;
        editor.encoding("koi8-r").unwrap();
        editor.encoding("latin1").unwrap();
        for (bytes, text, format) in [
            (
                &b"\xE8\r\n"[..],
                "è\r\n",
                [Some("windows-1252"), Some("crlf")],
            ),
            (b"\xC3\xA9\n", "é\n", [None, None]),
            (b"\xFF\xFEa\0", "\u{FEFF}a", [Some("UTF-16LE"), None]),
            (b"ab", "ab", [None, None]),
        ] {
            editor.reload(bytes).await;
            assert_eq!((editor.text(), editor.format()), (text.into(), format));
        }
        editor.ui.node().undo(editor.view).unwrap();
        assert_eq!(editor.put().await.unwrap(), b"\xFF\xFEa\0");
    });
}

#[test]
fn utf16_applies_to_partial_writes_and_survives_a_restart() {
    test(async {
        let mut editor = Editor::open(b"\xFF\xFEa\0b\0").await;
        let (buffer, version) = (editor.id, editor.buffer().version());
        let epoch = editor.ui.node().log().epoch(Shard::Buffer(buffer));
        let (at, path) = (Span::new(2, 3), "part".into());
        let write = |request| ClientMessage::FileWrite {
            request,
            buffer,
            version,
            epoch,
            at,
            path,
        };
        editor.ui.ask(write).await.unwrap();
        assert_eq!(
            fs::read(editor.daemon.path("part")).unwrap(),
            b"\xFF\xFEb\0"
        );
        editor.daemon = TestDaemon::start_in(editor.daemon.end().await, |_| {});
        editor.ui = editor.daemon.ui().await;
        (editor.id, editor.view) = window_on(&mut editor.ui, editor.path.to_str().unwrap()).await;
        editor.insert(3, "c");
        assert_eq!(editor.put().await.unwrap(), b"\xFF\xFEa\0b\0c\0");
    });
}
