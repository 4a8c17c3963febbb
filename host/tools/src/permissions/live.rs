//! The current permissions of a running tool, which every import checks.

use std::sync::{Arc, Mutex};

use apex_daemon::lock::lock;
use apex_replica::ids::BufferId;
use apex_replica::model::access::AccessKind;
use apex_replica::model::reserved::is_reserved;
use apex_wasi::directories::{self, Directory};
use apex_wasi::network::{self, Endpoint, Endpoints};
use wasmtime_wasi::WasiCtxBuilder;

use super::capability::{ASK, Cap, HERE, OPEN_PROJECT, Permission, TRUSTED_PROJECT};
use super::grants::{Extent, GrantStatus};
use super::programs::Program;

/// What a tool may do now. Clones share their state, so a change applies from the next check.
#[derive(Clone, Debug)]
pub struct Permissions {
    /// `None` once the grant is revoked.
    answers: Arc<Mutex<Option<Answers>>>,
    /// The tool whose call of a service is being answered. It must pass every check too.
    caller: Option<Box<Self>>,
    /// Whether a denial says what to request. Components keep the released message.
    has_advice: bool,
}

/// The requested permissions, by the user's answer.
#[derive(Clone, Debug)]
struct Answers {
    granted: Vec<Permission>,
    pending: Vec<Permission>,
    denied: Vec<Permission>,
    /// Those that a replay does not use.
    withheld: Vec<Permission>,
}

impl Answers {
    fn new(requested: &[Permission], status: GrantStatus) -> Option<Self> {
        let (optional, mut granted): (Vec<_>, Vec<_>) =
            requested.iter().cloned().partition(|it| it.is_optional);
        let (mut pending, mut denied) = (Vec::new(), Vec::new());
        match status {
            GrantStatus::Answered(Extent::All) | GrantStatus::GrantedDev => {
                granted.extend(optional);
            }
            GrantStatus::Answered(Extent::Needed) => pending = optional,
            GrantStatus::Answered(Extent::Least) => denied = optional,
            GrantStatus::Answered(Extent::None) | GrantStatus::Changed | GrantStatus::Unknown => {
                return None;
            }
        }
        Some(Self {
            granted,
            pending,
            denied,
            withheld: Vec::new(),
        })
    }
}

/// A failed permission check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Denial {
    /// Whether the user may still grant the permission.
    pub is_pending: bool,
    /// The message for the tool.
    pub why: String,
}

impl Permissions {
    pub(crate) fn of(requested: &[Permission], status: GrantStatus) -> Self {
        let answers = Arc::new(Mutex::new(Answers::new(requested, status)));
        Self {
            answers,
            caller: None,
            has_advice: false,
        }
    }

    /// Grants all but programs and servers, which have effects and depend on the machine.
    pub(crate) fn for_replay(requested: &[Permission]) -> Self {
        let permissions = Self::of(requested, GrantStatus::GrantedDev);
        if let Some(answers) = &mut *lock(&permissions.answers) {
            let has_effects = |it: &mut Permission| matches!(it.cap, Cap::Run | Cap::Connect);
            answers.withheld = answers.granted.extract_if(.., has_effects).collect();
        }
        permissions
    }

    /// Sets whether a denial says which permission to request.
    pub(crate) fn with_advice(self, has_advice: bool) -> Self {
        Self { has_advice, ..self }
    }

    /// Returns permissions that allow nothing.
    #[must_use]
    pub fn none() -> Self {
        Self::of(&[], GrantStatus::Unknown)
    }

    pub(crate) fn copy_from(&self, other: &Self) {
        let answers = lock(&other.answers).clone();
        *lock(&self.answers) = answers;
    }

    /// Returns a copy that only reads the directories which this may also write.
    pub(crate) fn read_only(&self) -> Self {
        let answers = lock(&self.answers);
        let all = answers.iter().flat_map(|answers| &answers.granted);
        let mut granted: Vec<_> = all.cloned().collect();
        for want in granted.iter_mut().filter(|it| it.cap == Cap::WriteDir) {
            want.cap = Cap::ReadDir;
        }
        Self::of(&granted, GrantStatus::Answered(Extent::All))
    }

    /// Returns the permissions for answering another tool's call.
    ///
    /// WASI's directories, variables and sockets cannot be taken away for one call, so the caller
    /// must have them too.
    pub(crate) fn on_behalf_of(&self, caller: &Self) -> Result<Self, Denial> {
        let caps = [Cap::ReadDir, Cap::WriteDir, Cap::Variable, Cap::Connect];
        let mut wants = caps.into_iter().flat_map(|cap| self.granted(cap));
        let is_for_wasi = |it: &Permission| ![OPEN_PROJECT, TRUSTED_PROJECT].contains(&&*it.scope);
        if let Some(want) = wants.find(|it| is_for_wasi(it) && !caller.has(it)) {
            let (cap, scope) = (want.cap.name(), want.scope);
            let why =
                format!("its tool has the permission {cap} {scope}, so a caller needs it too");
            return Err(Denial {
                is_pending: false,
                why,
            });
        }
        let caller = Some(Box::new(caller.clone()));
        Ok(Self {
            answers: Arc::clone(&self.answers),
            caller,
            has_advice: self.has_advice,
        })
    }

