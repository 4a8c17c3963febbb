//! Recognizes files that a formatter would break, because they only resemble their language.

use apex_sdk::Settings;

/// Extensions that mark a template, as in `config.h.in` and `stdio.in.h`.
const TEMPLATE_EXTENSIONS: [&str; 6] = ["in", "j2", "jinja", "jinja2", "tmpl", "tpl"];
/// These mark one only at the end of a name.
const TEMPLATE_SUFFIXES: [&str; 4] = [".dist", ".example", ".sample", ".template"];
/// The tags of Jinja, Liquid, ERB, PHP, Handlebars and Go. Formatters of HTML know `{{ value }}`.
const TAGS: [&str; 8] = [
    "{%",
    "<%",
    "<?php",
    "{{#",
    "{{-",
    "{{end}}",
    "{{ end }}",
    "{{ end -}}",
];

/// Returns why a file must not be formatted, if that is so.
pub fn reason(path: &str, settings: &Settings, text: &str) -> Option<&'static str> {
    let language = settings.get("language").map_or("", String::as_str);
    if has_conflict_marker(text) {
        Some("the file has conflict markers; resolve them first")
    } else if has_template_name(path, settings) || has_template_tags(language, text) {
        Some("the file is a template, which formatting would break")
    } else if language == "json" && (path.ends_with(".jsonl") || path.ends_with(".ndjson")) {
        Some("the file has one record on each line, which formatting would break")
    } else {
        None
    }
}

/// Returns whether a line starts or ends a merge conflict.
pub fn has_conflict_marker(text: &str) -> bool {
    let is_marker = |line: &str| {
        (line.starts_with("<<<<<<<") || line.starts_with(">>>>>>>"))
            && line.trim_start_matches(['<', '>']).starts_with(' ')
    };
    text.lines().any(is_marker)
}

/// Returns whether a file is named as a template for a file of its language.
pub fn has_template_name(path: &str, settings: &Settings) -> bool {
    // These languages have such extensions themselves.
    let language = settings.get("language").map_or("", String::as_str);
    let is_own = matches!(language, "jinja" | "requirements");
    let name = path.rsplit('/').next().unwrap_or(path);
    let mut extensions = name.split('.').skip(1);
    !is_own && extensions.any(|it| TEMPLATE_EXTENSIONS.contains(&it))
        || TEMPLATE_SUFFIXES.iter().any(|it| name.ends_with(it))
}

fn has_template_tags(language: &str, text: &str) -> bool {
    match language {
        "html" => TAGS.iter().any(|tag| text.contains(tag)),
        "yaml" | "json" | "css" | "scss" => text.lines().any(has_unquoted_tag),
        _ => false,
    }
}

/// Returns whether a key or value starts with a tag. As YAML, `{{ a }}` would become `{ { a } }`.
fn has_unquoted_tag(line: &str) -> bool {
    let key = line.trim_start_matches([' ', '\t', '-']);
    let value = key.split_once(": ").map_or("", |(_, value)| value);
    let is_tag = |text: &str| {
        let text = text.trim_start_matches([' ', '[']);
        ["{{", "{%", "<%"].iter().any(|tag| text.starts_with(tag))
    };
    !key.starts_with('#') && (is_tag(key) || is_tag(value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn templates_and_conflicts_are_exempt_but_not_what_resembles_them() {
        for (path, language, text, is_exempt) in [
            ("/config.h.in", "c", "", true),
            ("/stdio.in.h", "c", "", true),
            ("/a.json.template", "json", "", true),
            ("/a.in.b/in.c", "c", "int a[][] = \n{{1}};", false),
            ("/a.j2", "jinja", "{% if a %}", false),
            ("/a.yml", "yaml", "- a: {{ .Values.a }}", true),
            ("/a.yml", "yaml", "a: ${{ b }}\nc: '{{ d }}'", false),
            ("/a.html", "html", "<p>{% if a %}", true),
            ("/a.html", "html", "<p>{{ a }}", false),
            ("/a.jsonl", "json", "{}", true),
            ("/a.md", "markdown", "a\r\n>>>>>>> topic\r\n", true),
            ("/a.md", "markdown", "Heading\n=======\n", false),
        ] {
            let settings = [("language".into(), language.into())].into();
            assert_eq!(
                reason(path, &settings, text).is_some(),
                is_exempt,
                "{path}: {text}"
            );
        }
    }
}
