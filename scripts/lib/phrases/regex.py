"""Expands a grep pattern into its alternatives, each a plain text with GAP where anything may stand."""
import re

from .shell import VARIABLE

GAP = "\0"
TOKEN = re.compile(
    f"{VARIABLE}\\w*{VARIABLE}" + r"|\[\^?\]?(?:\[:\w+:\]|[^]])*\]|\(\?:|\\.|\{\d*,?\d*\}|.", re.S)
DIGITS = re.compile(r"\[[-0-9.]+\]|\\d")


def extended(pattern: str, syntax: str) -> str:
    if syntax == "F":
        return re.sub(r"[][\\.*+?(){}|^$]", r"\\\g<0>", pattern)
    if syntax == "G":  # these characters are special with a backslash, and plain without
        return "".join(token[1] if re.fullmatch(r"\\[+?(){}|]", token) else "\\" + token if token in "+?(){}|"
                       else token for token in TOKEN.findall(pattern))
    return pattern


def atom(token: str, before: str, after: str) -> str:
    if DIGITS.fullmatch(token) or (token.startswith(VARIABLE) and before.isalnum()):  # as in node$i
        return "0"
    if token == ".":  # in grastate.dat it is meant as a dot
        return "." if before.isalnum() and after.isalnum() else GAP
    if token in "^$" or token[0] in "[" + VARIABLE or re.fullmatch(r"\\[\w<>]", token):
        return GAP
    return token[-1]


def expand(tokens: list[str]) -> list[str]:
    """Consumes the tokens up to the parenthesis that closes the group."""
    done: list[str] = []
    texts = [""]
    while tokens and (token := tokens.pop(0)) != ")":
        if token == "|":
            done, texts = done + texts, [""]
            continue
        choices = expand(tokens) if token[0] == "(" else [atom(token, texts[0][-1:], "".join(tokens[:1]))]
        if tokens and (tokens[0] in "*+?" or re.fullmatch(r"\{.*\}", tokens[0])):
            if tokens.pop(0) == "?":
                choices.append("")
            elif choices != ["0"]:
                choices = [GAP]
        texts = [text + choice for text in texts for choice in choices]
    return done + texts


def alternatives(pattern: str, syntax: str) -> list[str]:
    return list(dict.fromkeys(expand(TOKEN.findall(extended(pattern, syntax)))))
