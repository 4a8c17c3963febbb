//! The page's files. They are read once, so an upgrade cannot mix two versions, and no request
//! names a path on disk.

use std::collections::BTreeMap;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::{env, fs};

use flate2::Compression;
use flate2::write::GzEncoder;
use hyper::body::Bytes;

use crate::error::GatewayError;

/// Compressing a larger file well, such as an unoptimized module, would delay each start.
const LARGE_LEN: usize = 12 << 20;
const INDEX: &str = "index.html";
/// The start of the element in the index that tells a page its own version.
const VERSION_ELEMENT: &str = "<meta name=\"apex-version\" content=\"";

/// The files of one version of the page.
pub(crate) struct Assets {
    /// A hash of all the files.
    pub(crate) version: String,
    files: BTreeMap<String, Asset>,
}

pub(crate) struct Asset {
    pub(crate) content_type: &'static str,
    pub(crate) plain: Bytes,
    pub(crate) gzipped: Bytes,
    /// The contents of `NAME.br`, if the build has made one.
    pub(crate) brotli: Option<Bytes>,
}

impl Assets {
    /// Reads `$APEX_WEB_ASSETS`, or the files of this archive, installation or checkout.
    pub(crate) fn find() -> Result<Self, GatewayError> {
        let directories = match env::var_os("APEX_WEB_ASSETS").filter(|it| !it.is_empty()) {
            Some(directory) => vec![directory.into()],
            None => directories(&apex_sys::program::path().map_err(GatewayError::System)?),
        };
        let directory = directories.iter().find(|it| it.join(INDEX).is_file());
        let directory = directory.ok_or(GatewayError::NoAssets)?;
        Self::read(directory).map_err(GatewayError::file("read", directory))
    }

    /// Returns the file for the path of a request.
    pub(crate) fn get(&self, path: &str) -> Option<&Asset> {
        let name = path.strip_prefix('/')?;
        self.files.get(if name.is_empty() { INDEX } else { name })
    }

    fn read(directory: &Path) -> io::Result<Self> {
        let mut contents = BTreeMap::new();
        for entry in fs::read_dir(directory)? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if !name.starts_with('.') && entry.path().is_file() {
                contents.insert(name, fs::read(entry.path())?);
            }
        }
        let mut hasher = blake3::Hasher::new();
        for (name, bytes) in &contents {
            hasher
                .update(name.as_bytes())
                .update(blake3::hash(bytes).as_bytes());
        }
        let version = hasher.finalize().to_hex()[..16].to_owned();
        let mut files = BTreeMap::new();
        while let Some((name, mut bytes)) = contents.pop_first() {
            if name == INDEX {
                let filled = format!("{VERSION_ELEMENT}{version}");
                bytes = String::from_utf8_lossy(&bytes)
                    .replace(VERSION_ELEMENT, &filled)
                    .into();
            }
            let mut asset = Asset::new(&name, bytes)?;
            asset.brotli = contents.remove(&format!("{name}.br")).map(Bytes::from);
            files.insert(name, asset);
        }
        Ok(Self { version, files })
    }
}

impl Asset {
    fn new(name: &str, bytes: Vec<u8>) -> io::Result<Self> {
        let level = if bytes.len() > LARGE_LEN {
            Compression::fast()
        } else {
            Compression::default()
        };
        let mut encoder = GzEncoder::new(Vec::new(), level);
        encoder.write_all(&bytes)?;
        let content_type = match name.rsplit('.').next().unwrap_or_default() {
            "html" => "text/html; charset=utf-8",
            "js" => "text/javascript; charset=utf-8",
            "css" => "text/css; charset=utf-8",
            "wasm" => "application/wasm",
            "json" => "application/json",
            "webmanifest" => "application/manifest+json",
            "svg" => "image/svg+xml",
            "ttf" => "font/ttf",
            "png" => "image/png",
            _ => "text/plain; charset=utf-8",
        };
        Ok(Self {
            content_type,
            plain: bytes.into(),
            gzipped: encoder.finish()?.into(),
            brotli: None,
        })
    }
}

fn directories(program: &Path) -> Vec<PathBuf> {
    let bin = program.parent().filter(|it| it.ends_with("bin"));
    let installed = bin.map(|bin| bin.with_file_name("lib/apex/web"));
    let target = program.ancestors().find(|it| it.ends_with("target"));
    let built = target.map(|target| target.join("web"));
    [installed, Some(program.with_file_name("web")), built]
        .into_iter()
        .flatten()
        .collect()
}
