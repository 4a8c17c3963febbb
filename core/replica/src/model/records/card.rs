//! The encoding of a tool's card.
//!
//! Each field is a tag, a space, a value and a NUL. A field that has its default is left out, and
//! one with an unknown tag is skipped. The profile's fields come first, so that it can be read
//! without the rest.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::codec::{Codec, KeyBindings, Words};
use crate::model::card::{
    CommandEffect, Declaration, Occasion, PermissionRequest, Profile, Terms, ToolCard,
};
use crate::model::tool::{Coverage, Standing, ToolRole};

const SEPARATOR: char = '\0';

impl Codec for Profile<'_> {
    type Value<'a> = Profile<'a>;

    fn encode(profile: Profile<'_>) -> String {
        let mut fields = Fields::default();
        fields.add_if("standing", profile.standing.map(Standing::encode));
        fields.flag("bundled", profile.is_bundled);
        fields.flag("on-save", profile.formats_on_save);
        fields.flag("asking", profile.is_asking);
        fields.list::<Words, _>("languages", profile.languages);
        for (role, coverage) in profile.roles {
            let coverage = Coverage::encode(coverage);
            fields.add("role", &format!("{} {coverage}", role.name()));
        }
        fields.0
    }

    fn decode(text: &str) -> Option<Profile<'_>> {
        let mut profile = Profile::default();
        for (tag, value) in fields(text) {
            match tag {
                "standing" => profile.standing = Some(Standing::decode(value)?),
                "bundled" => profile.is_bundled = true,
                "on-save" => profile.formats_on_save = true,
                "asking" => profile.is_asking = true,
                "languages" => profile.languages = Words::decode(value)?,
                "role" => {
                    let (role, coverage) = value.split_once(' ')?;
                    let role = ToolRole::named(role).zip(Coverage::decode(coverage));
                    profile.roles.extend(role);
                }
                _ => break,
            }
        }
        Some(profile)
    }
}

impl Codec for ToolCard<'_> {
    type Value<'a> = ToolCard<'a>;

    fn encode(card: ToolCard<'_>) -> String {
        let mut fields = Fields(Profile::encode(Profile {
            is_asking: card.request.is_some(),
            ..card.profile
        }));
        fields.list::<KeyBindings, _>("keys", card.keys);
        fields.list::<KeyBindings, _>("titles", card.titles);
        fields.list::<Words, _>("commands", card.words);
        fields.list::<Words, _>("candidate", card.candidate_words);
        fields.list::<Words, _>("replaced", card.replaced_words);
        fields.add_if("actions", card.actions);
        fields.add_if("fault", card.fault);

        for (name, declaration) in card.declarations {
            fields.add("command", &name);
            fields.add_if("effect", declaration.effect.map(CommandEffect::name));
            fields.add_if("fallback-for", declaration.fallback_for);
            fields.flag("takes-lines", declaration.takes_lines);
            fields.add_if("file-menu", declaration.file_label);
            fields.add_if("panel-menu", declaration.panel_label);
            fields.flag("hidden", declaration.is_hidden);
            fields.add_if("on", declaration.occasion.map(Occasion::name));
        }

        if let Some(request) = card.request {
            fields.add("request", &request.terms.0);
            for line in &request.details {
                fields.add("detail", line);
            }
            for line in &request.permissions {
                fields.add("permission", line);
            }
            fields.flag("divisible", request.is_divisible);
            fields.flag("older-running", request.is_older_running);
            fields.flag("being-edited", request.is_being_edited);
        }
        fields.0
    }

    fn decode(text: &str) -> Option<ToolCard<'_>> {
        let mut card = ToolCard {
            profile: Profile::decode(text)?,
            ..ToolCard::default()
        };
        let mut declarations = Vec::new();

        for (tag, value) in fields(text) {
            match tag {
                "commands" => card.words = Words::decode(value)?,
                "candidate" => card.candidate_words = Words::decode(value)?,
                "replaced" => card.replaced_words = Words::decode(value)?,
                "keys" => card.keys = KeyBindings::decode(value)?,
                "titles" => card.titles = KeyBindings::decode(value)?,
                "actions" => card.actions = Some(value),
                "fault" => card.fault = Some(value),
                "command" => declarations.push((value.into(), Declaration::default())),
                "request" => card.request.get_or_insert_default().terms = Terms(value.into()),
                // The other fields belong to the request or the command before them.
                _ => match (&mut card.request, declarations.last_mut()) {
                    (Some(request), _) => read_request(request, tag, value),
                    (None, Some((_, declaration))) => read_declaration(declaration, tag, value),
                    (None, None) => {}
                },
            }
        }

        card.declarations = declarations.into_iter().collect();
        Some(card)
    }
}

