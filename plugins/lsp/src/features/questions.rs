//! `Answer`. No question opens by itself, because keys that were typed ahead would answer it.

use std::rc::Rc;

use apex_sdk::{Call, Error, Progress, Result};

use super::places::choose;
use crate::markup::one_line;
use crate::server::Server;
use crate::server::questions::Question;
use crate::tasks;

const DISMISS: &str = "Dismiss";

/// Answers the newest question, which the top row shows. Those of this file's servers come first.
pub fn run(call: Call, servers: &[Rc<Server>]) -> Result<Progress> {
    let buffer = call.body().ok().map(|body| body.id);
    let open = servers
        .iter()
        .filter_map(|server| Some((Rc::clone(server), newest(server)?)));
    let found = open.max_by_key(|(server, _)| {
        server
            .documents()
            .iter()
            .any(|it| Some(it.buffer) == buffer)
    });
    let (server, question) =
        found.ok_or_else(|| Error::failed("no language server is waiting for an answer"))?;
    tasks::spawn(async move {
        call.finish(ask(&call, &server, &question).await);
        Ok(())
    });
    Ok(Progress::Pending)
}

fn newest(server: &Server) -> Option<Rc<Question>> {
    server.questions.borrow().last().cloned()
}

/// Gives the answer with a title or number. Without one, asks the user or prints the question.
async fn ask(call: &Call, server: &Server, question: &Rc<Question>) -> Result {
    let wanted = call.arguments();
    let titles = question
        .choices
        .iter()
        .map(|it| it["title"].as_str().unwrap_or_default());
    let titles = Vec::from_iter(titles.chain([DISMISS]).map(one_line));
    let mut numbered = titles.iter().zip(1_usize..);
    let index = if !wanted.is_empty() {
        let found = numbered.position(|(title, n)| title == wanted || wanted.parse() == Ok(n));
        found.ok_or_else(|| Error::failed(format!("no answer {wanted:?}; `Answer` lists them")))?
    } else if call.is_interactive() {
        let Some(index) = choose(call, &question.text, &titles).await? else {
            return Ok(());
        };
        index
    } else {
        let lines = String::from_iter(numbered.map(|(title, n)| format!("{n}\t{title}\n")));
        return call.print(&format!("{}\n{lines}", question.text));
    };
    server.answer(
        question,
        question.choices.get(index).cloned().unwrap_or_default(),
    )
}
