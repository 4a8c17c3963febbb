//! What tools ask the user for: a window on every screen, from which any of them answers.

use apex_core::message::{ClientMessage, ToolOrder};
use apex_core::meta::Grant;
use apex_core::node::NodeError;
use apex_core::node::windows::Placement;
use apex_core::text::Span;

use super::App;
use super::exec::Order;
use super::files::Pending;

/// The window with the questions.
const NAME: &str = "+Grants";
/// Most rows that it takes when a question comes.
const ROWS_MAX: usize = 3;
/// What stands above the questions.
const HEAD: &str = "Tools request permissions. Middle-click an answer:\n";
/// What is granted with this word behind a tool's name: only what it cannot work without.
const NEEDED: &str = "needed";
/// How a wish says that the tool works without it.
const OPTIONAL: &str = " (optional)";

impl App {
    /// Keeps the window in step with the questions: it comes with the first and goes with the last.
    pub(super) fn ask_grants(&mut self) {
        self.update_questions(NAME, &self.questions(), ROWS_MAX);
    }

    /// Shows `text` in a window of questions, or closes the window if `text` is empty.
    pub(super) fn update_questions(&mut self, name: &str, text: &str, rows_max: usize) {
        if !self.client.is_leading() {
            return;
        }
        let known = self.node().state().buffer_named(name);
        let shown = known.and_then(|buffer| self.node().window_of_buffer(buffer));
        let asked = match (shown, text.is_empty()) {
            (None, true) => Ok(()),
            (Some(window), true) => self.node_mut().close_window(window).map(drop),
            (_, false) => self.show_questions(name, text, rows_max),
        };
        if let Err(error) = asked {
            self.complain(&error);
        }
    }

    fn show_questions(&mut self, name: &str, text: &str, rows_max: usize) -> Result<(), NodeError> {
        let (buffer, window) = self
            .node_mut()
            .scratch_window(name, Placement::LastColumn)?;
        self.fill(buffer, text)?;
        let rows = text.lines().count().min(rows_max);
        self.uncover_rows(window, u16::try_from(rows).unwrap_or(u16::MAX));
        Ok(())
    }

    fn questions(&self) -> String {
        let grants = self.node().state().meta().grants.iter();
        let open = grants.filter(|(_, grant)| grant.is_granted.is_none());
        let text: String = open.map(|(tool, grant)| question(tool, grant)).collect();
        match text.is_empty() {
            true => text,
            false => HEAD.to_owned() + &text,
        }
    }

    /// The command: shows what tools ask for.
    pub(super) fn grants_command(&mut self) {
        if !self.may_arrange() {
            return;
        }
        if self.questions().is_empty() {
            return self.say("no tool is waiting for permissions");
        }
        self.ask_grants();
    }

    /// The commands `Grant` and `Deny`, with the name of a tool behind them. A click takes it from
    /// the line, as the window with the questions has it.
    pub(super) fn answer_grant(&mut self, order: &Order, is_granted: bool) {
        let mut argument = order.argument.clone();
        if argument.is_empty()
            && let Some((_, buffer, _)) = self.text(order.view)
        {
            let text = buffer.text();
            let end = text.line_end(order.at.q1);
            argument = text.slice(Span::new(order.at.q1, end));
        }
        let known = &self.node().state().meta().grants;
        let Some(tool) = order_of(argument.trim(), is_granted, |name| known.contains_key(name))
        else {
            return self.complain(&"Grant and Deny need a tool name, as in `Grant words`");
        };
        let directory = self.directory(order.view);
        let request = self.send(|request| ClientMessage::Tool {
            request,
            order: tool,
        });
        self.pending.insert(request, Pending::Run(directory));
    }
}

/// Returns what an answer orders: a name that asks for something may have blanks in it.
fn order_of(answer: &str, is_granted: bool, is_known: impl Fn(&str) -> bool) -> Option<ToolOrder> {
    let is_name = |name: &str| is_known(name) || !name.is_empty() && !name.contains(' ');
    let needed = answer.strip_suffix(NEEDED);
    let needed = needed.and_then(|name| name.strip_suffix(char::is_whitespace));
    match needed
        .map(str::trim_end)
        .filter(|name| is_granted && !is_known(answer) && is_name(name))
    {
        Some(name) => Some(ToolOrder::GrantNeeded(name.into())),
        None if !is_name(answer) => None,
        None if is_granted => Some(ToolOrder::Grant(answer.into())),
        None => Some(ToolOrder::Deny(answer.into())),
    }
}

/// Returns what a tool asks for, behind the answers to it.
fn question(tool: &str, grant: &Grant) -> String {
    let mut text = format!("Grant {tool}\n");
    let optional = grant.wants.iter().filter(|want| want.contains(OPTIONAL));
    if (1..grant.wants.len()).contains(&optional.count()) {
        text.push_str(&format!("Grant {tool} {NEEDED}\n"));
    }
    text.push_str(&format!("Deny {tool}\n"));
    for want in &grant.wants {
        text.push_str(&format!("\t{want}\n"));
    }
    if grant.wants.is_empty() {
        text.push_str("\tNo permissions; it only needs approval to run\n");
    }
    text.push('\n');
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_names_a_tool_whose_name_may_have_blanks() {
        let order = |answer, is_granted| order_of(answer, is_granted, |name| name == "my tool");
        let grant = |name: &str| Some(ToolOrder::Grant(name.into()));
        assert_eq!(order("plumb", true), grant("plumb"));
        assert_eq!(order("my tool", true), grant("my tool"));
        assert_eq!(order("unneeded", true), grant("unneeded"));
        let needed = |name: &str| Some(ToolOrder::GrantNeeded(name.into()));
        assert_eq!(order("plumb needed", true), needed("plumb"));
        assert_eq!(order("my tool needed", true), needed("my tool"));
        assert_eq!(
            order("my tool", false),
            Some(ToolOrder::Deny("my tool".into()))
        );
        for bad in ["", "needed", "plumb needed"] {
            assert_eq!(order(bad, false).is_some(), bad == "needed", "{bad}");
        }
        assert_eq!(order("two words", true), None);
    }

    #[test]
    fn a_question_has_its_answers_as_commands() {
        let grant = |wants: &[&str]| Grant {
            sha256: [0; 32],
            wants: wants.iter().map(ToString::to_string).collect(),
            is_granted: None,
        };
        let asked = grant(&["notify (optional): tells", "shard.follow meta: reads"]);
        assert_eq!(
            question("a", &asked),
            "Grant a\nGrant a needed\nDeny a\n\tnotify (optional): tells\n\
             \tshard.follow meta: reads\n\n"
        );
        assert!(!question("a", &grant(&["notify (optional): tells"])).contains("needed"));
        assert!(question("a", &grant(&[])).contains("\tNo permissions"));
    }
}
