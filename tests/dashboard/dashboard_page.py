#!/usr/bin/python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""dashboard_page.py COMMANDS: does in a browser what the lines of a pipe say.

Each line is the name of a Browser's method and its arguments, parted by tabs. A line of output
answers each: "ok", or what went wrong.
"""
import pathlib
import sys

import browser

METHODS = {"open", "wait_text", "wait_gone", "click", "type", "press", "reload",
           "wait_for", "stays"}
OVERLAPPING_TEXT = pathlib.Path(__file__).with_name("overlapping_text.js").read_text()


def fits(page: browser.Browser, width: str, height: str, theme: str) -> None:
    """Shows the page in this size, and fails if it scrolls sideways or texts overlap."""
    page.show_as(int(width), int(height), theme)
    # A phone zooms out of a page that is too wide, so innerWidth would grow with the page.
    page.wait_for(f"document.documentElement.scrollWidth <= {width}")
    page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
    if overlaps := page.evaluate(OVERLAPPING_TEXT):
        raise RuntimeError(f"{len(overlaps)} pairs of texts overlap: {'; '.join(overlaps[:5])}")


def main() -> int:
    with browser.Browser() as page, open(sys.argv[1], encoding="utf-8") as commands:
        page.show_as(1366, 768)
        for line in commands:
            name, *arguments = line.rstrip("\n").split("\t")
            try:
                if name == "fits":
                    fits(page, *arguments)
                elif name in METHODS:
                    getattr(page, name)(*arguments)
                else:
                    raise ValueError(f"there is no {name}")
                complaints = page.complaints()
                print("; ".join(complaints) if complaints else "ok", flush=True)
            except (RuntimeError, TimeoutError, ValueError) as error:
                print(str(error).replace("\n", " | "), flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
