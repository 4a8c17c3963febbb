//! Gets the checks of the tools that use other programs. `apexd` asks them, as it has the engine.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::ToolInfo;

use super::report::{Finding, Report};
use crate::tool::apexd;

/// The roles that are asked, and their topics in the report.
const TOPICS: [(ToolRole, &str); 4] = [
    (ToolRole::Format, "formatters"),
    (ToolRole::Tests, "runners"),
    (ToolRole::Debug, "debuggers"),
    (ToolRole::Code, "servers"),
];

/// The findings by the names of their roles.
type Sections = BTreeMap<String, Vec<Finding>>;

pub(super) async fn check(directory: &Path, tools: &[ToolInfo], report: &mut Report) {
    match ask(directory, tools).await {
        Ok(mut sections) => {
            for (role, topic) in TOPICS {
                report.add(topic, sections.remove(role.name()).unwrap_or_default());
            }
        }
        Err(cause) => {
            let text = format!("not checked: {cause}");
            let fix = "remove that cause, then run `apex doctor` again";
            skip(report, &Finding::warning(text, fix));
        }
    }
}

/// Gives every role the same reason why it was not checked.
pub(super) fn skip(report: &mut Report, reason: &Finding) {
    for (_, topic) in TOPICS {
        report.add(topic, [reason.clone()]);
    }
}

async fn ask(directory: &Path, tools: &[ToolInfo]) -> Result<Sections, String> {
    let mut arguments = vec![
        "doctor".into(),
        "--directory".into(),
        PathBuf::from(directory),
    ];
    arguments.extend(TOPICS.map(|(role, _)| format!("--role={}", role.name()).into()));
    arguments.extend(
        tools
            .iter()
            .map(|row| serde_json::json!(row).to_string().into()),
    );

    let arguments = Vec::from_iter(arguments.iter().map(PathBuf::as_path));
    let answer = apexd::run(&arguments).await;
    let answer = answer.map_err(|error| format!("apexd has failed: {error}"))?;
    serde_json::from_str(&answer).map_err(|error| format!("apexd's answer is invalid: {error}"))
}
