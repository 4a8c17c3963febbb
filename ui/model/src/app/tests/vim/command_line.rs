//! The command line, and vim's patterns.

use super::*;

#[test]
fn patterns_and_replacements_have_vims_syntax() {
    for (text, command, expected) in [
        ("f(a|b)+?{1}", r"s/(a|b)+?{1}/x/", "fx"),
        ("ab aab", r"s/\(a\+\)\(b\)/\2\1/g", "ba baa"),
        ("ab aab", r"s/\v(a{2})(b|c)/\2\1/", "ab baa"),
        ("a.c abc", r"s/\Va.c/x/g", "x abc"),
        ("<a> <b>", r"s/<.\{-}>/x/", "x <b>"),
        ("cat cats", r"s/\<cat\>/dog/g", "dog cats"),
        ("a^b$c*", r"s/a^b$c\*/x/", "x"),
        ("a/b]c", r"s/[/\]]/-/g", "a-b-c"),
        ("a1 B2", r"s/[[:upper:]]\d/x/", "a1 x"),
        ("Ab ab", r"s/\cAB/x/g", "x x"),
        ("Ab ab", r"s/ab/x/gi", "x x"),
        ("one two", r"s/\(\w\+\) \(\w\+\)/\u\1 \U\2\E!/", "One TWO!"),
        ("a,b", r"s#,#\r\t\&&#", "a\n\t&,b"),
        ("a\nb", r"%s/\n//", "ab"),
        ("a\n\n\nb", r"%s/\n\{2,}/\r/", "a\nb"),
        ("a  \nb", r"%s/\s\+$//", "a\nb"),
        ("a b", "s/a/b /", "b  b"),
        ("a b", "s/a/x/|s/b/~y/", "x xy"),
        ("a\na\nb\na", r"2;/b/s/^/#/", "a\n#a\n#b\na"),
        ("a1\nb2\na3", r"g/a/s/\d/x/", "ax\nb2\nax"),
        ("a1\nb2\na3", r"g/a/normal A;", "a1;\nb2\na3;"),
        ("a\nb\nc\nd", r"g/^/j", "a b\nc d"),
        ("a\nb\na\na", r"g/a/.,+1d", ""),
        ("ab\na\nb", "g/a/g/b/d", "a\nb"),
        ("ab\na\nb", "g/a/v/b/d", "ab\nb"),
        ("ab\na\nb", "g/a/g/b/s/^/#/", "#ab\na\nb"),
        ("ab\na\nb", "g/a/g/b/norm x", "b\na\nb"),
        ("a\nb\nc\na", "g/a/s/^/#/ 2", "#a\n#b\nc\n#a"),
        ("ab\na\nb", "g/a/.,+1norm A;", "ab;\na;;\nb;"),
        ("a\na\nb", "g/a/+1norm I#", "a\n#a\n#b"),
        ("a\na", "g/a/%s/^/#/", "##a\n##a"),
        ("a\nb", "g/^/t.", "a\na\nb\nb"),
        ("a\nb\nc", "2,2j", "a\nb\nc"),
        ("a\nb\nc", "2j 1", "a\nb\nc"),
        ("a\nb\nc", "2j", "a\nb c"),
        ("a\nb\nc\nd", "1,2norm dd", "b\nd"),
        ("a\nb", "%norm I<del>", "<del>a\n<del>b"),
        ("a\nb", "%norm A (\"", "a (\"\nb (\""),
        ("abc", "norm 0 x", "ac"),
        ("aaa", r"s/a\zea/x/g", "xxa"),
        ("aaaa", r"s/a\zsa/x/g", "axax"),
        ("é é", r"s/\zeé/x/g", "xé xé"),
        ("ab cd", r"s/a\zsb\|\<c\zs\(d\)/[&\1]/g", "a[b] c[dd]"),
        ("a,\nb,\n)", r"%s/,\ze\n)//", "a,\nb\n)"),
        ("a", "silent! s/z/y/|s/a/b/", "b"),
        ("a 2\nb 1", "sort /. /", "b 1\na 2"),
        ("a\nb\nc", ".2d", "a\nb"),
        ("a\nb\nc", "2p|d", "a\nc"),
        ("ab", "ce 6", "  ab"),
        ("b\n10\n9\nb", "sort! nu", "10\n9\nb"),
    ] {
        let (mut world, view) = with_file("/t/f", &format!("{text}\n").replace('|', "¦"));
        world.vim(
            0,
            &format!(
                ":{}<CR>",
                command.replace('<', "<lt>").replace("(a|b)+", "(a¦b)+")
            ),
        );
        assert_eq!(
            world.text_in(view),
            format!("{expected}\n"),
            "{command}: {}",
            world.status(0)
        );
        world.vim(0, "u");
        assert_eq!(
            world.text_in(view).replace('¦', "|"),
            format!("{text}\n"),
            "{command}"
        );
    }
}

