//! Finds the gateway that a command line means.

use apex_client::link::route::Route;
use apex_gateway_control::{Directory, Target};

use crate::ask::Context;
use crate::error::CliError;
use crate::gateways::parent;

pub(super) fn target(context: &Context) -> Target {
    let ssh = match &context.route {
        Route::Ssh(remote) => Some(remote.destination().to_string()),
        Route::Socket(..) => None,
    };
    Target {
        session: context.session.clone(),
        ssh,
    }
}

/// Returns the directory of the gateway for the context's session.
pub(super) fn directory(context: &Context) -> Result<Directory, CliError> {
    Ok(Directory::of(&parent()?, &target(context)))
}
