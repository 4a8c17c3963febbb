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
fn an_unknown_escape_matches_its_letter_with_a_warning() {
    let mut world = World::new(80, 24);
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
fn look_uses_the_extended_syntax_and_a_tool_uses_sam_syntax() {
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