/// Declares the codec for one list of pairs in a card, which reads no other field.
macro_rules! pairs {
    ($(#[$doc:meta])* $codec:ident = $tag:literal) => {
        $(#[$doc])*
        #[derive(Debug)]
        pub struct $codec;

        impl Codec for $codec {
            type Value<'a> = Vec<(&'a str, &'a str)>;

            fn encode(pairs: Self::Value<'_>) -> String {
                let mut fields = Fields::default();
                fields.list::<KeyBindings, _>($tag, pairs);
                fields.0
            }

            fn decode(text: &str) -> Option<Self::Value<'_>> {
                let (_, value) = fields(text).find(|(tag, _)| *tag == $tag)?;
                KeyBindings::decode(value)
            }
        }
    };
}

pairs! {
    /// The [`ToolCard::keys`] of a card.
    CardKeys = "keys"
}
pairs! {
    /// The [`ToolCard::titles`] of a card.
    CardTitles = "titles"
}

fn read_declaration(declaration: &mut Declaration, tag: &str, value: &str) {
    match tag {
        "effect" => declaration.effect = CommandEffect::named(value),
        "fallback-for" => declaration.fallback_for = Some(value.into()),
        "takes-lines" => declaration.takes_lines = true,
        "file-menu" => declaration.file_label = Some(value.into()),
        "panel-menu" => declaration.panel_label = Some(value.into()),
        "hidden" => declaration.is_hidden = true,
        "on" => declaration.occasion = Occasion::named(value),
        _ => {}
    }
}

fn read_request(request: &mut PermissionRequest, tag: &str, value: &str) {
    match tag {
        "detail" => request.details.push(value.into()),
        "permission" => request.permissions.push(value.into()),
        "divisible" => request.is_divisible = true,
        "older-running" => request.is_older_running = true,
        "being-edited" => request.is_being_edited = true,
        _ => {}
    }
}

/// Returns the tag and the value of each field.
fn fields(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let fields = text.split_terminator(SEPARATOR);
    fields.filter_map(|field| field.split_once(' '))
}

/// The fields that have been written so far.
#[derive(Default)]
struct Fields(String);

impl Fields {
    fn add(&mut self, tag: &str, value: &str) {
        // A manifest must not be able to add a field, such as the one that makes its tool bundled.
        let value = value.replace(SEPARATOR, "\u{fffd}");
        self.0.extend([tag, " ", &value]);
        self.0.push(SEPARATOR);
    }

    fn add_if(&mut self, tag: &str, value: Option<impl AsRef<str>>) {
        if let Some(value) = value {
            self.add(tag, value.as_ref());
        }
    }

    fn flag(&mut self, tag: &str, is_set: bool) {
        self.add_if(tag, is_set.then_some(""));
    }

    fn list<'a, C: Codec<Value<'a> = Vec<T>>, T>(&mut self, tag: &str, items: Vec<T>) {
        if !items.is_empty() {
            self.add(tag, &C::encode(items));
        }
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::model::tool::Launch;

    #[test]
    fn the_first_format_of_a_card_keeps_its_meaning() {
        let stored = include_str!("../../../../../tests/data/tool-card-1.txt");
        let stored = stored.replace("␀\n", "\0");
        let coverage = Coverage {
            languages: vec!["c", "go"],
            ..Coverage::default()
        };
        let declaration = Declaration {
            effect: Some(CommandEffect::Jump),
            fallback_for: Some("Def".into()),
            takes_lines: true,
            file_label: Some("Go there".into()),
            panel_label: Some("Go here".into()),
            is_hidden: true,
            occasion: Some(Occasion::Question),
        };
        let card = ToolCard {
            profile: Profile {
                standing: Some(Standing::Enabled {
                    launch: Launch(2),
                    is_new: true,
                }),
                is_bundled: true,
                formats_on_save: true,
                is_asking: true,
                languages: vec!["c", "go"],
                roles: vec![(ToolRole::Code, coverage)],
            },
            words: vec!["Go", "Stay"],
            candidate_words: vec!["New"],
            replaced_words: vec!["Old"],
            keys: vec![("F1", "Go"), ("F2", "Go far")],
            titles: vec![("+Go", "Places")],
            declarations: [
                ("Go".into(), declaration),
                ("Stay".into(), Declaration::default()),
            ]
            .into(),
            actions: Some("[[actions]]\nrun = 'Go'"),
            request: Some(PermissionRequest {
                terms: Terms("12ab".into()),
                details: vec!["a.b 2".into()],
                permissions: vec!["Show notices".into()],
                is_divisible: true,
                is_older_running: true,
                is_being_edited: true,
            }),
            fault: Some("go.js:3: no"),
        };

        assert_eq!(Profile::decode(&stored).as_ref(), Some(&card.profile));
        assert_eq!(CardKeys::decode(&stored).as_ref(), Some(&card.keys));
        assert_eq!(CardTitles::decode(&stored).as_ref(), Some(&card.titles));
        assert_eq!(ToolCard::decode(&stored).as_ref(), Some(&card));
        assert_eq!(ToolCard::encode(card), stored);
    }

    #[test]
    fn a_value_cannot_add_a_field() {
        let forged = ToolCard::encode(ToolCard {
            profile: Profile {
                languages: vec!["c\0bundled", ""],
                ..Profile::default()
            },
            ..ToolCard::default()
        });
        assert!(!Profile::decode(&forged).unwrap().is_bundled);
    }
}
