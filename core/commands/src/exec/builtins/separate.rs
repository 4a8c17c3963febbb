//! `Separate`: gives each of the projects that share a session its own.

use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::typed::Typed;

use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose};
use crate::exec::error::{Error, Result};

pub(crate) fn run(cx: &mut Context<'_>, _call: &Call) -> Result {
    let Typed { request, codec } = DaemonRequest::separate_projects();
    cx.ask(Purpose::Other, request, move |cx, reply| {
        let answer = reply.answer.map_err(|error| Error::alert(error.message))?;
        cx.say(&codec.decode(&answer)?);
        Ok(())
    })
}
