//! `apex replay`: a session as it was, out of a file that `apex export` wrote. No daemon is asked.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};

use apex_replica::ids::{SERVER, Seq, Shard};
use apex_replica::journal::{Exported, Source, salvage};
use apex_replica::replica::client::hashes_of;
use apex_replica::replica::node::Node;
use apex_replica::replica::replay::replay;

use crate::error::CliError;
use crate::hash::Hashes;
use crate::output::Output;

/// Replays an exported session and prints its hashes, as `apex hash` does.
///
/// No daemon is needed. Use `--until` to stop after an entry, numbered as in `apex log`, and
/// `--text` to print the buffer's contents at that point.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// A file written by `apex export`, or a session's journal directory.
    file: PathBuf,
    /// Stops after this entry, such as `buffer/7:42`.
    #[arg(long, value_name = "SHARD:SEQ", value_parser = entry)]
    until: Option<(Shard, Seq)>,
    /// Prints the contents of the --until buffer instead of hashes.
    #[arg(long, requires = "until", conflicts_with = "json")]
    text: bool,
    /// Prints JSON.
    #[arg(long)]
    json: bool,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) fn run(arguments: &Arguments, output: &mut Output) -> Result<(), CliError> {
    let buffer = match arguments.until {
        Some((Shard::Buffer(id), _)) if arguments.text => Some(id),
        _ if arguments.text => {
            let words = "--text requires a buffer: use `--until buffer/ID:SEQ`";
            return Err(CliError::Usage(words.into()));
        }
        _ => None,
    };
    let node = read(arguments).map_err(|source| CliError::File {
        doing: "replay",
        path: arguments.file.clone(),
        source,
    })?;
    let Some(buffer) = buffer else {
        let hashes = Hashes::new(SERVER, &hashes_of(&node), &node.state().hash());
        return hashes.print(arguments.json, output);
    };
    if let Some(buffer) = node.state().buffer(buffer) {
        let charset = apex_replica::model::format::charset_of(buffer);
        if charset.setting().is_some()
            && let Ok(bytes) = charset.encode(buffer.text())
        {
            return output.bytes(&bytes);
        }
        let mut pieces = buffer.text().byte_pieces();
        pieces.try_for_each(|piece| output.bytes(&piece))?;
    }
    Ok(())
}

fn read(arguments: &Arguments) -> Result<Node, Box<dyn std::error::Error + Send + Sync>> {
    let there = There(arguments.file.clone());
    if arguments.file.is_dir() {
        return replay_intact(&there, arguments.until);
    }
    replay_intact(&Exported::open(there, "")?, arguments.until)
}

/// Replays a journal, but does not present the point of a damage as its end.
fn replay_intact(
    source: &impl Source<Error = io::Error>,
    until: Option<(Shard, Seq)>,
) -> Result<Node, Box<dyn std::error::Error + Send + Sync>> {
    if until.is_none()
        && let Some(damage) = salvage(source)?.damage.first()
    {
        return Err(format!("{damage}; use --until to replay the entries before that").into());
    }
    Ok(replay(source, until)?)
}

/// Reads an exported file back and verifies its checksum.
pub(super) fn verify_export(path: &Path) -> io::Result<()> {
    let exported = Exported::open(There(path.to_owned()), "");
    exported.map(drop).map_err(io::Error::other)
}

/// Reads the name of an entry.
fn entry(text: &str) -> Result<(Shard, Seq), String> {
    let (shard, seq) = text.rsplit_once(':').unwrap_or((text, ""));
    let shard = shard.parse::<Shard>().map_err(|error| error.to_string())?;
    let seq = seq
        .parse()
        .map_err(|_| format!("expected a colon and a sequence number, as in {shard}:42"))?;
    Ok((shard, Seq::new(seq)))
}

/// What is there under a path: a file, which has no name in it, or a directory with files.
struct There(PathBuf);

impl There {
    fn path(&self, name: &str) -> PathBuf {
        match name {
            "" => self.0.clone(),
            name => self.0.join(name),
        }
    }
}

impl Source for There {
    type Error = io::Error;

    fn names(&self) -> io::Result<Vec<String>> {
        let names = fs::read_dir(&self.0)?.map(|entry| Ok(entry?.file_name().into_string()));
        // Another name is no file of a journal.
        let names = names.collect::<io::Result<Vec<_>>>()?;
        Ok(names.into_iter().flatten().collect())
    }

    fn len(&self, name: &str) -> io::Result<u64> {
        Ok(fs::metadata(self.path(name))?.len())
    }

    fn read(&self, name: &str, offset: u64, len: usize) -> io::Result<Vec<u8>> {
        let file = File::open(self.path(name))?;
        let left = file.metadata()?.len().saturating_sub(offset);
        let mut bytes = vec![0; len.min(usize::try_from(left).unwrap_or(len))];
        file.read_exact_at(&mut bytes, offset)?;
        Ok(bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use apex_replica::ids::BufferId;

    #[test]
    fn an_entry_is_named_as_the_log_prints_it() {
        let shard = Shard::Buffer(BufferId::new(7));
        assert_eq!(entry("buffer/7:42"), Ok((shard, Seq::new(42))));
        assert_eq!(entry("meta:1"), Ok((Shard::Meta, Seq::new(1))));
        for text in ["buffer/7", "buffer/7:", "buffer/7:x", "7:42", ""] {
            assert!(entry(text).is_err(), "{text}");
        }
    }
}
