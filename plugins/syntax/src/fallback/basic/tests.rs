#[path = "../../../../lexer/src/tests/corpus.rs"]
mod corpus;

use super::*;

/// Returns the style of each character that is in a string or a comment.
fn styles(mut scanner: Scanner, text: &str) -> Vec<Option<&'static str>> {
    let mut styles = Vec::new();
    for line in text.split_inclusive('\n') {
        let mut start = 0;
        scanner.line(line, |end, style| {
            let style = style.filter(|style| *style != "number");
            styles.extend(line[start..end].chars().map(|_| style));
            start = end;
        });
    }
    styles
}

#[test]
fn the_lexers_corpus_has_the_colours_of_its_strings_and_comments() {
    for language in corpus::LANGUAGES {
        let settings = language.settings.iter();
        let settings = settings.map(|&(key, value)| (key.into(), value.into()));
        let scanner = Scanner::new(&settings.collect()).unwrap();

        // A line alone does not show where a here-document starts.
        let has_heredoc = |marked: &str| marked.contains("«\n");
        for marked in language.texts.iter().filter(|marked| !has_heredoc(marked)) {
            let (text, classes): (String, Vec<_>) = corpus::characters(marked).unzip();
            let expected = Vec::from_iter(classes.into_iter().map(|class| class.map(style_of)));
            let file = language.file;
            assert_eq!(
                styles(scanner.clone(), &text),
                expected,
                "{file}: {marked:?}"
            );
        }
    }
}
