//! Damage is always reported, and what a crash leaves behind never is.

use super::*;

/// Returns the last item of the prefix, and the damage.
fn read(folder: &MemoryFolder) -> (Option<u64>, String) {
    let salvage = salvage(folder).unwrap();
    let last = |kept: Kept| kept.checkpoint.upto.raw() + kept.items.len() as u64;
    (salvage.prefix.map(last), describe(&salvage.damage))
}

#[test]
fn after_a_clean_stop_every_flip_cut_and_removal_is_harmless_or_reported() {
    for rotation in [None, Some(false), Some(true)] {
        let mut scene = Scene::new(2);
        if let Some(has_checkpoint) = rotation {
            scene.rotate(has_checkpoint);
        }
        scene.keep(3);
        scene.writer.close().unwrap();
        let folder = scene.folder;
        assert_eq!(read(&folder), (Some(5), String::new()));
        for name in folder.names().unwrap() {
            let check = |copy: MemoryFolder, what: &str| {
                let (last, damage) = read(&copy);
                let is_reported = damage.contains(&name) && salvage(&copy).unwrap().is_incomplete;
                assert!(last == Some(5) || is_reported, "{name}, {what}: {damage}");
            };
            for at in 0..folder.file_len(&name) {
                let flipped = changed(&folder, &name, |bytes| bytes[at] ^= 1 << (at % 8));
                check(flipped, &format!("flip at {at}"));
                let cut = changed(&folder, &name, |bytes| bytes.truncate(at));
                check(cut, &format!("cut at {at}"));
            }
            let mut copy = changed(&folder, &name, |_| {});
            copy.remove(&name).unwrap();
            check(copy, "removed");
        }
    }
}

#[test]
fn the_prefix_ends_at_the_damaged_frame_and_later_frames_are_stranded() {
    let mut scene = Scene::new(2);
    let start = scene.folder.file_len(FIRST);
    let end = scene.keep(1);
    scene.keep(4);
    for at in start..end {
        let copy = changed(&scene.folder, FIRST, |bytes| bytes[at] ^= 1);
        let damage = format!("{FIRST} is damaged at byte {start}");
        assert_eq!(read(&copy), (Some(2), damage));
        assert_eq!(salvage(&copy).unwrap().stranded.len(), 4);
    }
}

#[test]
fn a_damaged_header_is_reported_and_loses_nothing() {
    let scene = Scene::new(3);
    scene.folder.flip(FIRST, 20);
    let damage = format!("{FIRST} is damaged at byte 0");
    assert_eq!(read(&scene.folder), (Some(3), damage));
    assert!(!salvage(&scene.folder).unwrap().is_incomplete);
}

#[test]
fn after_a_crash_a_short_or_zeroed_tail_is_normal_and_a_changed_body_is_damage() {
    let mut scene = Scene::new(2);
    let start = scene.folder.file_len(FIRST);
    let end = scene.keep(1);
    // The last byte of the item is zero already.
    for at in start..end - 1 {
        let cut = changed(&scene.folder, FIRST, |bytes| bytes.truncate(at));
        assert_eq!(read(&cut), (Some(2), String::new()), "{at}");
        let zeroed = changed(&cut, FIRST, |bytes| bytes.resize(512, 0));
        assert_eq!(read(&zeroed), (Some(2), String::new()), "{at}");
    }
    scene.folder.flip(FIRST, end - 1);
    let damage = format!("{FIRST} is damaged at byte {start}");
    assert_eq!(read(&scene.folder), (Some(2), damage));
}

#[test]
fn an_unfinished_checkpoint_is_normal_and_a_missing_one_is_damage() {
    let mut scene = Scene::new(2);
    let name = "000000000001.checkpoint";
    scene.folder.rename(name, "checkpoint.new").unwrap();
    assert_eq!(read(&scene.folder), (None, String::new()));
    scene.folder.remove("checkpoint.new").unwrap();
    assert_eq!(read(&scene.folder), (None, format!("{name} is missing")));
}

#[test]
fn the_name_of_the_stop_marker_is_stable() {
    let scene = Scene::new(3);
    scene.writer.close().unwrap();
    assert_eq!(scene.folder.len("000000000001-3.stopped"), Ok(0));
}
