//! A man in the middle, between a program and the daemon: it reads what passes, and holds back
//! what it is told to, so that "not acknowledged yet" is a state and not a moment.

use std::collections::VecDeque;
use std::fs::DirBuilder;
use std::io::{Read, Write};
use std::net::Shutdown;
use std::os::unix::fs::DirBuilderExt;
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::PathBuf;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, mpsc};
use std::time::{Duration, Instant};

use apex_core::protocol::wire::{Frames, PROTOCOL, Preamble, PreambleReader};
use apex_core::protocol::{ClientMessage, ServerMessage};

use super::home::{Home, PATIENCE};

/// Which way something passes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Way {
    /// To the daemon.
    Up,
    /// From the daemon.
    Down,
}

/// What passed, in order; also what is held back.
#[derive(Debug, Default)]
pub struct Passed {
    /// What the program said.
    pub up: Vec<ClientMessage>,
    /// What the daemon said.
    pub down: Vec<ServerMessage>,
    is_held: [bool; 2],
    allowance: Option<usize>,
}

impl Passed {
    /// Returns how many of the waiting bytes may pass.
    fn allow(&mut self, way: Way, len: usize) -> usize {
        let Some(left) = self.allowance.filter(|_| way == Way::Down) else {
            return len;
        };
        self.allowance = left.checked_sub(len);
        self.is_held[way as usize] |= self.allowance.is_none();
        len.min(left)
    }
}

/// The time that bytes take in one direction.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Delay {
    latency: Duration,
    per_byte: Duration,
}

/// Bytes under way, and whether no more come.
type Queue = Arc<(Mutex<(VecDeque<u8>, bool)>, Condvar)>;
type Shared = Arc<(Mutex<Passed>, Condvar)>;

/// Both ends of every connection, to cut them.
type Ends = Arc<Mutex<Vec<UnixStream>>>;

/// The proxy; programs whose `APEX_RUNTIME_DIR` is [`Self::runtime`] speak through it.
#[derive(Debug)]
pub struct Proxy {
    runtime: PathBuf,
    shared: Shared,
    ends: Ends,
}

impl Proxy {
    /// Starts one in front of the user's daemon, which runs already.
    #[must_use]
    pub fn new(home: &Home) -> Self {
        Self::start(home, false, Delay::default())
    }

    /// Like [`Self::new`], but delays everything by half of a round trip in each direction.
    #[must_use]
    pub fn slow(home: &Home, round_trip: Duration) -> Self {
        Self::narrow(home, round_trip, Duration::ZERO)
    }

    /// Like [`Self::slow`], but each byte also occupies the link for some time. The queue in front
    /// of it has no limit.
    #[must_use]
    pub fn narrow(home: &Home, round_trip: Duration, per_byte: Duration) -> Self {
        let latency = round_trip / 2;
        Self::start(home, false, Delay { latency, per_byte })
    }

    /// Like [`Self::new`], but the daemon seems to speak the next protocol to a program whose file
    /// has been replaced.
    #[must_use]
    pub fn upgrading(home: &Home) -> Self {
        Self::start(home, true, Delay::default())
    }

    fn start(home: &Home, is_upgrading: bool, delay: Delay) -> Self {
        let runtime = home.path().join("proxy");
        DirBuilder::new().mode(0o700).create(&runtime).unwrap();
        let listener = UnixListener::bind(runtime.join("apexd.sock")).unwrap();
        let shared = Shared::default();
        let (socket, of_connections) = (home.socket(), shared.clone());
        let ends = Ends::default();
        let all = ends.clone();
        std::thread::spawn(move || {
            while let Ok((program, _)) = listener.accept() {
                let Ok(daemon) = UnixStream::connect(&socket) else {
                    return;
                };
                let preamble = (is_upgrading && is_replaced(&program)).then(|| Preamble {
                    protocol: PROTOCOL + 1,
                    ..Preamble::new("apexd of tomorrow")
                });
                let whole = [&program, &daemon].map(|end| end.try_clone().unwrap());
                all.lock().unwrap().extend(whole);
                let [up, down] = [&program, &daemon].map(|from| delayed(from, delay));
                pass(Way::Up, (up, daemon), None, &of_connections);
                pass(Way::Down, (down, program), preamble, &of_connections);
            }
        });
        Self {
            runtime,
            shared,
            ends,
        }
    }

    /// Where its socket is.
    #[must_use]
    pub const fn runtime(&self) -> &PathBuf {
        &self.runtime
    }

    fn lock(&self) -> MutexGuard<'_, Passed> {
        self.shared.0.lock().unwrap()
    }

    /// From now on lets nothing pass that way.
    pub fn hold(&self, way: Way) {
        self.lock().is_held[way as usize] = true;
    }

    /// Lets the daemon send this many more bytes, then holds back the rest.
    pub fn hold_after(&self, len: usize) {
        self.lock().allowance = Some(len);
    }

    /// Lets everything pass, what was held back first.
    pub fn release(&self, way: Way) {
        let mut passed = self.lock();
        passed.is_held[way as usize] = false;
        if way == Way::Down {
            passed.allowance = None;
        }
        drop(passed);
        self.shared.1.notify_all();
    }

    /// Ends every connection; what is held back is lost with it.
    pub fn cut(&self) {
        for end in self.ends.lock().unwrap().drain(..) {
            // One that has ended already is as it should be.
            end.shutdown(Shutdown::Both).ok();
        }
    }

    /// Returns how often a program has attached.
    #[must_use]
    pub fn hello_count(&self) -> usize {
        let is_hello = |it: &&ClientMessage| matches!(it, ClientMessage::Hello(_));
        self.lock().up.iter().filter(is_hello).count()
    }

    /// Waits until something was said, and returns what `look` found in it.
    #[track_caller]
    pub fn wait<T>(&self, what: &str, mut look: impl FnMut(&Passed) -> Option<T>) -> T {
        let mut found = None;
        let waited = self
            .shared
            .1
            .wait_timeout_while(self.lock(), PATIENCE, |passed| {
                found = look(passed);
                found.is_none()
            });
        let passed = waited.unwrap().0;
        found.unwrap_or_else(|| panic!("{what} did not pass; passed: {passed:#?}"))
    }
}