    /// Returns whether these are the permissions for answering another tool's call.
    pub(crate) const fn has_caller(&self) -> bool {
        self.caller.is_some()
    }

    /// Returns whether exactly this permission is granted.
    fn has(&self, want: &Permission) -> bool {
        let is_same = |it: &Permission| it.scope == want.scope && it.directory == want.directory;
        self.granted(want.cap).iter().any(is_same)
    }

    /// Returns whether the tool may ask for this kind of access, and use what the user allows.
    pub(crate) fn may_ask(&self, kind: AccessKind) -> bool {
        let has = |cap| self.granted(cap).iter().any(|want| want.scope == ASK);
        match kind {
            AccessKind::Connect => has(Cap::Connect),
            AccessKind::Read => has(Cap::ReadDir) || has(Cap::WriteDir),
            AccessKind::Change => has(Cap::WriteDir),
            AccessKind::Secret => false,
        }
    }

    /// Returns whether this tool or its caller has, or may still be given, access to the network.
    pub(crate) fn may_connect(&self) -> bool {
        let is_own = lock(&self.answers).as_ref().is_some_and(|answers| {
            let mut wants = answers.granted.iter().chain(&answers.pending);
            wants.any(|want| want.cap == Cap::Connect)
        });
        is_own || self.caller.as_deref().is_some_and(Self::may_connect)
    }

    /// Makes every later check fail.
    pub fn revoke(&self) {
        *lock(&self.answers) = None;
    }

    /// Returns whether every check fails.
    #[must_use]
    pub(crate) fn is_revoked(&self) -> bool {
        let is_revoked = lock(&self.answers).is_none();
        is_revoked || self.caller.as_deref().is_some_and(Self::is_revoked)
    }

    /// Returns the granted permissions with this capability.
    #[must_use]
    pub fn granted(&self, cap: Cap) -> Vec<Permission> {
        let answers = lock(&self.answers);
        let granted = answers.iter().flat_map(|answers| &answers.granted);
        let mut granted: Vec<_> = granted.filter(|it| it.cap == cap).cloned().collect();
        // A tool can call itself, and then has the same lock twice.
        drop(answers);

        if let Some(caller) = &self.caller {
            // The user opens a project's files, a folder or a host to each tool separately.
            let is_personal = |want: &Permission| [TRUSTED_PROJECT, ASK].contains(&&*want.scope);
            granted.retain(|it| !is_personal(it) && caller.has(it));
        }
        granted
    }

    /// Checks a capability on a subject: `buffer:NAME`, `meta`, `layout`, a path, or nothing.
    ///
    /// # Errors
    /// No granted permission covers it.
    pub fn check(&self, cap: Cap, subject: &str) -> Result<(), Denial> {
        self.check_as(cap, subject, subject)
    }

    /// Checks a permission for a buffer that the tool identified by id. A denial has the buffer's
    /// name only if the tool may read it.
    pub(crate) fn check_buffer(&self, cap: Cap, id: BufferId, name: &str) -> Result<(), Denial> {
        let subject = format!("buffer:{name}");
        self.check(cap, &subject).or_else(|denial| {
            if self.check(Cap::Follow, &subject).is_ok() {
                return Err(denial);
            }
            self.check_as(cap, &subject, &format!("buffer {id}"))
        })
    }

    /// Like [`Self::check`], but a denial says `label` instead of the subject.
    pub(crate) fn check_as(&self, cap: Cap, subject: &str, label: &str) -> Result<(), Denial> {
        if let Some(name) = subject.strip_prefix("buffer:") {
            check_unreserved(name)?;
        }
        self.check_by(cap, label, |want| want.covers(cap, subject))
    }

    /// Checks the permission to run a program, and returns whether the manifest marks it as running
    /// project code. A marked permission takes precedence over an unmarked one. A denial says
    /// `label` for the program.
    pub(crate) fn needs_trust(&self, program: &Program, label: &str) -> Result<bool, Denial> {
        let is_marked = |want: &Permission| want.covers_project_run(program);
        let is_covered = |want: &Permission| is_marked(want) || want.covers_run(program);
        self.check_by(Cap::Run, label, is_covered)?;
        Ok(self.granted(Cap::Run).iter().any(is_marked))
    }