#[test]
fn a_mistake_is_named_and_changes_nothing() {
    for (command, complaint) in [
        ("bufdo s/a/b/gc", "one file at a time"),
        ("/a//c/d", "cannot be chained"),
        ("argdo d", "is empty"),
        ("cdo d", "no errors"),
        (r"s/a\@=b/x/", r"\@=: look-around is not supported"),
        (r"s/\(a\)\1/x/", r"\1: back-references are not supported"),
        (
            r"s/\%Va/x/",
            r"\%V: this part of vim's syntax is not supported",
        ),
        (r"s/a/\=1+1/", "expressions are not supported"),
        (r"s/(a)/\1/", "the pattern has no such group"),
        (r"s/\(a/x/", "("),
        (r"s/a\{x/y/", "a count looks like"),
        ("s/a/b/z", "z is not a supported flag"),
        ("s/z/b/", "no match for z"),
        ("1,9d", "the range is outside the text"),
        ("'a,'bd", "the mark a is not set"),
        ("1,2m1", "cannot move lines into themselves"),
        ("d x y", "unexpected text"),
        ("g/a/2g/c/d", "takes no range"),
        ("g/a/rm x", "rm is not a command"),
        ("g/a/Put", "runs only vim's editing commands"),
        ("2,1d", "is backwards"),
        ("d|set foo", "foo is not a supported option"),
        ("d!", "takes no !"),
        ("2wa", "takes no range"),
        ("!cc -o %:e %", "%:e stands for nothing"),
        ("!cp % #", "there is none"),
        ("!echo a!", "the last command"),
        ("1w", "name a new file"),
        ("set foo", "foo is not a supported option"),
        ("nnoremap a b", "keys.toml"),
    ] {
        let (mut world, view) = with_file("/t/f", "|ab\ncd\n");
        world.vim(0, &format!(":{command}<CR>"));
        assert!(
            world.status(0).contains(complaint),
            "{command}: {}",
            world.status(0)
        );
        assert_eq!(
            (world.text_in(view).as_str(), world.ran.len()),
            ("ab\ncd\n", 0),
            "{command}"
        );
    }
}

#[test]
fn a_substitution_can_ask_about_each_match() {
    check(&[
        ("|a a\na a\n", ":%s/a/&b/gc<CR>ynyq", "ab a\nab |a\n"),
        ("|a a\na a\n", ":%s/a/&b/gc<CR>nl0x", "| ab\na a\n"),
        ("|a a\na a\n", ":%s/a/&b/gc<CR>NL0x", "| ab\na a\n"),
    ]);
}

#[test]
fn text_that_is_read_becomes_whole_lines() {
    for (before, read, keys, after) in [
        ("|a\nb\n", " x\ny", ":r d<CR>", "a\n |x\ny\nb\n"),
        ("|a\nb\n", "x", ":0r d<CR>", "|x\na\nb\n"),
        ("|a\nb\n", "x", ":$r d<CR>", "a\nb\n|x\n"),
        ("|a\nb\n", "x\ny", ":r !cat /t/d<CR>", "a\nx\n|y\nb\n"),
        ("|a\nb\n", "x", ":.!cat /t/d<CR>", "|x\nb\n"),
        ("|a\nb\n", "x", ":g/./r d<CR>", "a\nx\nb\n|x\n"),
        ("|a\r\nb\r\n", "é\ny", ":r d<CR>", "a\r\n|é\r\ny\r\nb\r\n"),
        ("|a\nb\n", "x\r\ny\r\n", ":r d<CR>", "a\n|x\ny\nb\n"),
        ("|a", "x\n", ":r d<CR>", "a\n|x\n"),
        ("|a", "x\n", ":r d<CR>u", "|a"),
        ("|a", "", ":r d<CR>", "|a"),
        ("a|b\nc\n", "", ":r missing<CR>", "a|b\nc\n"),
    ] {
        let (mut world, view) = with_file("/t/f", before);
        world.disk.insert("/t/d".into(), read.into());
        world.vim(0, keys);
        assert_eq!(world.shown(0, view), after, "{keys} in {before:?}");
    }
}

