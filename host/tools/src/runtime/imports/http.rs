//! The `http` interface. Requests leave through the gate of `wasi:http`, which checks addresses.

use std::time::Duration;

use apex_replica::model::access::{Access, AccessKind};
use apex_wasi::http::Gate;
use apex_wasi::network::{Endpoint, Endpoints};
use http_body_util::{BodyExt as _, Full};
use hyper::body::Bytes;
use hyper::header::{CONTENT_LENGTH, HOST, HeaderName, HeaderValue, USER_AGENT};
use hyper::{HeaderMap, Method, Request, Uri};
use wasmtime::component::ResourceTable;
use wasmtime_wasi_http::{DEFAULT_FORBIDDEN_HEADERS, WasiBody};

use crate::log::visible;
use crate::permissions::capability::Cap;
use crate::runtime::bindings::exports::http_responses::HttpResponse;
use crate::runtime::bindings::wit::http::{Host, HttpRequest};
use crate::runtime::bindings::wit::streams::ResponseHead;
use crate::runtime::bindings::{Code, Error, Result, check_limit, duration};
use crate::runtime::exports::Callback;
use crate::runtime::guest::Guest;
use crate::runtime::requests::Pending;

/// The most bytes in a request's method, URL and headers together.
const HEAD_LEN_MAX: usize = 64 << 10;
const HEADER_COUNT_MAX: usize = 100;
/// The most bytes in the body of a request, and of a response.
const BODY_LEN_MAX: usize = 8 << 20;
const DEADLINE_MS_MAX: u32 = 600_000;

pub(super) type Outgoing = Request<WasiBody>;

impl Host for Guest {
    fn fetch(&mut self, request: HttpRequest) -> Result<u64> {
        let (exchange, request) = authorize(self, request)?;
        let work = async move { exchange.in_time(exchange.complete(request)).await };
        self.spawn(Pending::Fetch, work, Callback::Received)
    }
}

/// The conditions of a permitted request.
pub(super) struct Exchange {
    endpoints: Endpoints,
    /// The host and the port.
    place: String,
    deadline_ms: u64,
}

impl Exchange {
    /// Applies the deadline to a part of the exchange, and names the server in its error.
    pub(super) async fn in_time<T>(&self, work: impl Future<Output = Result<T>>) -> Result<T> {
        let late = || Code::Limit.error(format!("no answer within {} ms", self.deadline_ms));
        let result = tokio::time::timeout(Duration::from_millis(self.deadline_ms), work).await;
        let result = result.unwrap_or_else(|_| Err(late().retryable()));
        result.map_err(|error| Error {
            message: format!("{}: {}", self.place, error.message),
            ..error
        })
    }

    async fn complete(&self, request: Outgoing) -> Result<HttpResponse> {
        let (ResponseHead { status, headers }, mut pieces) = self.send(request).await?;
        let mut body = Vec::new();
        while let Some(piece) = pieces.next().await? {
            check_limit(body.len() + piece.len(), BODY_LEN_MAX, "bytes in a body")?;
            body.extend_from_slice(&piece);
        }
        Ok(HttpResponse {
            status,
            headers,
            body,
        })
    }

    pub(super) async fn send(&self, request: Outgoing) -> Result<(ResponseHead, Body)> {
        let sent = {
            let mut gate = Gate::new(self.endpoints.clone());
            let mut table = ResourceTable::new();
            let hooks = gate.view(&mut table).hooks;
            hooks.send_request(request, None, Box::new(std::future::pending()))
        };
        let (response, driver) = Box::into_pin(sent).await.map_err(failed)?;
        let (head, frames) = response.into_parts();
        let header = |(name, value): (&HeaderName, &HeaderValue)| {
            let value = String::from_utf8_lossy(value.as_bytes());
            (name.to_string(), value.into_owned())
        };
        let head = ResponseHead {
            status: head.status.as_u16().into(),
            headers: head.headers.iter().map(header).collect(),
        };
        Ok((
            head,
            Body {
                frames,
                _driver: Box::new(driver),
            },
        ))
    }
}

/// The rest of a response. Dropping it closes the connection.
pub(super) struct Body {
    frames: WasiBody,
    _driver: Box<dyn Send>,
}

impl Body {
    pub(super) async fn next(&mut self) -> Result<Option<Bytes>> {
        let frame = self.frames.frame().await.transpose().map_err(failed)?;
        Ok(frame.map(|it| it.into_data().unwrap_or_default()))
    }
}

/// Checks that a request is valid and permitted.
pub(super) fn authorize(guest: &mut Guest, request: HttpRequest) -> Result<(Exchange, Outgoing)> {
    let deadline_ms = duration(request.deadline_ms, DEADLINE_MS_MAX)?;
    let request = convert(request)?;
    let (host, port) = destination(request.uri())?;
    let permissions = &guest.identity.permissions;
    let place = format!("{host}:{port}");
    let granted = permissions.check_by(Cap::Connect, &place, |want| {
        let host = host.trim_matches(['[', ']']);
        want.cap == Cap::Connect && Endpoint::parse(&want.scope).is_some_and(|it| it.is(host, port))
    });
    if let Err(denial) = granted {
        let access = Access {
            kind: AccessKind::Connect,
            target: place.to_lowercase(),
        };
        guest.ask_for(access, &place).ok_or(denial)??;
    }

    let exchange = Exchange {
        endpoints: guest.identity.endpoints(),
        place,
        deadline_ms,
    };
    Ok((exchange, request))
}

