//! The keys of a tool that has stopped.

use apex_replica::model::panel::{Dock, Docking, Side};

use super::*;

/// Returns a UI whose tool had bound F5, which would otherwise execute the word `Go`.
fn stopped(has_panel: bool) -> Rig {
    let mut rig = Rig::new("G|o");
    rig.world.set("preset", "acme");
    if has_panel {
        rig.propose(Change::Board {
            name: "/t/+list".into(),
            text: " one\n".into(),
            column: None,
        });
        let docking = Docking::new("/t/+list", Dock::new("t", Side::Left));
        let top = rig.world.authority.node().buffer_of(ViewId::Top).unwrap();
        rig.propose(Change::Dock(top, docking.into()));
        rig.world.run();
    }
    rig.bind("all", Scope::Everywhere, &["F5=Go on"]);
    rig.set(TOOL_KEYMAP.at((rig.tool, "all")).clear());
    rig
}

#[test]
fn an_f_key_is_refused_until_its_tool_binds_it_or_gives_it_back() {
    for (bindings, command) in [(&["F5=Go on"][..], "Go on"), (&[], "Go")] {
        let mut rig = stopped(true);
        rig.keys("F5");
        assert!(rig.world.status(0).contains("t has stopped"));
        rig.bind("all", Scope::Everywhere, bindings);
        rig.keys("F5");
        assert_eq!(rig.commands(), [command]);
    }
}

#[test]
fn without_a_panel_the_key_has_its_usual_meaning() {
    let mut rig = stopped(false);
    rig.keys("F5");
    assert_eq!(rig.commands(), ["Go"]);
}
