//! What users reported of other editors of this family, and the test of what is right. The numbers
//! are those of the list that apex was made by.

/// Number, what went wrong there, the file of tests from the project's top, and the test.
const LESSONS: [(u8, &str, &str, &str); 25] = [
    (
        1,
        "a tool that floods or hangs stops the screen",
        "tests/all/tools/hostile.rs",
        "typing_and_tidy_go_on_while_a_tool_floods_the_session",
    ),
    (
        2,
        "a reversed address ends the editor",
        "ui/model/src/app/tests/lessons.rs",
        "an_address_that_goes_backwards_is_an_error_and_changes_nothing",
    ),
    (
        3,
        "a window is used after it was closed in the same batch",
        "ui/model/src/app/tests/lessons.rs",
        "a_window_that_is_closed_twice_in_one_proposal_is_closed",
    ),
    (
        4,
        "x with a pipe has another result each time",
        "ui/model/src/app/tests/lessons.rs",
        "pipes_in_a_loop_have_one_result",
    ),
    (
        5,
        "an error in an X loop leaves the editor locked",
        "ui/model/src/app/tests/script.rs",
        "one_command_over_files_is_one_undo_from_any_of_them",
    ),
    (
        6,
        "X with a pipe over several windows",
        "ui/model/src/app/tests/script.rs",
        "pipes_over_files_are_one_undo",
    ),
    (
        7,
        "addresses mean something else to the mouse than to Edit",
        "ui/model/src/app/tests/script.rs",
        "addresses_are_looked_up_as_edit_sees_them",
    ),
    (
        8,
        "the selection after a group",
        "ui/model/src/app/tests/lessons.rs",
        "the_selection_after_a_group_is_that_of_its_last_command",
    ),
    (
        9,
        "^ and $ match inside a selection",
        "ui/model/src/app/tests/lessons.rs",
        "anchors_are_those_of_the_text_not_of_the_selection",
    ),
    (
        10,
        "undo over windows that went different ways",
        "ui/model/src/app/tests/script.rs",
        "an_undo_that_a_changed_text_cannot_follow_names_it",
    ),
    (
        11,
        "undo takes single characters back",
        "ui/model/src/app/tests/editing.rs",
        "a_line_of_typing_is_one_step_of_undo",
    ),
    (
        12,
        "undo of a large Edit",
        "ui/model/src/app/tests/lessons.rs",
        "a_large_edit_is_undone_and_redone",
    ),
    (
        13,
        "a tool's edits are many steps of undo, or none",
        "ui/model/src/app/tests/lessons.rs",
        "what_a_tool_does_in_one_proposal_is_one_step_among_those_of_the_user",
    ),
    (
        14,
        "Edit ,d in a window of win",
        "tests/all/e2e/programs.rs",
        "win_sends_lines_that_are_edited_freely_until_then",
    ),
    (
        15,
        "long texts are cut without a word",
        "core/replica/src/replica/tests/bounds.rs",
        "a_pasted_text_of_any_length_arrives_and_is_one_step_of_undo",
    ),
    (
        16,
        "a tool that passes a click on loses its argument",
        "tests/all/tools/plumbing.rs",
        "commands_of_a_window_go_to_the_tool_that_takes_them_and_else_mean_the_usual",
    ),
    (
        17,
        "scrolling over long lines is no inverse",
        "ui/model/src/layout/wrap/tests.rs",
        "scrolling_is_an_exact_inverse_on_long_wrapped_lines",
    ),
    (
        18,
        "the line in sight goes with an undo",
        "ui/model/src/app/tests/lessons.rs",
        "the_line_in_sight_is_in_sight_after_undo",
    ),
    (
        19,
        "the shell takes an argument apart",
        "ui/model/src/app/tests/mouse.rs",
        "a_two_one_chord_passes_the_selection_as_one_argument",
    ),
    (
        20,
        "names with blanks",
        "ui/model/src/app/tests/lessons.rs",
        "names_with_blanks_are_opened_from_a_selection",
    ),
    (
        21,
        "what is typed in the window of a directory is lost",
        "tests/all/tools/watch.rs",
        "the_window_of_a_directory_follows_it_and_keeps_what_is_typed_there",
    ),
    (
        22,
        "Kill leaves children",
        "host/daemon/src/process.rs",
        "endless_output_is_cut_and_the_command_can_be_killed_with_its_children",
    ),
    (
        23,
        "a new window disturbs a sweep",
        "ui/model/src/app/tests/lessons.rs",
        "a_window_that_comes_leaves_a_sweep_and_the_keyboard_where_they_are",
    ),
    (
        24,
        "a formatter's edits come between a tool and the text",
        "tests/all/tools/fmt.rs",
        "a_file_that_is_put_is_formatted_in_one_step_beside_tidy",
    ),
    (
        25,
        "odd bytes end the editor, and a full disk the file",
        "tests/all/bad_input/files.rs",
        "a_file_with_any_bytes_is_shown_edited_and_put_back_byte_for_byte",
    ),
];

#[test]
fn each_lesson_has_its_test() {
    for (number, (at, wrong, file, test)) in (1..).zip(LESSONS) {
        assert_eq!(number, at);
        let path = format!("{}/../{file}", env!("CARGO_MANIFEST_DIR"));
        let source = std::fs::read_to_string(path).unwrap();
        assert!(source.contains(&format!("fn {test}()")), "{wrong}: {test}");
    }
}