fn is_replaced(program: &UnixStream) -> bool {
    let process = rustix::net::sockopt::socket_peercred(program).unwrap().pid;
    let path = std::fs::read_link(format!("/proc/{process}/exe"));
    path.is_ok_and(|path| !path.exists())
}

/// Returns a stream that repeats what another one reads, after a delay.
#[expect(clippy::disallowed_methods, reason = "the delay is the link's latency")]
fn delayed(from: &UnixStream, delay: Delay) -> UnixStream {
    let mut from = from.try_clone().unwrap();
    if delay == Delay::default() {
        return from;
    }
    let (mut input, output) = UnixStream::pair().unwrap();
    let (sender, receiver) = mpsc::channel();
    std::thread::spawn(move || {
        let mut bytes = vec![0; 64 << 10];
        let mut free_at = Instant::now();
        while let Ok(len @ 1..) = from.read(&mut bytes) {
            free_at = free_at.max(Instant::now()) + delay.per_byte * u32::try_from(len).unwrap();
            sender
                .send((free_at + delay.latency, bytes[..len].to_vec()))
                .ok();
        }
    });
    std::thread::spawn(move || {
        receiver.into_iter().try_for_each(|(due, bytes)| {
            std::thread::sleep(due.saturating_duration_since(Instant::now()));
            input.write_all(&bytes)
        })
    });
    output
}

/// Lets one direction of a connection pass: a thread reads, another one writes, so that what is
/// held back is known. `preamble` replaces the sender's own.
fn pass(
    way: Way,
    (mut from, mut to): (UnixStream, UnixStream),
    preamble: Option<Preamble>,
    shared: &Shared,
) {
    let queue = Queue::default();
    let (reading, shared) = (queue.clone(), shared.clone());
    let of_reader = shared.clone();
    std::thread::spawn(move || {
        let mut decoder = Decoder::default();
        let replacement = preamble.map_or_else(Vec::new, |preamble| {
            skip_preamble(&mut from);
            preamble.encode()
        });
        let mut from = replacement.as_slice().chain(from);
        let mut bytes = vec![0; 64 << 10];
        loop {
            let len = from.read(&mut bytes).unwrap_or(0);
            let mut queue = reading.0.lock().unwrap();
            queue.0.extend(&bytes[..len]);
            queue.1 |= len == 0;
            drop(queue);
            decoder.push(way, &bytes[..len], &mut of_reader.0.lock().unwrap());
            reading.1.notify_all();
            of_reader.1.notify_all();
            if len == 0 {
                return;
            }
        }
    });
    std::thread::spawn(move || {
        loop {
            let idle = |queue: &mut (VecDeque<u8>, bool)| queue.0.is_empty() && !queue.1;
            drop(queue.1.wait_while(queue.0.lock().unwrap(), idle).unwrap());
            let is_held = |passed: &mut Passed| passed.is_held[way as usize];
            drop(
                shared
                    .1
                    .wait_while(shared.0.lock().unwrap(), is_held)
                    .unwrap(),
            );
            let (bytes, is_ended) = {
                let mut queue = queue.0.lock().unwrap();
                let len = shared.0.lock().unwrap().allow(way, queue.0.len());
                let bytes: Vec<u8> = queue.0.drain(..len).collect();
                (bytes, queue.1 && queue.0.is_empty())
            };
            if to.write_all(&bytes).is_err() || is_ended {
                to.shutdown(Shutdown::Write).ok();
                return;
            }
        }
    });
}

fn skip_preamble(from: &mut UnixStream) {
    let (mut reader, mut byte) = (PreambleReader::default(), [0]);
    while from.read_exact(&mut byte).is_ok() && reader.push(&byte).unwrap().is_none() {}
}

/// Reads one direction of a connection.
#[derive(Default)]
struct Decoder {
    preamble: PreambleReader,
    frames: Option<Frames>,
}

impl Decoder {
    fn push(&mut self, way: Way, bytes: &[u8], passed: &mut Passed) {
        match &mut self.frames {
            Some(frames) => frames.push(bytes),
            None => match self.preamble.push(bytes).unwrap() {
                Some((_, _, behind)) => self.frames = Some(Frames::new(behind)),
                None => return,
            },
        }
        let frames = self.frames.as_mut().expect("the first frame has passed");
        match way {
            Way::Up => {
                while let Some(message) = frames.next_client().unwrap() {
                    passed.up.push(message);
                }
            }
            Way::Down => {
                while let Some(message) = frames.next_server().unwrap() {
                    passed.down.push(message);
                }
            }
        }
    }
}
