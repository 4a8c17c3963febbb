//! The addresses of published tools.

use std::fmt;
use std::net::IpAddr;
use std::str::FromStr;

use oci_client::Reference;
use reqwest::Url;

use crate::error::Error;

/// `oci://REGISTRY/REPOSITORY[:TAG][@DIGEST]` or an HTTPS URL.
#[derive(Clone, Debug)]
pub struct Source(pub(crate) Kind);

#[derive(Clone, Debug)]
pub(crate) enum Kind {
    Registry(Reference),
    Url(Url),
}

impl Source {
    /// Returns the last part of the path without its extension. It may not be a safe file name.
    #[must_use]
    pub fn name(&self) -> &str {
        let path = match &self.0 {
            Kind::Registry(reference) => reference.repository(),
            Kind::Url(url) => url.path().strip_suffix(".js").unwrap_or(url.path()),
        };
        let last = path.rsplit('/').next().unwrap_or(path);
        last.strip_suffix(".wasm").unwrap_or(last)
    }

    /// Returns the address of the newest version: without the digest, if there is a tag.
    #[must_use]
    pub fn unpinned(self) -> Self {
        if let Kind::Registry(reference) = &self.0
            && let Some(tag) = reference.tag()
        {
            let (registry, repository) = (reference.registry(), reference.repository());
            let tagged = Reference::with_tag(registry.into(), repository.into(), tag.into());
            return Self(Kind::Registry(tagged));
        }
        self
    }

    pub(crate) fn pinned(reference: &Reference, digest: String) -> Self {
        let (registry, repository) = (reference.registry().into(), reference.repository().into());
        Self(Kind::Registry(match reference.tag() {
            Some(tag) => Reference::with_tag_and_digest(registry, repository, tag.into(), digest),
            None => Reference::with_digest(registry, repository, digest),
        }))
    }
}

impl FromStr for Source {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let invalid = |why: &str| Error::Address(why.into());
        let usage = || invalid("use oci://REGISTRY/REPOSITORY:TAG, in lower case, or https://...");
        if let Some(rest) = text.strip_prefix("oci://") {
            let reference: Reference = rest.parse().map_err(|_| usage())?;
            // Without this check, a forgotten registry would mean Docker Hub.
            let (host, _) = rest.split_once('/').ok_or_else(usage)?;
            if !host.contains(['.', ':']) && host != "localhost" {
                return Err(usage());
            }
            return Ok(Self(Kind::Registry(reference)));
        }
        let url: Url = text.parse().map_err(|_| usage())?;
        if !url.username().is_empty() || url.password().is_some() {
            return Err(invalid("remove the login, because plugins.lock stores it"));
        }
        match url.scheme() {
            "https" => Ok(Self(Kind::Url(url))),
            "http" if is_loopback(&url) => Ok(Self(Kind::Url(url))),
            _ => Err(usage()),
        }
    }
}

impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Kind::Registry(reference) => write!(f, "oci://{}", reference.whole()),
            Kind::Url(url) => f.write_str(url.as_str()),
        }
    }
}

pub(crate) fn is_loopback(url: &Url) -> bool {
    let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
    host == "localhost" || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ambiguous_and_unencrypted_addresses_are_refused() {
        for text in [
            "oci://sort",
            "oci://me/sort",
            "oci://localhost/../sort",
            "http://tools.invalid/sort.wasm",
            "https://me:secret@tools.invalid/sort.wasm",
            "file:///sort.wasm",
        ] {
            assert!(text.parse::<Source>().is_err(), "{text}");
        }
    }

    #[test]
    fn only_an_address_with_a_tag_can_be_unpinned() {
        let digest = format!("@sha256:{}", "0".repeat(64));
        let unpin = |text: &str| text.parse::<Source>().unwrap().unpinned().to_string();
        let tagged = "oci://localhost:5000/me/sort:1";
        assert_eq!(unpin(&format!("{tagged}{digest}")), tagged);
        let fixed = format!("oci://localhost:5000/me/sort{digest}");
        assert_eq!(unpin(&fixed), fixed);
    }
}
