//! Escape sequences in a program's output.

/// Removes colours, which some projects turn on even for a pipe.
pub fn plain(text: &str) -> String {
    let mut parts = text.split("\x1b[");
    let first = parts.next();
    let rest = parts.map(|it| {
        it.split_once(|c| ('@'..='~').contains(&c))
            .map_or("", |it| it.1)
    });
    first.into_iter().chain(rest).collect()
}
