//! Links, and the logins that they are exchanged for.
//!
//! 1. A login has two secrets. Browsers send the cookie to every port of the host, where another
//!    user may listen. Only the page's own origin can read the key, but so could a script in it.
//! 2. Without TLS, logins end with the gateway. Once its port is free, another user can listen
//!    there and receive both secrets from a page that reconnects. Only a gateway that replaces it
//!    in an upgrade takes them over, and only if the port has been reserved in between.
//! 3. What a page has shared ends with that page's login. Otherwise someone whose access is revoked
//!    could go on watching through a link of their own.

use std::collections::VecDeque;
use std::io;
use std::net::IpAddr;
use std::path::PathBuf;

use apex_gateway_control::{Config, Link, LinkOptions, Logins};
use apex_sys::private;
use serde::{Deserialize, Serialize};

use crate::error::GatewayError;
use crate::limits::{
    CREDENTIAL_COUNT_MAX, FAILURE_COUNT_MAX, FAILURE_HISTORY_MAX, FAILURE_SECONDS, LOGIN_SECONDS,
};
use crate::secret::{Hashed, random_hex};

const FILE_VERSION: u32 = 1;
const FILE_LEN_MAX: u64 = 1 << 20;

/// The access that a link or a login gives.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Grant {
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) read_only: bool,
    /// The first second in which it is invalid. All times here are seconds since 1970.
    pub(crate) expires: u64,
    /// The id of the login whose page has made the link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    shared_by: Option<String>,
}

/// The result of a login, which is the only copy of its secrets.
pub(crate) struct Secrets {
    pub(crate) cookie: String,
    pub(crate) key: String,
    pub(crate) read_only: bool,
}

/// The reason why a login failed.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Refusal {
    /// The token is unknown, used, expired or revoked.
    Invalid,
    /// Too many logins from the address have failed.
    Throttled,
}

/// The valid links and logins.
#[derive(Default)]
pub(crate) struct Credentials {
    links: Vec<UnusedLink>,
    logins: Vec<Login>,
    /// The file that keeps the logins, if they survive a restart.
    file: Option<PathBuf>,
    /// The address and time of recent failed logins, oldest first.
    failures: VecDeque<(IpAddr, u64)>,
}

struct UnusedLink {
    grant: Grant,
    token: Hashed,
    _redirect: Option<Redirect>,
}

#[derive(Clone, Serialize, Deserialize)]
struct Login {
    #[serde(flatten)]
    grant: Grant,
    cookie_blake3: Hashed,
    key_blake3: Hashed,
}

#[derive(Serialize, Deserialize)]
struct LoginFile {
    version: u32,
    logins: Vec<Login>,
}