fn convert(given: HttpRequest) -> Result<Request<WasiBody>> {
    let headers = given.headers.iter();
    let headers_len: usize = headers.map(|(name, value)| name.len() + value.len()).sum();
    let head_len = given.method.len() + given.url.len() + headers_len;
    check_limit(head_len, HEAD_LEN_MAX, "bytes in the URL and headers")?;
    check_limit(given.headers.len(), HEADER_COUNT_MAX, "headers")?;
    check_limit(given.body.len(), BODY_LEN_MAX, "bytes in a body")?;
    let method = given.method.parse::<Method>().ok();
    let method = method.filter(|method| *method != Method::CONNECT);
    let method = method.ok_or_else(|| invalid("the method is invalid"))?;
    let uri = given.url.parse::<Uri>();
    let uri = uri.map_err(|why| invalid(format!("the URL is invalid: {why}")))?;
    let mut headers = convert_headers(&given.headers)?;
    let authority = uri.authority().and_then(|it| it.as_str().parse().ok());
    headers.insert(HOST, authority.ok_or_else(invalid_url)?);
    // Some servers refuse an empty POST without a length.
    if !given.body.is_empty() || [Method::POST, Method::PUT, Method::PATCH].contains(&method) {
        headers.insert(CONTENT_LENGTH, given.body.len().into());
    }
    let body = Full::new(given.body.into()).map_err(|never| match never {});
    let mut request = Request::new(body.boxed_unsync());
    *request.method_mut() = method;
    *request.uri_mut() = uri;
    *request.headers_mut() = headers;
    Ok(request)
}

fn convert_headers(given: &[(String, String)]) -> Result<HeaderMap> {
    let mut headers = HeaderMap::new();
    for (name, value) in given {
        let refuse = |why: &str| invalid(format!("the header {} {why}", visible(name, 100)));
        let (Ok(name), Ok(value)) = (name.parse::<HeaderName>(), value.parse()) else {
            return Err(refuse("is invalid"));
        };
        if name == CONTENT_LENGTH || DEFAULT_FORBIDDEN_HEADERS.contains(&name) {
            return Err(refuse("is set by apex; leave it out"));
        }
        headers.append(name, value);
    }
    let agent = HeaderValue::from_static("apex");
    headers.entry(USER_AGENT).or_insert(agent);
    Ok(headers)
}

/// Returns a URL's host, in brackets if it is an IPv6 address, and its port.
fn destination(uri: &Uri) -> Result<(&str, u16)> {
    let default = match uri.scheme_str() {
        Some("http") => 80,
        Some("https") => 443,
        _ => return Err(invalid_url()),
    };
    let authority = uri.authority().ok_or_else(invalid_url)?;
    let host = authority.host();
    match authority.port_u16() {
        _ if authority.as_str().contains('@') => Err(invalid_url()),
        Some(port) => Ok((host, port)),
        None if authority.as_str() == host => Ok((host, default)),
        None => Err(invalid_url()),
    }
}

fn failed(error: wasmtime_wasi_http::Error) -> Error {
    Code::Failed.error(match error {
        wasmtime_wasi_http::Error::HttpRequestDenied => {
            "the name cannot be resolved, or leads only to local or private addresses, which \
             need a permission of their own"
                .into()
        }
        wasmtime_wasi_http::Error::Hyper(error) => error.to_string(),
        wasmtime_wasi_http::Error::InternalError(Some(why)) => why,
        wasmtime_wasi_http::Error::Tls(why) if why.to_string().contains("UnknownIssuer") => {
            format!("{why}; add its certificate authority to the system's, and restart the daemon")
        }
        wasmtime_wasi_http::Error::Tls(why) if why.to_string().contains("CaUsedAsEndEntity") => {
            "its certificate is that of an authority; the server needs one with CA:FALSE".into()
        }
        error => error.to_string(),
    })
}

fn invalid(message: impl Into<String>) -> Error {
    Code::OutOfRange.error(message)
}

fn invalid_url() -> Error {
    invalid("the URL must have the form http[s]://HOST[:PORT]/PATH, without a login")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(method: &str, url: &str, header: (&str, &str)) -> Result<String> {
        let request = convert(HttpRequest {
            method: method.into(),
            url: url.into(),
            headers: vec![(header.0.into(), header.1.into())],
            body: Vec::new(),
            deadline_ms: 1,
        })?;
        destination(request.uri()).map(|(host, port)| format!("{host} {port}"))
    }

    #[test]
    fn a_request_has_one_unambiguous_destination() {
        let (url, accept) = ("https://a.test", ("Accept", "*/*"));
        assert_eq!(check("GET", url, accept).unwrap(), "a.test 443");
        let local = check("GET", "http://[::1]:81/?a#b", accept);
        assert_eq!(local.unwrap(), "[::1] 81");
        for (method, url, header) in [
            ("GET", "a.test", accept),
            ("GET", "/path", accept),
            ("GET", "ftp://a.test", accept),
            ("GET", "http://a.test:80@b.test/", accept),
            ("GET", "http://a.test:99999/", accept),
            ("GET", "http://a.test/a b", accept),
            ("CONNECT", url, accept),
            ("G T", url, accept),
            ("GET", url, ("Host", "b.test")),
            ("GET", url, ("Content-Length", "1")),
            ("GET", url, ("Accept", "a\r\nHost: b.test")),
        ] {
            let error = check(method, url, header).unwrap_err();
            assert!(error.is(Code::OutOfRange), "{method} {url} {header:?}");
        }
    }
}
