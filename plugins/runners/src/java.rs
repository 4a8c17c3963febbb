//! Converts between the source files of JVM languages and the names of their classes.

use crate::disk;
use crate::names::Test;

/// The directories under `src/test`, each with the extension of its files.
const LANGUAGES: [(&str, &str); 4] = [
    ("java", "java"),
    ("kotlin", "kt"),
    ("groovy", "groovy"),
    ("scala", "scala"),
];

/// Returns a test's class, such as `a.b.Outer$Inner`, and its method unless it is a group.
pub(crate) fn class_and_method(test: &Test) -> (String, Option<&str>) {
    let (classes, method) = match test.names.split_last() {
        Some((method, classes)) if !test.is_group && !classes.is_empty() => {
            (classes, Some(method.as_str()))
        }
        _ => (&test.names[..], None),
    };

    let file = disk::name(&test.unit);
    let class = match classes {
        [] => file.trim_end_matches(disk::extension(file)).into(),
        nested => nested.join("$"),
    };

    let directory = format!("/{}/", disk::parent(&test.unit));
    let mut roots = LANGUAGES.iter().map(|(name, _)| format!("/{name}/"));
    let package = roots.find_map(|root| Some(directory.split_once(&root)?.1));
    (
        package.unwrap_or_default().replace('/', ".") + &class,
        method,
    )
}

/// Returns the source file of a test class, in the module that a report was written in.
pub fn file_of(class: &str, report: &str) -> Option<String> {
    let outermost = class.split('$').next()?.replace('.', "/");
    disk::ancestors(disk::parent(report)).find_map(|module| {
        let mut paths = LANGUAGES
            .iter()
            .map(|(name, extension)| format!("{module}/src/test/{name}/{outermost}.{extension}"));
        paths.find(|path| disk::is_file(path))
    })
}
