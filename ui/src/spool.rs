//! What the user typed and the daemon does not keep yet, in a file of this program.
//!
//! 1. It has one checksummed frame for each entry of a buffer. It is not synced, so it survives a
//!    kill of this program, which may truncate the last frame, but not a loss of power.
//! 2. The file is emptied when the daemon keeps everything, and removed when the program ends so.
//!    Where it cannot be written, the disk is full for the daemon too: it goes on from there then.
//! 3. It is locked while its program lives. What another one left behind, the next screen on that
//!    session shows, as far as the daemon does not have it.
//! 4. Edits to private buffers are never written.

mod frame;

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, Read as _, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use apex_core::ids::{BufferId, Epoch, GroupId, Seq, SessionId, Shard};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{BufferOp, Entry, Op};
use apex_core::protocol::v2::Mark;
use apex_core::protocol::wire::{decode_entry, encode_entry};
use apex_core::replica::client::Client;
use apex_core::text::Text;
use apex_core::text::edit::apart::Apart;
use apex_core::text::edit::{Composition, difference};
use apex_sys::errors::in_directory;
use apex_sys::private;

use self::frame::Frame;
use crate::rescue::quarantine_spool;

/// Bytes that are gathered for one write, and a frame.
const WRITE_LEN_MAX: usize = 1 << 20;

/// The place in a log of what is in none yet: typed into a text that somebody else leads.
const HELD: Seq = Seq::new(u64::MAX);

/// What waits to get into texts that others lead, by text.
pub type HeldTexts = BTreeMap<BufferId, String>;

/// The file of this program; made when there is something to keep.
#[derive(Debug)]
pub struct Spool {
    dir: PathBuf,
    file: Option<(PathBuf, File)>,
    /// Bytes of the whole frames in it.
    len: u64,
    /// Whether it could not be written, and the daemon does not keep everything yet.
    is_failed: bool,
    /// Up to where each log was written.
    marks: BTreeMap<Shard, Mark>,
    /// What the file has of what waits.
    held: HeldTexts,
}

impl Spool {
    /// Returns one that will be in a directory.
    #[must_use]
    pub const fn new(dir: PathBuf) -> Self {
        Self {
            dir,
            file: None,
            len: 0,
            is_failed: false,
            marks: BTreeMap::new(),
            held: HeldTexts::new(),
        }
    }

    /// Brings the file in step with what a client has and the daemon does not keep yet, and with
    /// what waits.
    ///
    /// # Errors
    /// The system refuses. That is told once, until the daemon keeps everything again.
    pub fn follow(&mut self, client: &Client, held: &HeldTexts) -> io::Result<()> {
        if client.unsynced_count() > 0 || !held.is_empty() {
            if self.is_failed {
                return Ok(());
            }
            self.forget_removed_file();
            let written = self.whole(|spool| spool.append(client));
            let written =
                written.and_then(|()| self.whole(|spool| spool.append_held(client, held)));
            self.is_failed = written.is_err();
            return written.map_err(in_directory(&self.dir));
        }
        self.is_failed = false;
        if self.len > 0 && !client.is_recovering() {
            self.cut(0)?;
            self.held.clear();
        }
        Ok(())
    }

    /// Starts over if the file was removed, so that everything is written to a new one.
    fn forget_removed_file(&mut self) {
        if let Some((_, file)) = &self.file
            && file.metadata().is_ok_and(|metadata| metadata.nlink() == 0)
        {
            *self = Self::new(self.dir.clone());
        }
    }

    /// Writes all of something, or nothing.
    fn whole(&mut self, write: impl FnOnce(&mut Self) -> io::Result<()>) -> io::Result<()> {
        let len = self.len;
        let written = write(self);
        if written.is_err() {
            self.cut(len)?;
        }
        written
    }

    /// Leaves the first bytes of the file in it.
    fn cut(&mut self, len: u64) -> io::Result<()> {
        if let Some((_, file)) = &self.file {
            file.set_len(len)?;
        }
        self.len = len;
        Ok(())
    }

