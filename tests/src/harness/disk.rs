//! Small disks of their own, for what happens when one is full or ignores case.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The file that takes all the room.
pub const FILLER: &str = "filler";

/// A disk that is unmounted when dropped.
#[derive(Debug)]
pub struct Disk(PathBuf);

impl Disk {
    /// Mounts one in memory on a directory, which is made if needed. None, and no directory, where
    /// this user may not: only root on Linux does.
    #[must_use]
    pub fn mount(path: &Path, options: &str) -> Option<Self> {
        fs::create_dir_all(path).unwrap();
        let is_mounted = cfg!(target_os = "linux")
            && run("mount", &["-t", "tmpfs", "-o", options, "tmpfs"], path);
        if !is_mounted {
            fs::remove_dir(path).unwrap();
        }
        is_mounted.then(|| Self(path.to_owned()))
    }

    /// Makes a directory that ignores case, or returns `None`. On Linux it mounts exFAT there.
    #[must_use]
    pub fn ignoring_case(path: &Path) -> Option<Self> {
        fs::create_dir_all(path).unwrap();
        let image = path.with_extension("image");
        File::create(&image).unwrap().set_len(8 << 20).unwrap();
        let options = ["-t", "exfat-fuse", "-o", "loop", image.to_str().unwrap()];
        let is_ready = path.with_extension("IMAGE").exists()
            || (run("/sbin/mkfs.exfat", &[], &image) && run("mount", &options, path));
        is_ready.then(|| Self(path.to_owned()))
    }

    /// Forbids writing.
    pub fn make_read_only(&self) {
        assert!(run("mount", &["-o", "remount,ro"], &self.0));
    }

    /// Mounts another file over one on this disk.
    pub fn bind(&self, source: &Path, name: &str) {
        assert!(run(
            "mount",
            &["--bind", source.to_str().unwrap()],
            &self.0.join(name)
        ));
    }

    /// Where it is mounted.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.0
    }

    /// Takes all the room that there is.
    pub fn fill(&self) {
        let mut filler = File::create(self.0.join(FILLER)).unwrap();
        while filler.write_all(&[0; 4096]).is_ok() {}
    }

    /// Gives the room back.
    pub fn free(&self) {
        fs::remove_file(self.0.join(FILLER)).unwrap();
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        run("umount", &["-l"], &self.0);
    }
}

#[expect(clippy::disallowed_methods, reason = "it needs no home")]
fn run(program: &str, options: &[&str], path: &Path) -> bool {
    let output = Command::new(program).args(options).arg(path).output();
    output.is_ok_and(|it| it.status.success())
}
