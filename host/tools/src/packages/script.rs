//! A one-file tool, `NAME.js`: the manifest in its header, and the files that it needs beside it.
//!
//! The header is the line `// apex-tool` and the `//` lines after it, which hold TOML. A block
//! comment would not do, because a scope such as `/home/*/src` would end it.

use std::path::{Path, PathBuf};
use std::{fs, io};

use apex_sys::private;

use super::{bundled, manifest};
use crate::limits;

macro_rules! embed {
    ($path:literal) => {
        include_str!(concat!("../../../../plugins/script/", $path))
    };
}

pub(super) const EXTENSION: &str = "js";
const MARKER: &str = "// apex-tool";
/// The component that runs scripts. Its extension keeps daemons from loading it as a tool.
const ENGINE: &str = "script.engine";
/// The program for Node.js that bundles a script with its npm packages.
pub(super) const BUNDLER: &str = "bundle.mjs";
/// The files that the daemon keeps in the user's plugin directory.
const SUPPORT: &[(&str, &str)] = &[
    ("apex.d.ts", embed!("sdk/apex.d.ts")),
    ("web.d.ts", embed!("sdk/web.d.ts")),
    ("wit.d.ts", embed!("sdk/wit.d.ts")),
    (BUNDLER, embed!("bundler/bundle.mjs")),
];
pub(super) const EXAMPLES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/examples.rs"));
const JSCONFIG: &str = embed!("jsconfig.json");

pub(crate) fn is_script(path: &Path) -> bool {
    path.extension().is_some_and(|end| end == EXTENSION)
}

/// Returns whether the contents of a file whose name is unknown are a script.
pub(crate) fn is_source(bytes: &[u8]) -> bool {
    !bytes.starts_with(b"\0asm") && header(&String::from_utf8_lossy(bytes)).is_some()
}

/// Returns the engine that was installed with this daemon. One in any other plugin directory would
/// run with the permissions of every script, although nobody granted it any.
pub(crate) fn find_engine() -> Option<PathBuf> {
    let directories = bundled::directories(&apex_sys::program::path().ok()?);
    let mut paths = directories.iter().map(|directory| directory.join(ENGINE));
    paths.find(|path| path.is_file())
}

/// Writes the examples, the bundler, and the files with which a language server completes the API
/// for the scripts in a directory. They match this daemon, except the user's `jsconfig.json`.
pub(crate) fn write_support_files(directory: &Path) -> io::Result<()> {
    write_files(directory, SUPPORT)?;
    write_files(directory, EXAMPLES)?;
    private::create_missing(&directory.join("jsconfig.json"), JSCONFIG.as_bytes())
}

/// Writes those of some files that differ from what the directory has.
pub(super) fn write_files(directory: &Path, files: &[(&str, &str)]) -> io::Result<()> {
    for (name, text) in files {
        let path = directory.join(name);
        if fs::read(&path).ok().as_deref() != Some(text.as_bytes()) {
            private::create_dir(path.parent().unwrap_or(directory))?;
            private::replace(&path, &[text.as_bytes()])?;
        }
    }
    Ok(())
}

/// Returns the valid manifest that a script's header stands for. An error starts with `FILE:LINE`.
pub(super) fn manifest(path: &Path, bytes: &[u8]) -> Result<String, String> {
    let at = |line: usize, why: &str| format!("{}:{line}: {why}", path.display());
    let source = str::from_utf8(bytes).map_err(|error| {
        let line = line_count(&bytes[..error.valid_up_to()]) + 1;
        at(line, "the script is not UTF-8; save it in that encoding")
    })?;
    let (marker_line, header) = header(source).ok_or_else(|| {
        let why = format!("the script has no header; start it with the line `{MARKER}`");
        at(1, &format!("{why}, followed by `// summary = \"...\"`"))
    })?;
    let len_max = limits::MANIFEST_LEN_MAX;
    if header.len() as u64 > len_max {
        let why = format!("the header is longer than {len_max} bytes");
        return Err(at(marker_line, &why));
    }
    if let Some(line) = stray_line(source, marker_line + line_count(header.as_bytes())) {
        let why = "the header has ended at the empty line above; remove that, or put `//` on it";
        return Err(at(line, why));
    }
    let defaults = defaults(path, &header);
    let text = format!("{defaults}{header}");
    let Some((offset, why)) = manifest::locate_error(&text) else {
        return Ok(text);
    };
    // The header's first line is empty and stands for the marker.
    let before = text.as_bytes().get(defaults.len()..offset);
    let line = marker_line + before.map_or(0, line_count);
    let content = header.lines().nth(line - marker_line).unwrap_or_default();
    let is_prose = !content.contains(['=', '[', ']', '{', '}']) && !content.trim().is_empty();
    let hint = match is_prose {
        true => "; if this is a comment, leave an empty line before it",
        false => "",
    };
    Err(at(line, &format!("invalid header: {why}{hint}")))
}

/// Returns the number of a line that looks like part of the header, in the comments below it.
fn stray_line(source: &str, last_line: usize) -> Option<usize> {
    let lines = (1..).zip(source.lines().map(str::trim)).skip(last_line);
    let mut comments = lines.take_while(|(_, line)| line.is_empty() || line.starts_with("//"));
    let is_setting = |line: &str| {
        let pair = line.trim_start_matches('/').split_once('=');
        pair.is_some_and(|(key, value)| {
            let table = key.trim().split('.').next();
            matches!(table, Some("want" | "keys" | "limits" | "start"))
                && value.trim().starts_with(['[', '{'])
        })
    };
    comments.find_map(|(number, line)| is_setting(line).then_some(number))
}

