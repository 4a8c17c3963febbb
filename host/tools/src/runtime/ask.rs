//! Calls one service of a tool that has no session and no permissions.

use std::path::Path;
use std::sync::Arc;

use apex_daemon::channels::session_link::SessionLink;
use apex_daemon::channels::tool_port::ToolPort;
use apex_replica::ids::{ConnectionId, SERVER};
use apex_replica::model::state::State;

use super::bindings::exports::service_provider::ServiceCall;
use super::engine::Meter;
use super::guest::{Guest, Identity};
use super::instance::Instance;
use super::loader::{Loaded, Loader};
use super::services::Directory;
use crate::limits;
use crate::log::{ToolLog, visible};
use crate::permissions::live::Permissions;

/// Returns a service's answer to a request. The tool is not started first.
///
/// # Errors
/// The file is invalid, or the tool refused or crashed. The message is safe for a terminal.
pub fn ask(
    cache_dir: &Path,
    component: &Path,
    service: &str,
    request: &str,
) -> Result<String, String> {
    let (_loader, loaded) = Loader::load_file(cache_dir, component)?;
    let call = ServiceCall {
        name: service.into(),
        caller: String::new(),
        buffer: None,
        request: request.into(),
    };
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|error| error.to_string())?;
    let answer = runtime.block_on(answer(&Arc::new(loaded), &call));
    answer.map_err(|why| visible(&why, limits::LOG_LINE_LEN_MAX))
}

async fn answer(loaded: &Arc<Loaded>, call: &ServiceCall) -> Result<String, String> {
    let ((link, _inputs), log) = (SessionLink::detached(), Arc::new(ToolLog::new()));
    let meter = Meter::new(loaded.manifest.memory_len, Arc::default(), Arc::clone(&log));
    let identity = Identity {
        tool: loaded.manifest.id.as_str().into(),
        me: SERVER,
        permissions: Permissions::none(),
        log,
        trust: None,
        port: ToolPort::new(&link, ConnectionId::new(1)),
        link,
        counters: Arc::default(),
        services: Directory::default(),
        owner: None,
    };
    let data = Guest::new(Arc::new(identity), Arc::new(State::new()), meter).into_store_data()?;
    let answer = async {
        let mut instance = Instance::new(loaded, data, Arc::default()).await?;
        instance.answer(call).await
    };
    let answer = answer.await.map_err(|crash| crash.to_string())?;
    answer.map_err(|error| error.message)
}
