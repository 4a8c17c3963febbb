//! Has git run a file's clean filter on a text that may be unsaved.
//!
//! No git command exists for this, so it takes several:
//!
//! 1. `hash-object` gives the id of the result. An unchanged file needs nothing more.
//! 2. `blame --contents` prints the result without storing it. `^HEAD` keeps it out of the history.
//! 3. `blame` ends the last line in any case, so another hash tells whether the result does.
//!
//! `blame` fails before the first commit. The result is then stored as an object and read back.

use apex_sdk::Result;

use crate::staged::Staged;

const PRINT: &str = "blame --porcelain --no-textconv --no-ignore-revs-file --contents - ^HEAD --";

/// The result of a run.
pub struct Filtered {
    pub bytes: Vec<u8>,
    /// Git's message if the filter failed. Unless it is required, git then continues without it.
    pub failure: Option<String>,
}

/// Returns a text as git would store it.
pub async fn clean(staged: &Staged, text: &str) -> Result<Filtered> {
    let mut run = Run::new(staged);
    let bytes = run.clean(text.as_bytes()).await?;
    let failure = run.failure;
    Ok(Filtered { bytes, failure })
}

/// Stores a text and checks it out again. The result differs if the filter loses something.
pub async fn round_trip(staged: &Staged, text: &str) -> Result<Vec<u8>> {
    let mut run = Run::new(staged);
    let object = run.hash("hash-object -w --stdin", text.as_bytes()).await?;
    let path = run.path_option();
    run.git("cat-file --filters", &[&path, &object], &[]).await
}

struct Run<'a> {
    staged: &'a Staged,
    failure: Option<String>,
}

impl<'a> Run<'a> {
    fn new(staged: &'a Staged) -> Self {
        Self {
            staged,
            failure: None,
        }
    }

    async fn clean(&mut self, text: &[u8]) -> Result<Vec<u8>> {
        let entry = &self.staged.entry;
        let object = self.hash("hash-object --stdin", text).await?;
        if object == entry.object {
            return Ok(self.staged.blob.clone());
        }
        let Ok(printed) = self.git(PRINT, &[&entry.file.name], text).await else {
            let object = self.hash("hash-object -w --stdin", text).await?;
            return entry.file.repository.blob(&object).await;
        };
        let lines = printed.split_inclusive(|byte| *byte == b'\n');
        let lines = lines.filter_map(|line| line.strip_prefix(b"\t"));
        let mut result: Vec<u8> = lines.flatten().copied().collect();
        // With `text=auto`, `hash-object` converts CRLF even if the index has it.
        let kept = (0..result.len()).filter(|at| !result[*at..].starts_with(b"\r\n"));
        let with_lf: Vec<u8> = kept.map(|at| result[at]).collect();
        let is_ended = self.has_id(&result, &object).await?
            || with_lf != result && self.has_id(&with_lf, &object).await?;
        if !is_ended {
            result.pop();
        }
        Ok(result)
    }

    /// Returns the id of a text after the filter.
    async fn hash(&mut self, options: &str, text: &[u8]) -> Result<String> {
        let path = self.path_option();
        let id = self.git(options, &[&path], text).await?;
        Ok(String::from_utf8_lossy(&id).trim().into())
    }

    async fn has_id(&self, bytes: &[u8], object: &str) -> Result<bool> {
        let hash = (self.staged.entry.file).git("hash-object --stdin --no-filters");
        Ok(hash.input(bytes).text().await? == object)
    }

    fn path_option(&self) -> String {
        format!("--path={}", self.staged.entry.file.name)
    }

    /// Runs git, and notes its report of a failed filter. That may be translated, but it quotes
    /// the command.
    async fn git(&mut self, options: &str, arguments: &[&str], input: &[u8]) -> Result<Vec<u8>> {
        let entry = &self.staged.entry;
        let git = entry.file.git(options).arguments(arguments);
        let output = git.input(input).output().await?;
        if let (None, Some(command)) = (&self.failure, &entry.attributes.filter) {
            let errors = String::from_utf8_lossy(&output.stderr);
            let quotes = |line: &&str| line.contains(&format!("'{command}'"));
            self.failure = errors.lines().rfind(quotes).map(String::from);
        }
        output.success()
    }
}
