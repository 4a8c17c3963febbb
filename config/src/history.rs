//! The settings of file history.

use apex_replica::stored::history::CONTENTS_LEN_MAX;

pub const SWITCH: &str = "history";
pub const DAYS: &str = "history.days";
pub const SIZE: &str = "history.size";
pub const FILE_SIZE: &str = "history.file-size";
pub const EXCLUDE: &str = "history.exclude";
pub const SECRET_PATTERNS: &str = "secret.patterns";

/// The usual files of passwords, tokens and keys. A pattern with a slash matches the whole path.
pub const SECRET_NAMES: &str = "\
    .env .env.* .env-* .env_* *.env .envrc .dev.vars .netrc _netrc .authinfo \
    .pgpass .my.cnf .npmrc .pypirc .s3cfg .htpasswd .vault?pass* .vault-token .git-credentials \
    credentials credentials.csv credentials.ini credentials.json credentials.toml credentials.yaml \
    credentials.yml *_credentials.json client_secret*.json secrets.json secrets.toml secrets.yaml \
    secrets.yml secret.yaml secret.yml *.decrypted* kubeconfig *.kubeconfig */.kube/config \
    */.docker/config.json */gh/hosts.yml *.tfvars *.tfvars.json *.tfstate *.tfstate.backup *.pem \
    *.key *.p12 *.pfx *.ppk *.jks *.keystore id_rsa id_dsa id_ecdsa id_ed25519 id_*_sk \
    */.ssh/id_* */.gnupg/private-keys*";
/// The files among those that are meant to be shared.
pub const SECRET_EXAMPLES: &str = "\
    *.example *.sample *.template *.tmpl *.dist *.defaults *.pub *.d.ts \
    .env*example* .env*sample* .env*template* example.env sample.env template.env";
pub const COMMANDS: &str = "history.commands";

/// Parses a positive number of days.
#[must_use]
pub fn days(value: &str) -> Option<u64> {
    value.parse().ok().filter(|days| *days > 0)
}

/// Parses a positive size such as `500KB` into bytes. The unit is required, because a number that
/// was meant as megabytes would erase the history.
#[must_use]
pub fn size(value: &str) -> Option<u64> {
    let (number, unit) = value.split_at(value.find(|c: char| !c.is_ascii_digit())?);
    let unit = match unit.trim().to_ascii_uppercase().as_str() {
        "K" | "KB" => 1_000,
        "M" | "MB" => 1_000_000,
        "G" | "GB" => 1_000_000_000,
        _ => return None,
    };
    let len = number.parse::<u64>().ok()?.checked_mul(unit)?;
    (len > 0).then_some(len)
}

pub(crate) fn check_days(value: &str) -> Option<String> {
    let message = || format!("invalid age {value:?}; use a number of days, from 1");
    days(value).is_none().then(message)
}

pub(crate) fn check_size(value: &str) -> Option<String> {
    let message = || format!("invalid size {value:?}; use a whole number with KB, MB or GB");
    size(value).is_none().then(message)
}

pub(crate) fn check_file_size(value: &str) -> Option<String> {
    if size(value) > Some(CONTENTS_LEN_MAX) {
        let most = CONTENTS_LEN_MAX / 1_000_000;
        return Some(format!("{value} is too large; use at most {most}MB"));
    }
    check_size(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_size_needs_a_unit() {
        assert_eq!(size("500KB"), Some(500_000));
        assert_eq!(size("2 gb"), Some(2_000_000_000));
        for value in ["", "256", "0MB", "-1MB", "1.5GB", "MB", "99999999999GB"] {
            assert_eq!(size(value), None, "{value}");
        }
    }
}
