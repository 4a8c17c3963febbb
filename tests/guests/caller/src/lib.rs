//! `Call NAME,ARGUMENT,...` makes one call and prints its result, or `error CODE`.
//! `Call why,NAME,...` prints the message of an error instead.

mod decorations;
mod directory;
mod keys;
mod panel;
mod services;

use std::collections::BTreeMap;

use apex_sdk::proposals::{self, Annotation, Change, Layer};
use apex_sdk::{
    BufferId, Call, Event, Progress, RequestEvent, Result, Span, StyledSpan, Tool, config, editor,
    files, programs, project, repository, session,
};

#[derive(Default)]
struct Caller {
    requests: BTreeMap<u64, Call>,
    proposals: BTreeMap<u64, Call>,
    /// The events that belong to no command.
    events: String,
    /// What the save hook does.
    hook: String,
}

enum Reply {
    Text(String),
    Request(u64),
    Proposal(u64),
    Never,
}

fn number(text: &str) -> u32 {
    text.parse().unwrap()
}

/// Expands `*N` to N bytes.
fn expand(text: &str) -> String {
    text.strip_prefix('*')
        .map_or(text.into(), |len| "x".repeat(number(len) as usize))
}

fn finish(call: Option<Call>, result: Result<String>) -> Result {
    if let Some(call) = call {
        call.print(&match result {
            Ok(text) => text,
            Err(error) if call.arguments().starts_with("why,") => error.message,
            Err(error) => format!("error {}", error.code),
        })?;
        call.finish(Ok(()));
    }
    Ok(())
}

impl Caller {
    fn call(&mut self, call: &Call, words: &[&str]) -> Result<Reply> {
        let body = call.body()?;
        match *words {
            ["why", ref rest @ ..] => return self.call(call, rest),
            ["keys", ref rest @ ..] => return keys::call(call, rest).map(Reply::Text),
            ["services", ref rest @ ..] => return services::call(call, rest),
            ["dir", ref rest @ ..] => return directory::call(rest),
            ["buffer", id] => drop(session::buffer(id.parse().unwrap())?),
            ["unload", buffer] => files::unload(buffer.parse().unwrap()),
            ["panel", ref rest @ ..] => return panel::call(call, rest).map(Reply::Text),
            ["peak", len] => drop(std::hint::black_box(vec![1_u8; number(len) as usize])),
            ["release"] => editor::release_lease(body.id),
            ["set", key, value] => editor::set_buffer_setting(body.id, key, Some(&expand(value)))?,
            ["print", text] => call.print(&expand(text))?,
            ["hook", how, ms] => {
                self.hook = how.into();
                editor::hook_put(1, number(ms))?;
            }
            ["forge"] => {
                files::cancel(u64::MAX);
                files::unload(body.id);
                editor::release_lease(u64::MAX);
                editor::continue_put(1);
                editor::print(u64::MAX, "forged")?;
            }
            ["flood", ref rest @ ..] => {
                let count = (0..2000)
                    .take_while(|_| self.call(call, rest).is_ok())
                    .count();
                return Ok(Reply::Text(count.to_string()));
            }
            ["check", directory, ref words @ ..] => {
                let words: Vec<_> = words.iter().copied().map(expand).collect();
                project::check_program(&words, directory)?;
            }
            ["decorate", ref rest @ ..] => decorations::call(call, rest)?,
            ["repository"] => repository::watch(body.id)?,
            ["churn", path] => files::cancel(files::list_files(path)?),
            _ => return self.query(call, words),
        }
        Ok(Reply::Text("ok".into()))
    }

