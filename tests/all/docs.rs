//! Tests that keep the manual true. With `APEX_BLESS=1` they rewrite its generated parts.
