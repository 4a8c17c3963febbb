//! Restarts the gateways of an earlier installation, whose page the daemon would not understand.

use super::start;
use super::target::target;
use crate::ask::Context;
use crate::error::CliError;
use crate::gateways;

/// Runs `apex web renew`.
pub(super) async fn run(context: &Context) -> Result<(), CliError> {
    let mut result = Ok(());
    for (directory, running) in gateways::outdated(target(context).ssh).await? {
        let session = running.target.session;
        let context = Context::new(context.route.clone(), session, context.directory.clone());
        result = result.and(start::ensure_gateway(&context, &directory, running.options).await);
    }
    result
}
