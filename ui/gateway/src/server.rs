//! Accepts connections and speaks HTTP on them.

use std::cell::Cell;
use std::collections::VecDeque;
use std::convert::Infallible;
use std::net::IpAddr;
use std::rc::Rc;
use std::time::Duration;

use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::io::AsyncWriteExt as _;
use tokio::net::TcpStream;
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;

use crate::gateway::Gateway;
use crate::limits::{ANONYMOUS_COUNT_MAX, CLOSE_TIME, HEAD_LEN_MAX, REQUEST_TIME};
use crate::listener::Listener;
use crate::relay::{self, Transport};
use crate::routes;

/// The pause after a failure to accept, such as a lack of descriptors.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// Serves until it is cancelled.
pub(crate) async fn serve(listener: Listener, gateway: Rc<Gateway>) {
    let mut anonymous: VecDeque<JoinHandle<()>> = VecDeque::new();
    loop {
        let Ok((stream, peer)) = listener.tcp.accept().await else {
            sleep(ACCEPT_PAUSE).await;
            continue;
        };
        anonymous.retain(|task| !task.is_finished());
        if anonymous.len() >= ANONYMOUS_COUNT_MAX
            && let Some(oldest) = anonymous.pop_front()
        {
            oldest.abort();
        }
        let task = connection(stream, peer.ip(), listener.tls.clone(), gateway.clone());
        anonymous.push_back(tokio::task::spawn_local(task));
    }
}

async fn connection(
    stream: TcpStream,
    peer: IpAddr,
    tls: Option<TlsAcceptor>,
    gateway: Rc<Gateway>,
) {
    stream.set_nodelay(true).ok();
    let Some(tls) = tls else {
        return http(Box::new(stream), peer, gateway).await;
    };
    if let Ok(Ok(stream)) = timeout(REQUEST_TIME, tls.accept(stream)).await {
        http(Box::new(stream), peer, gateway).await;
    }
}

async fn http(stream: Box<dyn Transport>, peer: IpAddr, gateway: Rc<Gateway>) {
    let upgrade = Rc::new(Cell::new(None));
    let shared = (gateway.clone(), upgrade.clone());
    let service = service_fn(move |request| {
        let (gateway, upgrade) = shared.clone();
        async move { Ok::<_, Infallible>(routes::respond(request, peer, &gateway, &upgrade).await) }
    });
    let connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(REQUEST_TIME)
        .max_buf_size(HEAD_LEN_MAX)
        .serve_connection(TokioIo::new(stream), service)
        .without_shutdown();
    // hyper's own upgrades exclude HTTP/1.0, which nginx speaks by default.
    let Ok(parts) = connection.await else {
        return;
    };
    let mut stream = parts.io.into_inner();
    match upgrade.take() {
        Some(upgrade) => relay::open(stream, parts.read_buf.into(), upgrade, gateway).await,
        None => drop(timeout(CLOSE_TIME, stream.shutdown()).await),
    }
}
