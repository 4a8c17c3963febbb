"""An adapter whose two threads stop one at a time, in a source that only it has."""

import json
import socket
import sys

reader, writer = sys.stdin.buffer, sys.stdout.buffer
if sys.argv[1:]:
    server = socket.create_server(("127.0.0.1", 0))
    print(server.getsockname()[1], flush=True)
    reader = writer = server.accept()[0].makefile("rwb")
threads = {1: "First", 2: "Second"}
value = "old"
# The console's `ignore COMMAND` and `refuse COMMAND` decide what happens to later requests.
treatments = {}


def send(**message):
    body = json.dumps(message).encode()
    writer.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
    writer.flush()


def event(name, **body):
    send(type="event", event=name, body=body)


def answer(command, arguments):
    source = {"name": "generated", "sourceReference": 7}
    frame = {"id": 1, "name": f"in{arguments.get('threadId')}", "line": 2, "source": source}
    cause = {"typeName": "Inner", "message": "the cause"}
    nested = {"result": "{...}", "variablesReference": 2}
    variables = {1: {"name": "state", "value": value}, 2: {"name": "deep", "value": "needle"}}
    return {
        "initialize": {"supportsConfigurationDoneRequest": True},
        "threads": {"threads": [{"id": key, "name": it} for key, it in threads.items()]},
        "stackTrace": {"stackFrames": [frame]},
        "source": {"content": "one\ntwo generated\n"},
        "scopes": {"scopes": [{"name": "Locals", "variablesReference": 1}]},
        "variables": {"variables": [variables.get(arguments.get("variablesReference"))]},
        "evaluate": nested if arguments.get("expression") == "nested" else {"result": "done"},
        "completions": {"targets": [{"label": "nested", "type": "variable"}]},
        "exceptionInfo": {"exceptionId": "Outer", "details": {"innerException": [cause]}},
        "continue": {"allThreadsContinued": False},
    }.get(command, {})


while header := reader.readline():
    reader.readline()
    request = json.loads(reader.read(int(header.split()[1])))
    command, arguments = request["command"], request.get("arguments", {})
    body = answer(command, arguments)
    if treatments.get(command) == "ignore":
        continue
    success = treatments.get(command) != "refuse"
    send(type="response", request_seq=request["seq"], command=command, success=success, body=body)
    if command in ("launch", "attach"):
        event("output", output=f"{command} {arguments.get('greeting')}\n")
        names = ["Completions", "ExceptionInfo", "Terminate"]
        event("capabilities", capabilities={f"supports{it}Request": True for it in names})
        event("initialized")
    elif command == "configurationDone":
        event("stopped", reason="breakpoint", threadId=1)
    elif arguments.get("expression") == "spawn":
        threads[3] = "Third"
        event("thread", reason="started", threadId=3)
        event("stopped", reason="exception", threadId=2, allThreadsStopped=False)
    elif arguments.get("expression") == "later":
        # The client reads the variables again after an evaluation, and must then do so once more.
        value = "pending"
    elif arguments.get("expression", "").startswith(("ignore ", "refuse ")):
        treatment, later = arguments["expression"].split()
        treatments[later] = treatment
        event("stopped", reason="step", threadId=1)
    elif command == "variables" and value == "pending":
        value = "new"
        event("invalidated", areas=["variables"])
    elif command == "terminate":
        with open("cleaned", "w"):
            event("terminated")
    elif command == "disconnect":
        break
