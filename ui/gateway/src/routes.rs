//! The response to each HTTP request.

use std::cell::Cell;
use std::net::IpAddr;

use apex_gateway_control::LinkOptions;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use http_body_util::{BodyExt as _, Full, Limited};
use hyper::body::{Bytes, Incoming};
use hyper::header::{self, HeaderName, HeaderValue};
use hyper::{HeaderMap, Method, StatusCode};
use ring::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use serde::Deserialize;
use tokio::time::timeout;

use crate::credentials::{Grant, Refusal, Secrets};
use crate::gateway::Gateway;
use crate::limits::{BODY_LEN_MAX, LOGIN_SECONDS, REQUEST_TIME, SHARED_LINK_SECONDS};
use crate::relay::{Purpose, Upgrade};
use crate::site::Origin;

type Request = hyper::Request<Incoming>;
type Response = hyper::Response<Full<Bytes>>;

const COOKIE_PREFIX: &str = "apex-";
/// The constant of the WebSocket handshake (RFC 6455, section 1.3).
const WEBSOCKET_GUID: &str = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

/// Allows the page's own files, WebAssembly, and pictures that the page made from bytes.
const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; \
    worker-src 'self'; style-src 'self'; img-src 'self' blob: data:; manifest-src 'self'; \
    font-src 'self'; connect-src 'self'; \
    base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/// The headers of every response.
const HEADERS: [(&str, &str); 8] = [
    ("content-security-policy", POLICY),
    ("x-frame-options", "DENY"),
    ("x-content-type-options", "nosniff"),
    // With `no-referrer`, some browsers send `Origin: null` in the page's own requests.
    ("referrer-policy", "same-origin"),
    ("cross-origin-opener-policy", "same-origin"),
    ("cross-origin-embedder-policy", "require-corp"),
    ("cross-origin-resource-policy", "same-origin"),
    ("cache-control", "no-cache"),
];

/// The paths that take a [`Proof`].
const POSTED_PATHS: [&str; 3] = ["/login", "/logout", "/share"];

/// The secret that a page sends: a link's token to log in, and afterwards its login's key.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Proof {
    token: String,
    key: String,
}

/// Answers a request. If it opens a WebSocket, that is left in `upgrade`.
pub(crate) async fn respond(
    request: Request,
    peer: IpAddr,
    gateway: &Gateway,
    upgrade: &Cell<Option<Upgrade>>,
) -> Response {
    let mut response = route(request, peer, gateway, upgrade).await;
    for (name, value) in HEADERS {
        response
            .headers_mut()
            .entry(name)
            .or_insert(HeaderValue::from_static(value));
    }
    response
}

async fn route(
    request: Request,
    peer: IpAddr,
    gateway: &Gateway,
    upgrade: &Cell<Option<Upgrade>>,
) -> Response {
    let headers = request.headers();
    let host = single(headers, &header::HOST);
    let Some(own) = host.and_then(|host| gateway.site.origin_of(host)) else {
        let text = "Unknown host name. To use this address, pass it to `apex web start --url`.";
        return error(StatusCode::FORBIDDEN, text);
    };
    let origin = single(headers, &header::ORIGIN).and_then(Origin::parse);
    // Browsers leave the origin out only when they load files.
    let path = request.uri().path();
    let is_posted = POSTED_PATHS.contains(&path);
    let needs_origin = is_posted || path == "/ws" || headers.contains_key(header::ORIGIN);
    let origin = origin.filter(|origin| gateway.site.allows(origin, &own));
    if needs_origin && origin.is_none() {
        let text = "Foreign origin. Behind a reverse proxy, use `apex web start --url`.";
        return error(StatusCode::FORBIDDEN, text);
    }
    match (request.method(), path) {
        (&Method::POST, _) if is_posted => {
            post(request, peer, &origin.unwrap_or(own), gateway).await
        }
        (&Method::GET, "/ws") => accept_websocket(&request, upgrade),
        (&Method::GET | &Method::HEAD, _) => asset(&request, gateway),
        _ => {
            let mut refusal = error(StatusCode::METHOD_NOT_ALLOWED, "Method not allowed.");
            let allowed = match path {
                _ if is_posted => "POST",
                "/ws" => "GET",
                _ => "GET, HEAD",
            };
            let allowed = HeaderValue::from_static(allowed);
            refusal.headers_mut().insert(header::ALLOW, allowed);
            refusal
        }
    }
}

