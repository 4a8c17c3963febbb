//! One attempt to reconnect behind the screen, in which ssh may ask the user for passwords.
//!
//! An answer goes straight to ssh, and is not kept for a later attempt.

use std::io;
use std::pin::{Pin, pin};
use std::time::Duration;

use apex_replica::bytes::Bytes;
use apex_sys::askpass::{Askpass, QUESTION_LEN_MAX, is_echoed};
use apex_ui_model::backoff::Retry;
use apex_ui_model::remote::{LoginEvent, is_denial};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::UnixListener;
use tokio::sync::{mpsc, watch};
use tokio::time::sleep;

use super::remote::{Remote, RemoteError};
use super::route::Route;
use super::runtime::{RuntimeDir, Surroundings};
use super::{Link, LinkError};

/// Dropping it kills its ssh.
pub(super) struct Attempt {
    connecting: Pin<Box<dyn Future<Output = Step>>>,
    output: watch::Receiver<String>,
    questions: mpsc::Receiver<String>,
    answers: mpsc::Sender<Bytes>,
    pub(super) is_login: bool,
}

/// The next thing that an attempt has to report. All but the last end it.
pub(super) enum Step {
    Connected(Box<Link>),
    Failed(LinkError),
    /// It must not be repeated unless the user asks, for this reason.
    Denied(String),
    Pending(LoginEvent),
}

/// The way to the user who has started a login.
struct User {
    output: watch::Sender<String>,
    questions: mpsc::Sender<String>,
    answers: mpsc::Receiver<Bytes>,
}

impl Attempt {
    /// With `is_login`, the user has asked for it, and is ready for questions.
    pub(super) fn start(route: Route, retry: Retry, is_login: bool) -> Self {
        let ((asking, questions), (answers, answered)) = (mpsc::channel(1), mpsc::channel(1));
        let (printing, output) = watch::channel(String::new());
        let user = is_login.then_some(User {
            output: printing,
            questions: asking,
            answers: answered,
        });
        let connecting = Box::pin(async move {
            sleep(Duration::from_millis(retry.delay_ms)).await;
            match &route {
                Route::Ssh(remote) => Box::pin(log_in(remote, retry.may_start, user)).await,
                Route::Socket(..) if retry.may_start => step(route.connect_or_start().await),
                Route::Socket(..) => step(route.connect().await),
            }
        });
        Self {
            connecting,
            output,
            questions,
            answers,
            is_login,
        }
    }

    /// Can be cancelled.
    pub(super) async fn next(&mut self) -> Step {
        tokio::select! {
            step = &mut self.connecting => step,
            Ok(()) = self.output.changed() => {
                Step::Pending(LoginEvent::Printed(self.output.borrow().clone()))
            }
            Some(text) = self.questions.recv() => {
                let is_echoed = is_echoed(&text);
                Step::Pending(LoginEvent::Question { text, is_echoed })
            }
        }
    }

    pub(super) fn answer(&self, answer: Bytes) {
        drop(self.answers.try_send(answer));
    }
}

fn step(result: Result<Link, LinkError>) -> Step {
    result.map_or_else(Step::Failed, |link| Step::Connected(Box::new(link)))
}

async fn log_in(remote: &Remote, may_start: bool, user: Option<User>) -> Step {
    let is_login = user.is_some();
    let result = match listen() {
        Ok((askpass, listener)) => {
            let remote = remote.through(&askpass, user.as_ref().map(|it| it.output.clone()));
            // This is dropped last. If its askpass program failed, ssh would try an empty password.
            let mut requester = None;
            let connecting = pin!(remote.connect(may_start));
            tokio::select! {
                result = connecting => result,
                why = serve(&listener, &mut requester, user) => {
                    return Step::Denied(why.unwrap_or_else(|error| cannot_ask(&error)));
                }
            }
        }
        Err(error) if is_login => return Step::Denied(cannot_ask(&error)),
        Err(_) => remote.connect(may_start).await,
    };
    let is_denied = |error: &RemoteError| match error {
        RemoteError::Ended { reason, .. } => is_login || reason.as_deref().is_some_and(is_denial),
        RemoteError::Mismatch { .. } => false,
        RemoteError::Spawn { .. } | RemoteError::NoApex { .. } | RemoteError::Silent { .. } => {
            is_login
        }
    };
    match result {
        Err(error) if is_denied(&error) => Step::Denied(error.to_string()),
        result => step(result.map_err(LinkError::Remote)),
    }
}

fn listen() -> io::Result<(Askpass, UnixListener)> {
    let directory = RuntimeDir::find(&Surroundings::of_process()).map_err(io::Error::other)?;
    directory.make().map_err(io::Error::other)?;
    let (askpass, listener) = Askpass::create(directory.path())?;
    Ok((askpass, UnixListener::from_std(listener)?))
}

/// Passes questions to the user. Returns one that has nobody to answer it.
async fn serve(
    listener: &UnixListener,
    requester: &mut Option<tokio::net::UnixStream>,
    mut user: Option<User>,
) -> io::Result<String> {
    loop {
        let stream = requester.insert(listener.accept().await?.0);
        let mut question = Vec::new();
        let mut start = (&mut *stream).take(QUESTION_LEN_MAX);
        start.read_to_end(&mut question).await?;
        let question = String::from_utf8_lossy(&question).trim().to_owned();
        let Some(user) = &mut user else {
            return Ok(format!("ssh asks: {question}"));
        };
        drop(user.questions.send(question).await);
        let answer = user.answers.recv().await.ok_or(io::ErrorKind::BrokenPipe)?;
        stream.write_all(&[&answer[..], b"\n"].concat()).await?;
        *requester = None;
    }
}

fn cannot_ask(error: &io::Error) -> String {
    format!("cannot ask for a password: {error}; exit and start apex again")
}
