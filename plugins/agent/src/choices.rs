//! The commands with which the user chooses an agent, its options or an earlier conversation.

use apex_sdk::ask;
use apex_sdk::{Call, Error, Result};

use crate::config::Agents;
use crate::connection::request;
use crate::dialogue::{Agent, Dialogue};
use crate::protocol::agent::ListSessions;
use crate::session::Session;
use crate::settings::Setting;
use crate::text::one_line;
use crate::transcript::Voice;

const CONVERSATION_COUNT_MAX: usize = 500;

/// Changes the setting of a category, or of any if that is empty. Without a value, a script gets
/// the list.
pub async fn switch(dialogue: &Dialogue, call: &Call, category: &str, value: &str) -> Result {
    let (agent, session) = running(dialogue)?;
    let mut all = agent.borrow().updates.settings.all.clone();
    all.retain(|it| category.is_empty() || it.category == category);
    if all.is_empty() {
        let name = if category.is_empty() {
            "option"
        } else {
            category
        };
        return Err(Error::failed(format!("this agent offers no {name}")));
    }
    let rows = all
        .iter()
        .flat_map(|setting| setting.values.iter().map(move |it| (setting, it)));
    let rows = Vec::from_iter(rows);
    let label = |setting: &Setting, name: &str| match category {
        "" => format!("{}: {name}", setting.name),
        _ => name.into(),
    };
    let items = Vec::from_iter(rows.iter().map(|(setting, it)| {
        let mark = if it.id == setting.current {
            "(current) "
        } else {
            ""
        };
        ask::item(
            &label(setting, &it.name),
            &format!("{mark}{}", it.description),
        )
    }));
    let lines = items
        .iter()
        .map(|it| format!("{}\t{}\n", it.label, it.detail));
    let index = match value {
        "" if !call.is_interactive() => return call.print(&String::from_iter(lines)),
        "" => ask::pick(call, "Switch to", &items).await?,
        _ => {
            let named = items
                .iter()
                .position(|it| it.label.eq_ignore_ascii_case(value));
            let found = named.or(rows.iter().position(|it| it.1.id == value));
            let labels = Vec::from_iter(items.iter().map(|it| it.label.as_str())).join(", ");
            Some(found.ok_or_else(|| Error::failed(format!("choose one of {labels}")))?)
        }
    };
    let Some((setting, choice)) = index.map(|it| rows[it]) else {
        return Ok(());
    };
    let change = setting.request(&session.id, &choice.id);
    let response = request(&agent, &change).await?;
    let updates = &mut agent.borrow_mut().updates;
    let old = updates
        .settings
        .find(&setting.category)
        .map(Setting::describe);
    // The older methods answer with nothing.
    if response.config_options.is_none() {
        updates.settings.set(&setting.category, &choice.id);
    }
    let new = updates
        .settings
        .find(&setting.category)
        .map(Setting::describe);
    if let Some(new) = new.filter(|it| Some(it) != old.as_ref()) {
        dialogue.transcript.line(Voice::Action, &new);
    }
    Ok(())
}

/// Returns the id of an earlier conversation. Without an argument, a script gets the list.
pub async fn conversation(dialogue: &Dialogue, call: &Call, id: &str) -> Result<Option<String>> {
    let (agent, session) = running(dialogue)?;
    let abilities = agent.borrow().about.agent_capabilities.clone();
    if !abilities.load_session || abilities.session_capabilities.list.is_none() {
        return Err(Error::failed("this agent does not list its conversations"));
    }

    let mut query = ListSessions {
        cwd: &dialogue.root,
        cursor: None,
    };
    let mut all = Vec::new();
    loop {
        let page = request(&agent, &query).await?;
        let is_last = page.next_cursor.is_none() || page.sessions.is_empty();

        all.extend(page.sessions);
        query.cursor = page.next_cursor;
        if is_last || all.len() >= CONVERSATION_COUNT_MAX {
            break;
        }
    }
    all.retain(|listed| listed.session_id != session.id);
    all.sort_by(|one, other| other.updated_at.cmp(&one.updated_at));

    let ids = Vec::from_iter(all.iter().map(|listed| listed.session_id.as_str()));
    let items = Vec::from_iter(all.iter().map(|listed| {
        let title = listed.title.as_ref().unwrap_or(&listed.session_id);
        let time = format!("{:.16}", listed.updated_at.replace('T', " "));
        ask::item(&one_line(title), &time)
    }));

    match id {
        _ if ids.is_empty() => Err(Error::failed("there is no earlier conversation")),
        "" if call.is_interactive() => {
            let index = ask::pick(call, "Continue the conversation", &items).await?;
            Ok(index.map(|it| ids[it].into()))
        }
        "" => {
            let lines = ids
                .iter()
                .zip(&items)
                .map(|(id, it)| format!("{id}\t{}\n", it.label));
            call.print(&String::from_iter(lines)).map(|()| None)
        }
        _ if ids.contains(&id) => Ok(Some(id.into())),
        _ => Err(Error::failed(format!(
            "no conversation {id}; `Agent history` lists them"
        ))),
    }
}

/// Returns the name of an agent. One that is not installed is an error that says how to get it.
pub async fn agent(root: &str, call: &Call) -> Result<Option<String>> {
    let mut all = Agents::load()?.survey(root)?;
    all.sort_by_key(|it| !it.1);
    let items = Vec::from_iter(
        all.iter()
            .map(|(program, is_installed)| match is_installed {
                true => ask::item(&program.name, ""),
                false => ask::item(
                    &program.name,
                    &format!("not installed; {}", program.advice()),
                ),
            }),
    );
    if !call.is_interactive() {
        let lines = items
            .iter()
            .map(|it| format!("{}\t{}\n", it.label, it.detail));
        return call.print(&String::from_iter(lines)).map(|()| None);
    }
    match ask::pick(call, "Agent", &items)
        .await?
        .map(|it| (&all[it], &items[it]))
    {
        Some(((_, false), item)) => {
            Err(Error::failed(format!("{} is {}", item.label, item.detail)))
        }
        chosen => Ok(chosen.map(|it| it.0.0.name.clone())),
    }
}

fn running(dialogue: &Dialogue) -> Result<(Agent, Session)> {
    let missing = || Error::failed("no agent is running; run `Agent`, and wait until it is ready");
    dialogue.current().ok_or_else(missing)
}
