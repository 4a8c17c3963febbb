//! The released items of `tools::follow`.

/// Forwards to [`apex_replica::text::wildcard::matches`].
#[must_use]
pub fn glob(pattern: &str, name: &str) -> bool {
    apex_replica::text::wildcard::matches(pattern, name)
}
