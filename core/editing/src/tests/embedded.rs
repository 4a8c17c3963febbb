//! Comments and indentation in templates, front matter and MDX.

use super::check;

/// A file's name, the text before a line, the line, the line as a comment, and the text after it.
#[rustfmt::skip]
const COMMENTS: &[[&str; 5]] = &[
    ["f.php", "<?php\n", "go();|", "// go();|", ""],
    ["f.php", "", "go();|", "// go();|", ""],
    ["f.php", "", "<p>é|", "<!-- <p>é| -->", ""],
    ["f.php", "<div>\n", "é|", "<!-- é| -->", ""],
    ["f.php", "<?php go(); ?>\n", "<p>|", "<!-- <p>| -->", ""],
    ["f.php", "<?php // it's ?>\n", "<p>|", "<!-- <p>| -->", ""],
    ["f.php", "<p>\n", "<b><?= $a ?>|", "<?php /* <b><?= $a ?>| */ ?>", ""],
    ["f.php", "", "<?php /* a */ f() ?>|", "<?php /* <?php /\\* a *\\/ f() ?>| */ ?>", ""],
    ["f.php", "<p>it's <?php\n", "go();|", "// go();|", "\n?>"],
    ["f.php", "<?php\n$a = '?>'; /* ?> */\n", "go();|", "// go();|", ""],
    ["f.php", "<?php\n$a = <<<'E'\n?> '\nE;\n", "go();|", "// go();|", ""],
    ["f.php", "<?php a() ?>\n<script>\n", "go();|", "// go();|", ""],
    ["f.php", "<?php a() ?>\n<style>\n", "a {}|", "/* a {}| */", ""],
    ["f.php", "<a b=\"<?= $c->d ?>\"\n", "e|", "<?php /* e| */ ?>", "\n>"],
    ["f.blade.php", "<a\n", "b|", "{{-- b| --}}", "\n>"],
    ["f.blade.php", "@if ($a)\n", "{{ $a }}|", "{{-- {{ $a }}| --}}", ""],
    ["f.blade.php", "@php\n", "go();|", "// go();|", "\n@endphp"],
    ["f.blade.php", "@php\n@endphp\n@php($a = 1)\n", "a|", "{{-- a| --}}", ""],
    ["f.erb", "<% a %>\n", "<%= b %>|", "<%# <%= b %\\>| %>", ""],
    ["f.erb", "<%\n", "go|", "# go|", "\n%>"],
    ["f.heex", "<%= f(\n", "a|", "# a|", "\n) %>"],
    ["f.jsp", "<%-- <% --%>\n<%\n", "go();|", "// go();|", "\n%>"],
    ["f.twig", "{{ a }}\n", "<p>|", "{# <p>| #}", ""],
    ["f.twig", "{% set a = [\n", "1,|", "# 1,|", "\n] %}"],
    ["f.j2", "{% raw %}{{{% endraw %}\n", "<p>|", "{# <p>| #}", ""],
    ["f.svelte", "{#if a}it's\n", "<p>|", "<!-- <p>| -->", "\n{/if}"],
    ["f.svelte", "<a on:click={() => {\nf('}}');\n", "go();|", "// go();|", "\n}}>"],
    ["f.svelte", "<style>\na {\n", "b: c;|", "/* b: c;| */", ""],
    ["f.html", "<script>\na = `<p>\n", "</p>`;|", "// </p>`;|", "\n</script>"],
    ["f.astro", "---\n", "go();|", "// go();|", "\n---"],
    ["f.md", "---\n", "a: 1|", "# a: 1|", "\n---"],
    ["f.md", "+++\n", "a = 1|", "# a = 1|", "\n+++"],
    ["f.md", "---\na: 1\n---\n", "b|", "<!-- b| -->", "\n\n---"],
    ["f.md", "---\n", "b|", "<!-- b| -->", ""],
    ["f.html", "---\n", "a: 1|", "# a: 1|", "\n---"],
    ["f.mdx", "---\n", "a: 1|", "# a: 1|", "\n---"],
    ["f.mdx", "src/*\n\n", "<A />|", "{/* <A />| */}", ""],
    ["f.mdx", "", "import A from 'a'|", "{/* import A from 'a'| */}", ""],
    ["f.mdx", "a\n\nexport const b = {\n", "c: 1,|", "// c: 1,|", "\n}"],
    ["f.mdx", "import A from 'a'\n\n", "b|", "{/* b| */}", ""],
    ["f.mdx", "```py\n", "a|", "# a|", "\n```"],
];

#[test]
fn a_comment_is_in_the_language_of_its_line() {
    for [name, before, line, comment, after] in COMMENTS {
        let plain = [*before, line, after].concat();
        let commented = [*before, comment, after].concat();
        check_both_ways(name, &plain, &commented);
    }
}

#[test]
fn the_middle_of_a_long_php_file_is_code() {
    let before = ["<?php\n", &"go();\n".repeat(40_000), "$a = '<?xml ?>';\n"].concat();
    let [plain, commented] = ["b();|", "// b();|"].map(|line| [&before, line].concat());
    check("f.php", &[[&plain, "<comment>", &commented]]);
}

#[test]
fn a_tag_of_jinja_cannot_contain_a_comment() {
    let row = ["{% set a = [\n1|\n] %}", "<comment>", "!InsideTag"];
    check("f.j2", &[row]);
}

