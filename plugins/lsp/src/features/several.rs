//! Requests that go to more than one of a file's servers.

use std::rc::Rc;
use std::time::Duration;

use apex_sdk::{Result, Span};
use futures::future::{join, join_all};
use serde_json::Value;

use super::context::{Context, Need, Reply, is_empty};
use crate::server::Server;
use crate::tasks;

/// How long the user waits for a server other than the first.
const OTHERS_WAIT: Duration = Duration::from_secs(1);

pub type Answer<'a> = (&'a Rc<Server>, Reply);

/// Returns the answer of each server that has one, in order. Fails only if none has.
pub async fn ask_all<'a>(
    context: &'a Context,
    method: &str,
    params: impl Fn(&Server, Span) -> Value,
) -> Result<Vec<Answer<'a>>> {
    let (first, need) = (context.server(method).await?, Need::AnyResult);
    let own = context.ask(first, method, need, |at| params(first, at));
    let (own, mut answers) = join(own, ask_rest(context, first, method, &params)).await;
    match own {
        Ok(reply) => answers.insert(0, (first, reply)),
        Err(error) if answers.is_empty() => return Err(error),
        Err(_) => {}
    }
    Ok(answers)
}

/// Returns the answers of the servers after the first.
pub async fn ask_rest<'a>(
    context: &'a Context,
    first: &'a Rc<Server>,
    method: &str,
    params: &impl Fn(&Server, Span) -> Value,
) -> Vec<Answer<'a>> {
    let others =
        after(context, first).map(|it| ask_other(context, it, method, Need::AnyResult, params));
    join_all(others)
        .await
        .into_iter()
        .flatten()
        .flatten()
        .collect()
}

/// Returns the first answer that is not empty, or else that of the first server. That one cannot
/// stand for all if another server has failed.
pub async fn ask_in_turn<'a>(
    context: &'a Context,
    method: &str,
    need: Need,
    params: impl Fn(&Server, Span) -> Value,
) -> Result<Answer<'a>> {
    let first = context.server(method).await?;
    let own = context.ask(first, method, need, |at| params(first, at));
    let own = own.await?;
    if is_empty(&own.json) {
        let mut outcome = Ok(());
        for server in after(context, first) {
            match ask_other(context, server, method, need, &params).await {
                Ok(Some(answer)) => return Ok(answer),
                Ok(None) => {}
                Err(error) => outcome = outcome.and(Err(error)),
            }
        }
        outcome?;
    }
    Ok((first, own))
}

fn after<'a>(context: &'a Context, first: &'a Rc<Server>) -> impl Iterator<Item = &'a Rc<Server>> {
    let all = context.servers.iter();
    all.skip_while(move |it| !Rc::ptr_eq(it, first)).skip(1)
}

/// Returns a further server's answer, unless it is empty or the server offers none.
async fn ask_other<'a>(
    context: &Context,
    server: &'a Rc<Server>,
    method: &str,
    need: Need,
    params: &impl Fn(&Server, Span) -> Value,
) -> Result<Option<Answer<'a>>> {
    let ask = async {
        if server.ready().await.is_err() || server.options(method, &context.document).is_none() {
            return Ok(None);
        }
        let reply = context.ask(server, method, need, |at| params(server, at));
        let reply = reply.await?;
        Ok((!is_empty(&reply.json)).then_some((server, reply)))
    };
    let wait = match context.call.is_interactive() {
        true => OTHERS_WAIT,
        false => server.timeout(),
    };
    let late = || Err(server.error("no answer yet; try again"));
    tasks::timeout(wait, ask).await.unwrap_or_else(late)
}
