//! Everyday code in the languages that have rules of their own.

use alloc::vec::Vec;

use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::text::{Span, Text};

use super::retype;
use crate::Context;
use crate::reindent::existing::Reindenter;
use crate::tests::Document;

/// Types each of the samples, which are separated by lines of dashes.
#[track_caller]
fn retype_all(name: &str, samples: &str) {
    for sample in samples.split("\n----\n") {
        retype(name, sample);
    }
}

const RUBY: &str = r#"
class A < B
  class Error < StandardError; end
  def g = 1
  def h(a) = a.class
  def ==(other)
    return if other.nil?
    a = b rescue nil
    c while d
  end

  def name=(value)
    @end = range.end
  end

  private def f(
    a
  )
    x = if a
      1
    elsif b
      2
    else
      3
    end
    @y ||= begin
      index
    rescue E => e
      retry
    ensure
      ending
    end
  end
end
----
case a
when 1 then b
when 2
  c
end
case a
in {b:}
  for c in b do
    d(if: 1, do: :end)
  end
end
----
validates :a,
  if: :b,
  in: c
total =
  if a &&
    b
    1
  end
items
  .select { |a| a if b }
  .each do |a|
    puts "do"
  end
z"#;

const ELIXIR: &str = r#"
defmodule A do
  def f(a), do: a
  def g(a),
    do: a

  def h(a)
      when a > 0 do
    case a do
      {:ok, "->"} ->
        cond do
          b -> 1
          true -> 2
        end

      {:error, a_long_reason} when b ->
        IO.puts "a -> b"
        f = fn x -> x end
    end
  rescue
    e in E ->
      :end
  after
    z
  end
end
----
result =
  with {:ok, a} <- f(),
       {:ok, b} <- g() do
    a
  else
    _ ->
      nil
  end

total =
  items
  |> Enum.map(fn a ->
    a
  end)
  |> Enum.map(fn
    1 ->
      a

    _ ->
      b
  end)

if a,
  do: b,
  else: c

receive do
  a ->
    b
after
  100 ->
    c
end
z"#;

const SHELL: &str = r#"
f() {
    case "$1" in
    a | b)
        echo do
        case $2 in
        c) d ;;
        *)
            e
            ;;
        esac
        ;;
    -h) usage ;;
    *)
        if a; then
            find .
        fi
    esac
    z
}
z
----
if a &&
    b; then
    c \
        -d \
        -e
    echo then
elif f; then
    done=1
fi
while read -r a; do echo done
    b
done
case $a in b) c ;; esac
z"#;

const CMAKE: &str = "
function(f a)
    IF(A AND
        B)
        set(if 1)
    ELSEIF(C)
        FOREACH(b IN LISTS a)
            message(endif)
        ENDFOREACH()
    else()
        add_library(a
            a.c
        )
    endif()
endfunction()
z()";

const MAKE: &str = "
CC := gcc
URL = http://a:80
FILES = a \\
\tb \\
\tc
ifeq ($(A),b:c)
B = 1
else
B = $(A:.c=.o)
endif
.PHONY: all
a: B += 1
all: a \\
\tb
\t@echo a: b
ifdef C
\tif a; then \\
\t\tb; \\
\t\telse c; fi
else
\tB=1 d
endif
\te
clean:
\trm a
D = 1

%.o: %.c
\t$(CC) $<

ifdef E
include e.mk
e:
\tf
endif
include z.mk";

const NIX: &str = "
{ pkgs, ... }:
let
  inherit (pkgs) lib;
  a =
    let
      inputs = 2;
    in
    inputs;
  f =
    x:
    with lib;
    if x then
      1
    else if y then
      2
    else
      3;
  b = let c = 1; in c;
in
{
  d = with pkgs; [
    e
  ];
  script = ''
    echo in
  '';
  z = 1;
}";

const HASKELL: &str = r"
module Main where

import A

data T
  = A
  | B
  deriving (Eq)

data P = P
  { a :: Int,
    b :: Int
  }
  deriving (Show)

main :: IO ()
main = do
  a <- getLine
  let b = 1
      index = 2
  if a == b
    then c
    else d
  case a of
    Just e -> do
      f $ \x -> x
      g
    Nothing ->
      h
    _ -> i
  where
    c = 1
    d =
      2
    h = 3

f ::
  A ->
  B
f x
  | x > 0 = 1
  | otherwise = 2
f _ =
  let y = 1
   in y

instance Show T where
  show A = a
  show B = b

z = 1";