/// Checks that a text gets these comments, and that toggling again restores it.
fn check_both_ways(name: &str, plain: &str, commented: &str) {
    let rows = [
        [plain, "<comment>", commented],
        [commented, "<comment>", plain],
    ];
    check(name, &rows);
}

#[test]
fn lines_that_cross_into_another_language_are_refused() {
    let rows = [
        ["f.php", "<?php\n«a();\n?>\n<p>»"],
        ["f.php", "<?php\n«a(); ?>\n<p>\n<?php\nb();»"],
        ["f.php", "«<?php\na();»\nb();"],
        ["f.php", "<?php\na(); ?>|\n<p>|"],
        ["f.html", "<script>\n«a();\n</script>»"],
        ["f.html", "<script>\n«a();\n</script>\n<script>\nb();»"],
        ["f.html", "«<script>\na();»\n</script>"],
        ["f.html", "<script>\na();\n</script>|"],
        ["f.vue", "<script>\n«a\n</script>\n<style>\nb»\n</style>"],
        ["f.md", "```py\n«a\n```\nb»"],
        ["f.md", "«a\n```py\nb»\n```"],
        ["f.md", "```py\na\n```|"],
        ["f.md", "---\n«a: 1\n---\nb»"],
        ["f.md", "---\na: 1\n---|"],
        ["f.erb", "<%\n«a\n%>\n<p>»"],
        ["f.twig", "{% set a = [\n«1\n] %}\n<p>»"],
    ];
    for [name, text] in rows {
        check(name, &[[text, "<comment>", "!MixedLanguages"]]);
    }
}

#[test]
fn a_whole_section_or_tag_gets_the_comments_of_the_text_around_it() {
    let rows = [
        ["f.html", "<script>\na();\n</script>", "<!-- ", " -->"],
        ["f.html", "<script\na>\nb();\n</script>", "<!-- ", " -->"],
        ["f.html", "<a\nb='>'\n>", "<!-- ", " -->"],
        ["f.svelte", "<a b={() => {\nc();\n}}>", "<!-- ", " -->"],
        ["f.md", "```py\na\n```", "<!-- ", " -->"],
        ["f.md", "---\na: 1\n---", "<!-- ", " -->"],
        ["f.mdx", "import A from 'a'\nimport 'b'", "{/* ", " */}"],
        ["f.php", "<?php\na();\n?>", "<?php /* ", " */ ?>"],
    ];
    for [name, text, open, close] in rows {
        let lines = text.replace('\n', &[close, "\n", open].concat());
        let plain = ["«", text, "»\n\nz"].concat();
        let commented = ["«", open, &lines, close, "»\n\nz"].concat();
        check_both_ways(name, &plain, &commented);
    }
}

#[test]
fn each_cursor_gets_the_comments_of_its_own_language() {
    check_both_ways(
        "f.html",
        "a|\n<script>\nb|\n</script>\n<style>\nc|\n</style>",
        "<!-- a| -->\n<script>\n// b|\n</script>\n<style>\n/* c| */\n</style>",
    );
    check_both_ways(
        "f.php",
        "<?php\na();|\n?>\n<p>|",
        "<?php\n// a();|\n?>\n<!-- <p>| -->",
    );

    let [plain, commented] = ["a|\n\n", "<!-- a| -->\n\n"].map(|line| line.repeat(600));
    check_both_ways("f.html", &plain, &commented);
}

#[test]
fn the_attributes_of_a_tag_are_refused() {
    let rows = [
        ["f.html", "<a\nb|\n>"],
        ["f.html", "<a\nb>|"],
        ["f.html", "«<a\nb»\nc>"],
        ["f.html", "<a\n«b>\nc»"],
        ["f.html", "<SCRIPT\nsrc='a'|\n></SCRIPT>"],
        ["f.xml", "<?xml?>\n<a b='>'\nc='d'|/>"],
        ["f.vue", "<a :b=\"{\nc: d > 1,|\n}\">"],
        ["f.svelte", "<a b={() => c}\nd|\n>"],
        ["f.md", "a\n\n<img\nsrc='b'|\n>"],
        ["f.md", "```html\n<a\nb|\n>\n```"],
        ["f.mdx", "<A\nb|\n/>"],
    ];
    for [name, text] in rows {
        check(name, &[[text, "<comment>", "!InsideTag"]]);
    }

    let misplaced = ["<a\n<!-- b| -->\n>", "<comment>", "<a\nb|\n>"];
    check("f.html", &[misplaced]);
}

#[test]
fn what_only_looks_like_an_open_tag_is_not_refused() {
    let rows = [
        ["f.html", "<!-- <a -->\n"],
        ["f.html", "<script>a<b</script>\n"],
        ["f.html", "<a b=it's>\n"],
        ["f.vue", "{{ a<b }}\n"],
        ["f.xml", "<![CDATA[ <a ]]>\n"],
        ["f.php", "<a b=\"<?= $c[\"d\"] ?>\">\n"],
        ["f.md", "if a<b\n"],
    ];
    for [name, before] in rows {
        let [plain, commented] = ["z|", "<!-- z| -->"].map(|line| [before, line].concat());
        check_both_ways(name, &plain, &commented);
    }
}

#[test]
fn typing_follows_the_language_at_the_cursor() {
    check(
        "f.php",
        &[
            ["<?php if ($a) {|", "\n", "<?php if ($a) {\n    |"],
            ["<p><?= f(|) ?>", "'", "<p><?= f('|') ?>"],
            ["<?php a() ?>\n<ul>|", "\n", "<?php a() ?>\n<ul>\n    |"],
        ],
    );
}
