//! A session's settings and commands, which any response or update can report.

use runners::lenient_types;

lenient_types! {
    /// It has only the fields that change.
    pub struct StateChange {
        pub config_options: Option<Vec<ConfigOption>>,
        pub modes: Option<Modes>,
        pub models: Option<Models>,
        pub current_mode_id: Option<String>,
        pub available_commands: Option<Vec<AvailableCommand>>,
        /// These two count the tokens of the model's context.
        pub used: Option<u64>,
        pub size: Option<u64>,
    }

    pub struct ConfigOption {
        pub id: String,
        pub name: String,
        #[serde(rename = "type")]
        pub kind: OptionKind,
        pub category: Option<String>,
        pub current_value: String,
        pub options: Vec<SelectItem>,
    }

    pub enum OptionKind {
        Select,
        #[default]
        Other,
    }

    pub struct Modes {
        pub current_mode_id: String,
        pub available_modes: Vec<SelectItem>,
    }

    pub struct Models {
        pub current_model_id: String,
        pub available_models: Vec<SelectItem>,
    }

    /// A mode, a model, a value of an option, or a group of such values.
    pub struct SelectItem {
        value: String,
        id: String,
        model_id: String,
        pub name: Option<String>,
        pub description: String,
        options: Option<Vec<SelectItem>>,
    }

    pub struct AvailableCommand {
        pub name: String,
        pub description: String,
    }
}

impl SelectItem {
    pub fn id(&self) -> &str {
        let mut ids = [&self.value, &self.id, &self.model_id].into_iter();
        ids.find(|id| !id.is_empty()).map_or("", String::as_str)
    }

    /// Returns the members of a group, or else the item itself.
    pub fn ungrouped(&self) -> &[Self] {
        self.options
            .as_deref()
            .unwrap_or(std::slice::from_ref(self))
    }
}
