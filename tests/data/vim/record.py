"""Prints random key sequences with their results in the installed vim, one JSON object a line.

Usage: python3 record.py SEED COUNT [AREA...]
"""

import json
import random
import subprocess
import sys
import tempfile
from pathlib import Path

SETTINGS = (
    "set encoding=utf-8 shiftwidth=4 tabstop=4 expandtab nosmarttab startofline nojoinspaces"
    " nrformats= backspace=indent,eol,start nomore noswapfile shortmess+=s report=999"
)
WORDS = "alpha beta_2 Gamma foo::bar self.name a-b item, end. 41 -3 y1 naïve 日本語 Ω 007 Ok!"
MOTIONS = "h l j k w b e W B E ge gE 0 ^ $ g_ + - gg G % { } fa Fa ta Ta f, F( t. T, fe te".split()
RARE_MOTIONS = "( ) _ [( ]) [{ ]} ; , <BS> <CR> |".split()
OBJECTS = "w W p ( b [ { B \" '".split()
TYPING = ["new<Esc>", "é 1<Esc>", "ab<BS>c<Esc>", "two<CR>lines<Esc>"]
RARE_TYPING = ["<Esc>", "x y<C-w>z<Esc>", "<C-w><Esc>", "a<C-u>b<Esc>"]
COMMANDS = (
    r"%s/a/A/g s/e/_/ 1,2d 2d 3 $ %s/\(\w\+\)\s\(\w\+\)/\2-\1/ g/a/d v/e/d %s/^/#/ %s/$/;/"
    r" 1,2m$ 2t0 1,2j 2,3> %s/\<./\u&/g %s/\v(\d+)/[\1]/g g/e/s/e/E/ 1y|pu %s/\s\+/\r/"
    r" g/^/m0 %normal!A; g/a/normal!dw sort %s/,\n/,/ /e/d 2;+1d %s/\cGAMMA/&&/"
    r" %s/[a-c]\{2,}/\U&/ %s/.\{-}a//"
).split()


def text() -> list[str]:
    def word() -> str:
        return random.choice(WORDS.split())

    def indent() -> str:
        return random.choice(["", "", "    ", "        "])

    lines: list[str] = []
    while len(lines) < random.randint(1, 9):
        lines += random.choice(
            [
                [indent() + " ".join(word() for _ in range(random.randint(1, 3)))],
                [f"{indent()}call({word()}, [{word()} {word()}]) {word()}"],
                [f"say \"{word()} {word()}\" or '{word()}'"],
                [f"{indent()}{word()}  {{ {word()} ({word()} {word()}) }}"],
                ["if (ok) {", f"    {word()} {word()}", f"    {word()} ", "}"],
                [""],
            ]
        )
    return lines


def count() -> str:
    return random.choice(["", "", "", "2", "3"])


def motion() -> str:
    key = random.choice(MOTIONS if random.random() < 0.85 else RARE_MOTIONS)
    return key if key in "0%" else count() + key


def target() -> str:
    if random.random() < 0.6:
        return motion()
    return random.choice(["", "", "", "2"]) + random.choice("ia") + random.choice(OBJECTS)


def typing() -> str:
    return random.choice(TYPING if random.random() < 0.85 else RARE_TYPING)


def change() -> str:
    return random.choice(
        [
            count() + random.choice("x X D J ~ dd >> <lt><lt> rz <C-a> <C-x> gJ g~~".split()),
            random.choice(["d", "d", ">", "<lt>", "gU", "g~"]) + target(),
            count() + random.choice("i a I A o O s R".split()) + typing(),
            random.choice("cc C S cw c2w ce ciw caw c$ cip cW".split()) + typing(),
        ]
    )


def visual() -> str:
    ends = target() + random.choice(["", "", motion(), "o" + motion()])
    ending = random.choice("d U ~ > <lt> J rz yP y D Y x gvd <Esc>gvd".split() + ["c" + typing()])
    return random.choice("vV") + ends + ending


def block() -> str:
    corner = random.choice(["j", "2j", "k"]) + random.choice(["", "l", "2l", "e", "$", "w", "h"])
    ending = random.choice("d rz Inew<Esc> Anew<Esc> cz<Esc> U y yP yp dp D >".split())
    return "<C-v>" + corner + ending


def keys(area: str) -> str:
    register = random.choice(["", "", '"a'])
    copy = register + random.choice(["yy", "2yy", "dd", "x", "y" + target(), "d" + target()])
    put = register + count() + random.choice("p P p P gp gP".split())
    command = ":" + random.choice(COMMANDS).replace("<", "<lt>") + "<CR>"
    return {
        "motion": motion() + motion() + motion(),
        "change": change(),
        "visual": visual(),
        "block": block(),
        "register": copy + motion() + put,
        "replace": "yiw" + motion() + random.choice(["viw", "V", "vj"]) + random.choice("pP"),
        "repeat": random.choice([change(), change(), visual()]) + motion() + count() + ".",
        "undo": change() + motion() + change() + random.choice(["u", "uu<C-r>", "u<C-r>"]),
        "macro": "qq" + change() + motion() + "q" + motion() + count() + "@q",
        "mark": "ma" + motion() + motion() + random.choice(["d", "y", ""]) + random.choice("'`") + "a",
        "search": random.choice(["/a<CR>", "?e<CR>", "*", "#", "g*", "d/e<CR>", "/\\<lt>a<CR>"])
        + random.choice(["", "n", "N", "2n", "dn", "cgnx<Esc>."])
        + random.choice(["", "x", "dw"]),
        "ex": command if command[1] in "%123$/" else random.choice(["", "Vj"]) + command,
    }[area]


def run(lines: list[str], cursor: list[int], typed: str) -> tuple[list[str], list[int]]:
    escaped = typed.replace("\\", "\\\\").replace('"', '\\"').replace("<", "\\<")
    with tempfile.TemporaryDirectory() as directory:
        file, script = Path(directory, "text"), Path(directory, "script")
        file.write_text("\n".join(lines) + "\n")
        script.write_text(
            f"{SETTINGS}\nedit {file}\ncall setcursorcharpos({cursor[0] + 1}, {cursor[1] + 1})\n"
            f'call feedkeys("{escaped}\\<Esc>", "ntx")\n'
            "let at = getcursorcharpos()\n"
            f'call writefile([json_encode([getline(1, "$"), [at[1] - 1, at[2] - 1]])], "{file}")\n'
            "qa!\n"
        )
        command = ["vim", "-u", "NONE", "-i", "NONE", "-N", "--not-a-term", "-S", str(script)]
        subprocess.run(command, capture_output=True, check=False, timeout=10, input=b"\r" * 9)
        result, at = json.loads(file.read_text())
    return result, at


def main() -> None:
    random.seed(int(sys.argv[1]))
    areas = sys.argv[3:] or (
        "motion change change visual visual block register replace repeat undo macro mark search ex"
    ).split()
    for number in range(int(sys.argv[2])):
        area, lines = random.choice(areas), text()
        line = random.randrange(len(lines))
        cursor, typed = [line, random.randrange(max(len(lines[line]), 1))], keys(area)
        result, at = run(lines, cursor, typed)
        case = {
            "id": f"{area}-{number}",
            "text": "\n".join(lines) + "\n",
            "cursor": cursor,
            "keys": typed,
            "result": "\n".join(result) + "\n",
        }
        if area != "undo":
            case["result_cursor"] = at
        print(json.dumps(case, ensure_ascii=False))


if __name__ == "__main__":
    main()
