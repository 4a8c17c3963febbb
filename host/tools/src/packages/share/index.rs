//! A catalogue's index, `catalogue.toml`. Unknown keys are ignored, so later releases can add some.

use serde::{Deserialize, Serialize};

pub(super) const FILE: &str = "catalogue.toml";
pub(super) const LEN_MAX: u64 = 2 << 20;
const FORMAT: u32 = 1;

#[derive(Deserialize, Serialize)]
struct Index<Tool> {
    format: u32,
    #[serde(default = "Vec::new", rename = "tool")]
    tools: Vec<Tool>,
}

#[derive(Debug, Deserialize, Serialize)]
pub(super) struct IndexEntry {
    pub(super) name: String,
    /// A path below the index's directory, or an address.
    pub(super) file: String,
    pub(super) sha256: String,
    /// The manifest in the file, which is compared with this after a download.
    pub(super) manifest: String,
}

pub(super) fn parse(bytes: &[u8]) -> Result<Vec<IndexEntry>, String> {
    let invalid = |error: toml::de::Error| {
        format!(
            "invalid {FILE}: {}; write it with `apex tool index`",
            error.message()
        )
    };
    let text = String::from_utf8_lossy(bytes);
    let index: Index<toml::Table> = toml::from_str(&text).map_err(invalid)?;
    if index.format != FORMAT {
        return Err(format!(
            "its index has format {}; upgrade apex",
            index.format
        ));
    }
    index
        .tools
        .into_iter()
        .map(|it| it.try_into().map_err(invalid))
        .collect()
}

pub(super) fn encode(tools: Vec<IndexEntry>) -> Result<String, toml::ser::Error> {
    toml::to_string(&Index {
        format: FORMAT,
        tools,
    })
}