#[test]
fn a_filter_is_repeated_if_an_operator_began_it() {
    let text = "|a\nb\nc\nd\ne\n";
    check(&[
        (text, "!jupper<CR>3j.", "A\nB\nc\n|D\nE\n"),
        (text, "Vj!upper<CR>3j.u", "A\nB\nc\n|d\ne\n"),
        (text, "x!j<Esc>:2!upper<CR>j.", "\nB\n|\nd\ne\n"),
        (text, "x:2!upper<CR>!j<Esc>@:j.", "\nB\n|\nd\ne\n"),
    ]);
}

#[test]
fn quitting_needs_the_file_saved_or_its_changes_discarded() {
    for (keys, on_disk, in_session) in [
        (":q<CR>", "ab\n", Some("ab\n")),
        ("x:wq<CR>", "b\n", Some("b\n")),
        ("xZZ", "b\n", Some("b\n")),
        ("x:w|q<CR>", "b\n", Some("b\n")),
        ("x:q!<CR>", "ab\n", None),
        ("x:qa!<CR>", "ab\n", Some("ab\n")),
        ("x:w<CR>x:qa!<CR>", "b\n", Some("b\n")),
        ("x:cq<CR>", "ab\n", Some("ab\n")),
        ("x:wqa<CR>", "b\n", Some("b\n")),
    ] {
        let (mut world, _) = with_file("/t/f", "|ab\n");
        world.vim(0, keys);
        assert!(world.uis[0].left.is_some(), "{keys}: {}", world.status(0));
        assert_eq!(world.disk["/t/f"], on_disk, "{keys}");
        assert_eq!(world.text_of("/t/f").as_deref(), in_session, "{keys}");
    }
    let (mut world, view) = with_file("/t/f", "|ab\n");
    world.vim(0, "x:q<CR>:q<CR>:bd<CR>:bd<CR>:e<CR>:e<CR>");
    assert!(world.status(0).contains("unsaved changes"));
    world.disk.insert("/t/f".into(), "other".into());
    world.vim(0, ":wq<CR>");
    assert_eq!(
        (world.uis[0].left.as_ref(), world.text_in(view).as_str()),
        (None, "b\n")
    );
    assert_eq!(world.disk["/t/f"], "other");
}

#[test]
fn discarding_all_edits_is_one_step_that_the_next_ui_can_undo() {
    let (mut world, _) = with_file("/t/f", "|ab\n");
    world.vim(0, "x:w<CR>:e g<CR>inew<Esc>:b f<CR>Ac<Esc>:s/$/d/|qa!<CR>");
    let texts = |world: &World| ["/t/f", "/t/g"].map(|name| world.text_of(name).unwrap());
    assert_eq!(texts(&world), ["b\n", ""]);
    world.join(80, 24, Takeover::Transfer);
    let state = world.uis[1].app.ws.state();
    assert!(!state.buffers().any(|(_, it)| it.is_unsaved()));
    world.vim(1, "u");
    assert_eq!(texts(&world), ["bcd\n", "new\n"]);
}

#[test]
fn discarding_leaves_the_edits_of_other_uis() {
    for (others, keys, text, has_left) in [
        ("GA2<Esc>", ":qa!<CR>", "a\nb2\n", true),
        ("GA2<Esc>", "ggI3<Esc>:qa!<CR>", "a\nb2\n", true),
        ("GA2<Esc>", "ZQ", "a\nb2\n", true),
        ("GA2<Esc>:qa<CR>:qa<CR>", ":qa!<CR>", "a\nb2\n", true),
        ("gg$i2<Esc>", ":qa!<CR>", "a121\nb\n", false),
    ] {
        let (mut world, _) = with_file("/t/f", "|a\nb\n");
        world.join(80, 24, Takeover::Transfer);
        for (ui, keys) in [(0, "A11<Esc>"), (1, others), (0, keys)] {
            world.pass(2000);
            world.vim(ui, keys);
        }
        assert_eq!(world.text_of("/t/f").unwrap(), text, "{others} {keys}");
        assert_eq!(world.uis[0].left.is_some(), has_left, "{others} {keys}");
    }
}

