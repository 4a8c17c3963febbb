//! Notices, and the format of the file that lists them.

use std::collections::BTreeMap;

const INTRODUCTION: &str = "\
apex is licensed under MIT or Apache-2.0, at your option. It includes or is built
with the components below, which have their own licences. A number in brackets
refers to one of the texts that follow the list.
";

/// The credit for one component.
#[derive(Debug)]
pub(super) struct Notice {
    pub(super) title: String,
    /// Lines that name its licence, authors and source.
    pub(super) facts: Vec<String>,
    pub(super) texts: Vec<Text>,
}

/// A licence or a copyright notice.
#[derive(Debug)]
pub(super) struct Text {
    /// Its path in the component, or else the place that it was taken from.
    pub(super) origin: String,
    pub(super) body: String,
}

/// Lists the components and then their texts. Texts that differ only in white space appear once.
pub(super) fn render(subject: &str, notices: &[Notice]) -> String {
    let mut list = format!("Third-party notices for {subject}\n\n{INTRODUCTION}");
    let mut appendix = String::new();
    let mut numbers = BTreeMap::new();
    for notice in notices {
        list += &format!("\n{}\n", notice.title);
        for fact in &notice.facts {
            list += &format!("  {fact}\n");
        }
        for text in &notice.texts {
            let words: Vec<&str> = text.body.split_ascii_whitespace().collect();
            let next = numbers.len() + 1;
            let number = *numbers.entry(words.join(" ")).or_insert(next);
            list += &format!("  [{number}] {}\n", text.origin);
            if number == next {
                let body = text.body.replace("\r\n", "\n");
                appendix += &format!("\n==== [{number}] ====\n\n{}\n", body.trim_matches('\n'));
            }
        }
    }
    list + &appendix
}