    pub(crate) fn check_by(
        &self,
        cap: Cap,
        subject: &str,
        is_covered: impl Fn(&Permission) -> bool,
    ) -> Result<(), Denial> {
        self.check_own(cap, subject, &is_covered)?;
        let Some(caller) = &self.caller else {
            return Ok(());
        };
        caller
            .check_own(cap, subject, &is_covered)
            .map_err(|denial| Denial {
                why: format!("the calling tool may not do this: {}", denial.why),
                ..denial
            })
    }

    fn check_own(
        &self,
        cap: Cap,
        subject: &str,
        is_covered: &dyn Fn(&Permission) -> bool,
    ) -> Result<(), Denial> {
        let answers = lock(&self.answers);
        let Some(answers) = &*answers else {
            let (is_pending, why) = (false, "the user revoked the grant".into());
            return Err(Denial { is_pending, why });
        };
        if answers.granted.iter().any(is_covered) {
            return Ok(());
        }
        let on = match subject {
            "" => String::new(),
            subject => format!(" on {subject}"),
        };
        let (want, cap) = (example_want(cap, subject), cap.name());
        let is_pending = answers.pending.iter().any(is_covered);
        let why = if is_pending {
            format!("the user has not yet granted the permission {cap}{on}")
        } else if answers.denied.iter().any(is_covered) {
            format!("the user denied the permission {cap}{on}")
        } else if answers.withheld.iter().any(is_covered) {
            format!("a replay does not use the permission {cap}{on}; write a .test file instead")
        } else if self.has_advice {
            format!("the tool lacks the permission {cap}{on}; add {want} to `want` in its header")
        } else {
            format!("the manifest asks for no right {cap}{on}")
        };
        Err(Denial { is_pending, why })
    }

    /// Returns the hosts and ports that may be reached now.
    #[must_use]
    pub fn endpoints(&self) -> Vec<Endpoint> {
        let wants = self.granted(Cap::Connect);
        let scopes = wants.iter().map(|want| want.scope.as_str());
        scopes.filter_map(Endpoint::parse).collect()
    }

    /// Returns a function that reads the current endpoints for each connection.
    #[must_use]
    pub(crate) fn live_endpoints(&self) -> Endpoints {
        let permissions = self.clone();
        Arc::new(move || permissions.endpoints())
    }

    /// Gives a component its directories under their own names, its variables and its hosts. Only a
    /// filter has a directory in which it runs.
    ///
    /// # Errors
    /// A required directory cannot be opened.
    pub fn admit(&self, wasi: &mut WasiCtxBuilder, is_filter: bool) -> Result<(), String> {
        let mut granted = Vec::new();
        for cap in [Cap::ReadDir, Cap::WriteDir] {
            for want in self.granted(cap) {
                if want.scope == HERE && !is_filter {
                    let cap = cap.name();
                    return Err(format!(
                        "{cap} needs an absolute path; only filters can use `.`"
                    ));
                }
                if ![OPEN_PROJECT, TRUSTED_PROJECT, ASK].contains(&want.scope.as_str()) {
                    granted.push(Directory {
                        path: want.scope,
                        is_writable: cap == Cap::WriteDir,
                        is_optional: want.is_optional,
                    });
                }
            }
        }
        directories::admit(wasi, &granted)?;

        for want in self.granted(Cap::Variable) {
            // One that is not set is not set there either.
            if let Ok(value) = std::env::var(&want.scope) {
                wasi.env(&want.scope, value);
            }
        }
        if !self.endpoints().is_empty() {
            network::admit(wasi, self.live_endpoints());
        }
        Ok(())
    }
}

/// Refuses the names of apex's own windows, which no permission covers.
pub(crate) fn check_unreserved(name: &str) -> Result<(), Denial> {
    if is_reserved(name) {
        return Err(Denial {
            is_pending: false,
            why: "this window's name is reserved for apex; use another window or name".into(),
        });
    }
    Ok(())
}

