//! The text in which `apex web` describes gateways.

use apex_gateway_control::{Access, Status, Target};

use crate::output::table;

pub(super) fn gateway(status: &Status) -> String {
    let heading = format!("{} is served at {}\n", session(&status.target), status.url);
    let row = |access: &Access, state: String| {
        let role = if access.read_only {
            "read-only"
        } else {
            "full"
        };
        let expires = duration(access.expires_in);
        [
            access.id.clone(),
            access.name.clone(),
            role.into(),
            expires,
            state,
        ]
    };
    let mut rows = vec![["ID", "NAME", "ACCESS", "EXPIRES IN", "STATE"].map(String::from)];
    rows.extend(status.logins.iter().map(|login| match login.connections {
        0 => row(login, "logged in".into()),
        count => row(login, format!("{} open", counted(count as u64, "page"))),
    }));
    rows.extend(status.links.iter().map(|it| row(it, "unused link".into())));
    if rows.len() == 1 {
        heading
    } else {
        heading + &table(&rows)
    }
}

pub(super) fn session(Target { session, ssh }: &Target) -> String {
    match ssh {
        Some(host) => format!("session {session:?} on {host}"),
        None => format!("session {session:?}"),
    }
}

/// Rounds to the largest unit of which there are at least two.
pub(super) fn duration(seconds: u64) -> String {
    let units = [(86_400, "day"), (3_600, "hour"), (60, "minute")];
    let unit = units.into_iter().find(|(len, _)| seconds >= 2 * len);
    let (len, name) = unit.unwrap_or((1, "second"));
    counted((seconds + len / 2) / len, name)
}

fn counted(count: u64, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