    fn append(&mut self, client: &Client) -> io::Result<()> {
        let Some((node, welcome)) = client.node().zip(client.welcome()) else {
            return Ok(());
        };
        let (log, mut bytes) = (node.log(), Vec::new());
        let mut marks = Vec::new();
        for shard in log.occupied_shards() {
            let Shard::Buffer(id) = shard else { continue };
            let mark = log.mark(shard);
            let written = self.marks.get(&shard).copied();
            if written == mark {
                continue;
            }
            // A fresh state may have come in place of the log.
            let is_same = |written: &Mark| log.chain_at(shard, written.seq) == Some(written.chain);
            let after = written.filter(is_same).map_or(Seq::default(), |w| w.seq);
            marks.extend(mark.map(|mark| (shard, mark)));
            if node.state().buffer(id).is_none_or(Buffer::is_private) {
                continue;
            }
            let name = node.state().shown_name(id);
            for record in log.after(shard, after) {
                if record.entry.attachment != node.attachment() {
                    continue;
                }
                let frame = Frame {
                    session: welcome.session,
                    buffer: id,
                    name: name.to_owned(),
                    seq: record.entry.seq,
                    entry: record.bytes.clone(),
                };
                bytes.extend(frame.encode());
                if bytes.len() > WRITE_LEN_MAX {
                    self.write(&bytes)?;
                    bytes.clear();
                }
            }
        }
        if !bytes.is_empty() {
            self.write(&bytes)?;
        }
        self.marks.extend(marks);
        Ok(())
    }

    /// Writes how what waits has changed, each text as if it was typed into an empty one.
    fn append_held(&mut self, client: &Client, held: &HeldTexts) -> io::Result<()> {
        let Some((node, welcome)) = client.node().zip(client.welcome()) else {
            return Ok(());
        };
        if self.held == *held {
            return Ok(());
        }
        let mut bytes = Vec::new();
        let texts: BTreeSet<BufferId> = self.held.keys().chain(held.keys()).copied().collect();
        for buffer in texts {
            let text = |held: &HeldTexts| Text::from(held.get(&buffer).map_or("", String::as_str));
            let splice = difference(&text(&self.held), &text(held));
            let Some(splice) = splice else { continue };
            let op = BufferOp::Edit {
                splices: splice.into(),
                group: Some(GroupId::default()),
                dot: None,
            };
            let entry = Entry {
                seq: HELD,
                attachment: node.attachment(),
                epoch: Epoch::default(),
                origin: None,
                op: Op::Buffer(op),
            };
            let frame = Frame {
                session: welcome.session,
                buffer,
                name: node.state().shown_name(buffer).to_owned(),
                seq: HELD,
                entry: encode_entry(&entry),
            };
            bytes.extend(frame.encode());
        }
        self.write(&bytes)?;
        self.held.clone_from(held);
        Ok(())
    }

    fn write(&mut self, frames: &[u8]) -> io::Result<()> {
        let (_, file) = match &mut self.file {
            Some(file) => file,
            file => file.insert(create(&self.dir)?),
        };
        file.write_all(frames)?;
        self.len += frames.len() as u64;
        Ok(())
    }

    /// Ends it: the file goes unless something in it is kept nowhere else. Returns its path then.
    #[must_use]
    pub fn end(mut self, client: &Client, held: &HeldTexts) -> Option<PathBuf> {
        // What cannot be written was told; there may be room by now.
        self.is_failed = false;
        drop(self.follow(client, held));
        let (path, _lock) = self.file?;
        if self.len == 0 {
            // One that stays is empty.
            fs::remove_file(&path).ok();
            return None;
        }
        Some(path)
    }
}

/// Makes a file that nobody finds before it is locked.
fn create(dir: &Path) -> io::Result<(PathBuf, File)> {
    private::create_dir(dir)?;
    let name = uuid::Uuid::new_v4().to_string();
    let (hidden, path) = (dir.join(format!(".{name}")), dir.join(name));
    let file = private::options()
        .append(true)
        .create_new(true)
        .open(&hidden)?;
    file.try_lock()?;
    fs::rename(hidden, &path)?;
    Ok((path, file))
}

/// A file that a program left behind; locked, so that one screen alone shows what is in it.
#[derive(Debug)]
pub struct Orphan {
    path: PathBuf,
    _lock: File,
    frames: Vec<Frame>,
}

