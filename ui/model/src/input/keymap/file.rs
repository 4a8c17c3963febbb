//! The format of `keys.toml`. A line with a mistake is reported and ignored, and the rest applies.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use apex_commands::exec;
use apex_config::settings::{KEYMAPS, KEYS, VIM_KEYS};
use apex_config::spelling;
use apex_config::statements::{self, Statement};
use apex_editing::vi::{motion, object};
use apex_replica::small_map::SmallMap;
use apex_replica::sort::Sort;
use toml::Value;

use super::layer::{Binding, Layer, Lookup, Mode, Switch, Target};
use super::vim;
use crate::input::action::{Definition, Input};
use crate::input::edit::ViFunction;
use crate::input::key::{Code, Key, Sequence};
use crate::input::vim::word;

const ENTER_MODE: &str = "enter-mode";
const LEAVE_MODE: &str = "leave-mode";

/// The user's bindings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Layers {
    pub(super) editor: Layer,
    pub(super) terminal: Layer,
    pub(super) modes: BTreeMap<String, Mode>,
    pub(super) vim: SmallMap<word::Mode, Layer>,
    /// Whether the file chooses vim keys, if it overrides the session's setting.
    pub(super) has_vim_keys: Option<bool>,
    /// The key that `<Leader>` stands for, unless it is Space.
    pub(super) leader: Option<Key>,
}

impl Layers {
    fn can_enter(&self, mode: &str) -> bool {
        let others = self.modes.iter().filter(|(name, _)| *name != mode);
        let layers = others
            .map(|(_, it)| &it.layer)
            .chain(self.vim.values())
            .chain([&self.editor, &self.terminal]);
        let switch = Some(Switch::Enter(mode.into()));
        self.modes[mode].is_initial
            || layers
                .flat_map(Layer::iter)
                .any(|it| it.target.switch == switch)
    }
}

/// A line of `keys.toml` that has no effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    line: usize,
    cause: String,
    is_duplicate: bool,
    is_unreachable: bool,
}

impl Problem {
    const fn new(line: usize, cause: String) -> Self {
        Self {
            line,
            cause,
            is_duplicate: false,
            is_unreachable: false,
        }
    }

    pub(crate) fn cause(&self) -> &str {
        &self.cause
    }

    /// Returns whether the line is valid, but another one binds the same keys.
    #[must_use]
    pub const fn is_duplicate(&self) -> bool {
        self.is_duplicate
    }

    /// Returns whether the line is valid, although it has no effect.
    #[must_use]
    pub const fn is_valid(&self) -> bool {
        self.is_duplicate || self.is_unreachable
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.cause)
    }
}

/// Where the bindings of a section apply.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    Editor,
    Terminal,
    Mode(String),
    Vim(word::Mode),
}

/// What the values of a section are. If two sections bind a key, the earlier kind wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Actions,
    Same,
    Execute,
    /// Keys in vim's notation.
    Mapping,
}

#[derive(Debug)]
struct Entry {
    line: usize,
    place: Place,
    kind: Kind,
    name: String,
    value: Value,
}

pub(super) fn parse(
    text: &str,
    actions: &[Definition],
    defaults: &Layer,
) -> (Layers, Vec<Problem>) {
    let (statements, errors) = statements::read(text);
    let syntax = errors.into_iter();
    let mut reader = Reader {
        actions,
        defaults,
        layers: Layers::default(),
        bound: Vec::new(),
        unknown_sections: BTreeSet::new(),
        problems: syntax.map(|(line, why)| Problem::new(line, why)).collect(),
    };
    // Every mode must be known before the keys that enter it are read.
    let entries = statements.into_iter().filter_map(|next| reader.entry(next));
    let mut entries: Vec<_> = entries.collect();
    // This order decides among duplicates, and must not change for existing files.
    entries.order_by(|a, b| (a.kind, &a.name).cmp(&(b.kind, &b.name)));
    for entry in &entries {
        if let Err(cause) = reader.apply(entry) {
            reader.problems.push(Problem::new(entry.line, cause));
        }
    }
    if let Some(normal) = reader.layers.vim.get(&word::Mode::Normal) {
        let shared = normal
            .iter()
            .filter(|it| !vim::is_for_panels(it.keys[0]))
            .cloned()
            .collect();
        reader.layers.vim.insert(word::Mode::Panel, shared);
    }
    reader.report_unreachable();
    reader.problems.order_by_key(|problem| problem.line);
    (reader.layers, reader.problems)
}

