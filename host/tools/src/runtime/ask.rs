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
    let answer = run_alone(answer(&Arc::new(loaded), service, request))?;
    answer.map_err(|why| visible(&why, limits::LOG_LINE_LEN_MAX))
}

/// Asks a new instance that has no permissions.
pub(super) async fn answer(
    loaded: &Arc<Loaded>,
    service: &str,
    request: &str,
) -> Result<String, String> {
    let call = ServiceCall {
        name: service.into(),
        caller: String::new(),
        buffer: None,
        request: request.into(),
    };
    let mut instance = instantiate(&loaded.manifest.id, loaded, Permissions::none()).await?;
    let answer = instance
        .answer(&call)
        .await
        .map_err(|crash| crash.to_string())?;
    answer.map_err(|error| error.message)
}

/// Runs work with a tool in a process that is no daemon.
pub(super) fn run_alone<T>(work: impl Future<Output = T>) -> Result<T, String> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|error| error.to_string())?;
    Ok(runtime.block_on(work))
}

/// Returns an instance whose session is empty, and hears of nothing that it does.
pub(super) async fn instantiate(
    name: &str,
    loaded: &Arc<Loaded>,
    permissions: Permissions,
) -> Result<Instance, String> {
    instantiate_as(detached(name, permissions), loaded).await
}

/// Returns the identity of a tool that has no session, no configuration and no stored values.
pub(super) fn detached(name: &str, permissions: Permissions) -> Identity {
    let (link, _inputs) = SessionLink::detached();
    Identity {
        tool: name.into(),
        me: SERVER,
        permissions,
        log: Arc::new(ToolLog::new()),
        trust: None,
        port: ToolPort::new(&link, ConnectionId::new(1)),
        link,
        counters: Arc::default(),
        suspects: Arc::default(),
        services: Directory::default(),
        owner: None,
    }
}

/// Like [`instantiate`], for an identity that is made from [`detached`].
pub(super) async fn instantiate_as(
    identity: Identity,
    loaded: &Arc<Loaded>,
) -> Result<Instance, String> {
    let log = Arc::clone(&identity.log);
    let meter = Meter::new(loaded.manifest.memory_len, Arc::default(), log);
    let data = Guest::new(Arc::new(identity), Arc::new(State::new()), meter).into_store_data()?;
    let instance = Instance::new(loaded, data, Arc::default()).await;
    instance.map_err(|crash| crash.to_string())
}