impl Orphan {
    /// Returns the files of programs that ended before the daemon kept all of them, in order of
    /// their names, and words about each that cannot be read.
    #[must_use]
    pub fn find(dir: &Path) -> (Vec<Self>, Vec<String>) {
        let entries = match fs::read_dir(dir) {
            Ok(entries) => entries.flatten(),
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Default::default(),
            Err(error) => {
                let dir = dir.display();
                let warning = format!("cannot look for recovery files in {dir}: {error}");
                return (Vec::new(), vec![warning]);
            }
        };
        let is_hidden = |path: &PathBuf| {
            let name = path.file_name().unwrap_or_default();
            name.as_encoded_bytes().starts_with(b".")
        };
        let paths = entries.map(|entry| entry.path());
        let mut paths: Vec<PathBuf> = paths.filter(|path| !is_hidden(path)).collect();
        paths.sort();
        let (mut orphans, mut words) = (Vec::new(), Vec::new());
        for path in paths {
            match Self::open(&path, &mut words) {
                Ok(orphan) => orphans.extend(orphan),
                Err(error) => {
                    let path = path.display();
                    words.push(format!("recovery file {path} cannot be read: {error}"));
                }
            }
        }
        (orphans, words)
    }

    /// Returns none while the file's program lives, or another screen has it.
    fn open(path: &Path, warnings: &mut Vec<String>) -> io::Result<Option<Self>> {
        let mut file = File::open(path)?;
        if file.try_lock().is_err() {
            return Ok(None);
        }
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        let (mut frames, mut is_damaged) = (Vec::new(), false);
        for encoded in bytes.split_inclusive(|byte| *byte == 0) {
            match Frame::decode(encoded) {
                Some(frame) => {
                    is_damaged |= decode_entry(&frame.entry).is_err();
                    frames.push(frame);
                }
                // A killed UI may leave the last frame unfinished, and a power loss leaves zeros.
                None if !encoded.ends_with(&[0]) || encoded == [0] => {}
                None => is_damaged = true,
            }
        }
        if is_damaged {
            warnings.push(quarantine_spool(path, &bytes)?);
        }
        Ok(Some(Self {
            path: path.to_owned(),
            _lock: file,
            frames,
        }))
    }

    /// Returns the session that it is of; none when nothing is in it.
    #[must_use]
    pub fn session(&self) -> Option<SessionId> {
        self.frames.first().map(|frame| frame.session)
    }

    /// Returns each buffer with the first and the last of its entries, as far as they are in a log.
    #[must_use]
    pub fn buffers(&self) -> BTreeMap<BufferId, (Seq, Seq)> {
        let mut buffers = BTreeMap::new();
        for frame in self.frames.iter().filter(|frame| frame.seq != HELD) {
            let (first, last) = buffers
                .entry(frame.buffer)
                .or_insert((frame.seq, frame.seq));
            (*first, *last) = (frame.seq.min(*first), frame.seq.max(*last));
        }
        buffers
    }

    /// Forgets an entry that the daemon has.
    pub fn forget(&mut self, buffer: BufferId, entry: &[u8]) {
        self.frames
            .retain(|frame| frame.buffer != buffer || *frame.entry != *entry);
    }

    /// Returns what was typed in the entries that are left, with the name of each text.
    #[must_use]
    pub fn typed(&self) -> Vec<(String, String)> {
        let mut texts: BTreeMap<(BufferId, bool), (String, Typed)> = BTreeMap::new();
        for frame in &self.frames {
            let text = (frame.buffer, frame.seq == HELD);
            let (name, typed) = texts.entry(text).or_default();
            name.clone_from(&frame.name);
            if let Ok(entry) = decode_entry(&frame.entry) {
                typed.take(&entry.op);
            }
        }
        let texts = texts.into_values();
        let texts = texts.map(|(name, typed)| (name, typed.finish()));
        texts.filter(|(_, text)| !text.is_empty()).collect()
    }

    /// Removes the file: all of it is somewhere else.
    ///
    /// # Errors
    /// The system refuses.
    pub fn remove(self) -> io::Result<()> {
        fs::remove_file(&self.path).map_err(in_directory(self.path.parent().unwrap_or(&self.path)))
    }
}

/// A step of undo, and what it changed.
type Step = (GroupId, Composition);

/// The text that entries of a buffer put into it, as it is gathered.
#[derive(Debug, Default)]
pub(crate) struct Typed {
    steps: Vec<Step>,
    undone: Vec<Step>,
    pieces: Vec<String>,
    /// What is no step of undo: a tag, in which the editor writes too, and selects nothing.
    loose: Apart,
}

