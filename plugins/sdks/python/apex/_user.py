"""WASI has no users, but libraries take any system except Windows for Unix, and ask for one."""

import os

_NOBODY = 65534


def provide_user() -> None:
    """Makes the tool run as `nobody`, at home in its scratch directory."""
    for name in ("getegid", "geteuid", "getgid", "getuid"):
        vars(os).setdefault(name, lambda: _NOBODY)

    os.environ.setdefault("HOME", "/tmp")
