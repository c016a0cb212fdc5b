"""The programs that a Mac has, with their options, and a check of a command against them.

The options are those that Apple's sources hand to `getopt`: shell_cmds-329, file_cmds-457, text_cmds-199,
adv_cmds-237, system_cmds-1026 and lsof-76 of https://github.com/apple-oss-distributions.
"""

from __future__ import annotations

import getopt
import re
from collections.abc import Sequence

# A letter with a colon takes a value, as does a long option with an equals sign.
OPTIONS = {
    "awk": "F:f:v:",
    "base64": "b:Ddhi:o:w: decode",
    "basename": "as:",
    "cat": "belnstuv",
    "chgrp": "HLPRfhnvx",
    "chmod": "ACEHILNPRVXafghinorstuvwx",
    "chown": "HLPRfhnvx",
    "cksum": "o:",
    "comm": "123i",
    "cp": "HLPRacfilNnprSsvXx",
    "cut": "b:c:d:f:snw",
    "date": "f:IjnRr:uv:z:",
    "df": "abcgHhIiklmnPtT:Y, si",
    "dirname": "",
    "dmesg": "",
    "du": "AB:HI:LPasd:cghklmnrt:x si",
    "env": "0C:iP:S:u:v",
    "getconf": "av:",
    "grep": "0123456789A:B:C:D:EFGHIJLMOSRUVXZabcd:e:f:hilm:nopqrsuvwxyz"
    " color= exclude= exclude-dir= include= line-buffered null quiet",
    "gzip": "123456789acdfhklLNnqrS:tVv",
    "head": "0123456789n:c: bytes= lines=",
    "hostname": "fsd",
    "id": "AFPGagnpru",
    "install": "B:bCcD:df:g:h:l:M:m:N:o:pSsT:Uv",
    "ln": "FLPfhinsvw",
    "ls": "@1ABCD:FGHILOPRSTUWXabcdefghiklmnopqrstuvwxy%, color=",
    "mkdir": "m:pv",
    "mkfifo": "m:",
    "mktemp": "dp:qt:u directory quiet",
    "mv": "fhinv",
    "nice": "n:",
    "nohup": "",
    "pgrep": "DF:G:ILP:U:ac:d:fg:ilnoqt:u:vx",
    "printenv": "",
    "ps": "aACcdeEfg:G:hjLlMmO:o:p:rSTt:U:u:vwx",
    "readlink": "fn",
    "realpath": "q",
    "rm": "dfiIPRrvWx",
    "rmdir": "pv",
    "sed": "EHI:ae:f:i:lnru",
    "seq": "f:hs:t:w",
    "sleep": "",
    "sort": "bcCdfghik:Mmno:RrsS:t:T:uVz key= numeric-sort reverse unique",
    "stat": "f:FlLnqrst:x",
    "sysctl": "AabB:def:FhilNnoqtwWxX",
    "tail": "0123456789Fb:c:fn:qrv bytes= lines= quiet",
    "tee": "ai",
    "touch": "A:acd:fhmr:t:",
    "tr": "Ccdsu",
    "uname": "amnoprsv",
    "uniq": "Dcdif:s:u",
    "wc": "clmwL",
    "which": "as",
    "whoami": "",
    "xargs": "0E:I:J:L:n:oP:pR:S:s:rtx no-run-if-empty null",
}
# A Mac has these too. They come from the same makers as on Linux, or take no options in the usual way.
UNCHECKED = (
    *("[", "bash", "curl", "dash", "diff", "echo", "expr", "false", "file", "git", "iconv", "kill", "less"),
    *("launchctl", "locale", "lsof", "more", "openssl", "printf", "pwd", "rsync", "scp", "sh", "ssh"),
    *("ssh-keygen", "sudo", "sync", "tar", "test", "true", "tty", "vi", "yes", "zsh"),
)
# The operands of these are another command.
PASS_ON = ("env", "nice", "nohup", "xargs")
PS_COLUMNS = re.compile(
    r"%cpu|%mem|args|comm|command|etime|gid|group|lstart|nice|pcpu|pgid|pid|pmem|ppid|pri|rss|ruid|ruser|sess"
    r"|start|stat|state|time|tpgid|tty|ucomm|uid|user|vsz"
)
FIND_WORDS = re.compile(
    r"-([EHLPXdsx]|[acm](min|time)|a|and|delete|depth|empty|exec|execdir|false|gid|group|i?(l?name|path|regex)"
    r"|inum|links|ls|(max|min)depth|mount|newer\w*|no(group|user|t)|or?|perm|print0?|prune|quit|samefile|size"
    r"|true|type|uid|user|xdev|[^a-z].*)"
)


def has(program: str) -> bool:
    """Whether a Mac has this program."""
    return program in (*OPTIONS, *UNCHECKED, "find")


def refusal(words: Sequence[str]) -> str:
    """Why a Mac would not run this command as Linux does; "" if it would."""
    program, *arguments = words
    if not has(program):
        return f"a Mac has no `{program}`"
    if program == "find":
        own = re.sub(r"\0-exec(dir)?\0.*?\0[;+](?=\0|$)", "", "\0".join(["", *arguments])).split("\0")
        unknown = [word for word in own if word.startswith("-") and not FIND_WORDS.fullmatch(word)]
        return f"a Mac's `find` has no {unknown[0]}" if unknown else ""
    if program not in OPTIONS:
        return ""
    letters, *long_names = OPTIONS[program].split(" ")
    try:
        options, operands = getopt.getopt(arguments, letters, long_names)
    except getopt.GetoptError as error:
        return f"a Mac's `{program}` says: {error}"
    late = [word for word in operands if re.match(r"--?[A-Za-z]", word)]
    if late and program not in PASS_ON and "--" not in arguments[: len(arguments) - len(operands)]:
        return f"a Mac's `{program}` takes {late[0]} for an operand, because it follows one"
    return next(filter(None, (_bad_value(program, *option) for option in options)), "")


def _bad_value(program: str, option: str, value: str) -> str:
    """The options that both systems have, but with other values."""
    if program == "ps" and option in ("-o", "-O"):
        columns = [column.partition("=")[0] for column in re.split("[, ]", value)]
        if unknown := [column for column in columns if not PS_COLUMNS.fullmatch(column)]:
            return f"a Mac's `ps` has no column {unknown[0]}"
    if program == "sed" and option == "-i" and not re.fullmatch(r"([.~]\w*)?", value):
        return f"a Mac's `sed -i` takes `{value}` for the suffix of a backup"
    if program == "head" and value.startswith("-"):
        return "a Mac's `head` takes no negative count"
    return ""
