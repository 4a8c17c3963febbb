"""Does what `wasmtime run --dir . FILE ARGUMENT...` does, with wasmtime's own build from PyPI.

That package has the library but not the command, which takes a quarter of an hour to compile. The
engine has its default settings, and the exit statuses are those of the command.
"""

import sys
from pathlib import Path

import wasmtime

FAILED = 1
TRAPPED = 134


def run(file: Path, arguments: list[str]) -> None:
    config = wasmtime.Config()
    config.cache = True
    engine = wasmtime.Engine(config)

    wasi = wasmtime.WasiConfig()
    wasi.argv = [file.stem, *arguments]
    wasi.inherit_stdin()
    wasi.inherit_stdout()
    wasi.inherit_stderr()
    wasi.preopen_dir(".", ".")
    store = wasmtime.Store(engine)
    store.set_wasi(wasi)

    linker = wasmtime.Linker(engine)
    linker.define_wasi()
    module = wasmtime.Module.from_file(engine, file)
    exports = linker.instantiate(store, module).exports(store)
    for name in ("_initialize", "_start"):
        if name in exports:
            exports[name](store)


def main() -> int:
    try:
        run(Path(sys.argv[1]), sys.argv[2:])
    except wasmtime.ExitTrap as ended:
        return ended.code
    except (wasmtime.Trap, wasmtime.WasmtimeError) as error:
        print(f"wasmtime: {error}", file=sys.stderr)
        is_trap = isinstance(error, wasmtime.Trap) and error.trap_code is not None
        return TRAPPED if is_trap else FAILED
    return 0


if __name__ == "__main__":
    sys.exit(main())
