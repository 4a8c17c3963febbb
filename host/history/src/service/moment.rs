//! Reads the past times that users type, such as `1h`, `14:30` and `2026-03-01`.

use jiff::civil::{DateTime, Time};
use jiff::{Span, Timestamp, ZonedDateTime};

/// Parses a duration before `now`, the latest such time of day, or a date with an optional time.
/// Without an offset, times are in the zone of `now`.
pub(super) fn parse(text: &str, now: &ZonedDateTime) -> Option<Timestamp> {
    let text = text.trim();
    if let Ok(exact) = text.parse() {
        return Some(exact);
    }
    let local = if text == "today" {
        now.start_of_day()
    } else if text == "yesterday" {
        now.yesterday().ok()?.start_of_day()
    } else if let Ok(date) = text.parse::<DateTime>() {
        date.to_zoned_datetime(now.time_zone().clone())
    } else if text.contains(':') {
        let time = Time::strptime("%H:%M:%S", text).or_else(|_| Time::strptime("%H:%M", text));
        latest(time.ok()?, now)
    } else {
        now.checked_sub(text.parse::<Span>().ok()?.abs())
    };
    Some(local.ok()?.timestamp())
}

fn latest(time: Time, now: &ZonedDateTime) -> Result<ZonedDateTime, jiff::Error> {
    let mut date = now.date();
    if time > now.time() {
        date = date.yesterday()?;
    }
    date.to_datetime(time)
        .to_zoned_datetime(now.time_zone().clone())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_local_and_in_the_past() {
        let now: ZonedDateTime = "2026-03-10T12:00+02:00[+02:00]".parse().unwrap();
        for (text, expected) in [
            ("90s", "2026-03-10T09:58:30Z"),
            ("1h30m", "2026-03-10T08:30:00Z"),
            ("2 days ago", "2026-03-08T10:00:00Z"),
            ("9:05", "2026-03-10T07:05:00Z"),
            ("14:30:10", "2026-03-09T12:30:10Z"),
            ("yesterday", "2026-03-08T22:00:00Z"),
            ("2026-03-01", "2026-02-28T22:00:00Z"),
            ("2026-03-01 14:30", "2026-03-01T12:30:00Z"),
            ("2026-03-01T14:30Z", "2026-03-01T14:30:00Z"),
        ] {
            assert_eq!(parse(text, &now).unwrap().to_string(), expected, "{text}");
        }
        for text in ["", "5", "25:00", "2026-02-30", "refactor", "99999999999d"] {
            assert_eq!(parse(text, &now), None, "{text}");
        }
    }
}
