use std::path::PathBuf;

use super::packages::Package;
use super::*;

/// A temporary directory that holds one package.
struct Scratch(PathBuf);

impl Scratch {
    fn new(test: &str, contents: &[(&str, &str)]) -> Self {
        let name = format!("xtask-notices-{test}-{}", std::process::id());
        let directory = std::env::temp_dir().join(name);
        for (path, text) in contents {
            files::write_if_changed(&directory.join(path), text.as_bytes()).unwrap();
        }
        Self(directory)
    }

    fn packages(&self, name: &str, licence: &str) -> Packages {
        let package = Package {
            directory: self.0.clone(),
            ..package(name, licence)
        };
        Packages([package].into())
    }

    fn problems(&self, name: &str, licence: &str) -> String {
        let problems = problems_of(&self.packages(name, licence));
        problems.iter().map(ToString::to_string).collect()
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        files::remove_folder(&self.0).unwrap();
    }
}

fn package(name: &str, licence: &str) -> Package {
    Package {
        name: name.into(),
        version: "1.0.0".into(),
        licence: Some(licence.into()),
        ..Package::default()
    }
}

#[test]
fn an_expression_must_be_satisfied_by_accepted_licences() {
    for (licence, is_accepted) in [
        ("MIT", true),
        ("Unlicense/MIT", true),
        ("MIT OR LGPL-2.1-or-later", true),
        ("(MIT OR GPL-3.0-only) AND Unicode-3.0", true),
        ("Apache-2.0 WITH LLVM-exception", true),
        ("Apache-2.0 WITH Swift-exception", false),
        ("(MIT OR Apache-2.0) AND GPL-3.0-only", false),
        ("MPL-2.0", false),
        ("MIT, but not for sale", false),
        ("", false),
    ] {
        let result = policy::check(&package("a", licence));
        assert_eq!(result.is_ok(), is_accepted, "{licence}");
    }
    assert!(policy::check(&Package::default()).is_err());
    assert!(policy::check(&package("nucleo-matcher", "MPL-2.0")).is_ok());
    assert!(policy::check(&package("nucleo-matcher", "GPL-3.0-only")).is_err());
}

#[test]
fn a_package_needs_its_own_licence_file_or_a_substitute_for_the_same_licence() {
    let scratch = Scratch::new("missing", &[("NOTICE", "a"), ("vendor/LICENSE", "b")]);
    assert_eq!(scratch.problems("ec4rs", "Apache-2.0"), "");
    let problems = scratch.problems("ec4rs", "GPL-3.0-only");
    assert!(problems.contains("ec4rs 1.0.0 (GPL-3.0-only) is not accepted"));
    assert!(problems.contains("ec4rs 1.0.0 has no licence file"));
    let problems = scratch.problems("rquickjs-sys", "MIT");
    assert!(problems.contains("rquickjs, which is not a dependency"));
}

#[test]
fn an_empty_licence_file_is_an_error() {
    let scratch = Scratch::new("empty", &[("LICENSE", "\n")]);
    assert!(scratch.problems("a", "MIT").contains("missing or empty"));
}

#[test]
fn an_unreadable_list_of_syntaxes_is_an_error() {
    let list = ("generated/acknowledgements_full.bin", "other");
    let scratch = Scratch::new("syntaxes", &[("LICENSE", "a"), list]);
    let problems = scratch.problems("two-face", "MIT");
    assert!(problems.contains("unknown format"), "{problems}");
}

#[test]
fn vendored_licences_are_listed_and_equal_texts_are_printed_once() {
    let contents = [
        ("LICENSE", "Copyright A\n"),
        ("c/COPYING", "Copyright B\r\n"),
        ("c/deep/license.md", "  Copyright\nA"),
        ("src/copying.rs", "code"),
        ("tests/LICENSE", "unused"),
    ];
    let scratch = Scratch::new("render", &contents);
    let packages = scratch.packages("a", "MIT");
    let notice = texts::notice_of(packages.named("a").unwrap(), &packages).unwrap();
    let rendered = notice::render("apex", &[notice]);
    let expected = "
a 1.0.0
  Licence: MIT
  [1] LICENSE
  [2] c/COPYING
  [1] c/deep/license.md

==== [1] ====

Copyright A

==== [2] ====

Copyright B
";
    assert!(rendered.ends_with(expected), "{rendered}");
}

#[test]
fn the_page_may_import_only_its_own_scripts() {
    for (line, is_allowed) in [
        (r#"import { a } from "../dom";"#, true),
        (r#"// It differs from "ws"."#, true),
        (r#"} from "@xterm/xterm";"#, false),
        (r#"import "../node_modules/ws";"#, false),
        ("const ws = await import('ws');", false),
    ] {
        let scratch = Scratch::new("scripts", &[("worker/a.ts", line)]);
        assert_eq!(scripts::check(&scratch.0).is_ok(), is_allowed, "{line}");
    }
}

#[test]
fn the_distribution_credits_crates_grammars_engines_and_themes() {
    let notices = for_distribution(None).unwrap();
    for expected in [
        "\nThe Rust standard library\n",
        "\nwasi-libc\n",
        "\nwasmtime ",
        "\ncrossterm ",
        "\ntungstenite ",
        "\nlsp-types ",
        "] LICENSE-BoringSSL",
        "] mimalloc/LICENSE",
        "] oniguruma/COPYING",
        "] quickjs/LICENSE",
        "] syntaxes/02_Extra/AWK/LICENSE",
        "Copyright (c) 2017 Ayman Nadeem",
        "Ethan Schoonover",
        "cargo info nucleo-matcher@",
    ] {
        assert!(notices.contains(expected), "{expected}");
    }
    assert!(!notices.contains("\nstateright "), "only tests use it");
    assert!(for_themes().unwrap().contains("Ethan Schoonover"));
}

#[test]
fn the_page_credits_only_what_it_is_built_from() {
    let licences = [("LICENSE", "for icons"), ("LICENSE-CODE", "for styles")];
    let notices = for_page(&Scratch::new("icons", &licences).0).unwrap();
    let crates = ["\nropey ", "dlmalloc", "Ethan Schoonover", "MPL-2.0"];
    for expected in crates.into_iter().chain(licences.map(|(_, text)| text)) {
        assert!(notices.contains(expected), "{expected}");
    }
    for unexpected in ["\nwasmtime ", "\nwasi-libc\n", "\napex-core "] {
        assert!(!notices.contains(unexpected), "{unexpected}");
    }
}
