//! Loads and saves that come in a flood are served together, and each ends as it would alone.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, symlink};

use apex_sys::file::can_sync_file_system;

use super::*;
use crate::storage::disk::batch::SINGLE_COUNT_MAX;
use crate::storage::disk::testing::mode;

const FILE_COUNT: usize = SINGLE_COUNT_MAX + 8;

impl Rig {
    /// Returns this many answers, and the number of events that `is_counted` before them.
    async fn answers(
        &mut self,
        count: usize,
        is_counted: fn(&Work) -> bool,
    ) -> (Vec<Response>, usize) {
        let mut answers = Vec::new();
        let mut event_count = 0;
        loop {
            self.advance();
            answers.extend(self.ctx.answers(&self.client));
            if answers.len() >= count {
                return (answers, event_count);
            }

            let event = self.events.recv().await.unwrap();
            event_count += usize::from(is_counted(&event.0));
            self.files.event(&mut self.ctx, event);
        }
    }

    /// Asks for the files `0`, `1` and so on, and returns their names.
    fn load_many(&mut self) -> Vec<String> {
        let names = (0..FILE_COUNT).map(|number| self.write(&number.to_string(), "old\r\n"));
        let names = Vec::from_iter(names);
        for name in &names {
            self.send(FileRequest::Load(name.clone()));
        }
        names
    }

    fn buffer(&self, name: &str) -> &Buffer {
        let state = self.ctx.state();
        state.buffer(state.buffer_named(name).unwrap()).unwrap()
    }

    fn edit_and_save(&mut self, names: &[String]) {
        for name in names {
            let id = self.ctx.state().buffer_named(name).unwrap();
            self.edit(id);
            self.save(id);
        }
    }
}

const fn is_read(work: &Work) -> bool {
    matches!(work, Work::Open(_) | Work::Load(_))
}

const fn is_write(work: &Work) -> bool {
    matches!(work, Work::Save(_))
}

#[tokio::test]
async fn many_short_files_load_in_one_step_and_a_second_name_gets_the_same_buffer() {
    let mut rig = Rig::new();
    let before = rig.ctx.state().buffers().count();
    let names = rig.load_many();
    symlink("0", rig.dir.join("link")).unwrap();
    for other in ["link", "missing"] {
        let name = rig.dir.join(other).to_str().unwrap().into();
        rig.send(FileRequest::Load(name));
    }

    let (answers, event_count) = rig.answers(FILE_COUNT + 2, is_read).await;
    assert_eq!(event_count, 1);
    assert_eq!(answers.iter().filter(|answer| answer.is_err()).count(), 1);
    assert_eq!(rig.ctx.state().buffers().count(), before + FILE_COUNT);

    for name in names {
        let buffer = rig.buffer(&name);
        assert_eq!(buffer.text().to_string(), "old\r\n");
        assert!(lookup::has_file(buffer) && !buffer.is_modified());
    }
}

#[tokio::test]
async fn many_saves_are_written_together_and_each_keeps_its_guards() {
    let mut rig = Rig::new();
    let names = rig.load_many();
    rig.answers(FILE_COUNT, is_read).await;

    let [changed, read_only, deleted, linked, executable] =
        [0, 1, 2, 3, 4].map(|index| PathBuf::from(&names[index]));
    fs::write(&changed, "theirs\n").unwrap();
    fs::set_permissions(&read_only, Permissions::from_mode(0o444)).unwrap();
    fs::remove_file(&deleted).unwrap();
    fs::hard_link(&linked, rig.dir.join("twin")).unwrap();
    fs::set_permissions(&executable, Permissions::from_mode(0o750)).unwrap();
    rig.write(".apex-9999999-0-5", "abandoned");

    rig.edit_and_save(&names);
    let (answers, event_count) = rig.answers(FILE_COUNT, is_write).await;
    if can_sync_file_system(rig.dir.path()) {
        // The group, and the three files that can have no copy.
        assert_eq!(event_count, 4);
    }
    assert_eq!(answers.iter().filter(|answer| answer.is_err()).count(), 3);

    for (index, name) in names.iter().enumerate() {
        let expected = match index {
            0 => Some("theirs\n"),
            1 => Some("old\r\n"),
            2 => None,
            _ => Some("new old\r\n"),
        };
        assert_eq!(fs::read_to_string(name).ok().as_deref(), expected);
        assert_eq!(rig.buffer(name).is_modified(), index < 3, "{name}");
    }
    assert_eq!(linked.metadata().unwrap().nlink(), 2);
    assert_eq!(mode(&executable), 0o750);

    let entries = fs::read_dir(rig.dir.path()).unwrap().flatten();
    let mut left = entries.map(|entry| entry.file_name());
    assert!(left.all(|name| !name.as_encoded_bytes().starts_with(b".apex-")));
}

#[tokio::test]
async fn a_held_save_among_many_goes_on_when_it_is_answered_or_edited() {
    let mut rig = Rig::new();
    let names = rig.load_many();
    rig.answers(FILE_COUNT, is_read).await;
    let hook = Topic::Saves {
        order: 0,
        deadline_ms: 1000,
    };
    let tool = rig.subscribe(2, hook);

    rig.edit_and_save(&names);
    rig.advance();
    assert_eq!(rig.ctx.answers(&tool).len(), FILE_COUNT);

    let [answered, edited] =
        [0, 1].map(|index| rig.ctx.state().buffer_named(&names[index]).unwrap());
    rig.files
        .request(&mut rig.ctx, tool, FileRequest::ContinueSave(1));
    rig.edit(edited);
    rig.advance();
    assert!(!rig.files.saves.hooks.holds(answered) && !rig.files.saves.hooks.holds(edited));

    rig.files.flush_saves(&mut rig.ctx);
    rig.answers(FILE_COUNT, is_write).await;
    for name in names {
        assert_eq!(fs::read_to_string(name).unwrap(), "new old\r\n");
    }
}
