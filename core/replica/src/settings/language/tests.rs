//! Tests of the built-in table and of detection.

use alloc::collections::BTreeSet;

use super::builtin::LANGUAGES;
use super::{Languages, Property, detect_in};

#[test]
fn a_modeline_beats_the_name_which_beats_the_first_line() {
    for (path, text, expected) in [
        ("/a/main.rs", "#!/bin/sh", "rust"),
        ("/a/CMakeLists.txt", "", "cmake"),
        ("/a/README.MD", "", "markdown"),
        (
            "/a/run",
            "#!/usr/bin/env -S A=/b python3.12 -u\r\n",
            "python",
        ),
        ("/a/run", "\u{feff}#! /bin/sh", "bash"),
        ("/a/+Stdin2", "diff --git a/x b/x\nindex", "diff"),
        ("/a/+Stdin", "--- a\n+++ b\n", "diff"),
        ("/a/+Stdin", "--- a\nb\n", ""),
        ("/a/+Errors", "--- a\n+++ b\n", ""),
        ("/a.rs/", "", ""),
        ("/a/go", "#!", ""),
        ("/a/Dockerfile.dev", "", "dockerfile"),
        ("/a/Dockerfile.md", "", "markdown"),
        ("/a/.env.local", "", "dotenv"),
        ("/a/.env.json", "", "json"),
        ("/a/config.h.in", "", "c"),
        ("/a/main.py~", "", "python"),
        ("/a/requirements-dev.txt", "", "requirements"),
        ("/a/.git/config", "", "git-config"),
        ("/a/config", "", ""),
        ("/a/x.conf", "a\nb\n# vim: set ts=2 ft=NGINX:\n", "nginx"),
        ("/a/x.h", "// -*- C++ -*-\n", "cpp"),
        ("/a/x", "# -*- coding: utf-8; mode: sh -*-\n", "bash"),
        (
            "/a/x.py",
            "# -*- coding: utf-8 -*-\n# vim:ft=nonsense",
            "python",
        ),
        ("/a/x.h", "#pragma once\ntemplate<class T> T f();\n", "cpp"),
        (
            "/a/x.h",
            "/* A device\n   class of its own */\nint class_id;\n",
            "c",
        ),
        ("/a/x.m", "function y = f(x)\n", "matlab"),
    ] {
        let found = detect_in(&Languages::default(), path, &text.into());
        assert_eq!(found.unwrap_or(""), expected, "{path} {text}");
    }
}

#[test]
fn no_name_or_extension_belongs_to_two_languages() {
    let languages = Languages::default();
    for list in [
        Property::Aliases,
        Property::Extensions,
        Property::Files,
        Property::Interpreters,
    ] {
        let mut seen = BTreeSet::new();
        if list == Property::Aliases {
            assert!(languages.names().all(|name| seen.insert(name)));
        }
        let items = Languages::built_in(list).flat_map(|(_, items)| items.split_whitespace());
        for item in items {
            assert!(seen.insert(item), "{item} is listed twice");
        }
    }
}

#[test]
fn a_fence_has_a_name_an_alias_or_an_extension() {
    let found = ["Ruby", "c++", "hpp", "text", ""].map(|it| Languages::default().of_fence(it));
    assert_eq!(found, [Some("ruby"), Some("cpp"), Some("cpp"), None, None]);
}

#[test]
fn a_language_inherits_what_it_does_not_set() {
    let languages = Languages::default();
    for language in LANGUAGES {
        let like = language.property(Property::Like);
        assert_eq!(like.and_then(|it| languages.named(it)), like);
    }
    let property = |name, property| languages.property(name, property);
    assert_eq!(property("TSX", Property::Formatter), Some("prettier"));
    assert_eq!(property("tsx", Property::Interpreters), None);
    assert_eq!(property("cython", Property::Formatter), None);
    assert_eq!(property("cpp", Property::Servers), Some("clangd"));
    assert_eq!(property("ron", Property::Servers), None);
    assert_eq!(property("scss", Property::CommentEnd), None);
}
