//! After random file-system operations and UI stalls, every clean buffer equals its file.

use std::ffi::OsStr;
use std::fs;
use std::io::{self, Write as _};
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_tests::harness::{Home, Peer, Pty, of_run};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use rustix::process::Signal;

use crate::e2e::screen;

/// The names that are opened. `alias` and `link` are symbolic links.
const NAMES: [&str; 4] = ["top", "tree/deep/a", "alias/b", "link"];

#[test]
fn clean_buffers_converge_to_their_files() {
    (0..of_run((2, 40))).for_each(run);
}

fn run(seed: u64) {
    let mut random = StdRng::seed_from_u64(seed);
    let home = Home::new();
    let root = home.files();
    symlink("tree/deep", root.join("alias")).unwrap();
    symlink("other/c", root.join("link")).unwrap();
    let paths = NAMES.map(|name| root.join(name));
    restore(&root, &paths);
    let mut ui = screen(&home, &paths[0]);
    for path in &paths {
        home.ok(&[OsStr::new("open"), path.as_os_str()]);
    }
    home.add_tool("watch");
    let mut peer = Peer::follow(&home);
    for round in 0..5 {
        let fault = random.random_range(0..3);
        if fault > 0 {
            ui.signal(Signal::STOP);
        }
        for step in 0..12 {
            let path = &paths[random.random_range(0..paths.len())];
            let operation = random.random_range(0..12);
            // An operation fails if an earlier one removed its directory.
            let result = operate(&root, path, operation, &format!("{round}.{step}\n"));
            println!("seed {seed}, fault {fault}: {operation} on {path:?}: {result:?}");
            if random.random_bool(0.3) {
                restore(&root, &paths);
                #[expect(clippy::disallowed_methods, reason = "the pause is part of the input")]
                std::thread::sleep(Duration::from_millis(random.random_range(90..130)));
            }
        }
        restore(&root, &paths);
        if fault == 2 {
            ui.kill();
            ui = Pty::apex(&home, &[]);
            ui.wait_for_window();
        }
        ui.signal(Signal::CONT);
        for path in &paths {
            let on_disk = fs::read_to_string(path).unwrap();
            peer.wait_buffer(path, |buffer| {
                !buffer.is_modified() && buffer.text().to_string() == on_disk
            });
        }
        ui.wait_gone("-disk");
    }
}

fn restore(root: &Path, paths: &[PathBuf]) {
    for directory in ["tree/deep", "other"] {
        fs::create_dir_all(root.join(directory)).unwrap();
    }
    for path in paths.iter().filter(|path| !path.exists()) {
        fs::write(path, "created\n").unwrap();
    }
}

fn operate(root: &Path, path: &Path, operation: u32, line: &str) -> io::Result<()> {
    let spare = root.join(line.trim());
    match operation {
        0 => fs::write(path, line),
        1 => fs::write(&spare, line).and(fs::rename(spare, path.canonicalize()?)),
        2 => fs::remove_file(path.canonicalize()?),
        3 => fs::remove_dir_all(root.join("tree")),
        4 => fs::rename(root.join("tree"), spare),
        5 => fs::rename(root.join("other"), spare),
        6 => fs::hard_link(path.canonicalize()?, &spare).and(fs::write(spare, line)),
        7 => {
            let is_other = root.join("alias").read_link()? == Path::new("other");
            symlink(if is_other { "tree/deep" } else { "other" }, &spare)?;
            fs::rename(spare, root.join("alias"))
        }
        _ => fs::File::options()
            .append(true)
            .open(path)?
            .write_all(line.as_bytes()),
    }
}
