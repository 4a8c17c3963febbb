//! The benches, run as small as they go: what they compute is right. Never a time.

use std::time::Duration;

use apex_tests::bench::attach::{self, Leader};
use apex_tests::bench::beside::{self, Company};
use apex_tests::bench::keys::{self, Place};
use apex_tests::bench::table::Table;
use apex_tests::bench::tools::{self, Amount};
use apex_tests::bench::trace::{NAMES, Trace};
use apex_tests::bench::{
    edit, entries, followers, history, idle, journal, link, open, projects, recovery, run,
    selections, session, terminals, typists, vim,
};
use apex_tests::harness::deadlines::{Deadline, with_real};
use apex_tests::harness::{Home, is_left_to_long};

#[test]
fn the_edit_bench_ends_with_the_text_of_each_trace() {
    for name in NAMES {
        let trace = Trace::read(name).unwrap().cut(2000);
        let mut figures = edit::Figures::default();
        edit::round(&trace, &mut figures).unwrap();
        assert_eq!(figures.leader.count(), 1);
    }
}

#[test]
fn the_edit_bench_finds_a_wrong_text() {
    let mut trace = Trace::read(NAMES[1]).unwrap().cut(200);
    trace.end.push('!');
    let error = edit::round(&trace, &mut edit::Figures::default()).unwrap_err();
    assert!(
        error.to_string().starts_with("the result is wrong: "),
        "{error}"
    );
}

#[test]
fn the_timeline_bench_finds_the_changes_in_its_snapshots() {
    let table = apex_tests::bench::timeline::run(1, 100)
        .unwrap()
        .to_string();
    assert!(table.contains("git status"), "{table}");
}

#[test]
fn the_history_bench_reads_back_what_it_stored() {
    let table = history::run(1, 3, 5).unwrap().to_string();
    assert!(table.contains("MB on disk"), "{table}");
}

#[test]
fn the_link_bench_types_and_opens_a_file_beside_bulk_data() {
    let table = link::run(1, 2_000_000).unwrap().to_string();
    assert!(table.contains("open a file"), "{table}");
}

#[test]
fn the_keys_bench_sees_each_letter_painted() {
    if is_left_to_long("programs") {
        return;
    }

    let places = [
        (Place::New, 1),
        (Place::Source, 1),
        (Place::Windows(3), 1),
        (Place::Files(70), 1),
        (Place::Long(50_000), 1),
        (Place::Blocks { is_decorated: true }, 1),
    ];
    let table = keys::run(&places, 60).unwrap().to_string();
    for what in ["cat, raw", "3 windows", "70 open files", "a file of 0 MB"] {
        assert!(table.contains(what), "{table}");
    }
}

const TINY_SESSION: session::Amount = session::Amount {
    rounds: 1,
    statement_count: 1,
    line_count: 3,
    replaced_count: 3,
    early_checkout_count: 1,
    checkout_count: 2,
    second: Duration::ZERO,
    quiet: Duration::from_millis(10),
};

/// Returns the tables and the failures of some parts of a session.
fn tiny_session(parts: &[session::Part]) -> (String, Vec<String>) {
    let mut tables = Vec::new();
    let mut show = |table: Table| tables.push(table.to_string());
    let kept_trees = Home::new();
    let failures = session::run(parts, &kept_trees.files(), 20, TINY_SESSION, &mut show);
    (tables.concat(), failures)
}

#[test]
fn the_session_bench_commits_and_replaces_as_git_and_sed_do() {
    let (tables, failures) = tiny_session(&session::Part::WORK);
    assert!(failures.is_empty(), "{tables}");
    for what in ["committing", "10x the lines", "tmux", "in 3 files", "sed"] {
        assert!(tables.contains(what), "{tables}");
    }
}

#[test]
fn the_session_bench_rewrites_closed_files_as_sed_does() {
    let (tables, failures) = tiny_session(&[session::Part::REWRITING]);
    assert!(failures.is_empty(), "{tables}");
    assert!(tables.contains("3 closed files"), "{tables}");
}

#[test]
fn the_session_bench_follows_checkouts_and_continues_after_a_failed_part() {
    // The second part fails because its branches exist already. The third finds the tree reset.
    let (tables, failures) = tiny_session(&[session::Part::CHECKOUTS; 3]);
    assert_eq!(failures, ["checkouts with 20 files"], "{tables}");
    assert_eq!(tables.matches("2 checkouts").count(), 2, "{tables}");
}

#[test]
fn the_typists_bench_finds_the_text_of_both_typists_whole() {
    let amount = typists::Amount {
        rounds: 1,
        key_count: 3,
        idle_count: 1,
        round_trip: Duration::from_millis(10),
    };
    let table = typists::run(amount).unwrap().to_string();
    assert!(table.contains("a typist in the same buffer"), "{table}");
}

