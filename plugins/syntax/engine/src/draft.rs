//! Picks the patterns of a highlight query that compile quickly.
//!
//! tree-sitter analyses the grammar for each pattern with a child, which takes nine tenths of the
//! time. The other patterns cover keywords, comments and literals, so they can be shown first.

/// Returns the patterns that name only single nodes. It relies on the usual layout of a query, in
/// which only the first line of a pattern and a closing bracket are not indented.
pub fn simple_patterns(source: &str) -> String {
    let mut patterns: Vec<String> = Vec::new();
    for line in source.split_inclusive('\n') {
        match patterns.last_mut() {
            _ if line.trim_start().starts_with(';') => {}
            Some(last) if !line.starts_with(['(', '[', '"']) => last.push_str(line),
            _ => patterns.push(line.into()),
        }
    }
    patterns.retain(|pattern| is_simple(pattern));
    patterns.concat()
}

fn is_simple(pattern: &str) -> bool {
    let unquoted = pattern.replace("\"(\"", "");
    let is_single = |node: &str| {
        let rest = node.trim_start_matches(|c: char| c.is_alphanumeric() || c == '_');
        rest.starts_with(')')
    };
    unquoted.split('(').skip(1).all(is_single)
}