async fn post(request: Request, peer: IpAddr, origin: &Origin, gateway: &Gateway) -> Response {
    let (head, body) = request.into_parts();
    let Ok(Ok(body)) = timeout(REQUEST_TIME, Limited::new(body, BODY_LEN_MAX).collect()).await
    else {
        return error(
            StatusCode::PAYLOAD_TOO_LARGE,
            "The request is too long or too slow.",
        );
    };
    let proof: Proof = serde_json::from_slice(&body.to_bytes()).unwrap_or_default();
    let cookies: Vec<&str> = cookies(&head.headers).collect();
    if head.uri.path() == "/login" {
        return answer_login(
            gateway.log_in(&proof.token, &cookies, peer),
            origin,
            gateway,
        );
    }

    match (gateway.grant_of(&cookies, &proof.key), head.uri.path()) {
        (Some(grant), "/share") => share(&grant, gateway),
        (Some(grant), _) => log_out(&grant, gateway),
        (None, _) => error(StatusCode::UNAUTHORIZED, "Your login has already ended."),
    }
}

/// Makes a link for a viewer. Only `apex web start`, on the gateway's machine, gives more.
fn share(grant: &Grant, gateway: &Gateway) -> Response {
    if grant.read_only {
        return error(StatusCode::FORBIDDEN, "A viewer cannot share the session.");
    }

    let options = LinkOptions {
        read_only: true,
        // `apex web status` then shows who has let the viewer in.
        name: format!("{}-viewer", grant.name),
        seconds: SHARED_LINK_SECONDS,
        redirect_directory: None,
    };
    match gateway.add_link(options, Some(grant)) {
        Ok(link) => {
            let body = serde_json::json!({
                "id": link.id,
                "link": link.link,
                "seconds": SHARED_LINK_SECONDS,
            });
            let headers = [
                (header::CONTENT_TYPE, "application/json"),
                (header::CACHE_CONTROL, "no-store"),
            ];
            response(StatusCode::OK, &headers, body.to_string().into())
        }
        Err(reason) => error(StatusCode::CONFLICT, reason.to_string()),
    }
}

fn log_out(grant: &Grant, gateway: &Gateway) -> Response {
    // The login has ended even if its file cannot be written, which is then deleted.
    gateway.revoke(Some(&grant.id)).ok();
    response(StatusCode::OK, &[], Bytes::new())
}

fn answer_login(login: Result<Secrets, Refusal>, origin: &Origin, gateway: &Gateway) -> Response {
    match login {
        Ok(secrets) => welcome(&secrets, origin, gateway),
        Err(Refusal::Invalid) => error(
            StatusCode::UNAUTHORIZED,
            "This link was already used, has expired or was revoked. Run `apex web start` for a \
             new one.",
        ),
        Err(Refusal::Throttled) => error(
            StatusCode::TOO_MANY_REQUESTS,
            "Too many logins have failed. Wait a minute, or run `apex web start` for a new link.",
        ),
    }
}

fn welcome(secrets: &Secrets, origin: &Origin, gateway: &Gateway) -> Response {
    let body = serde_json::json!({ "key": secrets.key, "readOnly": secrets.read_only });
    // Cookies ignore ports, so each gateway and role needs its own name.
    let owner = format!(
        "{origin} {} {}",
        gateway.config.directory.0.display(),
        secrets.read_only
    );
    let name = blake3::hash(owner.as_bytes()).to_hex();
    let cookie = format!(
        "{COOKIE_PREFIX}{}={}; Path=/; Max-Age={LOGIN_SECONDS}; HttpOnly; SameSite=Strict{}",
        &name[..8],
        secrets.cookie,
        if origin.is_https { "; Secure" } else { "" },
    );
    let headers = [
        (header::CONTENT_TYPE, "application/json"),
        (header::CACHE_CONTROL, "no-store"),
        (header::SET_COOKIE, &cookie),
    ];
    response(StatusCode::OK, &headers, body.to_string().into())
}