const SVELTE: &str = "
<ul>
  {#if a > 1}
    {#each items as item (item.id)}
      <li>{item}</li>
    {:else}
      {#if b}c{/if}
    {/each}
  {:else if b}
    <button
      onclick={() => {
        go();
      }}
    >
      a
    </button>
  {/if}
</ul>";

#[test]
fn ruby_has_blocks_within_lines_and_modifiers_without_blocks() {
    retype_all("f.rb", RUBY);
}

#[test]
fn elixir_is_indented_like_mix_format() {
    retype_all("f.ex", ELIXIR);
}

#[test]
fn the_shell_is_indented_like_shfmt() {
    retype_all("f.sh", SHELL);
}

#[test]
fn the_commands_of_cmake_ignore_case() {
    retype("CMakeLists.txt", CMAKE);
}

#[test]
fn only_recipes_and_continued_lines_of_a_makefile_get_a_tab() {
    retype("Makefile", MAKE);
}

#[test]
fn nix_is_indented_like_nixfmt() {
    retype("f.nix", NIX);
}

#[test]
fn haskell_is_indented_like_ormolu() {
    retype("f.hs", HASKELL);
}

#[test]
fn the_blocks_of_templates_nest_with_their_elements() {
    retype("f.svelte", SVELTE);
    retype("f.hbs", "{{#if a}}¶  <p>b</p>¶{{else}}¶  c¶{{/if}}¶z");
}

#[test]
fn the_end_of_a_script_or_style_returns_to_its_start_tag() {
    let page = "<head>¶  <script>¶    a();¶  </script>¶  <style>¶    b {¶    }¶  </style>¶</head>";
    for name in ["f.html", "f.vue", "f.svelte"] {
        retype(name, page);
    }
}

/// Returns the numbers of the lines that indenting a whole text moves, unless that is refused.
fn moved_lines(name: &str, text: &str) -> Option<Vec<u64>> {
    let state = State::new();
    let text = Text::from(text);
    let whole = Span::new(0, text.len());
    let buffer = Buffer::new(BufferKind::File, name.into());
    let cx = Context::new(&state, &buffer, &whole.into()).with_text(text.clone(), whole.into());

    let mut reindenter = Reindenter::new(&cx)?;
    let is_moved = |line: &u64| reindenter.indent(text.line_start(*line)).is_some();
    Some((0..=text.line_of(text.len())).filter(is_moved).collect())
}

#[test]
fn indenting_again_changes_nothing() {
    let all = [
        ("f.rb", RUBY),
        ("f.ex", ELIXIR),
        ("f.sh", SHELL),
        ("f.cmake", CMAKE),
        ("f.nix", NIX),
        ("f.svelte", SVELTE),
    ];
    for (name, samples) in all {
        let moved = moved_lines(name, &samples.replace("----\n", ""));
        assert_eq!(moved, Some(Vec::new()), "{name}");
    }
}

#[test]
fn indenting_again_keeps_the_blanks_that_have_a_meaning() {
    let page = "<p>\n  <pre>\n a\n</pre>\n<br>\n  <script>\n    b = `\nc`;\n  </script>\n</p>";
    assert_eq!(moved_lines("f.html", page), Some(Vec::from([4])));

    let ruby = "class A\n=begin\n  a\n=end\n  b\nend";
    assert_eq!(moved_lines("f.rb", ruby), Some(Vec::new()));

    let php = "<?php\nif ($a) {\n    b();\n}\n";
    assert_eq!(moved_lines("f.php", php), Some(Vec::new()));
    assert_eq!(moved_lines("f.php", "<?php\n?>\n  <p>\n<?php\n"), None);
}

#[test]
fn a_style_that_the_text_has_continues() {
    #[rustfmt::skip]
    let rows = [
        ["f.sh", "case a in\n  b)\n    c|", "\n;;\nd)\ne\nesac", "\n    ;;\n  d)\n    e\nesac"],
        ["f.sh", "case a in|\n  b)\n    c", "\nd)", "\n  d)"],
        ["f.rb", "a = if b\n      c\n    end|", "\nd", "\nd"],
        ["Makefile", "ifdef A\n\tB = 1|", "\nC = 2\nendif", "\n\tC = 2\nendif"],
        ["Makefile", "a:\n\tb|\n\tc", "\n\nd", "\n\n\td"],
        ["f.hs", "a = do\n  b|\n  c", "\n\nd", "\n\n  d"],
    ];
    for [name, before, keys, inserted] in rows {
        let mut document = Document::new(name, before);
        document.type_text(keys);
        let expected = before.replace('|', &[inserted, "|"].concat());
        assert_eq!(document.marked(), expected);
    }
}