#[test]
fn files_open_beside_each_other_and_close_again() {
    let (mut world, _) = with_file("/t/f", "|ab\n");
    let pane_count = |world: &World| world.uis[0].app.ws.geometry.panes.shown.panes().len();
    world.vim(0, ":vs sub/g h<CR>");
    assert_eq!(
        (world.focused_name(0), pane_count(&world)),
        ("/t/sub/g h", 2)
    );
    world.vim(0, "<C-w>w");
    assert_eq!(world.focused_name(0), "/t/f");
    world.vim(0, "x:q<CR>");
    assert_eq!(
        (world.focused_name(0), pane_count(&world)),
        ("/t/sub/g h", 1)
    );
    assert_eq!(world.text_of("/t/f").unwrap(), "b\n");
    world.vim(0, ":e %:h/i<CR>:b g h<CR>:bd<CR>");
    assert!(world.text_of("/t/sub/i").is_some() && world.text_of("/t/sub/g h").is_none());
    world.vim(0, ":b f<CR>:sp<CR><Space>wk<C-w>o");
    assert_eq!((world.focused_name(0), pane_count(&world)), ("/t/f", 1));
    assert_eq!(world.uis[0].left, None);
}

#[test]
fn a_whole_name_wins_among_open_files_and_the_others_can_be_closed() {
    let (mut world, _) = with_file("/t/a.go", "|ab\n");
    world.vim(0, ":e v2_a.go<CR>:e a.go.orig<CR>:b a.go<CR>");
    assert_eq!(world.focused_name(0), "/t/a.go");
    world.vim(0, ":%bd|e#<CR>");
    assert!(world.status(0).contains("Space C closes the others"));
    world.vim(0, " C");
    assert_eq!(world.focused_name(0), "/t/a.go");
    assert_eq!(world.text_of("/t/v2_a.go"), None);
}

