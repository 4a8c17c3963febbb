//! The installation that this program belongs to, which a server like this machine can run too.

use std::fs::File;
use std::io::{self, Read as _, Write};
use std::path::{Path, PathBuf};
use std::{env, fs};

use apex_client::link::start::Launch;
use apex_sys::program::{self, data_directories};
use memchr::memmem;
use sha2::{Digest as _, Sha256};

use super::version::VERSION;
use crate::sources;

/// The names of the symbol versions that a program needs are within this many bytes of its start.
const HEAD_LEN: u64 = 256 << 10;

/// Its files, by their names in an archive.
pub(super) struct Installation(Vec<(String, PathBuf)>);

impl Installation {
    /// Returns it if it runs on a server with this architecture and minor version of glibc.
    /// Otherwise it returns the reason.
    pub(super) fn for_server(architecture: &str, glibc: Option<u32>) -> Result<Self, String> {
        let (own, system) = (env::consts::ARCH, env::consts::OS);
        if (own, system) != (architecture, "linux") {
            return Err(format!("this apex is for {system} on {own}"));
        }
        let unreadable = |error| format!("this installation cannot be read ({error})");
        let installation = Self::find().map_err(unreadable)?;
        let mut needed = None;
        for (_, path) in installation.0.iter().filter(|it| is_program(&it.0)) {
            needed = needed.max(needed_glibc(path).map_err(unreadable)?);
        }
        match needed {
            Some(minor) if needed > glibc => Err(format!(
                "this apex needs glibc 2.{minor}, which getconf does not report there"
            )),
            _ => Ok(installation),
        }
    }

    fn find() -> io::Result<Self> {
        let apex = program::path()?;
        let apexd = Launch::of_process().map_err(io::Error::other)?.program;
        let apexd = apexd.canonicalize()?;
        let mut files = Vec::new();
        // A checkout keeps the bundled tools among other files.
        let tools = sources::tools().flat_map(|it| [format!("{it}.wasm"), format!("{it}.toml")]);
        let directories = data_directories(&apexd, "plugins");
        for name in tools.chain(["script.engine".into()]) {
            let mut paths = directories.iter().map(|it| it.join(&name));
            let path = paths.find(|it| it.is_file());
            files.extend(path.map(|path| (format!("plugins/{name}"), path)));
        }
        for name in ["web", "terminfo"] {
            if let Some(path) = data_directories(&apex, name).iter().find(|it| it.is_dir()) {
                list(name.into(), path, &mut files)?;
            }
        }
        let gateway = Some(apex.with_file_name("apex-gateway")).filter(|it| it.is_file());
        files.extend(gateway.map(|path| ("apex-gateway".into(), path)));
        files.extend([("apex".into(), apex), ("apexd".into(), apexd)]);
        Ok(Self(files))
    }

    /// Writes it as `cargo xtask dist` would, but without compression.
    pub(super) fn pack(&self, output: &mut dyn Write) -> io::Result<()> {
        let mut archive = tar::Builder::new(output);
        let mut append = |name: &str, bytes: &[u8]| {
            let mut header = header(if is_program(name) { 0o755 } else { 0o644 });
            header.set_size(bytes.len() as u64);
            archive.append_data(&mut header, format!("apex-{VERSION}/{name}"), bytes)
        };
        let mut hashes = String::new();
        for (name, path) in &self.0 {
            let bytes = fs::read(path)?;
            hashes += &(hash_line(&Sha256::digest(&bytes), Path::new(name)) + "\n");
            append(name, &bytes)?;
        }
        append("SHA256SUMS", hashes.as_bytes())?;
        archive.finish()
    }
}

/// Returns the header of an empty file that every tar can read.
pub(super) fn header(mode: u32) -> tar::Header {
    let mut header = tar::Header::new_ustar();
    header.set_mode(mode);
    header.set_uid(0);
    header.set_gid(0);
    header.set_size(0);
    // GNU tar warns about the time 0.
    header.set_mtime(1);
    header
}

/// Returns the line that sha256sum prints.
pub(super) fn hash_line(hash: &[u8], name: &Path) -> String {
    let digits: String = hash.iter().map(|it| format!("{it:02x}")).collect();
    format!("{digits}  {}", name.display())
}

fn is_program(name: &str) -> bool {
    name.starts_with("apex")
}

fn list(name: String, path: &Path, files: &mut Vec<(String, PathBuf)>) -> io::Result<()> {
    if !path.is_dir() {
        files.push((name, path.into()));
        return Ok(());
    }
    for entry in fs::read_dir(path)? {
        let entry = entry?;
        let name = format!("{name}/{}", entry.file_name().display());
        list(name, &entry.path(), files)?;
    }
    Ok(())
}

/// Returns the minor version of the oldest glibc that can load a program, unless it is static.
fn needed_glibc(program: &Path) -> io::Result<Option<u32>> {
    let mut head = Vec::new();
    File::open(program)?.take(HEAD_LEN).read_to_end(&mut head)?;
    let versions = memmem::find_iter(&head, b"\0GLIBC_2.").filter_map(|start| {
        let minor = head[start + 1..].split(|it| b".\0".contains(it)).nth(1)?;
        str::from_utf8(minor).ok()?.parse().ok()
    });
    Ok(versions.max())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scratch::Scratch;

    #[test]
    fn the_newest_symbol_version_decides_which_glibc_is_needed() {
        let scratch = Scratch::new();
        let path = scratch.path().join("program");
        for (head, minor) in [
            ("\0GLIBC_2.2.5\0GLIBC_2.34\0GLIBC_2.9\0GCC_3.0\0", Some(34)),
            ("\0GLIBC_PRIVATE\0no GLIBC_2.99\0", None),
        ] {
            fs::write(&path, head).unwrap();
            assert_eq!(needed_glibc(&path).unwrap(), minor);
        }
    }
}
