"""Counts words. This module does not use apex, so ordinary unit tests can import it."""

import re
from collections import Counter

from more_itertools import take

LISTED = 10


def most_frequent(text: str) -> str:
    """Returns a line for each of the most frequent words. Ties are in alphabetical order."""
    counts = Counter(re.findall(r"\w+", text))
    words = sorted(counts, key=lambda word: (-counts[word], word))
    return "".join(f"{counts[word]:7} {word}\n" for word in take(LISTED, words))