impl Typed {
    /// Takes the next entry.
    pub(crate) fn take(&mut self, op: &Op) {
        let Op::Buffer(op) = op else { return };
        match op {
            BufferOp::Edit {
                splices,
                group: Some(group),
                ..
            } => {
                self.undone.clear();
                if self.steps.last().is_none_or(|(last, _)| last != group) {
                    self.steps.push((*group, Composition::default()));
                }
                if let Some((_, step)) = self.steps.last_mut() {
                    step.push(splices.to_vec());
                }
            }
            BufferOp::Edit {
                splices,
                group: None,
                dot,
            } => match dot {
                Some(_) => self.loose.keep(splices),
                None => self.loose.leave(splices),
            },
            BufferOp::Undo { group, .. } => {
                let step = self.steps.pop_if(|(last, _)| last == group);
                self.step_back(step, |typed| &mut typed.undone);
            }
            BufferOp::Redo { group, .. } => {
                let step = self.undone.pop_if(|(last, _)| last == group);
                self.step_back(step, |typed| &mut typed.steps);
            }
            _ => {}
        }
    }

    /// Moves a step to where it belongs now. What an older one changes, nothing here says: what
    /// follows stands apart.
    fn step_back(&mut self, step: Option<Step>, to: impl Fn(&mut Self) -> &mut Vec<Step>) {
        match step {
            Some(step) => to(self).push(step),
            None => self.end(),
        }
    }

    /// Returns it as far as it was left there; pieces of different places in lines of their own.
    pub(crate) fn finish(mut self) -> String {
        self.end();
        let loose = self.loose.typed();
        self.pieces
            .extend(Some(loose).filter(|text| !text.is_empty()));
        self.pieces.join("\n")
    }

    fn end(&mut self) {
        let mut whole = Composition::default();
        let steps = self.steps.drain(..);
        steps.for_each(|(_, step)| whole.push(step.finish()));
        let texts = whole
            .finish()
            .into_iter()
            .map(|splice| splice.text.to_string());
        self.pieces.extend(texts.filter(|text| !text.is_empty()));
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;
    use crate::link::scratch::Scratch;

    fn frame(seq: u64) -> Frame {
        Frame {
            session: SessionId(uuid::Uuid::from_u128(1)),
            buffer: BufferId::new(7),
            name: "/t/f".into(),
            seq: Seq::new(seq),
            entry: encode_entry(&Entry {
                seq: Seq::new(1),
                attachment: apex_core::ids::SERVER,
                epoch: Epoch::default(),
                origin: None,
                op: Op::Buffer(BufferOp::Load { text: "x".into() }),
            }),
        }
    }

    #[test]
    fn locked_files_are_skipped_and_damaged_ones_are_salvaged_and_quarantined() {
        let scratch = Scratch::new();
        let dir = scratch.path().join("spool");
        assert!(Orphan::find(&dir).0.is_empty());
        let mut written = Vec::new();
        for (number, end) in ["", "cut", "no frame\0"].iter().enumerate() {
            let (path, mut file) = create(&dir).unwrap();
            let whole = frame(number as u64).encode();
            file.write_all(&[&whole, end.as_bytes()].concat()).unwrap();
            let mode = |path: &Path| path.metadata().unwrap().permissions().mode() & 0o777;
            assert_eq!((mode(&path), mode(&dir)), (0o600, 0o700));
            written.push((path, file));
        }
        let (orphans, words) = Orphan::find(&dir);
        assert!(orphans.is_empty() && words.is_empty(), "all are locked");
        let paths: Vec<PathBuf> = written.into_iter().map(|(path, _)| path).collect();
        let (mut orphans, words) = Orphan::find(&dir);
        orphans.sort_by_key(|orphan| orphan.frames[0].seq);
        let frames: Vec<_> = orphans.iter().map(|orphan| &orphan.frames[..]).collect();
        assert_eq!(frames, [&[frame(0)][..], &[frame(1)], &[frame(2)]]);
        let [warning] = &words[..] else {
            panic!("{words:?}")
        };
        let copy = Path::new(warning.rsplit_once("is in ").unwrap().1).join("spool");
        assert_eq!(fs::read(copy).unwrap(), fs::read(&paths[2]).unwrap());
        let (others, _) = Orphan::find(&dir);
        assert!(others.is_empty(), "another screen has them");
        for mut orphan in orphans {
            orphan.forget(BufferId::new(7), &frame(0).entry);
            assert!(orphan.buffers().is_empty());
            orphan.remove().unwrap();
        }
        assert_eq!(fs::read_dir(&dir).unwrap().count(), 0);
    }
}