struct Reader<'a> {
    actions: &'a [Definition],
    defaults: &'a Layer,
    layers: Layers,
    /// The keys that are bound so far, each with its entry.
    bound: Vec<(Sequence, &'a Entry)>,
    /// Each is reported only once.
    unknown_sections: BTreeSet<Vec<String>>,
    problems: Vec<Problem>,
}

impl<'a> Reader<'a> {
    /// Finds a statement's section, and creates its mode. A header gives no entry.
    fn entry(&mut self, statement: Statement) -> Option<Entry> {
        let Statement {
            line,
            mut path,
            value,
        } = statement;
        let name = (!value.is_table()).then(|| path.pop()).flatten();
        if path.is_empty() && name.as_deref() == Some(KEYS) {
            let keymap = value.as_str().filter(|it| KEYMAPS.contains(it));
            self.layers.has_vim_keys = keymap.map(|it| it == VIM_KEYS);
            let cause = || format!("{KEYS} must be {:?} or {VIM_KEYS:?}", KEYMAPS[0]);
            self.problems
                .extend(keymap.is_none().then(|| Problem::new(line, cause())));
            return None;
        }
        if path == [VIM_KEYS] && name.as_deref().is_none_or(|it| it == "leader") {
            match *vim::sequence(value.as_str().unwrap_or_default()) {
                [key] => self.layers.leader = Some(key).filter(|it| it.text() != Some(' ')),
                _ if name.is_none() => {}
                _ => self.problems.push(Problem::new(
                    line,
                    r#"leader must be one key, such as ",""#.into(),
                )),
            }
            return None;
        }
        let Some((place, kind)) = section(&path) else {
            let cause = match &name {
                Some(name) if path.is_empty() => {
                    format!("{name} is outside a section; put [actions] above it")
                }
                _ if self.unknown_sections.contains(&path) => return None,
                _ => format!(
                    "unknown section [{}]; use actions, execute, same, terminal, mode.NAME \
                     or vim.MODE",
                    path.join(".")
                ),
            };
            self.problems.push(Problem::new(line, cause));
            self.unknown_sections.insert(path);
            return None;
        };
        if let Place::Mode(mode) = &place {
            self.layers.modes.entry(mode.clone()).or_default();
        }
        Some(Entry {
            line,
            place,
            kind,
            name: name?,
            value,
        })
    }

    fn apply(&mut self, entry: &'a Entry) -> Result<(), String> {
        if let (Place::Mode(mode), Kind::Actions) = (&entry.place, entry.kind)
            && self.set_option(mode, &entry.name, &entry.value)?
        {
            return Ok(());
        }
        let keys = match entry.place {
            Place::Vim(_) if !entry.name.is_empty() => {
                vim::sequence(&vim::with_leader(&entry.name, self.layers.leader))
            }
            _ => Sequence::parse(&entry.name)?,
        };
        let types = keys[0].text().is_some() && keys[0].code != Code::Char(' ');
        if types && !matches!(entry.place, Place::Mode(_) | Place::Vim(_)) {
            return Err(format!(
                "unknown key {}; outside a mode, start with a key that does not type",
                entry.name
            ));
        }
        let values = strings(&entry.value)?;
        let source = values.join(", ");
        let bindings = self.targets(entry.kind, &values)?.into_iter();
        let bindings = bindings.map(|(rest, target)| Binding {
            keys: [&*keys, &*rest].concat().into(),
            target,
            source: format!("{source} {rest}").trim_end().into(),
            is_vim: matches!(entry.place, Place::Vim(_)),
        });
        self.bind(entry, &keys, bindings);
        Ok(())
    }

    /// Returns whether `name` is an option of modes, rather than a key.
    fn set_option(&mut self, mode: &str, name: &str, value: &Value) -> Result<bool, String> {
        let modes = &mut self.layers.modes;
        let has_initial = modes.values().any(|mode| mode.is_initial);
        let mode = modes.entry(mode.into()).or_default();
        let option = match name.to_lowercase().as_str() {
            "typing" => &mut mode.is_typing,
            "initial" if has_initial && value.as_bool() == Some(true) => {
                return Err("only one mode can be initial".into());
            }
            "initial" => &mut mode.is_initial,
            _ => return Ok(false),
        };
        *option = value
            .as_bool()
            .ok_or_else(|| format!("{name} must be true or false, without quotes"))?;
        Ok(true)
    }