    fn query(&mut self, call: &Call, words: &[&str]) -> Result<Reply> {
        let body = call.body()?;
        Ok(match *words {
            ["root", path] => Reply::Text(files::root(path)?),
            ["kind", path] => Reply::Text(files::kind(&expand(path))?.to_string()),
            ["modified", path] => Reply::Text(files::modified(path)?.to_string()),
            ["read", path] => Reply::Text(files::read(path)?),
            ["list", path] => Reply::Request(files::list_files(path)?),
            ["watch", path] => Reply::Request(files::watch(path)?),
            ["load", path] => Reply::Request(files::load(path)?),
            ["search", path, pattern, limit] => {
                let query = files::Query {
                    pattern: expand(pattern),
                    regex: true,
                    case_mode: 1,
                    limit: number(limit),
                };
                Reply::Request(files::search(path, &query)?)
            }
            ["create", path, text] => Reply::Request(files::create(path, &expand(text))?),
            ["rename", from, to] => Reply::Request(files::rename(from, to)?),
            ["delete", path] => Reply::Request(files::delete(path)?),
            ["execute", line] => Reply::Request(editor::execute(call.window, &expand(line))?),
            ["lease", ms] => Reply::Request(editor::acquire_lease(body.id, number(ms))?),
            ["insert", text] => Reply::Proposal(body.replace(Span::from(0..0), text.into())?),
            ["type", text] => Reply::Proposal(body.replace(call.body_selection, text.into())?),
            ["annotate", count, message] => {
                let one = Annotation {
                    at: Span::from(0..1),
                    style: "keyword".into(),
                    severity: 0,
                    message: expand(message),
                };
                let layer = Layer {
                    buffer: body.id,
                    base: body.version,
                    name: "many".into(),
                    annotations: vec![one; number(count) as usize],
                };
                Reply::Proposal(proposals::propose(&[Change::Annotate(layer)])?)
            }
            ["get", key] => Reply::Text(body.settings()?.remove(key).unwrap_or_default()),
            ["installed", directory, name] => {
                Reply::Text(programs::is_installed(&[name.into()], directory)?.to_string())
            }
            ["config"] => Reply::Text(config::read()?.text),
            ["features"] => Reply::Text(session::features().join(" ")),
            ["events"] => Reply::Text(self.events.clone()),
            ["hang"] => {
                self.events += "hanging\n";
                Reply::Never
            }
            _ => panic!("unknown call"),
        })
    }
}

impl Tool for Caller {
    const FOLLOW: &[&str] = &["buffer:*.txt"];
    const COMMANDS: &[(&str, &str)] = &[("Call", "makes a call")];

    fn command(&mut self, call: Call) -> Result<Progress> {
        match self.call(&call, &call.arguments().split(',').collect::<Vec<_>>()) {
            Ok(Reply::Text(text)) => finish(Some(call), Ok(text))?,
            Ok(Reply::Request(id)) => drop(self.requests.insert(id, call)),
            Ok(Reply::Proposal(id)) => drop(self.proposals.insert(id, call)),
            Ok(Reply::Never) => {}
            Err(error) => finish(Some(call), Err(error))?,
        }
        Ok(Progress::Pending)
    }

    fn event(&mut self, event: Event) -> Result {
        match event {
            Event::Request(id, RequestEvent::Finished(result)) => {
                self.events += "finished\n";
                let text = result.map(|response| match response.buffer {
                    _ if response.truncated => "truncated".into(),
                    0 => format!("ok{}", response.output),
                    buffer => buffer.to_string(),
                });
                finish(self.requests.remove(&id), text)?;
            }
            Event::Request(id, RequestEvent::Changed(changes)) => {
                self.events.extend(
                    changes
                        .iter()
                        .map(|change| format!("{} {}\n", change.path, change.kind)),
                );
                finish(self.requests.remove(&id), Ok("ok".into()))?;
            }
            Event::Http(id, outcome) => {
                self.events += &format!("received {id}\n");
                let text = outcome.map(|it| {
                    let body = String::from_utf8_lossy(&it.body);
                    format!("{} {:?} {body}", it.status, it.headers)
                });
                finish(self.requests.remove(&id), text)?;
            }
            Event::Decided(id, outcome) => {
                finish(self.proposals.remove(&id), outcome.map(|_| "ok".into()))?
            }
            Event::LeaseEnded(_) => self.events += "lease ended\n",
            Event::BufferSetting(_) => self.events += "setting\n",
            Event::Reset(buffer) => {
                self.events += &format!("reset {}\n", session::buffer(buffer)?.text()?)
            }
            Event::Edited(edited) => {
                assert!(edited.splices.iter().all(|splice| splice.text != "poison"))
            }
            _ => {}
        }
        Ok(())
    }

    fn highlight(&mut self, _language: &str, text: &str, at: Span) -> Vec<StyledSpan> {
        self.events += &format!("highlight {text}");
        let style = "keyword".into();
        vec![StyledSpan { at, style }]
    }

    fn before_put(&mut self, _put: u64, buffer: BufferId) -> Result<Progress> {
        assert_ne!(self.hook, "trap");
        self.events += "before put\n";
        if self.hook == "stall" {
            return Ok(Progress::Pending);
        }
        session::buffer(buffer)?.replace(Span::from(0..0), "hook  \n".into())?;
        Ok(Progress::Done)
    }
}

apex_sdk::export_tool!(Caller);
