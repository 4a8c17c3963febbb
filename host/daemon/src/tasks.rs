//! Starts tokio's tasks through one copy of its machinery.
//!
//! The compiler generates that machinery once for each type of future, closure and result. These
//! functions hide the types, at the cost of an allocation or two for each task.

use std::any::Any;
use std::pin::Pin;

use tokio::task::{JoinError, JoinHandle};

type Output = Box<dyn Any + Send>;

/// Starts a task, as [`tokio::spawn`] does.
pub fn spawn(task: impl Future<Output = ()> + Send + 'static) -> JoinHandle<()> {
    spawn_boxed(Box::pin(task))
}

/// Starts blocking work on another thread, with nobody waiting for it.
pub fn spawn_blocking(work: impl FnOnce() + Send + 'static) {
    spawn_blocking_boxed(Box::new(move || {
        work();
        Box::new(())
    }));
}

/// Starts blocking work on another thread at once, and returns the future of its result.
/// The work continues if the future is dropped.
///
/// # Errors
///
/// If the work panics, or the runtime stops before it starts.
pub fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> impl Future<Output = Result<T, JoinError>> + Send + 'static {
    result_of(spawn_blocking_boxed(Box::new(move || Box::new(work()))))
}

async fn result_of<T: 'static>(task: JoinHandle<Output>) -> Result<T, JoinError> {
    let result = task.await?.downcast();
    Ok(*result.expect("the work returns this type"))
}

#[inline(never)]
fn spawn_boxed(task: Pin<Box<dyn Future<Output = ()> + Send>>) -> JoinHandle<()> {
    tokio::spawn(task)
}

#[inline(never)]
fn spawn_blocking_boxed(work: Box<dyn FnOnce() -> Output + Send>) -> JoinHandle<Output> {
    tokio::task::spawn_blocking(work)
}

#[cfg(test)]
mod tests {
    use super::run_blocking;

    #[tokio::test]
    async fn blocking_work_starts_at_once_and_returns_its_result_or_its_panic() {
        let (started, has_started) = tokio::sync::oneshot::channel();
        let work = run_blocking(move || started.send(()).map(|()| "done"));
        has_started.await.unwrap();
        assert_eq!(work.await.unwrap(), Ok("done"));
        let failed = run_blocking::<u8>(|| panic!("on purpose")).await;
        assert!(failed.unwrap_err().is_panic());
    }
}
