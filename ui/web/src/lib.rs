//! The UI model as a WebAssembly module. The page sends it `Input`s and takes `Output`s, whose
//! TypeScript types are in `ui/web/page/messages.ts`.
//!
//! Read in this order; a module imports only modules above it.
#![cfg(target_arch = "wasm32")]

mod imports;

mod frame;

mod elements;

mod markdown;

mod media;

mod input;

mod output;

mod link;

mod startup;

mod driver;

mod exports;