/// Returns an item of `want` for a denied subject, or a pattern for one.
fn example_want(cap: Cap, subject: &str) -> String {
    let name = cap.name();
    let scope = match cap {
        Cap::Notify | Cap::Authenticate | Cap::ConnectProgram | Cap::OpenTerminal => {
            return format!("{{ cap = {name:?} }}");
        }
        Cap::Run => {
            return format!("{{ cap = {name:?}, scope = \"PROGRAM ...\", directory = \"*\" }}");
        }
        Cap::Open => "*",
        Cap::ReadDir | Cap::ReadHistory | Cap::WriteHistory => OPEN_PROJECT,
        Cap::WriteDir => TRUSTED_PROJECT,
        Cap::Connect | Cap::Call | Cap::Variable => subject,
        _ if subject.starts_with("buffer:+") || matches!(subject, "meta" | "layout") => subject,
        _ if subject.starts_with("term") => "term:*",
        _ => "buffer:*",
    };
    format!("{{ cap = {name:?}, scope = {scope:?} }}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::permissions::testing::{granted, manifest};

    #[test]
    fn an_unanswered_permission_differs_from_a_denied_one() {
        let wants = "{ cap = 'notify', optional = true }, { cap = 'shard.follow', scope = 'meta' }";
        let requested = manifest(wants).wants;
        let permissions = Permissions::of(&requested, GrantStatus::Answered(Extent::Needed));
        let held = permissions.clone();
        let pending = || held.check(Cap::Notify, "").map_err(|it| it.is_pending);
        assert_eq!(held.check(Cap::Follow, "meta"), Ok(()));
        assert_eq!(pending(), Err(true));
        permissions.copy_from(&Permissions::of(
            &requested,
            GrantStatus::Answered(Extent::Least),
        ));
        assert_eq!(pending(), Err(false));
        permissions.copy_from(&Permissions::of(
            &requested,
            GrantStatus::Answered(Extent::All),
        ));
        assert_eq!(pending(), Ok(()));
        let other = held.check(Cap::Propose, "buffer:x").unwrap_err();
        assert!(!other.is_pending);
    }

    #[test]
    fn an_answer_has_only_what_both_tools_have() {
        let follow = |scope| format!("{{ cap = 'shard.follow', scope = 'buffer:{scope}' }},");
        let projects = "{ cap = 'dir.read', scope = 'open-project' },";
        let provider = granted(&(follow("/a/*") + projects));
        let caller = granted(&(follow("*.rs") + "{ cap = 'notify' }"));
        let both = provider.on_behalf_of(&caller).unwrap();
        let may_read = |name| both.check(Cap::Follow, name).is_ok();
        let names = ["buffer:/a/x.rs", "buffer:/a/x.md", "buffer:/b/x.rs"];
        assert_eq!(names.map(may_read), [true, false, false]);
        assert!(both.check(Cap::Notify, "").is_err() && both.granted(Cap::ReadDir).is_empty());
        let own = provider.on_behalf_of(&provider).unwrap();
        assert_eq!(own.granted(Cap::ReadDir).len(), 1);
        let writer = granted("{ cap = 'dir.write', scope = 'trusted-project' }");
        let answering = writer.on_behalf_of(&writer).unwrap();
        assert!(answering.granted(Cap::WriteDir).is_empty());
        caller.revoke();
        assert!(both.is_revoked() && !provider.is_revoked());
    }

    #[test]
    fn a_caller_needs_what_the_provider_has_through_wasi() {
        for want in [
            "{ cap = 'dir.read', scope = '/notes' }",
            "{ cap = 'env', scope = 'TOKEN' }",
            "{ cap = 'net.connect', scope = 'a.test:443' }",
        ] {
            assert!(granted(want).on_behalf_of(&granted("")).is_err(), "{want}");
            granted(want).on_behalf_of(&granted(want)).unwrap();
        }
    }

    #[test]
    fn no_scope_covers_a_reserved_window_or_its_likeness() {
        for cap in [Cap::Follow, Cap::Propose, Cap::Put, Cap::Get, Cap::Bind] {
            let all = granted(&format!("{{ cap = '{}', scope = 'buffer:*' }}", cap.name()));
            let covers = |name| all.check(cap, &format!("buffer:{name}")).is_ok();
            for name in ["+Grants", "/a/+Trust/", " +Notices Del", "+Gr\u{200b}ants"] {
                assert!(!covers(name), "{name}");
            }
            for name in ["", "+Trusted", "/a/+Trust/b", "/a/Grants", "+Trust.md"] {
                assert!(covers(name), "{name}");
            }
        }
    }

    #[test]
    fn a_replay_tells_a_withheld_permission_from_a_missing_one() {
        let wants = manifest("{ cap = 'net.connect', scope = 'a.test:80' }").wants;
        let why = |host| {
            Permissions::for_replay(&wants)
                .check(Cap::Connect, host)
                .unwrap_err()
                .why
        };
        assert!(why("a.test:80").starts_with("a replay"));
        assert!(why("b.test:80").starts_with("the manifest"));
    }

    #[test]
    fn a_revocation_reaches_every_clone() {
        let permissions = granted("{ cap = 'shard.propose', scope = 'buffer:/a/*' }");
        let held = permissions.clone();
        let denial = |subject| held.check(Cap::Propose, subject).unwrap_err().why;
        assert_eq!(held.check(Cap::Propose, "buffer:/a/x"), Ok(()));
        assert!(denial("buffer:/b/x").contains("shard.propose"));
        assert!(held.check(Cap::Put, "buffer:/a/x").is_err());
        permissions.revoke();
        assert!(denial("buffer:/a/x").contains("revoked"));
    }
}
