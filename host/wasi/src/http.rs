//! HTTP requests of components, to the hosts and ports that their rights name.
//!
//! A name is looked up once, here, and the request goes to the addresses that were checked: whoever
//! answers for a name cannot give another one in between. Only a proxy looks it up again.

use std::fmt;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use http_body_util::BodyExt as _;
use hyper::body::{Body, Bytes, Frame, Incoming};
use hyper::http::uri::PathAndQuery;
use hyper::{Method, Request, Response, Uri};
use tokio::time::{Instant, Sleep, sleep, timeout};
use wasmtime::component::ResourceTable;
use wasmtime_wasi::runtime::spawn;
use wasmtime_wasi_http::io::TokioIo;
use wasmtime_wasi_http::{
    Error, RequestOptions, WasiBody, WasiHttpCtx, WasiHttpCtxView, WasiHttpHooks,
};

use crate::network::{Endpoint, Endpoints};
use crate::route::{Route, Server};
use crate::transport::{self, Connection};

/// How long a step may take when the component does not say, as `wasi:http` hosts have it.
const WAIT: Duration = Duration::from_mins(10);

/// The way out for the requests of one component.
pub struct Gate {
    context: WasiHttpCtx,
    hooks: Hooks,
}

impl fmt::Debug for Gate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Gate").finish_non_exhaustive()
    }
}

impl Gate {
    /// Returns one to these endpoints, which are asked for at each request.
    #[must_use]
    pub fn new(endpoints: Endpoints) -> Self {
        Self {
            context: WasiHttpCtx::new(),
            hooks: Hooks {
                endpoints,
                refused: None,
            },
        }
    }

    pub(crate) const fn take_refused(&mut self) -> Option<String> {
        self.hooks.refused.take()
    }

    /// Returns what `wasi:http` works with.
    pub fn view<'a>(&'a mut self, table: &'a mut ResourceTable) -> WasiHttpCtxView<'a> {
        WasiHttpCtxView {
            ctx: &mut self.context,
            hooks: &mut self.hooks,
            table,
        }
    }
}

struct Hooks {
    endpoints: Endpoints,
    /// The last `HOST:PORT` that no endpoint covered.
    refused: Option<String>,
}

/// What drives a connection while its response is read.
type Driver = Box<dyn Future<Output = Result<(), Error>> + Send>;
type Answer = Result<(Response<WasiBody>, Driver), Error>;

impl WasiHttpHooks for Hooks {
    fn send_request(
        &mut self,
        request: Request<WasiBody>,
        options: Option<RequestOptions>,
        _ended: Driver,
    ) -> Box<dyn Future<Output = Answer> + Send> {
        let endpoints = (self.endpoints)();
        if let Some(server) = Server::of(request.uri())
            && !endpoints
                .iter()
                .any(|endpoint| endpoint.is(&server.host, server.port))
        {
            self.refused = Some(server.authority());
        }
        Box::new(send(request, options.unwrap_or_default(), endpoints))
    }
}

async fn send(
    mut request: Request<WasiBody>,
    options: RequestOptions,
    endpoints: Vec<Endpoint>,
) -> Answer {
    let uri = std::mem::take(request.uri_mut());
    let server = Server::of(&uri).ok_or(Error::HttpRequestUriInvalid)?;
    let route = Route::to(&server, &uri, &endpoints).await?;

    // The host is in a header. Only a proxy needs it in the request's first line too.
    let path = uri.path_and_query().cloned();
    let mut target =
        Uri::builder().path_and_query(path.unwrap_or_else(|| PathAndQuery::from_static("/")));
    if let Route::Proxy(proxy) = &route
        && !server.is_tls
    {
        // The proxy could answer these itself, and repeat the user's login.
        if [Method::TRACE, Method::CONNECT].contains(request.method()) {
            return Err(Error::HttpRequestMethodInvalid);
        }
        transport::authorize(request.headers_mut(), proxy);
        target = target.scheme("http").authority(server.authority());
    }
    *request.uri_mut() = target.build().map_err(|_| Error::HttpRequestUriInvalid)?;

    let wait = options.connect_timeout.unwrap_or(WAIT);
    let connection = timeout(wait, transport::connect(&server, &route)).await;
    let connection = connection.map_err(|_| Error::ConnectionTimeout)??;
    exchange(connection, request, options).await
}

/// Sends a request over a connection of its own; returns once the head of the response is there.
async fn exchange(
    stream: Connection,
    request: Request<WasiBody>,
    options: RequestOptions,
) -> Answer {
    let (mut sender, connection) =
        hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
    // Nothing moves unless it is polled; it ends with the response.
    let driver = spawn(async move { connection.await.map_err(Error::from) });
    let wait = options.first_byte_timeout.unwrap_or(WAIT);
    let response = timeout(wait, sender.send_request(request)).await;
    let response = response.map_err(|_| Error::ConnectionReadTimeout)??;
    let wait = options.between_bytes_timeout.unwrap_or(WAIT);
    let response = response.map(|body| Timed::new(body, wait).boxed_unsync());
    Ok((response, Box::new(driver)))
}

/// The body of a response whose parts must not take too long.
struct Timed {
    body: Incoming,
    wait: Duration,
    sleep: Pin<Box<Sleep>>,
}

impl Timed {
    fn new(body: Incoming, wait: Duration) -> Self {
        let sleep = Box::pin(sleep(wait));
        Self { body, wait, sleep }
    }
}

impl Body for Timed {
    type Data = Bytes;
    type Error = Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Error>>> {
        let Poll::Ready(frame) = Pin::new(&mut self.body).poll_frame(context) else {
            ready!(self.sleep.as_mut().poll(context));
            return Poll::Ready(Some(Err(Error::ConnectionReadTimeout)));
        };
        let next = Instant::now() + self.wait;
        self.sleep.as_mut().reset(next);
        Poll::Ready(frame.map(|frame| frame.map_err(Error::from)))
    }
}
