//! The dialect of patterns in Edit, in Look and in a tool's addresses.

use super::*;

#[test]
fn a_setting_restores_sam_syntax() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "d 1 q");
    world.edit(0, r",s/\d/\t/");
    assert_eq!(world.text_of("/t/f").unwrap(), "d \t q");
    let (key, value) = ("regexp.syntax".into(), Some("sam".into()));
    world
        .authority
        .node_mut()
        .append_meta(MetaOp::Setting { key, value })
        .unwrap();
    world.pass(1);
    world.edit(0, r",s/\d|\q/\t/g");
    assert_eq!(world.text_of("/t/f").unwrap(), "t \t t");
    assert_eq!(world.text_of("/t/+Errors"), None);
}

#[test]
fn the_acme_preset_keeps_the_rules_of_sam() {
    for [before, script, after] in [
        ["<b>x</b> y", ",s/<.*?>//g", " y"],
        ["a\nb", ",s/$/;/g", "a;\nb"],
        ["11 1{2}", r",s/\d{2}/N/g", "11 N"],
        ["ab", ",s/(a|ab)/$1/", "$1"],
    ] {
        let mut world = World::new(80, 24);
        world.use_acme_preset();
        world.open("/t/f", before);
        world.edit(0, script);
        assert_eq!(world.text_of("/t/f").unwrap(), after, "{script}");
    }
}

#[test]
fn loops_and_addresses_have_the_matches_of_the_search_bar() {
    for [before, script, after] in [
        ["a\nb", ",x/$/ c/;/", "a;\nb;"],
        ["a\n\n", ",s/^/>/g", ">a\n>\n"],
        ["a\n\nb\n", r",x/.*\n/ s/$/;/g", "a;\n;\nb;\n"],
        ["a\n\nb", ",x/.*/ g/^$/ c/-/", "a\n-\nb"],
        ["1,22,,333", ",y/,{1,2}/ c/n/", "n,n,,n"],
        ["ab\ncb", ",x/.+/ v/^a.$/ d", "ab\n"],
        ["", "/$/ c/x/", "x"],
        ["a\nb", "2-#0;/$/ c/x/", "a\nx"],
        ["a\nb", r"#2;/\b/ c/x/", "a\nx"],
        ["<1> <2>", "$-/<.*?>/ d", "<1> "],
        ["1 22 3", r"$?\d{2}? d", "1  3"],
        ["a\nb c", "$-/^/ c/>/", "a\n>b c"],
        ["a+b ab", r",s+a\+b+x+g", "x ab"],
        ["a/b", r",s/a\/b/x/", "x"],
        ["ab", r",s/(a)/&\&$1\$1$2\0/", "a&a$1$2ab"],
    ] {
        let mut world = World::new(80, 24);
        world.open("/t/f", before);
        world.edit(0, script);
        assert_eq!(world.text_of("/t/f").unwrap(), after, "{script}");
    }
}

#[test]
fn a_script_with_an_unsupported_pattern_is_refused_before_its_first_command() {
    for [command, message] in [
        [r",s/\q/z/", "unrecognized escape"],
        [",x/a{/ d", "a count looks like {2}"],
        ["/a(?=b)/ d", "look-around is not supported"],
        [r",s/(a)/\2/", "no such group"],
        [r",s/(a)/\U\1/", r"\U is not supported"],
    ] {
        let mut world = World::new(80, 24);
        world.open("/t/f", "q a{ ab");
        world.edit(0, &format!("0a/new/\nw\n{command}"));

        assert_eq!(world.text_of("/t/f").unwrap(), "q a{ ab", "{command}");
        let said = world.status(0) + &world.text_of("/t/+Errors").unwrap_or_default();
        assert!(said.contains(message), "{command}: {said}");
    }
}

#[test]
fn with_the_acme_preset_an_unknown_escape_matches_its_letter_with_a_warning() {
    let mut world = World::new(80, 24);
    world.use_acme_preset();
    let view = ViewId::Body(world.open("/t/f", "q"));
    world.edit(0, r",s/\q/z/");
    assert!(world.status(0).contains(r"\q is just the letter q"));
    world.uis[0].app.route(Some(Intent::Run(Invocation::Open {
        path: "/t/f".into(),
        address: r"/\z/".into(),
        placement: None,
        is_private: false,
    })));
    world.run();
    assert!(world.status(0).contains(r"\z is just the letter z"));
    assert_eq!(world.shown(0, view), "«z»");
}

#[test]
fn look_uses_the_standard_syntax_and_a_tool_uses_sam_syntax() {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open("/t/f", "|A1 d"));
    world.open("/t/g", r"see f:/(?i)a\d/ there");
    world.act(0, "b3 f:/");
    assert_eq!(world.shown(0, view), "«A1» d");
    let (path, address) = ("/t/f".into(), r"/\d/".into());
    world.pass(1000);
    world.propose(vec![Change::Open { path, address }]);
    assert_eq!(world.shown(0, view), "A1 «d»");
}
