#!/usr/bin/env python3
"""corpus.py: converts between the committed fuzz corpus and the single files that libFuzzer uses.

corpus/TARGET.txt has one line NAME=BYTES for each input, sorted by name. Both parts are percent-encoded and contain
no whitespace, so neither an editor nor git's line-ending conversion changes an input. To remove one, delete its line.
"""
import argparse
import string
import sys
from pathlib import Path
from urllib.parse import quote, unquote, unquote_to_bytes

HERE = Path(__file__).resolve().parent
UNESCAPED = string.punctuation.replace("%", "")


def read(corpus: Path) -> dict[str, bytes]:
    lines = corpus.read_text().split() if corpus.exists() else []
    return {unquote(name): unquote_to_bytes(data) for name, data in (line.split("=", 1) for line in lines)}


def add(corpus: Path, paths: list[Path]) -> None:
    inputs = read(corpus)
    for path in paths:
        for file in path.iterdir() if path.is_dir() else [path]:
            data = file.read_bytes()
            if inputs.setdefault(file.name, data) != data:
                sys.exit(f"{corpus} has another input named {file.name}; rename the file")
    corpus.write_text("".join(f"{quote(name)}={quote(data, UNESCAPED)}\n" for name, data in sorted(inputs.items())))


def unpack(corpus: Path, directory: Path) -> None:
    directory.mkdir(parents=True, exist_ok=True)
    for name, data in read(corpus).items():
        (directory / Path(name).name).write_bytes(data)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    commands = parser.add_subparsers(dest="command", required=True)
    adding = commands.add_parser("add", help="add files, or all files of directories, under their names")
    unpacking = commands.add_parser("unpack", help="write each input to a file")
    for command in adding, unpacking:
        command.add_argument("target", metavar="TARGET", choices=sorted(cc.stem for cc in HERE.glob("targets/*.cc")))
    adding.add_argument("paths", metavar="PATH", type=Path, nargs="+")
    unpacking.add_argument("directory", metavar="DIRECTORY", type=Path)
    options = parser.parse_args()
    corpus = HERE / "corpus" / f"{options.target}.txt"
    try:
        if options.command == "add":
            add(corpus, options.paths)
        else:
            unpack(corpus, options.directory)
    except OSError as error:
        sys.exit(f"corpus.py: {error}")


if __name__ == "__main__":
    main()