#[test]
fn shell_commands_get_the_files_name_as_one_word() {
    let (mut world, view) = with_file("/t/a $(b)'s.txt", "|b\nc\nd\n");
    world.vim(0, r#":!wc % "%" '%:t' \%<CR>"#);
    let name = r"'a $(b)'\''s.txt'";
    assert_eq!(
        world.ran,
        [(
            "/t/".into(),
            format!("wc {name} \"\"{name}\"\" ''{name}'' %")
        )]
    );
    world.vim(0, "!jupper<CR>");
    assert_eq!(world.shown(0, view), "|B\nC\nd\n");
}

#[test]
fn the_modifiers_of_a_name_mean_what_they_mean_in_vim() {
    for (written, expected) in [
        ("%<", "a.tar"),
        ("%:r:r.o", "a.o"),
        ("%:e %:e:e", "gz tar.gz"),
        ("%:p:h %:h:h", "/t/d ."),
        ("%:t:r:e", "tar"),
        ("%:t:h", "a.tar.gz:h"),
        ("<cword>", "word"),
    ] {
        let (mut world, _) = with_file("/t/d/a.tar.gz", "|word\n");
        world.vim(0, &format!(":!echo {}<CR>", written.replace('<', "<lt>")));
        let lines = Vec::from_iter(world.ran.iter().map(|(_, line)| line.as_str()));
        assert_eq!(lines, [format!("echo {expected}")], "{written}");
    }
}

#[test]
fn marks_and_typing_follow_vim_after_copies_blocks_and_long_lines() {
    check(&[
        ("|a\nbc\nd\n", ":1,2t$<CR>gg`]", "a\nbc\nd\na\n|bc\n"),
        ("|ab\ncd\n", "<C-v>jIx<Esc>gvd", "|ab\ncd\n"),
        (
            "|\n",
            ":set tw=7<CR>ione two three<Esc>",
            "one two\nthre|e\n",
        ),
    ]);
}

#[test]
fn other_lines_are_actions_and_commands() {
    check(&[
        ("|b\na\n", ":sort-lines<CR>", "|a\nb\n"),
        ("|a\n", ":Edit ,s/a/b/<CR>0", "|b\n"),
        ("|a\nb\nc\n", "Vj:Cut<CR>", "|c\n"),
    ]);
}

#[test]
fn an_unknown_command_suggests_the_shell_but_never_reaches_it() {
    for keys in [
        ":git status<CR>",
        ":tabdo %s/a->b /c /<CR>",
        ":silent! rm f<CR>",
        ":bufdo rm f<CR>",
        ":%|upper<CR>",
        ":>_f<CR>",
        ":<lt>_f<CR>",
        ":noh|rm f<CR>",
        ":g/a/y|rm f<CR>",
        ":rm f<CR>@:",
        "qa:rm f<CR>q@a",
        ":Put\u{a0}>f<CR>",
        ":Ex >f<CR>",
    ] {
        let (mut world, view) = with_file("/t/f", "|a\n");
        // This preset does not reserve the names of the bundled tools' commands.
        world.use_acme_preset();
        world.vim(0, keys);
        assert!(
            world.status(0).contains("use :!"),
            "{keys}: {}",
            world.status(0)
        );
        assert!(world.ran.is_empty() && world.piped.is_empty(), "{keys}");
        assert_eq!(world.text_in(view), "a\n", "{keys}");
    }
}

#[test]
fn a_search_can_narrow_its_match_and_move_off_it() {
    check(&[
        ("|ab ab ab\n", r"/a\zsb<CR>nN", "a|b ab ab\n"),
        ("|ab ab ab\n", "/ab/e<CR>n", "ab a|b ab\n"),
        ("|ab ab ab\n", "/ab/e<CR>2nN", "ab a|b ab\n"),
        ("|x. ab ab\n", "/ab/s-1<CR>n", "x. ab| ab\n"),
        ("|x\na\ny\na\nz\n", "/a/+<CR>n", "x\na\ny\na\n|z\n"),
        ("|x\ny\na\n", "d/a/-1<CR>", "|a\n"),
        ("|ab ab\n", "/ab/e<CR>*", "ab |ab\n"),
        ("|ab a/z\n", "d/a/z<CR>", "|ab a/z\n"),
        ("|a\nb\n", ":2ka<CR>'a", "a\n|b\n"),
        ("a |b\n", ":set nows<CR>/a<CR>", "a |b\n"),
        ("|a b a b\n", "/b<CR>:keepp s/a/x/<CR>n", "x |b a b\n"),
        ("|é=b\r\n", r":s/\(.\)=\zs\(.\)\ze$/\2\1/<CR>", "|é=bé\r\n"),
    ]);
}

#[test]
fn options_are_switched_and_shown() {
    for (words, query, answer) in [
        ("rnu nu", "rnu", "rnu"),
        ("nonu nornu", "nu", "nonu"),
        ("wrap!", "wrap", "nowrap"),
        ("noscs", "ic", "noic"),
        ("invhls mouse=a", "hls", "nohls"),
        ("ts=8 sw=2 et", "sw", "sw=2"),
        ("noet sw=2", "et", "noet"),
        ("cc=80,100", "cc", "cc=80 100"),
    ] {
        let (mut world, _) = with_file("/t/f", "|a\n");
        world.vim(0, &format!(":set {words}<CR>:set {query}?<CR>"));
        assert_eq!(world.status(0), answer, "{words}");
    }
}

#[test]
fn locations_follow_added_and_deleted_lines_on_a_slow_link() {
    for (command, after) in [
        ("cdo d", ["b\n", "b\n"]),
        ("cdo s/a/x\\ry/", ["x\ny\nx\ny\nb\nx\ny\n", "b\nx\ny\n"]),
        ("cfdo $d|up", ["a\na\nb\n", "b\n"]),
        ("e g|bufdo g/a/d", ["b\n", "b\n"]),
    ] {
        let (mut world, _) = with_file("/t/f", "|a\na\nb\na\n");
        world.disk.insert("/t/g".into(), "b\na\n".into());
        world.uis[0].is_frozen = true;
        for key in notation::parse(&format!(":grep a f g<CR>:{command}<CR>:wa<CR>")) {
            world.update(0, Event::Input(key.into()));
        }
        for _ in 0..60 {
            for message in world.sent(0) {
                world.tell_daemon(0, message);
            }
            world.pass(600);
            for message in std::mem::take(&mut world.uis[0].from_daemon) {
                world.update(0, Event::Message(message));
            }
        }
        let saved = ["/t/f", "/t/g"].map(|it| world.disk[it].as_str());
        assert_eq!(saved, after, "{command}: {}", world.status(0));
    }
}

#[test]
fn a_command_runs_in_each_argument_or_open_file() {
    let (mut world, _) = with_file("/t/f", "|a\n");
    world.disk.insert("/t/g".into(), "b\n".into());
    world.disk.insert("/t/h".into(), "a\n".into());
    let saved = |world: &World| {
        ["/t/f", "/t/g", "/t/h"]
            .map(|it| world.disk[it].clone())
            .concat()
    };
    world.vim(0, ":args g h<CR>:n<CR>:n<CR>");
    assert_eq!(world.focused_name(0), "/t/h");
    world.vim(0, ":argdo %s/a/x/ | update<CR>");
    assert_eq!(saved(&world), "a\nb\nx\n");
    world.vim(0, ":sp<CR>:bufdo normal A;<CR>:wa<CR>");
    assert_eq!(saved(&world), "a;\nb;\nx;\n");
}

#[test]
fn commands_that_other_emulations_have_got_wrong_give_vims_result() {
    check(&[
        ("|a\n\na\n", ":%g/a/norm Ab<CR>", "ab\n\na|b\n"),
        ("|c\nb\na\n", "Vj:sort<CR>", "|b\nc\na\n"),
        ("a\nb\n|c\n", ":1copy.<CR>", "a\nb\nc\n|a\n"),
        ("a\nb\nc\n|d\n", ":-3,-2m.<CR>", "c\nd\na\n|b\n"),
        ("|a\n", r":s/$/<lt>\/td><CR>", "|a</td>\n"),
        ("|a\n", ":s /a/b<CR>", "|b\n"),
        ("|a a\n", ":%s/a//gn<CR>", "|a a\n"),
        ("|a\nb\nc\nb\n", ":g/b/-d<CR>", "b\n|b\n"),
        ("|xx x\n", ":s/^x//g<CR>", "|x x\n"),
        ("|ab\noa\n", ":%s/o*/-/g<CR>", "-a-b\n|-a\n"),
        ("|a\nab\n", ":s/a/x/<CR>/b<CR>:s<CR>", "x\n|xb\n"),
        ("|a\nab\n", ":s/a/x/<CR>:g/b/s<CR>", "x\n|ax\n"),
    ]);
}

#[test]
fn an_empty_file_has_one_blank_line() {
    check(&[
        ("|", ":s/^/x/<CR>", "|x\n"),
        ("|", ":t.<CR>", "\n|\n"),
        ("|", ":r !printf new<CR>", "\n|new\n"),
        ("|", ":0r !printf new<CR>", "|new\n\n"),
        ("|", ":r !printf new<CR>u", "|"),
        ("|", ":r missing<CR>", "|"),
    ]);
}

#[test]
fn commands_leave_the_cursor_and_the_marks_where_vim_does() {
    let text = "|a\nb\nc\n";
    check(&[
        (text, ":2;3t.<CR>", "a\nb\nb\n|c\nc\n"),
        (text, ":$j|d<CR>", "a\n|b\n"),
        (text, ":g/./s/a/x/<CR>", "x\nb\n|c\n"),
        (text, ":%s/b/x/<CR>']", "a\nx\n|c\n"),
        (text, ":1,2!upper<CR>']", "A\n|B\nc\n"),
        (text, "j:3d<CR>k''", "a\n|b\n"),
        (text, ":3<CR>:keepjumps 2<CR>''", text),
        (" a|b\n", ":e g<CR>:e #<CR>", " |ab\n"),
        (" a|b\n", ":e g<CR>:b #<CR>", "| ab\n"),
    ]);
}

#[test]
fn a_file_opens_in_the_current_pane_even_if_another_shows_it() {
    let (mut world, _) = with_file("/t/f", "|a\n");
    let window_count = |world: &World| world.uis[0].app.ws.state().windows().count();
    world.vim(0, ":vs g<CR>");
    let before = window_count(&world);
    world.vim(0, ":e f<CR>:windo normal A;<CR>:e #<CR>");
    assert_eq!(world.text_of("/t/f").unwrap(), "a;;\n");
    assert_eq!(world.focused_name(0), "/t/g");
    assert_eq!(window_count(&world), before);
}

#[test]
fn other_keys_go_on_with_the_quickfix_list_after_an_edit() {
    check(&[(
        "|a\na\nb\na\n",
        ":grep a f g<CR>yyP]q:cn<CR>[q",
        "a\na\n|a\nb\na\n",
    )]);
}

#[test]
fn lines_are_appended_with_the_edits_that_the_daemon_still_lacks() {
    let (mut world, _) = with_file("/t/f", "|a\nb\nc\n");
    world.join(80, 24, Takeover::Transfer);
    world.vim(1, "GA!<Esc>");
    world.pass(2000);
    for key in notation::parse("ggI12<Esc>:2w! >>log<CR>") {
        world.update(0, Event::Input(key.into()));
    }
    world.run();
    let inputs = Vec::from_iter(world.piped.iter().map(|(_, input)| input.as_str()));
    assert_eq!(inputs, ["b\n"], "{}", world.status(0));
}
