//! Pulls and pushes Wasm OCI artifacts, and scripts in the same layout.

use oci_client::Reference;
use oci_client::client::{Config, ImageLayer};
use oci_client::manifest::OciImageManifest;
use oci_wasm::{ToConfig as _, WASM_LAYER_MEDIA_TYPE, WASM_MANIFEST_MEDIA_TYPE, WasmConfig};
use reqwest::header::{ACCEPT, CONTENT_LENGTH, CONTENT_TYPE};
use reqwest::{Method, RequestBuilder};
use sha2::{Digest as _, Sha256, Sha512};

use crate::client::{Access, Client, brief, location};
use crate::error::Error;
use crate::http::Transfer;
use crate::source::Source;

const MANIFEST_LEN_MAX: u64 = 4 << 20;
const SCRIPT_CONFIG_TYPE: &str = "application/vnd.apex.script.config.v1+json";
const SCRIPT_LAYER_TYPE: &str = "text/javascript";

pub(crate) async fn pull(
    reference: &Reference,
    transfer: Transfer<'_>,
) -> Result<(Vec<u8>, Source), Error> {
    let mut client = Client::connect(reference, Access::Pull).await?;
    let (manifest, source) = manifest(&mut client, reference).await?;
    let layer = match manifest.layers.as_slice() {
        [layer]
            if matches!(
                &*layer.media_type,
                WASM_LAYER_MEDIA_TYPE | SCRIPT_LAYER_TYPE
            ) =>
        {
            layer
        }
        _ => return Err(Error::NotWasm("it needs one application/wasm layer".into())),
    };
    let (len, digest) = (layer.size.cast_unsigned(), &layer.digest);
    transfer.check(len)?;
    if !digest
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || c == ':')
    {
        return Err(Error::NotWasm("its layer has an invalid digest".into()));
    }
    let url = client.url(&format!("blobs/{digest}"))?;
    let response = client.send(Method::GET, &url, |request| request).await?;
    let bytes = transfer.collect(Some(len), response.bytes_stream()).await?;
    verify(&bytes, digest)?;
    Ok((bytes, source))
}

/// Returns the parts of an artifact, and the extension of its file.
fn describe(bytes: Vec<u8>) -> Result<(Config, ImageLayer, &'static str), Error> {
    if !bytes.starts_with(b"\0asm") {
        let config = Config::new("{}", SCRIPT_CONFIG_TYPE.into(), None);
        return Ok((
            config,
            ImageLayer::new(bytes, SCRIPT_LAYER_TYPE.into(), None),
            "js",
        ));
    }
    let described = if bytes.starts_with(b"\0asm\x01\0\0\0") {
        WasmConfig::from_raw_module(bytes, None)
    } else {
        WasmConfig::from_raw_component(bytes, None)
    };
    let described = described.and_then(|(config, layer)| Ok((config.to_config()?, layer, "wasm")));
    described.map_err(|error| Error::NotWasm(format!("{error:#}")))
}

pub(crate) async fn push(
    reference: &Reference,
    name: &str,
    bytes: Vec<u8>,
) -> Result<Source, Error> {
    let (config, mut layer, extension) = describe(bytes)?;
    let title = format!("{name}.{extension}");
    // Other clients save the layer under this name.
    layer.annotations = Some([("org.opencontainers.image.title".into(), title)].into());
    let mut image = OciImageManifest::build(std::slice::from_ref(&layer), &config, None);
    image.media_type = Some(WASM_MANIFEST_MEDIA_TYPE.into());
    let image = serde_json::to_vec(&image).map_err(std::io::Error::from)?;

    let mut client = Client::connect(reference, Access::Push).await?;
    upload(&mut client, &layer.data).await?;
    upload(&mut client, &config.data).await?;
    let url = client.url(&manifest_path(reference))?;
    let prepare = |request| {
        let request = brief(request).header(CONTENT_TYPE, WASM_MANIFEST_MEDIA_TYPE);
        request.body(image.clone())
    };
    client.send(Method::PUT, &url, prepare).await?;
    Ok(manifest(&mut client, reference).await?.1)
}

async fn upload(client: &mut Client, blob: &[u8]) -> Result<(), Error> {
    let url = client.url("blobs/uploads/")?;
    let prepare = |request| brief(request).header(CONTENT_LENGTH, 0);
    let mut url = location(&client.send(Method::POST, &url, prepare).await?)?;
    url.query_pairs_mut().append_pair("digest", &sha256(blob));
    let prepare = |request: RequestBuilder| {
        let request = request.header(CONTENT_TYPE, "application/octet-stream");
        request.body(blob.to_vec())
    };
    client.send(Method::PUT, &url, prepare).await.map(drop)
}

async fn manifest(
    client: &mut Client,
    reference: &Reference,
) -> Result<(OciImageManifest, Source), Error> {
    let url = client.url(&manifest_path(reference))?;
    let prepare = |request| brief(request).header(ACCEPT, WASM_MANIFEST_MEDIA_TYPE);
    let response = client.send(Method::GET, &url, prepare).await?;
    let transfer = Transfer {
        len_max: MANIFEST_LEN_MAX,
        progress: &mut |_, _| {},
    };
    let bytes = transfer.receive(response).await?;
    if let Some(expected) = reference.digest() {
        verify(&bytes, expected)?;
    }
    let manifest = serde_json::from_slice(&bytes)
        .map_err(|error| Error::NotWasm(format!("invalid OCI manifest: {error}")))?;
    Ok((manifest, Source::pinned(reference, sha256(&bytes))))
}

fn manifest_path(reference: &Reference) -> String {
    let version = reference.digest().or(reference.tag()).unwrap_or("latest");
    format!("manifests/{version}")
}

fn verify(bytes: &[u8], expected: &str) -> Result<(), Error> {
    let digest = if expected.starts_with("sha512:") {
        labelled("sha512", &Sha512::digest(bytes))
    } else {
        sha256(bytes)
    };
    if digest != expected {
        return Err(Error::Digest(format!("expected {expected}, got {digest}")));
    }
    Ok(())
}

fn sha256(bytes: &[u8]) -> String {
    labelled("sha256", &Sha256::digest(bytes))
}

fn labelled(algorithm: &str, hash: &[u8]) -> String {
    let mut digest = format!("{algorithm}:");
    digest.extend(hash.iter().map(|byte| format!("{byte:02x}")));
    digest
}
