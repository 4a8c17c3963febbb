//! The `diagnostics` interface.

use apex_replica::ids::BufferId;
use apex_replica::protocol::request::{Request, ToolRequest};

use crate::permissions::capability::Cap;
use crate::runtime::bindings::wit::diagnostics::Host;
use crate::runtime::bindings::{Result, missing};
use crate::runtime::guest::Guest;
use crate::runtime::requests::Pending;

impl Host for Guest {
    fn read(&mut self, buffer: Option<u64>) -> Result<u64> {
        self.require("diagnostics.read")?;
        let permitted = |id: BufferId| -> Result<(BufferId, String)> {
            let buffer = self
                .state
                .buffer(id)
                .ok_or_else(|| missing("buffer", id.raw()))?;
            self.identity
                .permissions
                .check_buffer(Cap::Diagnostics, id, buffer.name())?;
            if self.state.is_secret(id) {
                self.identity.check_secret_buffer(buffer.name())?;
            }
            Ok((id, buffer.name().into()))
        };
        let buffers = match buffer {
            Some(id) => [permitted(BufferId::new(id))?].into(),
            None => self
                .state
                .buffers()
                .filter_map(|(id, _)| permitted(id).ok())
                .collect(),
        };
        self.ask(
            Pending::Diagnostics,
            Request::Tool(ToolRequest::DiagnosticsOf(buffers)),
        )
    }

    fn watch(&mut self) -> Result {
        self.require("diagnostics.watch")?;
        self.decorator.watch_diagnostics();
        Ok(())
    }
}
