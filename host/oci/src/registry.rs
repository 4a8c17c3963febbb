//! Pulls and pushes Wasm OCI artifacts, with Docker's credentials.

use std::path::{Path, PathBuf};
use std::time::Duration;

use docker_credential::{CredentialRetrievalError, DockerCredential};
use oci_client::client::{ClientConfig, ClientProtocol};
use oci_client::manifest::OciImageManifest;
use oci_client::secrets::RegistryAuth;
use oci_client::{Client, Reference, RegistryOperation};
use oci_wasm::{WASM_LAYER_MEDIA_TYPE, WASM_MANIFEST_MEDIA_TYPE, WasmClient, WasmConfig};
use sha2::{Digest as _, Sha256};

use crate::error::Error;
use crate::http::{self, Transfer};
use crate::source::{Source, is_loopback};

const MANIFEST_LEN_MAX: u64 = 4 << 20;
/// A server answers an upload only after it has received all of it.
const UPLOAD_TIMEOUT: Duration = Duration::from_mins(10);
const TLS_PROBE_TIMEOUT: Duration = Duration::from_secs(2);

/// An authenticated client for one repository.
struct Registry {
    client: WasmClient,
    auth: RegistryAuth,
    token: Option<String>,
    url: String,
}

pub(crate) async fn pull(
    reference: &Reference,
    transfer: Transfer<'_>,
) -> Result<(Vec<u8>, Source), Error> {
    let registry = Registry::connect(reference, RegistryOperation::Pull).await?;
    let (manifest, source) = registry.manifest(reference).await?;
    let layer = match manifest.layers.as_slice() {
        [layer] if layer.media_type == WASM_LAYER_MEDIA_TYPE => layer,
        _ => return Err(Error::NotWasm("it needs one application/wasm layer".into())),
    };
    let len = layer.size.cast_unsigned();
    transfer.check(len)?;
    // Passing only the digest keeps the client from trying other URLs that the layer names.
    let digest = layer.digest.as_str();
    let stream = registry.client.pull_blob_stream(reference, digest).await?;
    Ok((transfer.collect(Some(len), stream).await?, source))
}

pub(crate) async fn push(
    reference: &Reference,
    title: String,
    bytes: Vec<u8>,
) -> Result<Source, Error> {
    let described = if bytes.starts_with(b"\0asm\x01\0\0\0") {
        WasmConfig::from_raw_module(bytes, None)
    } else {
        WasmConfig::from_raw_component(bytes, None)
    };
    let (config, mut layer) = described.map_err(|error| Error::NotWasm(format!("{error:#}")))?;
    // Other clients save the layer under this name.
    layer.annotations = Some([("org.opencontainers.image.title".into(), title)].into());
    let registry = Registry::connect(reference, RegistryOperation::Push).await?;
    let Registry { client, auth, .. } = &registry;
    let pushed = Box::pin(client.push(reference, auth, layer, config, None)).await;
    pushed.map_err(|error| Error::classify(&*error, Error::Network))?;
    Ok(registry.manifest(reference).await?.1)
}

impl Registry {
    async fn connect(reference: &Reference, operation: RegistryOperation) -> Result<Self, Error> {
        let host = reference.resolve_registry();
        let auth = credentials(host)?;
        let (scheme, protocol) = if is_plain_loopback(host).await? {
            ("http", ClientProtocol::Http)
        } else {
            ("https", ClientProtocol::Https)
        };
        let client = Client::try_from(ClientConfig {
            protocol,
            use_monolithic_push: true,
            connect_timeout: Some(http::CONNECT_TIMEOUT),
            read_timeout: Some(match operation {
                RegistryOperation::Pull => http::READ_TIMEOUT,
                RegistryOperation::Push => UPLOAD_TIMEOUT,
            }),
            user_agent: http::USER_AGENT,
            ..ClientConfig::default()
        })?;
        let login = client.auth(reference, &auth, operation);
        let token = tokio::time::timeout(http::READ_TIMEOUT, login).await;
        let token = token.map_err(|_| Error::Network("the registry does not respond".into()))??;
        Ok(Self {
            client: client.into(),
            auth,
            token,
            url: format!("{scheme}://{host}/v2/{}", reference.repository()),
        })
    }

