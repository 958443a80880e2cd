# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""An option of a part, with one default for the page and one for --quick."""
import argparse
import dataclasses

Value = float | list[str]


@dataclasses.dataclass
class Option:
    """A number, or a choice of some of the words in `full`."""

    name: str
    full: Value
    quick: Value
    meaning: str
    least: float = 1

    def add_to(self, parser: argparse.ArgumentParser) -> None:
        full, quick = (",".join(one) if isinstance(one, list) else one
                       for one in (self.full, self.quick))
        parser.add_argument(f"--{self.name.replace('_', '-')}", type=self._parse,
                            help=f"{self.meaning} (default: {full}; quick: {quick})")

    def complete(self, options: argparse.Namespace) -> None:
        if getattr(options, self.name) is None:
            setattr(options, self.name, self.quick if options.quick else self.full)

    def _parse(self, text: str) -> Value:
        if isinstance(self.full, list):
            if set(words := text.split(",")) <= set(self.full):
                return words
            raise argparse.ArgumentTypeError(f"found {text}; allowed: {','.join(self.full)}")
        kind = type(self.full)
        try:
            if (number := kind(text)) >= self.least:
                return number
        except ValueError:
            pass
        raise argparse.ArgumentTypeError(
            f"found {text}; allowed: {kind.__name__}, {self.least:g} or more")
