//! Integration tests.

mod bad_input;

mod bench_smoke;

mod cli;

mod docs;

mod e2e;

mod lessons;

mod life;

mod mcp;
mod names;

mod pressure;

mod private;

mod static_archives;

mod term_grid;

mod tidy;

mod tools;

mod web;