    /// Fetches the manifest directly, because oci-client would buffer one of any size.
    async fn manifest(&self, reference: &Reference) -> Result<(OciImageManifest, Source), Error> {
        let version = reference.digest().or(reference.tag()).unwrap_or("latest");
        let request = http::request(&format!("{}/manifests/{version}", self.url))?
            .header(reqwest::header::ACCEPT, WASM_MANIFEST_MEDIA_TYPE);
        let request = match (&self.token, &self.auth) {
            (Some(token), _) => request.bearer_auth(token),
            (None, RegistryAuth::Basic(user, password)) => request.basic_auth(user, Some(password)),
            (None, _) => request,
        };
        let transfer = Transfer {
            len_max: MANIFEST_LEN_MAX,
            progress: &mut |_, _| {},
        };
        let bytes = transfer.fetch(request).await?;
        let mut digest = String::from("sha256:");
        digest.extend(Sha256::digest(&bytes).iter().map(|b| format!("{b:02x}")));
        if let Some(expected) = reference.digest().filter(|expected| *expected != digest) {
            return Err(Error::Digest(format!("expected {expected}, got {digest}")));
        }
        let manifest = serde_json::from_slice(&bytes)
            .map_err(|error| Error::NotWasm(format!("invalid OCI manifest: {error}")))?;
        Ok((manifest, Source::pinned(reference, digest)))
    }
}

/// As in Docker, only a registry on this machine may work without TLS.
async fn is_plain_loopback(host: &str) -> Result<bool, Error> {
    let url = format!("https://{host}/v2/");
    if !url.parse().is_ok_and(|url| is_loopback(&url)) {
        return Ok(false);
    }
    let probe = http::request(&url)?.timeout(TLS_PROBE_TIMEOUT).send().await;
    match probe.map_err(Error::from) {
        Err(error) if error.to_string().contains("certificate") => Err(error),
        probe => Ok(probe.is_err()),
    }
}

fn credentials(host: &str) -> Result<RegistryAuth, Error> {
    let variable = |name| std::env::var_os(name).filter(|value| !value.is_empty());
    let directory = variable("DOCKER_CONFIG").map(PathBuf::from);
    let directory = directory.or_else(|| Some(Path::new(&variable("HOME")?).join(".docker")));
    let path = directory.map(|directory| directory.join("config.json"));
    let Some(path) = path.filter(|path| path.exists()) else {
        return Ok(RegistryAuth::Anonymous);
    };
    let invalid = |why: String| Error::Credentials(format!("{}: {why}", path.display()));
    let text = std::fs::read_to_string(&path).map_err(|error| invalid(error.to_string()))?;
    let text = text.trim_start_matches('\u{feff}').trim();
    let server = match host {
        "index.docker.io" => "https://index.docker.io/v1/",
        host => host,
    };
    match docker_credential::get_credential_from_reader(text.as_bytes(), server) {
        Ok(DockerCredential::UsernamePassword(user, password)) => {
            Ok(RegistryAuth::Basic(user, password))
        }
        Ok(DockerCredential::IdentityToken(_)) => Err(invalid(
            "identity tokens are not supported, only passwords and access tokens".into(),
        )),
        Err(CredentialRetrievalError::NoCredentialConfigured) => Ok(RegistryAuth::Anonymous),
        Err(CredentialRetrievalError::HelperFailure { stdout, .. })
            if stdout.contains("credentials not found") =>
        {
            Ok(RegistryAuth::Anonymous)
        }
        // The helper's output could contain a secret.
        Err(CredentialRetrievalError::HelperFailure { helper, .. }) => {
            Err(invalid(format!("the helper {helper} failed")))
        }
        Err(_) if text.is_empty() => Ok(RegistryAuth::Anonymous),
        Err(error) => Err(invalid(error.to_string())),
    }
}