impl Credentials {
    /// Loads the logins of the previous run, if both runs use TLS.
    pub(crate) fn open(config: &Config, warnings: &mut Vec<String>) -> Result<Self, GatewayError> {
        let path = config.directory.logins();
        if config.listen.tls.is_none() {
            return match std::fs::remove_file(&path) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => {
                    Err(GatewayError::file("remove", &path)(error))
                }
                _ => Ok(Self::default()),
            };
        }
        let logins = private::read(&path, FILE_LEN_MAX).and_then(|bytes| parse(&bytes));
        let logins = logins.unwrap_or_else(|error| {
            if error.kind() != io::ErrorKind::NotFound {
                let path = path.display();
                warnings.push(format!(
                    "cannot read {path}: {error}; browsers need new links"
                ));
            }
            Vec::new()
        });
        Ok(Self {
            logins,
            file: Some(path),
            ..Self::default()
        })
    }

    /// Takes over the logins of the gateway that this one replaces.
    pub(crate) fn inherit(&mut self, logins: &Logins, warnings: &mut Vec<String>) {
        match parse(logins.0.as_bytes()) {
            Ok(logins) => self.logins = logins,
            Err(error) => warnings.push(format!(
                "cannot read the previous gateway's logins: {error}; browsers need new links"
            )),
        }
    }

    /// Returns the logins for the next gateway, and for the file.
    pub(crate) fn export(&self) -> Logins {
        let file = LoginFile {
            version: FILE_VERSION,
            logins: self.logins.clone(),
        };
        Logins(serde_json::to_string_pretty(&file).expect("logins are valid JSON"))
    }

    /// Creates a link to the page at `url`.
    pub(crate) fn add_link(
        &mut self,
        options: LinkOptions,
        sharer: Option<&Grant>,
        url: &str,
        now: u64,
    ) -> Result<Link, GatewayError> {
        self.expire(now);
        if self.links.len() + self.logins.len() >= CREDENTIAL_COUNT_MAX {
            return Err(GatewayError::TooManyCredentials);
        }
        let (id, (secret, token)) = (random_hex::<4>(), Hashed::generate());
        let link = format!("{url}#token={secret}");
        let path = options
            .redirect_directory
            .map(|it| it.join(format!("web-{id}.html")));
        let redirect = path.clone().map(|path| Redirect::write(path, &link));
        self.links.push(UnusedLink {
            grant: Grant {
                id: id.clone(),
                name: options.name,
                read_only: options.read_only,
                // The current second is partly over.
                expires: now + u64::from(options.seconds) + 1,
                shared_by: sharer.map(|login| login.id.clone()),
            },
            token,
            _redirect: redirect.transpose()?,
        });
        // Everyone on this machine has the same address, and must not lock the owner out.
        self.failures.clear();
        Ok(Link {
            id,
            link,
            redirect: path,
        })
    }

    /// Exchanges a link's token for a login. This replaces the secrets of the browser's earlier
    /// login in the same role, whose cookie it is about to lose, and takes over what that shared.
    pub(crate) fn log_in(
        &mut self,
        token: &str,
        cookies: &[&str],
        peer: IpAddr,
        now: u64,
    ) -> Result<Secrets, Refusal> {
        self.expire(now);
        let failures = self.failures.iter().filter(|(from, _)| *from == peer);
        if failures.count() >= FAILURE_COUNT_MAX {
            return Err(Refusal::Throttled);
        }
        let Some(index) = self.links.iter().position(|it| it.token.matches(token)) else {
            if self.failures.len() >= FAILURE_HISTORY_MAX {
                self.failures.pop_front();
            }
            self.failures.push_back((peer, now));
            return Err(Refusal::Invalid);
        };
        let mut grant = self.links.remove(index).grant;
        let read_only = grant.read_only;
        grant.expires = now + LOGIN_SECONDS;

        let is_replaced =
            |login: &mut Login| login.grant.read_only == read_only && login.has_cookie(cookies);
        for old in Vec::from_iter(self.logins.extract_if(.., is_replaced)) {
            let links = self.links.iter_mut().map(|link| &mut link.grant);
            for shared in links.chain(self.logins.iter_mut().map(|login| &mut login.grant)) {
                if shared.shared_by.as_ref() == Some(&old.grant.id) {
                    shared.shared_by = Some(grant.id.clone());
                }
            }
        }

        let ((cookie, cookie_blake3), (key, key_blake3)) = (Hashed::generate(), Hashed::generate());
        self.logins.push(Login {
            grant,
            cookie_blake3,
            key_blake3,
        });
        // On a full disk, the login still works until the gateway stops.
        self.save().ok();
        Ok(Secrets {
            cookie,
            key,
            read_only,
        })
    }

    /// Returns the login that has both this key and one of these cookies.
    pub(crate) fn check(&self, cookies: &[&str], key: &str, now: u64) -> Option<&Grant> {
        let mut logins = self.logins.iter();
        let login = logins.find(|it| it.key_blake3.matches(key) && it.has_cookie(cookies))?;
        Some(&login.grant).filter(|grant| now < grant.expires)
    }

    /// Removes the link or login with an id, or all of them, and returns their ids. They are
    /// invalid even if the file cannot be updated.
    pub(crate) fn revoke(&mut self, id: Option<&str>) -> Result<Vec<String>, GatewayError> {
        let ids = self.remove(|grant| id.is_none_or(|id| id == grant.id));
        self.save().map(|()| ids)
    }

    /// Forgets everything that has expired.
    pub(crate) fn expire(&mut self, now: u64) {
        self.remove(|grant| grant.expires <= now);
        self.failures
            .retain(|(_, time)| now < time + FAILURE_SECONDS);
    }

    pub(crate) fn links(&self) -> impl Iterator<Item = &Grant> {
        self.links.iter().map(|it| &it.grant)
    }

    pub(crate) fn logins(&self) -> impl Iterator<Item = &Grant> {
        self.logins.iter().map(|it| &it.grant)
    }

    /// Removes some links and logins with all that they have shared, and returns the ids.
    fn remove(&mut self, is_meant: impl Fn(&Grant) -> bool) -> Vec<String> {
        let grants = || self.links().chain(self.logins());
        let meant = Vec::from_iter(
            grants()
                .filter(|grant| is_meant(grant))
                .map(|grant| &grant.id),
        );

        // Only viewers' links are shared, and a viewer cannot share in turn.
        let ends = |grant: &&Grant| {
            meant.contains(&&grant.id)
                || grant
                    .shared_by
                    .as_ref()
                    .is_some_and(|id| meant.contains(&id))
        };
        let ids = Vec::from_iter(grants().filter(ends).map(|grant| grant.id.clone()));

        self.links.retain(|link| !ids.contains(&link.grant.id));
        self.logins.retain(|login| !ids.contains(&login.grant.id));
        ids
    }

    fn save(&self) -> Result<(), GatewayError> {
        let Some(path) = &self.file else {
            return Ok(());
        };
        let Logins(json) = self.export();
        private::replace(path, &[json.as_bytes(), b"\n"]).map_err(|error| {
            // The old file would bring revoked logins back.
            std::fs::remove_file(path).ok();
            GatewayError::file("write", path)(error)
        })
    }
}

