//! The `streams` interface.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use apex_daemon::tasks;
use apex_sys::listeners::Listener;
use rustix::process::Pid;
use tokio::io::AsyncReadExt as _;
use tokio::net::TcpStream;

use super::http::{self, Exchange};
use crate::limits;
use crate::runtime::bindings::wit::http::HttpRequest;
use crate::runtime::bindings::wit::streams::{Host, ResponseHead};
use crate::runtime::bindings::{Code, Error, Result, duration, missing};
use crate::runtime::guest::Guest;
use crate::runtime::stream::{Flow, Source, Stream};

const CONNECT_MS_MAX: u32 = 60_000;
/// How often a port is checked. The kernel does not report new listeners.
const LISTEN_POLL: Duration = Duration::from_millis(25);

impl Host for Guest {
    fn fetch(&mut self, request: HttpRequest) -> Result<u64> {
        let (exchange, request) = http::authorize(self, request)?;
        self.start_stream(None, |stream| async move {
            stream.close_input();
            stream
                .until_killed(download(&stream, &exchange, request))
                .await
        })
    }

    fn head(&mut self, id: u64) -> Option<ResponseHead> {
        match self.children.stream(id)?.source.get()? {
            Source::Response(head) => Some(head.clone()),
            Source::Program(_) | Source::Terminal(..) | Source::Connection => None,
        }
    }

    fn connect(&mut self, process: u64, port: u32, deadline_ms: u32) -> Result<u64> {
        self.require("streams.connect")?;
        let deadline_ms = duration(deadline_ms, CONNECT_MS_MAX)?;
        let Ok(port @ 1..) = u16::try_from(port) else {
            return Err(Code::OutOfRange.error("the port must be 1 to 65535"));
        };
        let program = self.children.stream(process).map(Arc::clone);
        let program = program.ok_or_else(|| missing("program", process))?;
        self.start_stream(program.trusted_root.clone(), move |stream| async move {
            let work =
                async { converse(&stream, connect(&program, port, deadline_ms).await?).await };
            stream.until_killed(work).await
        })
    }

    fn pause(&mut self, id: u64, paused: bool) -> Result {
        self.check_not_answering()?;
        let stream = self
            .children
            .stream(id)
            .ok_or_else(|| missing("stream", id))?;
        stream.set_flow(if paused { Flow::Paused } else { Flow::Running });
        Ok(())
    }
}

async fn download(stream: &Stream, exchange: &Exchange, request: http::Outgoing) -> Result {
    let (head, mut body) = exchange.in_time(exchange.send(request)).await?;
    stream.open(Source::Response(head)).await;
    while let Some(piece) = exchange.in_time(body.next()).await? {
        // A response that the tool has abandoned must not keep its place for ever.
        let deliver = async {
            stream.deliver(&piece).await;
            Ok(())
        };
        exchange.in_time(deliver).await?;
    }
    Ok(())
}

async fn connect(program: &Stream, port: u16, deadline_ms: u64) -> Result<TcpStream> {
    tokio::select! {
        biased;
        () = program.ended() => {
            Err(Code::NotFound.error(format!("the program exited before it opened port {port}")))
        }
        socket = connect_when_listening(program, port) => socket,
        () = tokio::time::sleep(Duration::from_millis(deadline_ms)) => {
            let message = format!("the program did not open port {port} within {deadline_ms} ms");
            Err(Code::Limit.error(message).retryable())
        }
    }
}

async fn connect_when_listening(program: &Stream, port: u16) -> Result<TcpStream> {
    loop {
        if let Some(&(Source::Program(pid) | Source::Terminal(_, pid, _))) = program.source.get() {
            let own = own_listeners(pid, port, Vec::new()).await?;
            if let Some(address) = own.iter().map(|it| it.address).min() {
                let socket = TcpStream::connect((address, port)).await.map_err(failed)?;
                // Another process may have taken the port meanwhile. No byte has been passed yet.
                own_listeners(pid, port, own).await?;
                return Ok(socket);
            }
        }
        tokio::time::sleep(LISTEN_POLL).await;
    }
}

/// Returns the listeners on a port. Fails unless each is `known` or belongs to the program.
async fn own_listeners(program: Pid, port: u16, known: Vec<Listener>) -> Result<Vec<Listener>> {
    let check = move || -> Result<Vec<Listener>> {
        let found = Listener::on(port).map_err(failed)?;
        if found
            .iter()
            .all(|it| known.contains(it) || it.belongs_to(program))
        {
            return Ok(found);
        }
        let message = format!("another program listens on port {port}; choose a free port");
        Err(Code::NotGranted.error(message))
    };
    tasks::run_blocking(check).await.map_err(failed)?
}

/// Passes bytes both ways until the program closes the connection.
async fn converse(stream: &Stream, socket: TcpStream) -> Result {
    socket.set_nodelay(true).map_err(failed)?;
    stream.open(Source::Connection).await;
    // Dropping the writer closes only that direction.
    let (mut reader, writer) = socket.into_split();
    let write = async {
        stream.feed(writer).await;
        std::future::pending::<Result>().await
    };
    let read = async {
        let mut bytes = vec![0; limits::CHILD_PIECE_LEN_MAX];
        while let len @ 1.. = reader.read(&mut bytes).await? {
            stream.deliver(&bytes[..len]).await;
        }
        io::Result::Ok(())
    };
    tokio::select! {
        result = write => result,
        result = read => result.map_err(failed),
    }
}

fn failed(why: impl std::fmt::Display) -> Error {
    Code::Failed.error(format!("the connection to the program failed: {why}"))
}