fn accept_websocket(request: &Request, upgrade: &Cell<Option<Upgrade>>) -> Response {
    let headers = request.headers();
    let protocol = single(headers, &header::UPGRADE).unwrap_or_default();
    let is_websocket = protocol.eq_ignore_ascii_case("websocket")
        && single(headers, &header::SEC_WEBSOCKET_VERSION) == Some("13");
    let Some(key) = single(headers, &header::SEC_WEBSOCKET_KEY).filter(|_| is_websocket) else {
        let text = "Expected a WebSocket. A reverse proxy must pass on Upgrade and Connection.";
        return error(StatusCode::BAD_REQUEST, text);
    };
    let proof = digest(
        &SHA1_FOR_LEGACY_USE_ONLY,
        format!("{key}{WEBSOCKET_GUID}").as_bytes(),
    );
    upgrade.set(Some(Upgrade {
        cookies: cookies(headers).map(Into::into).collect(),
        purpose: match request.uri().query() {
            Some("transfer") => Purpose::Transfer,
            Some("no-start") => Purpose::Join,
            _ => Purpose::Start,
        },
    }));
    let headers = [
        (header::CONNECTION, "upgrade"),
        (header::UPGRADE, "websocket"),
        (header::SEC_WEBSOCKET_ACCEPT, &BASE64_STANDARD.encode(proof)),
    ];
    response(StatusCode::SWITCHING_PROTOCOLS, &headers, Bytes::new())
}

fn asset(request: &Request, gateway: &Gateway) -> Response {
    let Some(asset) = gateway.assets.get(request.uri().path()) else {
        return error(StatusCode::NOT_FOUND, "Not found.");
    };
    let tag = format!("W/\"{}\"", gateway.assets.version);
    let mut headers = vec![
        (header::ETAG, tag.as_str()),
        (header::VARY, "Accept-Encoding"),
    ];
    if items(request.headers(), header::IF_NONE_MATCH, b',').any(|it| it == tag) {
        return response(StatusCode::NOT_MODIFIED, &headers, Bytes::new());
    }
    headers.push((header::CONTENT_TYPE, asset.content_type));
    // A page counts decompressed bytes, so Content-Length cannot tell it its progress.
    let plain_len = asset.plain.len().to_string();
    headers.push((HeaderName::from_static("apex-plain-length"), &plain_len));
    let forms = [
        ("br", asset.brotli.as_ref()),
        ("gzip", Some(&asset.gzipped)),
    ];
    let mut accepted = forms
        .into_iter()
        .filter(|(name, _)| accepts(request.headers(), name));
    let Some((encoding, body)) = accepted.find_map(|(name, body)| Some((name, body?))) else {
        return response(StatusCode::OK, &headers, asset.plain.clone());
    };
    headers.push((header::CONTENT_ENCODING, encoding));
    response(StatusCode::OK, &headers, body.clone())
}

/// Returns whether a request lists an encoding, or else `*`, with a weight above 0.
fn accepts(headers: &HeaderMap, encoding: &str) -> bool {
    let weight_of = |wanted: &str| {
        items(headers, header::ACCEPT_ENCODING, b',').find_map(|item| {
            let (name, weight) = item.split_once(';').unwrap_or((item, "q=1"));
            let weight = weight
                .split_once('=')
                .and_then(|(_, it)| it.trim().parse().ok());
            (name.trim().eq_ignore_ascii_case(wanted)).then(|| weight.unwrap_or(0.0_f32))
        })
    };
    weight_of(encoding).or_else(|| weight_of("*")) > Some(0.0)
}

fn error(status: StatusCode, text: impl Into<Bytes>) -> Response {
    response(
        status,
        &[(header::CONTENT_TYPE, "text/plain; charset=utf-8")],
        text.into(),
    )
}

fn response(status: StatusCode, headers: &[(HeaderName, &str)], body: Bytes) -> Response {
    let builder = hyper::Response::builder().status(status);
    let builder = headers.iter().fold(builder, |builder, (name, value)| {
        builder.header(name, *value)
    });
    builder
        .body(Full::new(body))
        .expect("the headers are ASCII")
}

/// Returns the value of a header that occurs exactly once.
fn single<'a>(headers: &'a HeaderMap, name: &HeaderName) -> Option<&'a str> {
    let mut values = headers.get_all(name).iter();
    values
        .next()
        .filter(|_| values.next().is_none())?
        .to_str()
        .ok()
}

/// Returns the values of the cookies that a gateway may have set.
fn cookies(headers: &HeaderMap) -> impl Iterator<Item = &str> {
    items(headers, header::COOKIE, b';')
        .filter_map(|cookie| Some(cookie.strip_prefix(COOKIE_PREFIX)?.split_once('=')?.1))
}

/// Splits a list. An item that is not text, such as another server's cookie, spoils no other.
fn items(headers: &HeaderMap, name: HeaderName, separator: u8) -> impl Iterator<Item = &str> {
    let values = headers.get_all(name).into_iter();
    values
        .flat_map(move |value| value.as_bytes().split(move |byte| *byte == separator))
        .filter_map(|item| str::from_utf8(item.trim_ascii()).ok())
}
