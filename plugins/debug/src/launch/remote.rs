//! The addresses in a configuration. A project may name any machine, so the user has to agree.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::ask::Question;
use apex_sdk::program::Program;
use apex_sdk::{Error, Result, tasks};
use runners::fields::{Text, debugger_command};
use runners::vscode::{list, text};
use runners::{lenient, lenient_types};
use serde::Serialize;
use serde_json::Value;

use super::adapters::Adapter;
use super::configuration::Configuration;
use super::plan::{Plan, Transport};

/// A later answer must not start what the user has forgotten about.
const DEADLINE: Duration = Duration::from_secs(120);
const HOST_KEYS: [&str; 5] = [
    "host",
    "hostName",
    "hostname",
    "address",
    "gdb-remote-hostname",
];
const PORT_KEYS: [&str; 3] = ["port", "gdb-remote-port", "attachSimplePort"];
const ADDRESS_KEYS: [&str; 5] = [
    "miDebuggerServerAddress",
    "websocketAddress",
    "gdbTarget",
    "debugPort",
    "url",
];
/// The commands of gdb and lldb that are followed by an address.
const COMMANDS: [&str; 8] = [
    "target remote ",
    "target extended-remote ",
    "target-select remote ",
    "target-select extended-remote ",
    "gdb-remote ",
    "kdp-remote ",
    "platform connect ",
    "process connect ",
];

lenient_types! {
    /// The keys that need more than a look-up in the tables above.
    struct RemoteKeys {
        mode: String,
        target: Text,
        port: Option<Text>,
        websocket_address: Option<Text>,
        /// These two have any of [`HOST_KEYS`] and [`PORT_KEYS`].
        connect: Value,
        listen: Value,
    }
}

/// The addresses that the user has allowed for a target and its restarts.
#[derive(Clone, Default)]
pub struct Consent {
    pub allowed: Rc<RefCell<Vec<String>>>,
    pub can_ask: bool,
}

impl Consent {
    pub async fn require(&self, configuration: &Configuration) -> Result {
        for (verb, address) in addresses(configuration) {
            if self.allowed.borrow().contains(&address) {
                continue;
            }
            if !self.can_ask {
                return Err(configuration.error(&format!(
                    "the debugger would {verb} {address}; to allow that, add `--connect {address}`"
                )));
            }
            let title = format!("Let the debugger {verb} {address}?");
            let detail = format!(
                "The project's configuration {:?} names this address. The other side can read and \
                 change the debugged program.",
                configuration.name
            );
            let question = Question::ask(&title, &detail, &["Cancel", "Allow"])?;
            if tasks::timeout(DEADLINE, question.answer()).await != Some(1) {
                return Err(Error::failed(format!("did not {verb} {address}")));
            }
            self.allowed.borrow_mut().push(address);
        }
        Ok(())
    }
}

/// Returns what the adapter would do with each address.
pub fn addresses(configuration: &Configuration) -> Vec<(&'static str, String)> {
    let keys = Value::from(configuration.keys.clone());
    let remote: RemoteKeys = lenient::read(&keys);

    let mut all = Vec::from_iter(endpoint(configuration).map(|it| format!("{}:{}", it.0, it.1)));
    all.extend(ADDRESS_KEYS.iter().map(|it| text(&keys[it])));
    // In the type gdb, `target` is a program, a process or an address.
    let target = remote.target.as_str();
    if configuration.is_attach && target.parse::<u32>().is_err() {
        all.push(target.into());
    }
    for command in configuration.keys.values().flat_map(list) {
        for line in debugger_command(command).lines() {
            let line = Vec::from_iter(line.split_whitespace()).join(" ");
            let line = line.trim_start_matches(['-', '?', '!']);
            all.extend(
                COMMANDS
                    .iter()
                    .find_map(|it| Some(line.strip_prefix(it)?.into())),
            );
        }
    }
    all.retain(|it| !it.is_empty());
    let mut all = Vec::from_iter(all.into_iter().map(|it| ("connect to", it)));
    // Only this machine can reach a loopback address.
    let exposed = host_and_port(&remote.listen).filter(|it| !is_loopback(&it.0));
    all.extend(exposed.map(|(host, port)| ("listen on", format!("{host}:{port}"))));
    all
}

/// Returns the host and the port of a running program, with the defaults of Go and Node.
pub fn endpoint(configuration: &Configuration) -> Option<(String, String)> {
    let mut keys = Value::from(configuration.keys.clone());
    let remote: RemoteKeys = lenient::read(&keys);

    let default = match configuration.kind.as_str() {
        "go" if remote.mode == "remote" => Some(2345),
        "go" => return None,
        "debugpy" | "python" if !configuration.is_attach => return None,
        "node" | "pwa-node" if configuration.is_attach => Some(9229),
        _ => None,
    };
    if remote.port.is_none() && remote.websocket_address.is_none() {
        keys["port"] = default.into();
    }
    host_and_port(&remote.connect).or_else(|| host_and_port(&keys))
}

fn host_and_port(keys: &Value) -> Option<(String, String)> {
    let find = |names: &[&str]| {
        let mut values = names.iter().map(|it| text(&keys[it]));
        values.find(|it| !it.is_empty())
    };
    let host = find(&HOST_KEYS).unwrap_or("localhost".into());
    Some((host, find(&PORT_KEYS)?))
}

fn is_loopback(host: &str) -> bool {
    host == "localhost" || (host.parse::<std::net::IpAddr>()).is_ok_and(|it| it.is_loopback())
}

/// Attaches to a program that has its own adapter. A tool has no network access, so Python relays.
pub fn plan(
    adapter: &Adapter,
    python: Program,
    (host, port): (String, String),
    arguments: impl Serialize,
    mut configuration: Configuration,
) -> Plan {
    configuration.take_all("connect host hostName mode port");
    configuration.is_attach = true;
    let relay = python.arguments(&["-I", "-c", include_str!("relay.py"), &host, &port]);
    Plan {
        transport: Transport::Relay,
        ..Plan::new(adapter, relay, arguments, configuration)
    }
}
