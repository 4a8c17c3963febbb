//! Splits the HTML in a Markdown file into tags and text, for previews.
//!
//! The result is never given to a browser as markup, so it need not agree with a browser's parser
//! on malformed input.

use pulldown_cmark::{Event, Parser};

/// The length of the longest character reference.
const ENTITY_LEN_MAX: usize = 33;

/// A part of the source. Comments are left out.
#[derive(Debug)]
pub enum Token<'a> {
    /// Text, with its character references decoded.
    Text(String),
    /// A start or end tag.
    Tag(Tag<'a>),
}

/// A start or end tag.
#[derive(Debug)]
pub struct Tag<'a> {
    /// The tag as it was written.
    pub source: &'a str,
    /// The element's name in lower case.
    pub name: String,
    /// Whether it is an end tag.
    pub is_end: bool,
    attributes: Vec<(&'a str, &'a str)>,
}

impl<'a> Tag<'a> {
    /// Returns the decoded value of an attribute.
    #[must_use]
    pub fn attribute(&self, name: &str) -> Option<String> {
        let mut all = self.attributes.iter();
        let (_, value) = all.find(|(own, _)| own.eq_ignore_ascii_case(name))?;
        Some(decode(value.trim()))
    }

    /// Reads the tag at the start of `source`, unless it has no end.
    fn parse(source: &'a str) -> Option<Self> {
        let (name, mut rest) = word(source.trim_start_matches(['<', '/']), "/>")?;
        let mut attributes = Vec::new();
        loop {
            rest = rest.trim_start_matches(|c: char| c.is_whitespace() || c == '/');
            if let Some(after) = rest.strip_prefix('>') {
                return Some(Self {
                    source: &source[..source.len() - after.len()],
                    name: name.to_ascii_lowercase(),
                    is_end: source.starts_with("</"),
                    attributes,
                });
            }
            let (key, after) = word(rest, "/>=")?;
            let (value, after) = match after.trim_start().strip_prefix('=').map(str::trim_start) {
                Some(it) if it.starts_with(['"', '\'']) => it[1..].split_once(&it[..1])?,
                Some(it) => word(it, ">")?,
                None => ("", after),
            };
            attributes.push((key, value));
            rest = after;
        }
    }
}

/// Returns the tokens, in linear time. Everything from a tag without an end is text.
#[must_use]
pub fn tokens(mut source: &str) -> Vec<Token<'_>> {
    let mut tokens = Vec::new();
    while let Some(start) = find_markup(source) {
        tokens.push(Token::Text(decode(&source[..start])));
        source = &source[start..];
        if source.starts_with("<!--") {
            source = source.split_once("-->").map_or("", |(_, rest)| rest);
            continue;
        }
        let Some(tag) = Tag::parse(source) else { break };
        source = &source[tag.source.len()..];
        tokens.push(Token::Tag(tag));
    }
    tokens.push(Token::Text(decode(source)));
    tokens
}

fn find_markup(source: &str) -> Option<usize> {
    source.match_indices('<').map(|(at, _)| at).find(|at| {
        let rest = &source[at + 1..];
        let name = rest.strip_prefix('/').unwrap_or(rest);
        rest.starts_with("!--") || name.starts_with(|c: char| c.is_ascii_alphabetic())
    })
}

/// Splits a text before its first blank, or its first character that is in `ends`.
fn word<'a>(text: &'a str, ends: &str) -> Option<(&'a str, &'a str)> {
    let end = text.find(|c: char| c.is_whitespace() || ends.contains(c))?;
    Some(text.split_at(end))
}

/// Replaces character references. The Markdown parser has the table of their names.
fn decode(text: &str) -> String {
    let mut parts = text.split('&');
    let mut decoded = String::from(parts.next().unwrap_or_default());
    let is_name = |name: &str| {
        name.len() < ENTITY_LEN_MAX && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '#')
    };
    for part in parts {
        let Some((name, rest)) = part.split_once(';').filter(|(name, _)| is_name(name)) else {
            decoded.extend(["&", part]);
            continue;
        };
        for event in Parser::new(&format!("&{name};")) {
            if let Event::Text(piece) = event {
                decoded.push_str(&piece);
            }
        }
        decoded.push_str(rest);
    }
    decoded
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tags_are_found_and_the_rest_is_text() {
        let describe = |token| match token {
            Token::Text(text) => text,
            Token::Tag(tag) if tag.is_end => format!("[/{}]", tag.name),
            Token::Tag(tag) => format!("[{} {}]", tag.name, tag.attribute("x").unwrap_or_default()),
        };
        for (source, expected) in [
            ("<A\n y X = 'é>\"'>b</a >", "[a é>\"]b[/a]"),
            ("<img x=a/b&amp;c><br/><p = =>", "[img a/b&c][br ][p ]"),
            ("a<!-- <b> -->c<!-- d", "ac"),
            ("1 < 2 &lt;b&#62; &no; & &copy;", "1 < 2 <b> &no; & ©"),
            ("a<b x=\"c>d", "a<b x=\"c>d"),
            ("<é></", "<é></"),
        ] {
            let found: String = tokens(source).into_iter().map(describe).collect();
            assert_eq!(found, expected);
        }
    }
}
