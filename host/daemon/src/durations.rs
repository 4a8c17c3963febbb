//! How long something took, counted, so that shares can be read from any number of times.

use apex_replica::protocol::Latencies;

/// Buckets: one for each microsecond up to 7, then four to each power of two, up to an hour.
const BUCKET_COUNT: usize = 124;

/// Counts of durations. What is read from them is too long by a quarter at most, never too short.
#[derive(Clone, Debug)]
pub(crate) struct Durations {
    counts: [u32; BUCKET_COUNT],
}

impl Default for Durations {
    fn default() -> Self {
        Self {
            counts: [0; BUCKET_COUNT],
        }
    }
}

impl Durations {
    /// Counts one, in microseconds.
    pub(crate) fn add(&mut self, us: u64) {
        let bucket = match us.checked_ilog2() {
            Some(power @ 2..) => 4 * u64::from(power - 1) + (us >> (power - 2)) % 4,
            _ => us,
        };
        let bucket = usize::try_from(bucket).unwrap_or(BUCKET_COUNT);
        let count = &mut self.counts[bucket.min(BUCKET_COUNT - 1)];
        *count = count.saturating_add(1);
    }

    /// Returns how many there are, and what most of them took.
    #[must_use]
    pub(crate) fn latencies(&self) -> Latencies {
        Latencies {
            count: self.count(),
            p50_us: self.longest_of(50),
            p99_us: self.longest_of(99),
        }
    }

    fn count(&self) -> u64 {
        self.counts.iter().map(|count| u64::from(*count)).sum()
    }

    /// Returns the longest of so many of a hundred, in microseconds.
    fn longest_of(&self, percent: u64) -> u64 {
        let mut left = (self.count() * percent).div_ceil(100);
        if left == 0 {
            return 0;
        }
        let (mut end, mut width) = (0, 1);
        for (bucket, count) in self.counts.iter().enumerate() {
            if bucket >= 8 && bucket % 4 == 0 {
                width *= 2;
            }
            end += width;
            left = left.saturating_sub(u64::from(*count));
            if left == 0 {
                break;
            }
        }
        end - 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_duration_is_read_as_long_as_it_was_or_a_quarter_longer() {
        for us in (0..5_000).chain((0..32).map(|power| (1 << power) + 1)) {
            let mut durations = Durations::default();
            durations.add(us);
            let read = durations.latencies().p50_us;
            assert!((us..=us + us / 4).contains(&read), "{us} is read as {read}");
        }
    }

    #[test]
    fn shares_are_those_of_all() {
        let mut durations = Durations::default();
        let none = durations.latencies();
        assert_eq!((none.count, none.p50_us, none.p99_us), (0, 0, 0));
        (1..=5).for_each(|us| durations.add(us));
        (0..94).for_each(|_| durations.add(6));
        durations.add(1 << 50);
        let latencies = durations.latencies();
        assert_eq!(
            (latencies.count, latencies.p50_us, latencies.p99_us),
            (100, 6, 6)
        );
    }
}
