#[path = "../../../../plugins/lexer/src/tests/corpus.rs"]
mod corpus;

use alloc::string::String;

use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;

use super::*;

#[test]
fn the_lexers_corpus_has_the_same_strings_and_comments_here() {
    let state = State::new();
    for language in corpus::LANGUAGES {
        let buffer = Buffer::new(BufferKind::File, language.file.into());
        let cx = Context::new(&state, &buffer, &Span::default().into());
        let own = lexer_of(Syntax::of_buffer(&cx).unwrap(), Reading::Local);

        let in_corpus = Properties::from_settings(|key| {
            let setting = language.settings.iter().find(|(own, _)| *own == key);
            setting.map(|(_, value)| *value)
        });
        let file = language.file;
        assert_eq!(own, Lexer::new(&in_corpus, Reading::Local), "{file}");

        for marked in language.texts {
            let (plain, expected): (String, Vec<_>) = corpus::characters(marked).unzip();
            let text = Text::from(plain.as_str());
            let mut scan = Scan::default();
            scan.update(&text, Span::new(0, text.len()), Some(own.clone()));

            let code = Code::from(Arc::new(scan));
            let found = (0..expected.len()).map(|at| Some(code.region_of(at)?.class));
            assert_eq!(Vec::from_iter(found), expected, "{marked:?}");
        }
    }
}