/// Returns the number of the marker's line, and the TOML from the end of that line on.
fn header(source: &str) -> Option<(usize, String)> {
    let mut lines = source.trim_start_matches('\u{feff}').lines().map(str::trim);
    let marker = lines.position(|line| line == MARKER)?;
    let comments = lines.map_while(|line| line.strip_prefix("//"));
    Some((marker + 1, comments.flat_map(|line| ["\n", line]).collect()))
}

/// Returns the keys that a manifest requires and a header may omit.
fn defaults(path: &Path, header: &str) -> String {
    // With invalid TOML, a duplicate key could hide the real error.
    let Ok(given) = header.parse::<toml::Table>() else {
        return String::new();
    };
    let name = path.file_stem().unwrap_or_default().as_encoded_bytes();
    let label = name.iter().map(|byte| match byte {
        b'a'..=b'z' | b'0'..=b'9' | b'-' => char::from(*byte).to_string(),
        _ => format!("-{byte:02x}"),
    });
    let id = format!("id = \"local.{}\"\n", String::from_iter(label));
    let defaults = [("id", id.as_str()), ("version", "version = \"0\"\n")];
    let is_missing = |key| !given.contains_key(key);
    let missing = defaults.iter().filter(|(key, _)| is_missing(*key));
    missing.map(|(_, line)| *line).collect()
}

fn line_count(text: &[u8]) -> usize {
    memchr::memchr_iter(b'\n', text).count()
}

#[cfg(test)]
mod tests {
    use super::manifest::Manifest;
    use super::*;
    use crate::testing::TempDir;

    fn parse(name: &str, source: &str) -> Result<Manifest, String> {
        let text = manifest(Path::new(name), source.as_bytes())?;
        Ok(Manifest::parse(&text).unwrap())
    }

    #[test]
    fn a_stored_header_is_read_however_it_was_saved() {
        let stored = include_str!("../../../../tests/data/script-header-1.js");
        let expected = parse("stored.js", stored).unwrap();
        assert_eq!(expected.title(), "local.stored 0: \"Says “hello”.\"");
        let wants: Vec<_> = expected.wants.iter().map(ToString::to_string).collect();
        assert_eq!(
            wants,
            [
                "shard.follow buffer:/*/src/*",
                "process.run sort ... in * (optional)"
            ]
        );
        assert_eq!(expected.call_ms, 500);
        let windows = format!("\u{feff}{}", stored.replace('\n', " \r\n"));
        assert_eq!(parse("stored.js", &windows).unwrap(), expected);
    }

    #[test]
    fn the_id_comes_from_the_header_or_else_from_the_name() {
        let id = |name, rest| parse(name, &format!("// apex-tool\n// summary = ''\n{rest}"));
        assert_eq!(id("a.js", "//id = 'org.b'").unwrap().id, "org.b");
        assert_eq!(id("My_x.js", "").unwrap().id, "local.-4dy-5fx");
    }

    #[test]
    fn an_error_names_its_line() {
        for (rest, expected) in [
            ("", "x.js:2: invalid header: missing field `summary`"),
            (
                "// version = '1'",
                "x.js:2: invalid header: missing field `summary`",
            ),
            (
                "// summary = ''\n// Sorts lines.",
                "x.js:4: invalid header: key with no value, expected `=`; if this is a comment",
            ),
            (
                "// summary = ''\n\n// want = []",
                "x.js:5: the header has ended",
            ),
            (
                "// summary = ''\n// keys = { m = 'A' }",
                "x.js:4: invalid header: [keys] cannot bind",
            ),
            (
                "// summary = ''\n// want = [{ cap = 'file.open' }]",
                "x.js:4: invalid header: file.open needs a `scope`",
            ),
            ("// id = 'a.b'\n// summary = ", "x.js:4: invalid header: "),
            (
                "// summary = ''\n// wants = []",
                "x.js:4: invalid header: unknown field `wants`",
            ),
            (
                "// summary = ''\n// want = [\n//  { cap = 'notify' },\n//  { cap = 'x' },\n// ]",
                "x.js:6: invalid header: unknown permission \"x\"",
            ),
        ] {
            let error = parse("x.js", &format!("#!/x\n// apex-tool\n{rest}\n")).unwrap_err();
            assert!(error.starts_with(expected), "{rest}: {error}");
        }
        let error = parse("x.js", "let a;").unwrap_err();
        assert!(error.starts_with("x.js:1: the script has no header"));
        let error = manifest(Path::new("x.js"), b"// apex-tool\n\n'\xe9'").unwrap_err();
        assert!(error.starts_with("x.js:3: the script is not UTF-8"));
    }

    #[test]
    fn declarations_are_refreshed_and_the_configuration_is_kept() {
        let dir = TempDir::new();
        let read = |name| fs::read_to_string(dir.path().join(name)).unwrap();
        write_support_files(dir.path()).unwrap();
        assert_eq!(read("jsconfig.json"), JSCONFIG);
        let example = parse("spell.js", &read("examples/spell.js"));
        assert_eq!(example.unwrap().id, "org.apex.spell");
        for name in ["apex.d.ts", "jsconfig.json"] {
            fs::write(dir.path().join(name), "changed").unwrap();
        }
        write_support_files(dir.path()).unwrap();
        assert!(read("apex.d.ts").contains("declare module \"apex\""));
        assert_eq!(read("jsconfig.json"), "changed");
    }
}
