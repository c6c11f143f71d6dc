"""The texts that the product can print, and whether a phrase can be put together from them.

A format is cut into pieces at its conversions. A phrase exists if it lies within one piece, or is a chain of
pieces and values: the end of a piece, whole pieces or values, the start of a piece. A conversion cannot stand for
arbitrary words, or "%s" would match every phrase."""
import re
from collections.abc import Iterable, Iterator

from .regex import GAP

C_TOKEN = re.compile(r'/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\])*"|\'(?:\\.|[^\'\\])*\'|^#[^\n"]*'
                     r"|\d(?:'?\w)*|\w+|\S", re.S | re.M)
CONVERSION = re.compile(r"%[-+#0]*[\d*]*(?:\.[\d*]+)?(?:hh|ll|[hlzjt])?[diuxXofgescpm]|\n")
# A number, name, path or address, or the user's input in quotes.
VALUE = re.compile(r"[\w./=@-]*(?:\d|\w[./=]\w|/\w)[\w./=@-]*|(?<=['\"])[^'\"]+(?=['\"])|(?<=['\"])[\w.]+$")


def c_strings(source: str) -> Iterator[str]:
    """String literals, with adjacent ones joined. A macro between two of them counts as a conversion."""
    text = None
    for token in C_TOKEN.findall(source) + [";"]:
        if token.startswith(("/*", "//")) or token == "\\":
            continue
        if token.startswith('"'):
            text = (text or "") + re.sub(r"\\(.)", lambda m: "\n" if m[1] in ("n", "r", "t") else m[1], token[1:-1])
        elif text is not None and re.fullmatch(r"[A-Z]\w+", token):
            text += "d" if token.startswith("PRI") else "%s"
        elif text is not None:
            yield text
            text = None


def shell_strings(source: str) -> Iterator[str]:
    for line in source.split("\n"):
        if not line.lstrip().startswith("#"):
            yield re.sub(r"\$\{[^}]*\}|\$\w+", "%s", line)


class Messages:
    def __init__(self, formats: Iterable[str], ignore_case: bool) -> None:
        self.ignore_case = ignore_case
        self.formats = {self.normal(CONVERSION.sub(GAP, text.replace("%%", "\2")).replace("\2", "%"))
                        for text in formats}
        self.whole = {text.strip(" ." + GAP) for text in self.formats}
        self.text = GAP + GAP.join(self.formats) + GAP

    def normal(self, text: str) -> str:
        """An unescaped dot in a pattern matches the underscore of an option's name too."""
        return (text.lower() if self.ignore_case else text).replace("_", ".")

    def chain(self, phrase: str) -> bool:
        if phrase in self.text:
            return True
        # Positions that a chain reaches, each with whether its last link was a value or a whole string.
        reached = {(0, True)}
        for start in range(len(phrase)):
            for complete in (True, False):
                if (start, complete) in reached:
                    reached.update(self.links(phrase, start, complete))
        return any(end == len(phrase) for end, _ in reached)

    def links(self, phrase: str, start: int, after_complete: bool) -> Iterator[tuple[int, bool]]:
        if value := VALUE.match(phrase, start):
            yield from ((end, True) for end in range(start + 1, value.end() + 1)
                        if VALUE.fullmatch(phrase, start, end) or end == value.end())
        # Two texts that merely end and start with the right words do not make a sentence.
        in_sentence = re.search(r"[A-Za-z] *$", phrase[:start]) and re.match(r" *[A-Za-z]", phrase[start:])
        for end in range(start + 1, len(phrase) + 1):
            if phrase[end - 1:end + 1].isalpha() and end < len(phrase):
                continue
            link = phrase[start:end]
            head = GAP + link if start else link
            if head not in self.text:
                return
            complete = link.strip() in self.whole and link.strip() != ""
            if (end == len(phrase) or head + GAP in self.text) and (complete or after_complete or not in_sentence):
                yield end, complete

    def beside(self, word: str, neighbours: list[str]) -> bool:
        """A single word is found nearly always, so it must share a format with the text before or after it, unless
        the message is visibly made of several: by a leading "%s: ", or by appending ". Word"."""
        if word in self.whole or not neighbours:
            return True
        if f"{GAP}. {word} " in self.text:
            return True
        return word in self.text and any(
            (word in text or text.startswith(GAP + ": ")) and any(other in text for other in neighbours)
            for text in self.formats)

    def missing(self, alternative: str, sent: str) -> str | None:
        """The first part of the alternative that no message has. A message may repeat a word that was `sent`."""
        parts = [part.strip() for part in self.normal(alternative).split(GAP) if re.search(r"[^\W\d]", part)]
        for i, part in enumerate(parts):
            neighbours = [" ".join(words[-2:] if j < i else words[:2]) for j in (i - 1, i + 1) if 0 <= j < len(parts)
                          if (words := re.findall(r"(?<![\w.])[A-Za-z][A-Za-z-]*(?![\w.])", parts[j]))]
            if part.isalpha() and re.search(rf"([=/'_]|\\n){part}\b", sent):
                continue
            if not self.chain(part) or (part.isalpha() and not self.beside(part, neighbours)):
                return part
        return None