    fn bind(&mut self, entry: &'a Entry, keys: &Sequence, bindings: impl Iterator<Item = Binding>) {
        // A key may be disabled in order to start sequences with it.
        let hides = |short: (&Sequence, &Entry), long: &Sequence| {
            long == short.0 || long.starts_with(short.0) && short.1.value.as_str() != Some("")
        };
        if let Some((other, Entry { line, .. })) = self.bound.iter().find(|(other, earlier)| {
            earlier.place == entry.place
                && (hides((other, earlier), keys) || hides((keys, entry), other))
        }) {
            let is_letter = |key: &Key| key.text().is_some_and(char::is_alphabetic);
            let hint = if other == keys
                && !matches!(entry.place, Place::Vim(_))
                && keys.iter().any(is_letter)
            {
                "; write a capital letter as Shift-G"
            } else {
                ""
            };
            let cause = format!("{} is ignored: line {line} binds {other}{hint}", entry.name);
            return self.problems.push(Problem {
                is_duplicate: true,
                ..Problem::new(entry.line, cause)
            });
        }
        self.bound.push((keys.clone(), entry));
        let layer = match &entry.place {
            Place::Editor => &mut self.layers.editor,
            Place::Terminal => &mut self.layers.terminal,
            Place::Mode(name) => &mut self.layers.modes.entry(name.clone()).or_default().layer,
            Place::Vim(mode) => self.layers.vim.get_or_default(*mode),
        };
        layer.extend(bindings);
    }

    /// Reports the bindings that no key press leads to.
    fn report_unreachable(&mut self) {
        let mut modes = BTreeSet::new();
        for (keys, entry) in &self.bound {
            let mut cause = keys.iter().find_map(|key| key.why_never_sent());
            if let Place::Mode(name) = &entry.place
                && !self.layers.can_enter(name)
                && !modes.contains(name)
            {
                modes.insert(name);
                cause = Some(format!(
                    "nothing enters its mode; bind a key to \"{ENTER_MODE} {name}\""
                ));
            }
            self.problems.extend(cause.map(|cause| Problem {
                is_unreachable: true,
                ..Problem::new(entry.line, format!("{} never fires: {cause}", entry.name))
            }));
        }
    }

    /// Returns what values mean, with the keys that must follow. Only a key that is the same as a
    /// prefix has such keys, and more than one target.
    fn targets(&self, kind: Kind, values: &[&str]) -> Result<Vec<(Sequence, Target)>, String> {
        if let (Kind::Same, [name]) = (kind, values)
            && let prefix = Sequence::parse(name)?
            && let Some(Lookup::Prefix(_)) = self.defaults.lookup(&prefix)
        {
            let longer = self.defaults.iter().filter(|own| own.continues(&prefix));
            let rest = |own: &Binding| own.keys[prefix.len()..].to_vec().into();
            return Ok(longer.map(|own| (rest(own), own.target.clone())).collect());
        }
        let mut all = Target::default();
        for value in values {
            let target = match kind {
                Kind::Actions => self.action(value)?,
                Kind::Same => self.default_binding(value)?,
                Kind::Mapping => vim::pressing(&vim::with_leader(value, self.layers.leader)),
                Kind::Execute => Input::command((*value).to_owned()).into(),
            };
            all.inputs.extend(target.inputs);
            all.switch = target.switch.or(all.switch);
        }
        Ok(vec![(Sequence::default(), all)])
    }

    fn action(&self, value: &str) -> Result<Target, String> {
        let lowercase = value.to_lowercase();
        let words: Vec<_> = lowercase.split_whitespace().collect();
        let action = self.actions.iter().find(|action| words == [action.name]);
        let name = value.split_whitespace().next().unwrap_or_default();
        // `Look` is an action's name in another case, but `Look x` and `Tree` are commands.
        let is_command = name.starts_with(char::is_uppercase) || exec::find(name).is_some();
        match (action, &words[..]) {
            (Some(action), _) => Ok(action.input.clone().into()),
            (_, [verb @ ("move" | "extend" | "inner" | "around"), name]) => {
                Ok(Input::Edit(vi_function(verb, name)?.into()).into())
            }
            (_, [LEAVE_MODE]) => Ok(Switch::Leave.into()),
            (_, [ENTER_MODE, mode]) if self.layers.modes.contains_key(*mode) => {
                Ok(Switch::Enter((*mode).into()).into())
            }
            (_, [ENTER_MODE, mode]) => Err(format!("unknown mode {mode}; add [mode.{mode}]")),
            (_, [ENTER_MODE, ..]) => Err(format!("{ENTER_MODE} needs the name of one mode")),
            _ if is_command && !name.contains(['-', '_']) => {
                Ok(Input::command(value.trim().to_owned()).into())
            }
            _ => {
                let names = self.actions.iter().map(|action| action.name);
                let nearest = spelling::nearest(value, names.chain([ENTER_MODE, LEAVE_MODE]));
                Err(format!("unknown action {value}; did you mean {nearest}?"))
            }
        }
    }

