import unittest

from words import most_frequent


class Words(unittest.TestCase):
    def test_words_are_listed_by_their_counts(self) -> None:
        text = "b_1 (a) größer, b_1;\r\n\tgrößer b_1"
        self.assertEqual(most_frequent(text), "      3 b_1\n      2 größer\n      1 a\n")

    def test_no_more_than_ten_are_listed(self) -> None:
        lines = most_frequent("l k j i h g f e d c b a").splitlines()
        self.assertEqual((len(lines), lines[-1]), (10, "      1 j"))

    def test_a_text_without_words_has_none(self) -> None:
        self.assertEqual(most_frequent(""), "")
        self.assertEqual(most_frequent(" -\n"), "")
