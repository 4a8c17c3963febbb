//! Sends requests to one registry, and answers its authentication challenges.
//!
//! Credentials go only to the registry and to the token service that it names. Redirects are
//! followed here, so that this holds for every request of a chain.

use std::time::Duration;

use http_auth::{ChallengeParser, ChallengeRef};
use oci_client::Reference;
use reqwest::header::{self, HeaderMap};
use reqwest::{Method, RequestBuilder, Response, StatusCode, Url, redirect};
use serde_json::Value;

use tokio_rustls::rustls;

use crate::credentials::{Credentials, text};
use crate::error::Error;
use crate::error::root_cause;
use crate::http::{self, Transfer};
use crate::source::is_loopback;

/// A server answers an upload only after it has received all of it.
const UPLOAD_TIMEOUT: Duration = Duration::from_mins(10);
const TLS_PROBE_TIMEOUT: Duration = Duration::from_secs(2);
const REDIRECT_COUNT_MAX: usize = 10;
/// The largest reply with a token or an error, in bytes.
const REPLY_LEN_MAX: u64 = 1 << 20;
/// The most characters of a server's error that are shown.
const DETAIL_LEN_MAX: usize = 300;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Access {
    Pull,
    Push,
}

/// A client for one repository.
pub(crate) struct Client {
    http: reqwest::Client,
    /// The repository's URL, with a final slash.
    base: Url,
    scope: String,
    credentials: Credentials,
    authorization: Authorization,
}

enum Authorization {
    None,
    Basic,
    Bearer(String),
}

impl Client {
    pub(crate) async fn connect(reference: &Reference, access: Access) -> Result<Self, Error> {
        let (host, repository) = (reference.resolve_registry(), reference.repository());
        let scheme = scheme(host).await?;
        let (actions, timeout) = match access {
            Access::Pull => ("pull", http::READ_TIMEOUT),
            Access::Push => ("pull,push", UPLOAD_TIMEOUT),
        };
        let builder = http::builder().redirect(redirect::Policy::none());
        let base = format!("{scheme}://{host}/v2/{repository}/").parse::<Url>();
        let mut client = Self {
            http: builder.read_timeout(timeout).build()?,
            base: base.map_err(|error| Error::Address(error.to_string()))?,
            scope: format!("repository:{repository}:{actions}"),
            credentials: Credentials::find(host),
            authorization: Authorization::None,
        };
        // Some registries challenge only this request, and hide private repositories otherwise.
        let url = client.url("/v2/")?;
        let response = client.follow(Method::GET, &url, |it, _| brief(it)).await?;
        let result = if client.is_challenge(&response) {
            client.authenticate(response.headers(), false).await
        } else {
            check(response).await.map(drop)
        };
        match result {
            Err(outage @ Error::Unavailable(_)) => Err(outage),
            // The repository may be accessible anyway.
            _ => Ok(client),
        }
    }

    /// Resolves a path from the repository's URL.
    pub(crate) fn url(&self, path: &str) -> Result<Url, Error> {
        let url = self.base.join(path);
        url.map_err(|error| Error::Address(error.to_string()))
    }

    /// Returns a successful response. `prepare` adds the headers and the body to each attempt.
    pub(crate) async fn send(
        &mut self,
        method: Method,
        url: &Url,
        prepare: impl Fn(RequestBuilder) -> RequestBuilder,
    ) -> Result<Response, Error> {
        let mut is_retry = false;
        loop {
            let authorize = |request, url: &Url| match &self.authorization {
                _ if url.origin() != self.base.origin() => prepare(request),
                Authorization::None => prepare(request),
                Authorization::Basic => self.with_password(prepare(request)),
                Authorization::Bearer(token) => prepare(request).bearer_auth(token),
            };
            let response = self.follow(method.clone(), url, authorize).await?;
            if response.url().origin() != self.base.origin() {
                // No login would help, because none is sent there.
                let other = Error::Network(answered(&response));
                return check(response).await.map_err(|error| match error {
                    Error::Login => other,
                    error => error,
                });
            }
            if is_retry || !self.is_challenge(&response) {
                return check(response).await;
            }
            self.authenticate(response.headers(), true).await?;
            is_retry = true;
        }
    }

