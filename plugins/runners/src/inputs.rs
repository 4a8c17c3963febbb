//! The `inputs` of `launch.json` and `tasks.json`, which the user is asked for.

use apex_sdk::{Call, Error, Result, ask};
use serde::Deserialize;

use crate::fields::{OneOrMany, Text, Word};
use crate::lenient::{self, Lenient, Preserved};
use crate::lenient_types;
use crate::variables::Variables;

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct Inputs(OneOrMany<Preserved<Input>>);

lenient_types! {
    pub struct Input {
        id: Text,
        #[serde(rename = "type")]
        kind: InputKind,
        description: Text,
        default: Text,
        options: OneOrMany<Word>,
        password: bool,
    }

    enum InputKind {
        #[default]
        #[serde(rename = "promptString")]
        PromptString,
        #[serde(rename = "pickString")]
        PickString,
        Command,
    }
}

impl Lenient for Inputs {}

impl Inputs {
    /// Finds an input that the user can be asked for.
    pub fn find(&self, id: &str) -> Option<&Preserved<Input>> {
        let matches =
            |input: &Input| input.id.given() == Some(id) && input.kind != InputKind::Command;
        self.0.iter().find(|input| matches(&input.known))
    }
}

/// Returns none if the user cancels. A script gets the default.
pub async fn ask(
    call: &Call,
    input: &Preserved<Input>,
    variables: &mut Variables,
) -> Result<Option<String>> {
    let input: Input = lenient::read(&variables.expand(&input.json)?);
    variables.has_password |= input.password;

    let id = input.id.as_str();
    if !call.is_interactive() {
        let missing = format!("a script cannot be asked for ${{input:{id}}}; give it a default");
        let default = input.default.given().ok_or(Error::failed(missing))?;
        return Ok(Some(default.into()));
    }

    let title = input.description.given().unwrap_or(id);
    let default = input.default.as_str();
    if input.kind == InputKind::PickString {
        let mut options = Vec::from_iter(input.options.iter());
        options.sort_by_key(|option| option.value != default);
        let items = Vec::from_iter(options.iter().map(|option| ask::item(&option.label, "")));
        let index = ask::pick(call, title, &items).await?;
        return Ok(index.map(|index| options[index].value.clone()));
    }

    if input.password {
        return ask::secret(call, title).await;
    }
    ask::line(call, title, default).await
}
