//! Put changes a file's contents and nothing else, through any path and in any format.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, chown, symlink};
use std::path::Path;

use apex_core::model::entry::SaveCause;
use apex_tests::harness::disk::Disk;
use apex_tests::harness::{Home, Peer, Pty, skip};
use rustix::fs::{XattrFlags, getxattr, setxattr};

use super::{PUT, screen, wait_saved};

const ACL: &str = "system.posix_acl_access";
const COMMAND_LINE: &str = "\x1b[19~";

/// Opens a file, sends keys and saves it. Returns the running UI.
fn edit(home: &Home, path: &Path, keys: &str) -> Pty {
    let mut pty = screen(home, path);
    let mut peer = Peer::follow(home);
    wait_saved(&mut peer, path, SaveCause::Load);
    pty.keys(&format!("{keys}{PUT}"));
    wait_saved(&mut peer, path, SaveCause::Put);
    pty
}

/// Returns an ACL that lets only the owner and user 4242 read and write.
fn acl() -> Vec<u8> {
    let mut bytes = vec![2, 0, 0, 0];
    for (tag, access, id) in [
        (1, 6, -1),
        (2, 6, 4242),
        (4, 0, -1),
        (16, 6, -1),
        (32, 0, -1),
    ] {
        bytes.extend([tag, 0, access, 0]);
        bytes.extend(i32::to_le_bytes(id));
    }
    bytes
}

fn attribute(path: &Path, name: &str) -> Option<Vec<u8>> {
    let mut value = [0_u8; 256];
    let len = getxattr(path, name, &mut value[..]).ok()?;
    Some(value[..len].to_vec())
}

#[test]
fn acls_and_extended_attributes_are_neither_lost_nor_inherited() {
    let home = Home::new();
    let (with, without) = (home.file("with", b"old"), home.file("without", b"old"));
    let flags = XattrFlags::empty();
    if setxattr(&with, ACL, &acl(), flags)
        .and(setxattr(&with, "user.a", b"b", flags))
        .is_err()
    {
        return skip("needs a file system with ACLs and extended attributes");
    }
    edit(&home, &with, "c");
    assert_eq!(attribute(&with, ACL), Some(acl()));
    assert_eq!(attribute(&with, "user.a").unwrap(), b"b");
    setxattr(home.files(), "system.posix_acl_default", &acl(), flags).unwrap();
    edit(&home, &without, "c");
    assert_eq!(attribute(&without, ACL), None);
}

#[test]
fn the_owner_and_set_id_bits_are_kept() {
    let home = Home::new();
    let path = home.file("a", b"old");
    if chown(&path, Some(4242), Some(4243)).is_err() {
        return skip("needs root to change a file's owner");
    }
    fs::set_permissions(&path, Permissions::from_mode(0o6750)).unwrap();
    edit(&home, &path, "c");
    let after = path.metadata().unwrap();
    assert_eq!(
        (after.uid(), after.gid(), after.mode() & 0o7777),
        (4242, 4243, 0o6750)
    );
}

#[test]
fn a_bind_mounted_file_is_written_in_place() {
    let home = Home::new();
    let Some(disk) = Disk::mount(&home.files().join("disk"), "size=64k") else {
        return skip("needs root to mount a file");
    };
    let (source, mounted) = (home.file("source", b"old"), home.file("disk/a", b""));
    disk.bind(&source, "a");
    edit(&home, &mounted, "c");
    assert_eq!(fs::read(source).unwrap(), b"cold");
    assert_eq!(fs::read_dir(disk.path()).unwrap().count(), 1);
}

#[test]
fn encoding_and_eol_apply_to_put_and_to_cat_through_a_link() {
    let home = Home::new();
    let path = home.file("a", b"caf\xE9\n");
    symlink("a", home.files().join("link")).unwrap();
    let _leader = edit(
        &home,
        &path,
        &format!("{COMMAND_LINE}Encoding latin1\r{COMMAND_LINE}Eol crlf\ré"),
    );
    assert_eq!(home.run(&["cat", "link"]).stdout, b"\xE9caf\xE9\r\n");
    fs::remove_file(&path).unwrap();
    home.ok(&["put", "--force", "link"]);
    assert_eq!(fs::read(&path).unwrap(), b"\xE9caf\xE9\r\n");
}