    async fn follow(
        &self,
        method: Method,
        url: &Url,
        prepare: impl Fn(RequestBuilder, &Url) -> RequestBuilder,
    ) -> Result<Response, Error> {
        let mut url = url.clone();
        for _ in 0..=REDIRECT_COUNT_MAX {
            let request = self.http.request(method.clone(), url.clone());
            let response = prepare(request, &url).send().await?;
            if !response.status().is_redirection() {
                return Ok(response);
            }
            url = location(&response)?;
        }
        Err(Error::Network("too many redirects".into()))
    }

    fn is_challenge(&self, response: &Response) -> bool {
        response.status() == StatusCode::UNAUTHORIZED
            && response.url().origin() == self.base.origin()
    }

    fn with_password(&self, request: RequestBuilder) -> RequestBuilder {
        match &self.credentials.basic {
            Some((user, password)) => request.basic_auth(user, Some(password)),
            None => request,
        }
    }

    /// Chooses the authorization of later requests. The challenge's scope is used only if the
    /// request was for the repository (`is_scoped`), since it is a placeholder otherwise.
    async fn authenticate(&mut self, headers: &HeaderMap, is_scoped: bool) -> Result<(), Error> {
        let values = headers.get_all(header::WWW_AUTHENTICATE).iter();
        let challenges: Vec<_> = values
            .filter_map(|value| value.to_str().ok())
            .flat_map(|value| ChallengeParser::new(value).map_while(Result::ok))
            .collect();
        let offered = |scheme| {
            let mut all = challenges.iter();
            all.find(|it| it.scheme.eq_ignore_ascii_case(scheme))
        };
        self.authorization = match (offered("Bearer"), &self.credentials.registry_token) {
            (Some(_), Some(token)) => Authorization::Bearer(token.clone()),
            (Some(challenge), None) => {
                Authorization::Bearer(self.fetch_token(challenge, is_scoped).await?)
            }
            _ if offered("Basic").is_some() && self.credentials.basic.is_some() => {
                Authorization::Basic
            }
            _ => return Err(Error::Login),
        };
        Ok(())
    }

    async fn fetch_token(
        &self,
        challenge: &ChallengeRef<'_>,
        is_scoped: bool,
    ) -> Result<String, Error> {
        let mut realm = self.realm(challenge)?;
        let asked = parameter(challenge, "scope").filter(|_| is_scoped);
        let asked = asked.iter().flat_map(|scopes| scopes.split_whitespace());
        let mut scopes = vec![self.scope.as_str()];
        scopes.extend(asked.filter(|scope| *scope != self.scope));
        let service = parameter(challenge, "service");
        let mut fields = Vec::from_iter(service.as_deref().map(|it| ("service", it)));
        let origin = realm.origin();
        let response = if let Some(token) = &self.credentials.identity_token {
            let scopes = scopes.join(" ");
            fields.extend([
                ("grant_type", "refresh_token"),
                ("refresh_token", token),
                ("client_id", "apex"),
                ("scope", &scopes),
            ]);
            let prepare = |request, url: &Url| match url.origin() == origin {
                true => with_form(brief(request), &fields),
                false => brief(request),
            };
            self.follow(Method::POST, &realm, prepare).await?
        } else {
            fields.extend(scopes.iter().map(|scope| ("scope", *scope)));
            let user = self.credentials.basic.as_ref().map(|(user, _)| user);
            fields.extend(user.map(|user| ("account", user.as_str())));
            realm.query_pairs_mut().extend_pairs(fields);
            let prepare = |request, url: &Url| match url.origin() == origin {
                true => self.with_password(brief(request)),
                false => brief(request),
            };
            self.follow(Method::GET, &realm, prepare).await?
        };
        token_in(response).await
    }

