//! `apex hash`: where each log stands and what state it makes, as one party computed it.

use apex_replica::ids::{AttachmentId, SERVER};
use apex_replica::protocol::ShardHash;
use apex_replica::protocol::request::Inspection;
use serde::Serialize;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::output::{Output, table};

/// Prints hashes of the session's logs and state, to compare replicas.
///
/// Each line shows a shard's name, its last sequence number, the chain hash of its entries and the
/// hash of its state. The last line shows the hash of the whole state. Replicas at the same
/// sequence numbers have the same hashes.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Prints the hashes computed by this client instead of the daemon's.
    #[arg(long, value_name = "ID")]
    attachment: Option<u64>,
    /// Prints JSON.
    #[arg(long)]
    json: bool,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let what = "the hash request";
    let mut asker = Asker::connect(context, Missing::Fail).await?;
    asker.check_session(context).await?;
    let query = Inspection::hashes(arguments.attachment.map_or(SERVER, AttachmentId::new));
    let found = asker.inspect(what, context.session_name(), query).await?;
    Hashes::new(found.of, &found.shards, &found.state).print(arguments.json, output)
}

/// What one party computed, as it is printed.
#[derive(Serialize)]
pub(super) struct Hashes {
    attachment: u64,
    shards: Vec<ShardLine>,
    state: String,
}

#[derive(Serialize)]
struct ShardLine {
    shard: String,
    seq: u64,
    chain: String,
    state: String,
}

impl Hashes {
    pub(super) fn new(of: AttachmentId, shards: &[ShardHash], state: &[u8; 32]) -> Self {
        let line = |hash: &ShardHash| ShardLine {
            shard: hash.shard.to_string(),
            seq: hash.seq.raw(),
            chain: hash.chain.to_string(),
            state: hex(&hash.state),
        };
        Self {
            attachment: of.raw(),
            shards: shards.iter().map(line).collect(),
            state: hex(state),
        }
    }

    /// Prints it, as JSON or for people.
    pub(super) fn print(&self, is_json: bool, output: &mut Output) -> Result<(), CliError> {
        if is_json {
            output.json(self)
        } else {
            output.text(&self.text())
        }
    }

    fn text(&self) -> String {
        let rows: Vec<[String; 4]> = self
            .shards
            .iter()
            .map(|line| {
                [
                    line.shard.clone(),
                    line.seq.to_string(),
                    line.chain.clone(),
                    line.state.clone(),
                ]
            })
            .collect();
        format!(
            "{}state {} of attachment {}\n",
            table(&rows),
            self.state,
            self.attachment
        )
    }
}

fn hex(bytes: &[u8; 32]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use apex_replica::ids::{BufferId, Seq, Shard};
    use apex_replica::model::entry::ChainHash;

    fn hashes() -> Hashes {
        let shard = |shard, seq| ShardHash {
            shard,
            seq: Seq::new(seq),
            chain: ChainHash([0xab; 32]),
            state: [0x0c; 32],
        };
        Hashes::new(
            AttachmentId::new(4),
            &[
                shard(Shard::Meta, 12),
                shard(Shard::Buffer(BufferId::new(7)), 3),
            ],
            &[0xff; 32],
        )
    }

    #[test]
    fn hashes_are_a_line_a_shard_then_the_state() {
        let (chain, state) = ("ab".repeat(32), "0c".repeat(32));
        assert_eq!(
            hashes().text(),
            format!(
                "meta      12  {chain}  {state}\n\
                 buffer/7  3   {chain}  {state}\n\
                 state {} of attachment 4\n",
                "ff".repeat(32)
            )
        );
    }

    #[test]
    fn hashes_are_data_as_json() {
        let json = serde_json::to_value(hashes()).unwrap();
        assert_eq!(json["attachment"], 4);
        assert_eq!(json["state"], "ff".repeat(32));
        assert_eq!(
            json["shards"][1],
            serde_json::json!({
                "shard": "buffer/7",
                "seq": 3,
                "chain": "ab".repeat(32),
                "state": "0c".repeat(32),
            })
        );
    }
}
