//! Wall-clock times, in milliseconds since 1970.

use jiff::Timestamp;
use jiff::tz::TimeZone;

pub(crate) fn now_ms() -> u64 {
    u64::try_from(Timestamp::now().as_millisecond()).unwrap_or_default()
}

pub(crate) fn timestamp(ms: u64) -> Timestamp {
    Timestamp::from_millisecond(ms.cast_signed()).unwrap_or_default()
}

pub(crate) fn local_time(ms: u64, zone: &TimeZone) -> String {
    zone.to_datetime(timestamp(ms))
        .strftime("%F %T")
        .to_string()
}
