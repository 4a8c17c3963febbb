//! The table of built-in commands. The F1 help and the manual are generated from it.

use super::Order;
use crate::app::App;
use crate::app::options::formats;

/// A built-in command.
pub(super) struct Command {
    pub(super) name: &'static str,
    /// The arguments as the help shows them, with optional ones in brackets.
    arguments: &'static str,
    help: &'static str,
    pub(super) run: fn(&mut App, &Order),
}

/// The built-in commands, sorted by name for binary search.
pub(super) const COMMANDS: &[Command] = &[
    Command {
        name: "Cut",
        arguments: "",
        help: "delete the selection and copy it to the clipboard",
        run: |app, order| {
            app.on_selection(order, |app, view| app.cut(view, true));
        },
    },
    Command {
        name: "Del",
        arguments: "",
        help: "close the window (warns once about unsaved changes)",
        run: |app, order| app.del(order, false),
    },
    Command {
        name: "Delcol",
        arguments: "",
        help: "close the column (warns once about unsaved changes)",
        run: App::delcol,
    },
    Command {
        name: "Delete",
        arguments: "",
        help: "close the window and discard unsaved changes",
        run: |app, order| app.del(order, true),
    },
    Command {
        name: "Deny",
        arguments: "TOOL",
        help: "deny the permissions that a tool requests",
        run: |app, order| app.answer_grant(order, false),
    },
    Command {
        name: "Distrust",
        arguments: "[DIR]",
        help: "refuse to let tools run the project's code",
        run: crate::app::trust::distrust,
    },
    Command {
        name: "Dump",
        arguments: "[FILE]",
        help: "save the layout in acme's format (default ~/acme.dump)",
        run: App::dump,
    },
    Command {
        name: "Edit",
        arguments: "SCRIPT",
        help: "run editing commands, such as ,s/old/new/g",
        run: App::edit_command,
    },
    Command {
        name: "Encoding",
        arguments: "[NAME]",
        help: "show or set the file's encoding, such as latin1",
        run: formats::encoding,
    },
    Command {
        name: "Eol",
        arguments: "[lf|crlf]",
        help: "show or convert the file's line endings",
        run: formats::eol,
    },
    Command {
        name: "Exit",
        arguments: "",
        help: "quit the UI and leave the session running",
        run: |app, _| app.exit(),
    },
    Command {
        name: "Get",
        arguments: "[FILE]",
        help: "reload the file, or load FILE into this window",
        run: App::get_command,
    },
    Command {
        name: "Grant",
        arguments: "TOOL",
        help: "grant the permissions that a tool requests",
        run: |app, order| app.answer_grant(order, true),
    },
    Command {
        name: "Grants",
        arguments: "",
        help: "show permission requests from tools",
        run: |app, _| app.grants_command(),
    },
    Command {
        name: "ID",
        arguments: "",
        help: "print the window and buffer ids, for scripts",
        run: App::tell_id,
    },
    Command {
        name: "Incl",
        arguments: "[DIR...]",
        help: "add or list directories searched for include files",
        run: App::include,
    },
    Command {
        name: "Indent",
        arguments: "[on|off]",
        help: "set auto-indent (ON or OFF sets it for all buffers)",
        run: App::indent,
    },
    Command {
        name: "Keys",
        arguments: "",
        help: "list the keys and commands",
        run: |app, _| app.help(),
    },
    Command {
        name: "Kill",
        arguments: "[NAME]",
        help: "stop the named shell command, or the latest one",
        run: |app, order| {
            if !order.argument.is_empty() || !app.kill_in_terminal(order.view) {
                app.kill(&order.argument);
            }
        },
    },
    Command {
        name: "Load",
        arguments: "[FILE]",
        help: "restore a layout saved by Dump or by acme",
        run: App::load_dump,
    },
    Command {
        name: "Local",
        arguments: "COMMAND",
        help: "run a shell command",
        run: |app, order| {
            app.run_outside(order.view, &order.argument, None);
        },
    },
    Command {
        name: "Look",
        arguments: "[TEXT]",
        help: "find the next occurrence of TEXT or of the selection",
        run: App::look_command,
    },
    Command {
        name: "New",
        arguments: "[FILE...]",
        help: "open files, or an empty window",
        run: App::new_windows,
    },
    Command {
        name: "Newcol",
        arguments: "",
        help: "add a column",
        run: |app, _| app.newcol(),
    },
    Command {
        name: "Notices",
        arguments: "",
        help: "list messages from tools and the daemon",
        run: |app, _| app.list_notices(),
    },
    Command {
        name: "Paste",
        arguments: "",
        help: "replace the selection with the clipboard",
        run: |app, order| app.on_text(order, App::paste),
    },
    Command {
        name: "Private",
        arguments: "",
        help: "keep the buffer out of the journal and away from tools",
        run: App::private_command,
    },
    Command {
        name: "Put",
        arguments: "[FILE]",
        help: "save the buffer, or write it to FILE",
        run: |app, order| {
            app.put(order.view, &order.argument, false);
        },
    },
    Command {
        name: "Put!",
        arguments: "[FILE]",
        help: "save even if the file changed on disk",
        run: |app, order| {
            app.put(order.view, &order.argument, true);
        },
    },
    Command {
        name: "Putall",
        arguments: "",
        help: "save all modified files",
        run: |app, _| app.put_all(),
    },
    Command {
        name: "Redo",
        arguments: "",
        help: "redo the last undone change",
        run: |app, order| {
            app.on_text(order, |app, view| {
                app.undo(view, false);
            });
        },
    },
    Command {
        name: "Send",
        arguments: "[TEXT]",
        help: "send TEXT or the selection to the window's program",
        run: App::send_line,
    },
    Command {
        name: "Snarf",
        arguments: "",
        help: "copy the selection to the clipboard",
        run: |app, order| {
            app.on_selection(order, |app, view| app.cut(view, false));
        },
    },
    Command {
        name: "Sort",
        arguments: "",
        help: "sort the column's windows by name",
        run: App::sort,
    },
    Command {
        name: "Tab",
        arguments: "[WIDTH]",
        help: "set or print the buffer's tab width (1 to 64)",
        run: App::tab,
    },
    Command {
        name: "Term",
        arguments: "[COMMAND]",
        help: "open a terminal that runs COMMAND or a shell",
        run: App::new_terminal,
    },
    Command {
        name: "Theme",
        arguments: "NAME",
        help: "choose the colours: acme, dark or terminal",
        run: App::choose_theme,
    },
    Command {
        name: "Trust",
        arguments: "[DIR]",
        help: "let tools run the project's code (--list, --revoke)",
        run: crate::app::trust::trust,
    },
    Command {
        name: "Undo",
        arguments: "",
        help: "undo the last change",
        run: |app, order| {
            app.on_text(order, |app, view| {
                app.undo(view, true);
            });
        },
    },
    Command {
        name: "Zerox",
        arguments: "",
        help: "open a second window on the same buffer",
        run: App::zerox,
    },
    Command {
        name: "win",
        arguments: "[COMMAND]",
        help: "run COMMAND or a shell in an editable window",
        run: |app, order| {
            let command = format!("apex win {}", order.argument);
            app.run_outside(order.view, command.trim_end(), None);
        },
    },
];

/// Returns the section of the F1 help that lists the commands.
pub(super) fn help() -> String {
    let lines = COMMANDS.iter().map(|command| {
        let usage = format!("{} {}", command.name, command.arguments);
        format!("{usage:20}  {}\n", command.help)
    });
    format!("\nBuilt-in commands:\n{}", lines.collect::<String>())
}
