//! Ranks the tools that could serve a window.
//!
//! The result depends only on the session's state, so the UIs, the daemon and the tools agree on it
//! without asking one another.

use core::cmp::Reverse;

use crate::ids::ViewId;
use crate::model::buffer::Buffer;
use crate::model::card::Profile;
use crate::model::meta::Meta;
use crate::model::records::{self, PathDigest, TOOL_PROFILE};
use crate::model::state::State;
use crate::model::tool::{Coverage, Specificity, ToolRole};
use crate::settings::BufferSettings;
use crate::text::wildcard;

/// A place that needs a tool.
#[derive(Clone, Debug)]
pub struct Site<'a> {
    meta: &'a Meta,
    buffer: Option<BufferSettings<'a>>,
    /// The language of a text that is in no buffer.
    language: Option<&'a str>,
    /// Ends in a slash, or is empty.
    directory: &'a str,
}

/// The strength of a tool's claim to a site. The fields are in order of importance.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rank {
    choice: Choice,
    specificity: Specificity,
    is_users: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Choice {
    #[default]
    Automatic,
    Setting,
    /// No other tool understands the rows of its panel.
    OwnPanel,
}

/// The order in which tools get a default key that several of them bind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum KeyRank {
    UsersWithRole,
    Bundled,
    Other,
}

impl KeyRank {
    #[must_use]
    pub const fn new(is_bundled: bool, has_roles: bool) -> Self {
        match (is_bundled, has_roles) {
            (false, true) => Self::UsersWithRole,
            (true, _) => Self::Bundled,
            (false, false) => Self::Other,
        }
    }
}

impl<'a> Site<'a> {
    /// Returns the site that only general tools cover.
    #[must_use]
    pub const fn anywhere(meta: &'a Meta) -> Self {
        Self {
            meta,
            buffer: None,
            language: None,
            directory: "",
        }
    }

    #[must_use]
    pub fn of_language(meta: &'a Meta, language: &'a str) -> Self {
        Self {
            language: Some(language),
            ..Self::anywhere(meta)
        }
    }

    #[must_use]
    pub fn of_buffer(state: &'a State, buffer: &'a Buffer) -> Self {
        Self {
            buffer: Some(BufferSettings::new(state, buffer)),
            directory: state.directory_for(buffer.name()),
            ..Self::anywhere(state.meta())
        }
    }

    /// A tag stands for its window's body, and the other tags for the user's directory.
    #[must_use]
    pub fn of_view(state: &'a State, view: ViewId) -> Self {
        let body = view.window().map(ViewId::Body);
        match body.and_then(|body| state.buffer(state.buffer_of(body)?)) {
            Some(buffer) => Self::of_buffer(state, buffer),
            None => Self {
                directory: state.user_directory(),
                ..Self::anywhere(state.meta())
            },
        }
    }

