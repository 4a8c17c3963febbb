//! Enforces the CPU and wall-clock limits of one call into a tool.

use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use rustix::time::{ClockId, clock_gettime};
use tokio::time::{Instant, sleep};

/// The limit that a call exceeded.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Overrun {
    #[error("a call used all of its {0} ms of CPU time (call-ms in the manifest's [limits])")]
    Cpu(u64),
    #[error("a call had not returned after {0} ms")]
    Wall(u64),
}

#[derive(Clone, Copy, Debug)]
pub(super) struct TimeLimits {
    pub(super) cpu_ms: u64,
    pub(super) wall_ms: u64,
}

/// Runs a call within its limits, if it has any, and adds the time that it ran to `busy_ns`.
///
/// A guest yields at every tick. Most calls finish before that, so the first slice is not charged.
/// Time during which the kernel ran other threads counts towards neither limit.
pub(super) async fn within<F: Future>(
    limits: Option<TimeLimits>,
    mut call: Pin<&mut F>,
    busy_ns: &AtomicU64,
) -> Result<F::Output, Overrun> {
    let mut slice = |context: &mut Context<'_>| {
        let began = Instant::now();
        let polled = call.as_mut().poll(context);
        let elapsed = began.elapsed();
        let elapsed_ns = u64::try_from(elapsed.as_nanos()).unwrap_or(u64::MAX);
        busy_ns.fetch_add(elapsed_ns, Ordering::Relaxed);
        (polled, elapsed)
    };
    let Some(TimeLimits { cpu_ms, wall_ms }) = limits else {
        return Ok(poll_fn(|context| slice(context).0).await);
    };
    if let Poll::Ready(done) = poll_fn(|context| Poll::Ready(slice(context).0)).await {
        return Ok(done);
    }
    let mut timer = pin!(sleep(Duration::from_millis(wall_ms)));
    let mut cpu_left = Duration::from_millis(cpu_ms);
    poll_fn(|context| {
        let before = thread_cpu_time();
        let (polled, elapsed) = slice(context);
        if polled.is_ready() {
            return polled.map(Ok);
        }
        let used = thread_cpu_time().saturating_sub(before);
        cpu_left = cpu_left.saturating_sub(used);
        if cpu_left.is_zero() {
            return Poll::Ready(Err(Overrun::Cpu(cpu_ms)));
        }
        let deadline = timer.deadline() + elapsed.saturating_sub(used);
        timer.as_mut().reset(deadline);
        if deadline <= Instant::now() || timer.as_mut().poll(context).is_ready() {
            return Poll::Ready(Err(Overrun::Wall(wall_ms)));
        }
        Poll::Pending
    })
    .await
}

fn thread_cpu_time() -> Duration {
    clock_gettime(ClockId::ThreadCPUTime)
        .try_into()
        .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_computation_counts_as_cpu_time() {
        let busy_ns = AtomicU64::new(0);
        let limits = |cpu_ms, wall_ms| Some(TimeLimits { cpu_ms, wall_ms });
        let descheduled = pin!(async {
            for _ in 0..10 {
                std::thread::park_timeout(Duration::from_millis(20));
                tokio::task::yield_now().await;
            }
        });
        assert_eq!(
            within(limits(100, 60_000), descheduled, &busy_ns).await,
            Ok(())
        );
        let spinning = pin!(poll_fn(|context| {
            context.waker().wake_by_ref();
            Poll::<()>::Pending
        }));
        let overrun = within(limits(1, 60_000), spinning, &busy_ns).await;
        assert_eq!(overrun, Err(Overrun::Cpu(1)));
        let overrun = within(limits(100, 1), pin!(std::future::pending::<()>()), &busy_ns).await;
        assert_eq!(overrun, Err(Overrun::Wall(1)));
    }
}