    fn default_binding(&self, name: &str) -> Result<Target, String> {
        let keys = Sequence::parse(name)?;
        let (last, typed) = (keys[keys.len() - 1], &keys[..keys.len() - 1]);
        // Released files can name a default by its letter with a Shift too many.
        let is_shortcut = matches!(last.code, Code::Char(_)) && last.text().is_none();
        let unshifted = Key {
            shift: false,
            ..last
        };
        let mut forms = last.forms().chain(is_shortcut.then_some(unshifted));
        match forms.find_map(|key| self.defaults.lookup(&[typed, &[key]].concat())) {
            Some(Lookup::Bound(target)) => Ok(target),
            None if typed.is_empty() && last.text() == Some(' ') => Ok(Input::typed(' ').into()),
            _ => Err(format!("the key {name} has no default binding")),
        }
    }
}

/// Finds an entry of the tables of motions and text objects, such as `next-word`.
fn vi_function(verb: &str, name: &str) -> Result<ViFunction, String> {
    let motions = motion::ALL.iter().filter(|it| it.reversed_find().is_none());
    let of_motions = |new: fn(_) -> _| motions.map(|it| (it.name(), new(*it))).collect();
    let objects = object::ALL.iter();
    let of_objects = |new: fn(_) -> _| objects.map(|it| (it.name(), new(*it))).collect();
    let all: Vec<_> = match verb {
        "move" => of_motions(ViFunction::Move),
        "extend" => of_motions(ViFunction::Extend),
        "inner" => of_objects(ViFunction::Inner),
        _ => of_objects(ViFunction::Around),
    };
    let names: Vec<_> = all
        .iter()
        .map(|it| it.0.to_lowercase().replace('_', "-"))
        .collect();
    let index = names
        .iter()
        .position(|known| known == name)
        .ok_or_else(|| {
            let nearest = spelling::nearest(name, names.iter().map(String::as_str));
            format!("unknown action {verb} {name}; did you mean {verb} {nearest}?")
        })?;
    Ok(all[index].1)
}

fn section(path: &[String]) -> Option<(Place, Kind)> {
    let path: Vec<_> = path.iter().map(|name| name.to_lowercase()).collect();
    let path: Vec<_> = path.iter().map(String::as_str).collect();
    let (place, rest) = match &path[..] {
        [] => return None,
        ["terminal", rest @ ..] => (Place::Terminal, rest),
        ["mode", name, rest @ ..] => (Place::Mode((*name).into()), rest),
        ["vim", name, rest @ ..] => {
            let (_, mode) = word::Mode::NAMED.iter().find(|(known, _)| known == name)?;
            (Place::Vim(*mode), rest)
        }
        rest => (Place::Editor, rest),
    };
    let kind = match rest {
        [] if matches!(place, Place::Vim(_)) => Kind::Mapping,
        ["same"] if matches!(place, Place::Vim(_)) => return None,
        [] | ["actions"] => Kind::Actions,
        ["same"] => Kind::Same,
        ["execute"] => Kind::Execute,
        _ => return None,
    };
    Some((place, kind))
}

/// Returns the strings of a value, which is one or a list. The empty string is an empty list.
fn strings(value: &Value) -> Result<Vec<&str>, String> {
    let values = value
        .as_array()
        .map_or(std::slice::from_ref(value), Vec::as_slice);
    let strings = values.iter().map(Value::as_str);
    let strings: Option<Vec<_>> = strings.filter(|text| *text != Some("")).collect();
    strings.ok_or_else(|| "the value must be a quoted string, or a list of them".into())
}