    /// Returns the tool that has a role here. Among equals, it is the first by name.
    #[must_use]
    pub fn holder(&self, role: ToolRole) -> Option<&'a str> {
        let ranked = providers(self.meta, role).filter_map(|(tool, coverage)| {
            Some((self.rank_of_provider(tool, role, &coverage)?, Reverse(tool)))
        });
        ranked.max().map(|(_, Reverse(tool))| tool)
    }

    /// Returns whether a tool provides roles, but has none of them here.
    #[must_use]
    pub fn excludes(&self, tool: &str) -> bool {
        let roles = profile(self.meta, tool).roles;
        let is_held = |(role, _): &(ToolRole, _)| self.holder(*role) == Some(tool);
        !roles.is_empty() && !roles.iter().any(is_held)
    }

    /// Ranks a tool for the work of a role, or for other work by the best of its roles. Returns
    /// `None` if it is meant for other sites.
    #[must_use]
    pub fn rank(&self, tool: &str, role: Option<ToolRole>) -> Option<Rank> {
        let profile = profile(self.meta, tool);
        let mut claims = (profile.roles.iter())
            .filter(|(own, _)| role.is_none_or(|role| role == *own))
            .map(|(own, coverage)| self.rank_of_provider(tool, *own, coverage))
            .peekable();
        if claims.peek().is_some() {
            return claims.max().flatten();
        }

        let mut rank = self.rank_by_coverage(tool, &coverage_of(&profile))?;
        if role.is_some_and(|role| self.setting(role) == Some(tool)) {
            rank.choice = Choice::Setting;
        }
        Some(rank)
    }

    /// Returns whether this site would start a tool, which may serve only some languages.
    #[must_use]
    pub fn starts(&self, tool: &str) -> bool {
        self.is_covered_by(&coverage_of(&profile(self.meta, tool)))
    }

    fn rank_of_provider(
        &self,
        tool: &str,
        role: ToolRole,
        coverage: &Coverage<'_>,
    ) -> Option<Rank> {
        if self.panel_owner() == Some(tool) {
            return Some(Rank {
                choice: Choice::OwnPanel,
                ..Rank::default()
            });
        }

        let mut rank = self.rank_by_coverage(tool, coverage)?;
        if self.setting(role) == Some(tool) {
            rank.choice = Choice::Setting;
        }
        Some(rank)
    }

    fn rank_by_coverage(&self, tool: &str, coverage: &Coverage<'_>) -> Option<Rank> {
        self.is_covered_by(coverage).then(|| Rank {
            choice: Choice::Automatic,
            specificity: coverage.specificity(),
            is_users: !is_bundled(self.meta, tool),
        })
    }

    fn is_covered_by(&self, coverage: &Coverage<'_>) -> bool {
        let name = self.buffer.as_ref().map(|it| it.buffer().name());
        let is_file = |pattern: &str| name.is_some_and(|it| wildcard::matches_file(pattern, it));
        let is_language = |wanted: &str| {
            let own = self.language.or_else(|| self.buffer.as_ref()?.language());
            own.is_some_and(|own| own.eq_ignore_ascii_case(wanted))
        };
        let is_marker = |wanted: &str| {
            let markers_of = |root| records::PROJECT_MARKERS.at(root).get(self.meta);
            let nearest = self.ancestors().find_map(markers_of);
            nearest.is_some_and(|markers| markers.contains(&wanted))
        };

        allows(&coverage.files, is_file)
            && allows(&coverage.languages, is_language)
            && allows(&coverage.projects, is_marker)
    }

    fn panel_owner(&self) -> Option<&'a str> {
        let buffer = self.buffer.as_ref()?.buffer();
        let kinds = [
            records::DOCK,
            records::CONSOLE_TRANSCRIPT,
            records::CONSOLE_FIELD,
        ];
        Some(kinds.iter().find_map(|kind| kind.get(buffer))?.tool)
    }

    fn setting(&self, role: ToolRole) -> Option<&'a str> {
        let key = role.setting();
        let buffer = self.buffer.as_ref();
        // Only a file records its project. Listings and terminals belong to the one around them.
        let is_file = buffer.is_some_and(|it| records::PROJECT_ID.get(it.buffer()).is_some());
        let of_project = || {
            let mut all = records::PROJECT_SETTING.members(self.meta);
            all.find(|((_, other), _)| *other == key && !is_file)?;
            self.ancestors()
                .find_map(|root| records::PROJECT_SETTING.at((root, key)).get(self.meta))
        };

        buffer
            .and_then(|it| it.specific(key))
            .or_else(of_project)
            .or_else(|| Some(self.meta.settings.get(key)?))
    }

    /// Returns its directory and those above it.
    fn ancestors(&self) -> impl Iterator<Item = PathDigest> {
        let ends = self.directory.rmatch_indices('/');
        ends.map(|(end, _)| PathDigest::of(&self.directory[..end]))
    }
}

impl Rank {
    /// Returns the rank that a bundled tool would have with the same claim.
    #[must_use]
    pub const fn without_origin(mut self) -> Self {
        self.is_users = false;
        self
    }
}

/// Returns the profile of a tool. One that is not installed has an empty one.
#[must_use]
pub fn profile<'a>(meta: &'a Meta, tool: &str) -> Profile<'a> {
    TOOL_PROFILE.at(tool).get(meta).unwrap_or_default()
}

/// Returns the enabled tools that provide a role anywhere, by name.
pub fn providers(meta: &Meta, role: ToolRole) -> impl Iterator<Item = (&str, Coverage<'_>)> {
    let all = TOOL_PROFILE.members(meta);
    all.filter_map(move |(tool, profile)| Some((tool, profile.into_coverage(role)?)))
}

#[must_use]
pub fn provides(meta: &Meta, tool: &str, role: ToolRole) -> bool {
    profile(meta, tool).into_coverage(role).is_some()
}

#[must_use]
pub fn has_roles(meta: &Meta, tool: &str) -> bool {
    !profile(meta, tool).roles.is_empty()
}

#[must_use]
pub fn is_bundled(meta: &Meta, tool: &str) -> bool {
    profile(meta, tool).is_bundled
}

/// Returns whether a tool does one of the editor's standard jobs.
#[must_use]
pub fn is_standard(meta: &Meta, tool: &str) -> bool {
    let profile = profile(meta, tool);
    profile.is_bundled || !profile.roles.is_empty()
}

/// Returns where a tool runs at all.
fn coverage_of<'a>(profile: &Profile<'a>) -> Coverage<'a> {
    Coverage {
        languages: profile.languages.clone(),
        ..Coverage::default()
    }
}

fn allows(list: &[&str], is_match: impl Fn(&str) -> bool) -> bool {
    list.is_empty() || list.iter().copied().any(is_match)
}
