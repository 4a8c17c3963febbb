//! Passes a session's terminals from one daemon to the next, through their holders.

use std::io;
use std::sync::atomic::Ordering;

use apex_core::ids::TermId;
use tokio::sync::mpsc;

use crate::seam::{SessionInput, TaskReport};
use crate::session::{Session, Stop};
use crate::terminal::{Held, LOST_STATUS, Launch, Terminal, TerminalError};

fn line_count(session: &Session) -> usize {
    let limits = session.authority.node().state().meta().limits;
    usize::try_from(limits.scrollback_count).unwrap_or(usize::MAX)
}

fn attach(session: &Session, term: TermId, held: Held) -> io::Result<Terminal> {
    let shown = session.authority.node().state().term(term);
    Terminal::adopt(
        held,
        shown.ok_or(io::ErrorKind::NotFound)?,
        line_count(session),
    )
}

/// Starts a terminal's program, under a holder if possible.
pub(super) fn start(
    session: &mut Session,
    term: TermId,
    launch: &Launch,
) -> Result<Terminal, TerminalError> {
    let Some(holders) = &session.config.desk.holders else {
        return Terminal::spawn(launch, line_count(session));
    };
    let held = holders.start(session.authority.session(), term, launch);
    if let Some(held) = held.map_err(TerminalError::System)? {
        return attach(session, term, held).map_err(TerminalError::System);
    }
    let terminal = Terminal::spawn(launch, line_count(session))?;
    let warning = "this terminal will not survive a restart of apexd: its holder did not start; \
                   check that the state directory is writable and supports sockets";
    session.notify(2, warning.into());
    Ok(terminal)
}

/// Adopts the terminals of a restored session, and records the others as killed.
pub(in crate::session) async fn adopt(session: &mut Session) {
    let found = match session.config.desk.holders.clone() {
        Some(holders) => holders.find(Some(session.authority.session())).await,
        None => Vec::new(),
    };
    let terms = session.authority.node().state().terms();
    let mut lost: Vec<_> = terms
        .filter(|(_, term)| term.is_running())
        .map(|(id, _)| id)
        .collect();
    let has_changes = !lost.is_empty();
    for (term, held) in found {
        if !lost.contains(&term) {
            session.terminals.tasks.spawn(held.close());
            continue;
        }
        match attach(session, term, held) {
            Ok(mut terminal) => {
                let frame = terminal.first_frame();
                if let Err(error) = session.authority.node_mut().show_frame(term, &frame) {
                    tracing::warn!("cannot record an adopted terminal's screen: {error}");
                }
                session.attend(term, terminal);
                lost.retain(|id| *id != term);
            }
            Err(error) => tracing::error!("cannot adopt a terminal: {error}"),
        }
    }
    for term in lost {
        session.record_exit(term, LOST_STATUS);
    }
    if has_changes {
        session.settle();
        // No client is attached yet.
        session.out.clear();
    }
}

/// Closes the terminals of a stopping session, or records their output and leaves them running.
pub(in crate::session) async fn stop(
    session: &mut Session,
    stop: &Stop,
    inputs: &mut mpsc::Receiver<SessionInput>,
) {
    let holders = session.config.desk.holders.clone();
    let is_handing_over = !stop.is_deleted
        && holders
            .as_ref()
            .is_some_and(|it| it.is_handing_over() || stop.panic.is_some());
    let shared = &session.terminals.shared;
    shared
        .is_handing_over
        .store(is_handing_over, Ordering::SeqCst);
    shared.is_stopping.store(true, Ordering::SeqCst);
    session.terminals.running.clear();
    loop {
        session.terminals.exits.clear();
        let input = tokio::select! {
            Some(input) = inputs.recv() => input,
            task = session.terminals.tasks.join_next() => match task {
                Some(_) => continue,
                None => break,
            },
        };
        record(session, stop, input);
    }
    for _ in 0..inputs.len() {
        if let Ok(input) = inputs.try_recv() {
            record(session, stop, input);
        }
    }
    if let Some(holders) = holders.filter(|_| !is_handing_over) {
        holders.close(Some(session.authority.session())).await;
    }
}

fn record(session: &mut Session, stop: &Stop, input: SessionInput) {
    // After a panic the state may be inconsistent.
    if let SessionInput::Task(TaskReport::Terminal {
        term,
        event,
        permit,
    }) = input
        && stop.panic.is_none()
    {
        session.terminal_event(term, event, permit);
    }
}