    /// Returns the URL of the token service.
    fn realm(&self, challenge: &ChallengeRef<'_>) -> Result<Url, Error> {
        let realm = parameter(challenge, "realm").and_then(|it| self.base.join(&it).ok());
        let realm =
            realm.ok_or_else(|| Error::Network("the registry names no token service".into()))?;
        let login = &self.credentials;
        let has_secret = login.basic.is_some() || login.identity_token.is_some();
        let is_local = is_loopback(&realm) && is_loopback(&self.base);
        if has_secret && realm.scheme() != "https" && !is_local {
            return Err(Error::Network(format!(
                "the token service {realm} lacks TLS"
            )));
        }
        Ok(realm)
    }
}

/// Returns where a response redirects or continues an upload. It cannot lead from HTTPS to HTTP.
pub(crate) fn location(response: &Response) -> Result<Url, Error> {
    let (from, value) = (response.url(), response.headers().get(header::LOCATION));
    let url = value.and_then(|value| from.join(value.to_str().ok()?).ok());
    url.filter(|url| url.scheme() == "https" || url.scheme() == from.scheme())
        .ok_or_else(|| Error::Network(answered(response) + " without a valid, secure location"))
}

/// Limits the time of a request that transfers little.
pub(crate) fn brief(request: RequestBuilder) -> RequestBuilder {
    request.timeout(http::READ_TIMEOUT)
}

/// reqwest's own method for this needs another dependency.
fn with_form(request: RequestBuilder, fields: &[(&str, &str)]) -> RequestBuilder {
    let mut encoder = Url::parse("form:").expect("the URL is valid");
    encoder.query_pairs_mut().extend_pairs(fields);
    let request = request.header(header::CONTENT_TYPE, "application/x-www-form-urlencoded");
    request.body(encoder.query().unwrap_or_default().to_owned())
}

fn parameter(challenge: &ChallengeRef<'_>, name: &str) -> Option<String> {
    let mut all = challenge.params.iter();
    let (_, value) = all.find(|(key, _)| key.eq_ignore_ascii_case(name))?;
    Some(value.to_unescaped())
}

async fn token_in(response: Response) -> Result<String, Error> {
    let status = response.status();
    if let Some(error @ (Error::Login | Error::Unavailable(_))) = Error::of_status(status) {
        return Err(error);
    }
    let reply: Value = serde_json::from_slice(&body(response).await?).unwrap_or_default();
    match text(&reply, "access_token").or_else(|| text(&reply, "token")) {
        Some(token) if status.is_success() => Ok(token.into()),
        // OAuth reports an expired identity token with status 400.
        _ if reply["error"] == "invalid_grant" => Err(Error::Login),
        _ => Err(Error::Network(format!(
            "the token service answered {status} without a token"
        ))),
    }
}

async fn check(response: Response) -> Result<Response, Error> {
    if response.status().is_success() {
        return Ok(response);
    }
    if let Some(error) = Error::of_status(response.status()) {
        return Err(error);
    }
    let summary = answered(&response);
    let detail = body(response).await.unwrap_or_default();
    let detail = String::from_utf8_lossy(&detail);
    let message = format!("{summary} {detail:.DETAIL_LEN_MAX$}");
    Err(Error::Network(message.trim_end().into()))
}

fn answered(response: &Response) -> String {
    let origin = response.url().origin().ascii_serialization();
    format!("{origin} answered {}", response.status())
}

async fn body(response: Response) -> Result<Vec<u8>, Error> {
    let transfer = Transfer {
        len_max: REPLY_LEN_MAX,
        progress: &mut |_, _| {},
    };
    transfer.receive(response).await
}

/// As in Docker, only a registry on this machine may work without TLS.
async fn scheme(host: &str) -> Result<&'static str, Error> {
    let url = format!("https://{host}/v2/");
    if !url.parse().is_ok_and(|url| is_loopback(&url)) {
        return Ok("https");
    }
    let probe = http::request(&url)?.timeout(TLS_PROBE_TIMEOUT).send().await;
    let is_certificate = |error: &reqwest::Error| {
        matches!(
            root_cause(error).downcast_ref(),
            Some(rustls::Error::InvalidCertificate(_) | rustls::Error::NoCertificatesPresented)
        )
    };
    match probe {
        Err(error) if is_certificate(&error) => Err(error.into()),
        Err(_) => Ok("http"),
        Ok(_) => Ok("https"),
    }
}