#[test]
fn the_vim_bench_gets_vims_texts_from_macros() {
    let amount = vim::Amount {
        rounds: 1,
        key_count: 3,
        play_count: 5,
    };
    let table = vim::run(amount).unwrap().to_string();
    assert!(table.contains("stopped an endless macro"), "{table}");
}

#[test]
fn the_lsp_bench_sees_definitions_and_completions() {
    assert_eq!(apex_tests::bench::lsp::run_once().unwrap(), [1, 1, 1]);
}

#[test]
fn the_running_bench_types_during_each_load() {
    if is_left_to_long("programs") {
        return;
    }

    let table = apex_tests::bench::running::run(100, 1).unwrap().to_string();
    for what in ["100 tests", "array", "frames", "output", "goal"] {
        assert!(table.contains(what), "{table}");
    }
}

#[test]
fn the_terminals_bench_sees_keys_and_output_come_back() {
    if is_left_to_long("programs") {
        return;
    }

    let round_trips = terminals::run_round_trips(1, 3).unwrap();
    let table = format!("{round_trips}{}", terminals::run(1, 3, 200_000).unwrap());
    for what in [
        "a key",
        "relay",
        "long lines",
        "unicode",
        "MiB",
        "beside `yes`",
    ] {
        assert!(table.contains(what), "{table}");
    }
}

#[test]
fn the_open_bench_sees_the_first_paint() {
    let table = open::run(1, &[200_000]).unwrap().to_string();
    assert!(
        table.contains("start, nothing running") && table.contains("a file of 0 MB"),
        "{table}"
    );
}

#[test]
fn the_idle_bench_counts_what_processes_do() {
    let table = idle::run(&[2], Duration::from_millis(10))
        .unwrap()
        .to_string();
    assert!(table.contains("apexd"), "{table}");
}

#[test]
fn the_tools_bench_counts_every_entry() {
    let figures = tools::measure(Amount {
        rounds: 1,
        entries: 256,
    })
    .unwrap();
    assert_eq!(figures.host_entry.count(), 1);
    assert_eq!(figures.entry.count(), 1);
}

#[test]
fn the_entries_bench_counts_what_tools_in_other_languages_are_told() {
    // A tool in Python takes too long to compile for this.
    let components = ["sink-c", "sink-go", "sink-js"];
    for component in apex_tests::harness::of_run((&components[..1], &components[..])) {
        let all = entries::measure(component, (1, 256)).unwrap();
        assert!(all.iter().all(|figures| figures.host.count() == 1));
    }
}

#[test]
fn the_beside_bench_types_beside_tools_and_the_languages_bench_runs_one() {
    let all = [Company::Tools(2), Company::Flood];
    let figures = beside::measure(&all, (1, 3)).unwrap();
    assert!(figures.iter().all(|samples| samples.count() == 3));
    let cost = beside::cost("words", 3).unwrap();
    assert!(cost.warm_ms > 0.0 && cost.key_us > 0.0, "{cost:?}");
}

#[test]
fn the_journal_bench_hears_of_every_key_that_it_is_kept() {
    let figures = journal::measure(20).unwrap();
    for samples in [
        &figures.written,
        &figures.synced,
        &figures.socket,
        &figures.disk,
    ] {
        assert_eq!(samples.count(), 20);
    }
}

#[test]
fn the_followers_bench_counts_each_entry_that_comes() {
    let figures = followers::measure(3, 200).unwrap();
    assert_eq!(figures.seen.count(), 200);
}

#[test]
fn the_recovery_bench_has_every_entry_again() {
    let figures = recovery::measure(3000).unwrap();
    assert!(figures.journal_len > 3000);
}

#[test]
fn the_projects_bench_finds_every_session_and_switches() {
    let mut user = projects::User::new(2, &[]).unwrap();
    user.start().unwrap();
    assert_eq!(user.switch(1).unwrap().count(), 1);
}

#[test]
fn the_attach_bench_comes_leads_and_comes_back() {
    let (apex, tmux) = attach::attach(10, 1).unwrap();
    assert_eq!(apex.count(), 1);
    assert_eq!(tmux.count(), usize::from(keys::is_installed("tmux")));
    for leader in [Leader::Live, Leader::Killed, Leader::Stopped] {
        let took = with_real(Deadline::Leader, || attach::takeover(leader));
        assert!(took.unwrap() > 0.0, "{leader:?}");
    }
    assert_eq!(attach::resume(2).unwrap().count(), 2);
    assert!(attach::idle(2).unwrap().0 > 0.0);
}

#[test]
fn an_unknown_bench_is_told_with_those_that_are() {
    let error = run("fly", &mut Vec::new()).unwrap_err().to_string();
    let known = "edit, scale, snapshot, regexp, latency, round-trip, keys, static, vim, changes, \
                 typists, selections, highlight, colours, lsp, terminals, tools, entries, beside, \
                 languages, journal, history, timeline, take-back, closing, followers, attach, \
                 open, files, global, reload, link, find, diff, compare, status, tree, idle, \
                 memory, packages, large, scripts, filter, running, recovery, projects, session";
    assert!(error.ends_with(known), "{error}");
}

