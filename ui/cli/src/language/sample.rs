//! A recipe's sample, which a package must get right before it is installed.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Deserialize;

use crate::tool::apexd;

/// The text is an argument of `apexd`.
const LEN_MAX: usize = 64 << 10;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Sample {
    text: String,
    /// The style of the first occurrence of each word. `keyword` also allows `keyword.return`.
    styles: BTreeMap<String, String>,
    /// Some of the names in the outline.
    #[serde(default)]
    outline: Vec<String>,
    /// The first and last lines of some folds, from 1.
    #[serde(default)]
    folds: Vec<[usize; 2]>,
}

/// The package's description of the text.
#[derive(Deserialize)]
struct Found {
    /// Ranges of code points.
    styles: Vec<(usize, usize, String)>,
    outline: Vec<String>,
    folds: Vec<[usize; 2]>,
    error_line: Option<usize>,
}

impl Sample {
    /// Finds the mistakes that need no package.
    pub(super) fn validate(&self) -> Result<(), String> {
        if self.text.len() > LEN_MAX || self.text.contains('\0') {
            return Err("the sample's text can have 64 KiB, and no null character".into());
        }
        if self.styles.is_empty() {
            return Err("the sample checks no colour; give the style of a word in `styles`".into());
        }
        let is_absent = |word: &&String| word.is_empty() || !self.text.contains(*word);
        match self.styles.keys().find(is_absent) {
            Some(word) => Err(format!("{word:?} is not in the sample's text")),
            None => Ok(()),
        }
    }

    /// Runs a package on the text, in the sandbox and without permissions.
    pub(super) async fn check(&self, package: &Path) -> Result<(), String> {
        let [ask, dashes, service, text] = ["ask", "--", "sample", &self.text].map(Path::new);
        let answer = apexd::run(&[ask, dashes, package, service, text]).await;
        let found = serde_json::from_str(&answer.map_err(|error| error.to_string())?);
        let mistakes = self.mistakes(&found.map_err(|error| error.to_string())?);
        if mistakes.is_empty() {
            return Ok(());
        }
        let list = mistakes.join("\n  ");
        Err(format!(
            "the package gets its sample wrong, so it was not installed:\n  {list}"
        ))
    }

    fn mistakes(&self, found: &Found) -> Vec<String> {
        let error = found
            .error_line
            .map(|it| format!("line {it} does not parse"));
        let mut mistakes = Vec::from_iter(error);
        for (word, expected) in &self.styles {
            let start = self.text.split(word).next().unwrap_or_default();
            let start = start.chars().count();
            let style_at = |at: usize| {
                let run = found.styles.iter().find(|run| (run.0..run.1).contains(&at));
                run.map_or("plain", |run| &run.2)
            };
            let is_wrong = |style: &&str| !format!("{style}.").starts_with(&format!("{expected}."));
            let mut styles = (start..start + word.chars().count()).map(style_at);
            if let Some(style) = styles.find(is_wrong) {
                mistakes.push(format!("{word:?} is {style}, not {expected}"));
            }
        }
        for name in self.outline.iter().filter(|it| !found.outline.contains(it)) {
            mistakes.push(format!(
                "the outline lacks {name:?}; it has {:?}",
                found.outline
            ));
        }
        for fold in self.folds.iter().filter(|it| !found.folds.contains(it)) {
            mistakes.push(format!(
                "lines {fold:?} do not fold; these do: {:?}",
                found.folds
            ));
        }
        mistakes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_difference_from_the_sample_is_listed() {
        let sample = r#"
            text = "é if ab c"
            styles = { if = "keyword", ab = "string", c = "key" }
            outline = ["ab", "c"]
            folds = [[1, 2]]"#;
        let found = r#"{
            "styles": [[2, 4, "keyword.if"], [5, 6, "string"], [8, 9, "keyword"]],
            "outline": ["c"], "folds": [], "error_line": 1}"#;
        let sample: Sample = toml::from_str(sample).unwrap();
        let expected = [
            "line 1 does not parse",
            r#""ab" is plain, not string"#,
            r#""c" is keyword, not key"#,
            r#"the outline lacks "ab"; it has ["c"]"#,
            "lines [1, 2] do not fold; these do: []",
        ];
        let mistakes = sample.mistakes(&serde_json::from_str(found).unwrap());
        assert_eq!(mistakes, expected);
    }
}
