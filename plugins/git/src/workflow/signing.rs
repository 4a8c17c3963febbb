//! Lets the programs that sign commits ask the user for a passphrase.

use apex_sdk::{Call, Error, Result, prompts};

use super::settings::Settings;
use crate::program::Program;
use crate::repository::Repository;

/// Returns whether git will sign, once gpg is ready for that. ssh-keygen asks by itself.
pub async fn prepare(call: &Call, at: &Repository) -> Result<bool> {
    let settings = Settings::read(at).await?;
    if !settings.is_on("commit.gpgsign") {
        return Ok(false);
    }
    if call.is_interactive()
        && settings
            .value("gpg.format")
            .is_none_or(|it| it == "openpgp")
    {
        unlock_gpg(call, at, &settings).await?;
    }
    Ok(true)
}

async fn unlock_gpg(call: &Call, at: &Repository, settings: &Settings) -> Result {
    let gpg = settings.value("gpg.openpgp.program");
    let gpg = gpg.or(settings.value("gpg.program")).unwrap_or("gpg");
    let key = match settings.value("user.signingkey") {
        Some(key) => key.into(),
        None => {
            let identity = at.git("var GIT_COMMITTER_IDENT").text().await?;
            String::from_iter(identity.split_inclusive('>').take(1))
        }
    };
    let words = [
        "sh",
        "-c",
        include_str!("unlock-gpg.sh"),
        "unlock-gpg",
        gpg,
        &key,
    ];
    let process = Program::new(&words, &at.root).start()?;
    prompts::authenticate(process.id(), call.call)?;
    let failed = |why: Error| {
        let why = why.message.lines().next().unwrap_or_default();
        Error::failed(format!("cannot unlock the signing key: {why}"))
    };
    process.wait().await?.success().map(drop).map_err(failed)
}