#[test]
fn the_packages_bench_starts_with_and_without_packages() {
    // The first two have no grammar, so nothing is downloaded.
    let table = apex_tests::bench::packages::run_start(1, 2).unwrap();
    assert!(table.to_string().contains("2 packages"), "{table}");
}

#[test]
fn the_highlight_bench_sees_colours_change_without_journal_entries() {
    let table = apex_tests::bench::highlight::run(&[1], 1, 2)
        .unwrap()
        .to_string();
    let (_, row) = table.split_once("journal bytes from tools").unwrap();
    assert_eq!(row.split_whitespace().next(), Some("0.00"), "{table}");
}

#[test]
fn the_colours_bench_sees_the_end_of_a_file_coloured() {
    let table = apex_tests::bench::colours::run_jumps(1, 2000).unwrap();
    assert!(table.to_string().contains("2000 lines: colours"));
}

#[test]
fn find_prints_the_same_lines_as_ripgrep() {
    let table = apex_tests::bench::find::run(1, 2500, 300_000).unwrap();
    assert!(table.to_string().contains("list 2500 files"));
}

#[test]
fn the_diff_bench_gets_patches_that_git_accepts() {
    let table = apex_tests::bench::diff::run(1, 600).unwrap();
    assert!(table.to_string().contains("shuffled"));
}

#[test]
fn the_compare_bench_finds_every_change() {
    let table = apex_tests::bench::compare::run(1, 3000).unwrap();
    assert!(table.to_string().contains("150"));
}

#[test]
fn the_status_bench_sees_the_changes_in_the_panel() {
    let table = apex_tests::bench::status::run(1, 200).unwrap();
    assert!(table.to_string().contains("opening"));
}

#[test]
fn the_files_bench_sees_every_file_open() {
    use apex_tests::bench::files::{Situation, measure};
    let costs = measure(Situation::SecondUi, 2);
    assert!(costs.is_ok(), "{costs:?}");
}

#[test]
fn the_reload_bench_gets_the_text_of_the_file() {
    let table = apex_tests::bench::reload::run(1, 200_000).unwrap();
    assert!(table.to_string().contains("200000"));
}

#[test]
fn scrolling_a_line_writes_far_less_than_a_page() {
    let [apex, vim] = apex_tests::bench::changes::scrolled_bytes(3).unwrap();
    assert!(vim > 0.0 && apex < 1000.0, "{apex} bytes beside {vim}");
}

#[test]
fn the_tree_bench_opens_and_closes_the_tree() {
    let table = apex_tests::bench::tree::run(2, 150).unwrap().to_string();
    assert!(table.contains("150"), "{table}");
}

#[test]
fn the_scripts_bench_sees_the_command_of_a_reloaded_tool() {
    let table = apex_tests::bench::scripts::run_in(&Home::new(), 2);
    let table = table.unwrap().to_string();
    assert!(table.contains("from save to reload"), "{table}");
}

#[test]
fn the_round_trip_bench_sees_the_letters_of_its_tool() {
    let table = apex_tests::bench::round_trip::run_alone(4).unwrap();
    assert!(table.to_string().contains("JavaScript in apex"), "{table}");
}

#[test]
fn the_filter_bench_computes_the_same_results_as_wasmtime() {
    if is_left_to_long("wasmtime") {
        return;
    }
    let table = apex_tests::bench::filter::run(1, 1).unwrap().to_string();
    assert!(table.contains("sieve"), "{table}");
}

#[test]
fn the_selections_bench_runs_the_editing_actions() {
    let table = selections::run(2, 1).unwrap().to_string();
    assert!(table.contains("toggle-comment"), "{table}");
}

#[test]
fn a_large_file_is_held_once_by_each_program_until_it_is_closed() {
    if is_left_to_long("programs") {
        return;
    }
    for (when, mib) in apex_tests::bench::large::measure(100 << 20).unwrap() {
        let limit = if when.starts_with("closed") {
            50.0
        } else {
            190.0
        };
        assert!(mib.iter().all(|it| *it < limit), "{when}: {mib:?}");
    }
}

#[test]
fn a_cost_fails_if_it_has_risen_or_is_not_recorded() {
    use apex_tests::bench::costs::figures::{Figure, Unit, compare, parse, print};

    let cost = |what, value| [Figure::new(what, Unit::Growth, value)];
    let text = print(&cost("a key", 100.0));
    let failures = |what, value| compare(&cost(what, value), &parse(&text).unwrap()).1;
    assert!(failures("a key", 105.0).is_empty() && failures("a key", 50.0).is_empty());
    assert!(failures("a key", 130.0)[0].ends_with("rose from 100.00 to 130.00"));
    assert!(failures("a start", 1.0)[0].ends_with("is not recorded"));
    assert!(parse("NaN a key").is_err() && parse("12").is_err());
}
