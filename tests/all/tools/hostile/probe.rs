//! A script that evaluates the code which a test gives it.

use std::fs;

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer};

pub(crate) const RUN: &str = "{ cap = 'process.run', scope = 'sh -c ...', directory = '*' },";

/// `code` yields the code of the error with which apex refuses an action.
const SCRIPT: &str = r#"// apex-tool
// id = "test.probe"
// summary = "A test."
// want = [WANTS]
import apex from "apex";
import * as streams from "apex:tool/streams@1.3.0";
import * as terminal from "apex:tool/terminal@1.3.0";
const code = async (action) => {
  try { await action(); } catch (error) { return error.payload?.code ?? error.name; }
};
apex.command("COMMAND", "", async (call) => {
  call.print(String(await eval(`(async () => { ${call.args} })()`)));
});
"#;

/// Returns a session with the file `a.txt`, and without a UI.
pub(crate) fn session() -> Home {
    let home = Home::new();
    open(&home);
    home
}

pub(crate) fn open(home: &Home) {
    home.precompile_script_engine();
    home.ok(&["new", "main"]);
    home.ok(&["open", text(&home.file("a.txt", b"one\ntwo\n"))]);
}

pub(crate) struct Probe<'a> {
    home: &'a Home,
    command: &'static str,
}

impl<'a> Probe<'a> {
    /// Starts a tool whose name is its command in lower case. All probes claim the same id.
    pub(crate) fn start(home: &'a Home, command: &'static str, wants: &str) -> Self {
        let name = command.to_lowercase();
        let script = SCRIPT.replace("WANTS", wants).replace("COMMAND", command);
        fs::write(home.plugins().join(format!("{name}.js")), script).unwrap();
        home.ok(&["tool", "grant", &name]);
        Peer::follow(home).wait(|peer| peer.state().meta().tool_of(command).map(drop));
        Self { home, command }
    }

    /// Returns the result of the body of an async function.
    #[track_caller]
    pub(crate) fn eval(&self, body: &str) -> String {
        let line = format!("{} {}", self.command, body.replace('\n', " "));
        let window = self.home.window_id("a.txt");
        self.home
            .ok(&["window", "-w", &window, "exec", &line])
            .trim_end()
            .into()
    }

    #[track_caller]
    pub(crate) fn check(&self, body: &str, expected: &str) {
        assert_eq!(self.eval(body), expected, "{body}");
    }

    /// Checks the error code of each expression.
    #[track_caller]
    pub(crate) fn refuses(&self, cases: &[(&str, u32)]) {
        for (expression, code) in cases {
            self.check(
                &format!("return code(() => {expression})"),
                &code.to_string(),
            );
        }
    }
}