impl Login {
    fn has_cookie(&self, cookies: &[&str]) -> bool {
        cookies.iter().any(|it| self.cookie_blake3.matches(it))
    }
}

fn parse(bytes: &[u8]) -> io::Result<Vec<Login>> {
    let LoginFile { version, logins } = serde_json::from_slice(bytes)?;
    if version != FILE_VERSION {
        return Err(io::Error::other(format!("unknown version {version}")));
    }
    Ok(logins)
}

/// A private page that redirects to a link, so that the token is not in the browser's command line.
/// Dropping it deletes the file.
struct Redirect(PathBuf);

impl Redirect {
    /// `link` needs no escaping, because a site's name has no special characters.
    fn write(path: PathBuf, link: &str) -> Result<Self, GatewayError> {
        let page = format!(
            "<!doctype html>\n<meta charset=\"utf-8\">\n<title>apex</title>\n\
             <meta http-equiv=\"refresh\" content=\"0;url={link}\">\n\
             <a href=\"{link}\">Open apex</a>\n"
        );
        private::replace(&path, &[page.as_bytes()]).map_err(GatewayError::file("write", &path))?;
        Ok(Self(path))
    }
}

impl Drop for Redirect {
    fn drop(&mut self) {
        std::fs::remove_file(&self.0).ok();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PEER: IpAddr = IpAddr::V4(std::net::Ipv4Addr::LOCALHOST);

    fn token(credentials: &mut Credentials, read_only: bool) -> String {
        shared_token(credentials, read_only, None)
    }

    fn shared_token(credentials: &mut Credentials, read_only: bool, by: Option<&Grant>) -> String {
        let options = LinkOptions {
            read_only,
            name: "ada".into(),
            seconds: 300,
            redirect_directory: None,
        };
        let link = credentials.add_link(options, by, "", 0).unwrap().link;
        link.strip_prefix("#token=").unwrap().into()
    }

    #[test]
    fn links_and_logins_expire() {
        let mut all = Credentials::default();
        let (early, late) = (token(&mut all, false), token(&mut all, false));
        let Secrets { cookie, key, .. } = all.log_in(&early, &[], PEER, 300).unwrap();
        assert_eq!(
            all.log_in(&late, &[], PEER, 301).err(),
            Some(Refusal::Invalid)
        );
        assert!(all.check(&[&cookie], &key, 299 + LOGIN_SECONDS).is_some());
        assert!(all.check(&[&cookie], &key, 300 + LOGIN_SECONDS).is_none());
    }

    #[test]
    fn failures_block_only_their_address_and_only_for_a_minute() {
        let mut all = Credentials::default();
        let (first, second) = (token(&mut all, false), token(&mut all, false));
        for _ in 0..FAILURE_COUNT_MAX {
            assert_eq!(all.log_in("", &[], PEER, 0).err(), Some(Refusal::Invalid));
        }
        assert_eq!(
            all.log_in(&first, &[], PEER, 59).err(),
            Some(Refusal::Throttled)
        );
        assert!(all.log_in(&first, &[], [127, 0, 0, 2].into(), 59).is_ok());
        assert!(all.log_in(&second, &[], PEER, 60).is_ok());
    }

    #[test]
    fn a_new_login_replaces_only_the_same_browsers_login_in_the_same_role() {
        let mut all = Credentials::default();
        let mut log_in = |read_only, cookies: &[&str]| {
            let token = token(&mut all, read_only);
            all.log_in(&token, cookies, PEER, 0).unwrap()
        };
        let (old, other) = (log_in(false, &[]), log_in(false, &[]));
        let viewer = log_in(true, &[&other.cookie]);
        let new = log_in(false, &[&old.cookie, &viewer.cookie]);
        let is_valid = |it: &Secrets| all.check(&[&it.cookie], &it.key, 0).is_some();
        assert_eq!(
            [&old, &other, &viewer, &new].map(is_valid),
            [false, true, true, true]
        );
        assert!(all.check(&[&new.cookie], &viewer.key, 0).is_none());
    }

    #[test]
    fn viewers_outlast_a_restart_and_a_new_login_of_their_sharer_but_not_its_end() {
        let mut all = Credentials::default();
        let [first, second, other] = [false, false, true].map(|role| token(&mut all, role));
        all.log_in(&other, &[], PEER, 0).unwrap();
        let old = all.log_in(&first, &[], PEER, 0).unwrap();
        let sharer = all.check(&[&old.cookie], &old.key, 0).cloned();
        let [used, _unused] = [(); 2].map(|()| shared_token(&mut all, true, sharer.as_ref()));
        all.log_in(&used, &[], PEER, 0).unwrap();

        all.inherit(&all.export(), &mut Vec::new());
        let new = all.log_in(&second, &[&old.cookie], PEER, 0).unwrap();
        let counts = |all: &Credentials| (all.links().count(), all.logins().count());
        assert_eq!(counts(&all), (1, 3));

        let id = all.check(&[&new.cookie], &new.key, 0).unwrap().id.clone();
        assert_eq!(all.revoke(Some(&id)).unwrap().len(), 3);
        assert_eq!(counts(&all), (0, 1));
    }

    #[test]
    fn the_first_version_of_the_file_still_opens() {
        let json = include_str!("../../../tests/data/web-logins-1.json");
        let all = Credentials {
            logins: parse(json.as_bytes()).unwrap(),
            ..Credentials::default()
        };
        let grant = all.check(&[""], "abc", 1_800_000_000).unwrap();
        assert_eq!(
            (&*grant.id, &*grant.name, grant.read_only),
            ("0badcafe", "Zoë", true)
        );
        assert!(parse(json.replace("\"version\": 1", "\"version\": 2").as_bytes()).is_err());
    }

    #[test]
    fn a_stored_login_still_ends_with_its_sharer() {
        let json = include_str!("../../../tests/data/web-logins-1-shared.json");
        let mut all = Credentials {
            logins: parse(json.as_bytes()).unwrap(),
            ..Credentials::default()
        };
        let ended = all.revoke(Some("0c0ffee0")).unwrap();
        assert_eq!(ended, ["0c0ffee0", "0badcafe"]);
    }
}
