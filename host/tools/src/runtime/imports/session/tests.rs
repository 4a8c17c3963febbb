use super::*;

fn text() -> Text {
    Text::from("aé漢\n🙂b\r\nlast")
}

#[test]
fn a_read_outside_or_too_long_is_an_error() {
    let (short, wide) = (text(), Text::from("漢".repeat(400_000).as_str()));
    let long = Text::from("a".repeat(1 << 21).as_str());
    assert_eq!(read(&short, Span::new(1, 3)).unwrap(), "é漢");
    assert_eq!(read(&wide, Span::new(0, 300_000)).unwrap().len(), 900_000);
    assert!(read(&long, Span::new(0, 1 << 20)).is_ok());
    for (text, q0, q1, code) in [
        (&short, 3, 99, Code::OutOfRange),
        (&short, 3, 2, Code::OutOfRange),
        (&wide, 0, 400_000, Code::Limit),
        (&long, 0, (1 << 20) + 1, Code::Limit),
    ] {
        assert_eq!(read(text, Span::new(q0, q1)).unwrap_err().code, code as u32);
    }
}

#[test]
fn a_directory_is_what_stands_before_the_last_slash() {
    for (name, expected) in [
        ("/a/b.rs", "/a"),
        ("/b", "/"),
        ("/a/d/", "/a/d"),
        ("", "/"),
        ("+Errors", "/"),
    ] {
        assert_eq!(directory(name), expected, "{name}");
    }
}

#[test]
fn line_ends_are_told_apart() {
    for (text, expected) in [
        ("", 0),
        ("a\nb", 0),
        ("a\r\nb\r\n", 1),
        ("a\r\nb\n", 2),
        ("a\rb", 0),
        ("\n\r\n", 2),
    ] {
        assert_eq!(line_end(&Text::from(text)), expected, "{text:?}");
    }
}

#[test]
fn addresses_resolve_as_in_edit_or_are_out_of_range() {
    let (text, dot) = (text(), Span::new(1, 2));
    let resolve = |address: &str| resolve(&text, dot, address);
    assert_eq!(resolve(".").unwrap(), dot);
    assert_eq!(resolve("$").unwrap(), Span::at(12));
    assert_eq!(resolve("2").unwrap(), Span::new(4, 8));
    assert_eq!(resolve("#3,#5").unwrap(), Span::new(3, 5));
    assert_eq!(resolve(",").unwrap(), Span::new(0, 12));
    assert_eq!(resolve("/[b-z]+/;/./").unwrap().q0, 5);
    for address in ["9", "#99", "#5,#3", "/x/", "/(/", "k", "", "'"] {
        let error = resolve(address).unwrap_err();
        assert_eq!(error.code, Code::OutOfRange as u32, "{address}");
    }
}
