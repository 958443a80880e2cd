# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A real browser, driven over the DevTools protocol by a pair of pipes: no library is needed."""
import base64
import json
import os
import shutil
import subprocess
import tempfile
import time
from collections.abc import Sequence
from typing import Any

PROGRAMS = ("chromium", "chromium-browser", "google-chrome")
FLAGS = ("--headless", "--remote-debugging-pipe", "--disable-gpu", "--disable-quic",
         "--no-first-run", "--disable-background-networking", "--disable-component-update",
         "--disable-sync", "--hide-scrollbars", "--mute-audio", "--disable-dev-shm-usage")
PATIENCE_S = 60.0


def program() -> str | None:
    """The browser; None if there is none."""
    return next((found for name in PROGRAMS if (found := shutil.which(name))), None)


class Browser:
    """One browser with one page, gone at the end of the `with`."""

    def __init__(self, flags: Sequence[str] = ()) -> None:
        self.directory = tempfile.TemporaryDirectory(prefix="rollcall-browser-",
                                                     ignore_cleanup_errors=True)
        found = program()
        if found is None:
            raise FileNotFoundError("there is no Chromium here")
        to_browser, self.out = os.pipe()
        self.into, from_browser = os.pipe()
        command = [found, *FLAGS, *flags, f"--user-data-dir={self.directory.name}", "about:blank"]
        # Chromium has no sandbox for root.
        if os.geteuid() == 0:
            command.insert(1, "--no-sandbox")
        # The browser reads from its descriptor 3 and writes to 4.
        script = f'exec 3<&{to_browser} 4>&{from_browser}; exec "$@"'
        self.process = subprocess.Popen(["bash", "-c", script, "browser", *command],
                                        pass_fds=(to_browser, from_browser),
                                        stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        os.close(to_browser)
        os.close(from_browser)
        self.rest = b""
        self.number = 0
        self.session = ""
        self.events: list[dict[str, Any]] = []
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        attached = self.call("Target.attachToTarget", targetId=target, flatten=True)
        self.session = attached["sessionId"]
        for domain in ("Page", "Runtime", "Log", "Network"):
            self.call(f"{domain}.enable")

    def __enter__(self) -> "Browser":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        os.close(self.out)
        os.close(self.into)
        self.directory.cleanup()

    def _read(self) -> dict[str, Any]:
        while b"\0" not in self.rest:
            piece = os.read(self.into, 1 << 20)
            if not piece:
                raise EOFError("the browser has gone")
            self.rest += piece
        message, self.rest = self.rest.split(b"\0", 1)
        found: dict[str, Any] = json.loads(message)
        return found

    def call(self, method: str, **parameters: Any) -> dict[str, Any]:
        """One command of the protocol, and its result."""
        self.number += 1
        message = {"id": self.number, "method": method, "params": parameters}
        if self.session:
            message["sessionId"] = self.session
        os.write(self.out, json.dumps(message).encode() + b"\0")
        while True:
            answer = self._read()
            if answer.get("id") == self.number:
                break
            self.events.append(answer)
        if "error" in answer:
            raise RuntimeError(f"{method}: {answer['error']['message']}")
        result: dict[str, Any] = answer["result"]
        return result

    def evaluate(self, expression: str) -> Any:
        """The value of a JavaScript expression in the page; waits for a promise."""
        result = self.call("Runtime.evaluate", expression=expression, returnByValue=True,
                           awaitPromise=True)
        if "exceptionDetails" in result:
            raise RuntimeError(f"{expression}: {result['exceptionDetails']}")
        return result["result"].get("value")

    def wait_for(self, expression: str, seconds: float = PATIENCE_S) -> None:
        """Until the expression is true."""
        deadline = time.monotonic() + seconds
        while not self.evaluate(f"!!({expression})"):
            if time.monotonic() > deadline:
                text = self.evaluate("document.body.innerText.slice(0, 1500)")
                raise TimeoutError(f"after {seconds:g} s not so: {expression}\nThe page:\n{text}")
            time.sleep(0.05)

    def text(self) -> str:
        """All that the page shows."""
        return str(self.evaluate("document.body.innerText"))

    def wait_text(self, text: str, seconds: float = PATIENCE_S) -> None:
        """Until the page shows the text."""
        self.wait_for(f"document.body.innerText.includes({json.dumps(text)})", seconds)

    def wait_gone(self, text: str, seconds: float = PATIENCE_S) -> None:
        """Until the page does not show the text any more."""
        self.wait_for(f"!document.body.innerText.includes({json.dumps(text)})", seconds)

    def stays(self, text: str, seconds: str) -> None:
        """Fails if the page stops showing the text within that time."""
        deadline = time.monotonic() + float(seconds)
        while time.monotonic() < deadline:
            if text not in self.text():
                raise RuntimeError(f"{text} has gone")
            time.sleep(0.02)

    def reload(self) -> None:
        """As a user who presses F5."""
        self.call("Page.reload")
        self.wait_for("document.readyState === 'complete'")

    def open(self, url: str) -> None:
        """Goes to a page, and waits until it is loaded."""
        self.call("Page.navigate", url=url)
        is_there = f"location.href.startsWith({json.dumps(url)})"
        self.wait_for(f"{is_there} && document.readyState === 'complete'")

    def click(self, selector: str, text: str = "") -> None:
        """On the first element that has the text, wherever it has moved to by then."""
        find = (f"[...document.querySelectorAll({json.dumps(selector)})]"
                f".find((one) => one.textContent.includes({json.dumps(text)}))")
        self.wait_for(find)
        self.evaluate(f"(() => {{ const one = {find}; one.focus(); one.click(); }})()")

    def type(self, text: str) -> None:
        """As if from the keyboard, into what has the focus."""
        self.call("Input.insertText", text=text)

    def press(self, key: str) -> None:
        """One key, "Enter" or "ArrowRight"."""
        code = {"Enter": 13, "Escape": 27, "ArrowRight": 39, "ArrowDown": 40, "Tab": 9}.get(key, 0)
        text = {"Enter": "\r"}.get(key, key if len(key) == 1 else "")
        self.call("Input.dispatchKeyEvent", type="keyDown", key=key, text=text,
                  windowsVirtualKeyCode=code)
        self.call("Input.dispatchKeyEvent", type="keyUp", key=key, windowsVirtualKeyCode=code)

    def show_as(self, width: int, height: int, theme: str = "light", scale: float = 1) -> None:
        """The size of the window, and what the system prefers."""
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height,
                  deviceScaleFactor=scale, mobile=width < 600)
        self.call("Emulation.setEmulatedMedia",
                  features=[{"name": "prefers-color-scheme", "value": theme}])

    def screenshot(self, path: str, whole: bool = False) -> None:
        """What can be seen, or the whole page, as PNG or, if it is called so, WebP."""
        kind = {"format": "webp", "quality": 88} if path.endswith(".webp") else {}
        data = self.call("Page.captureScreenshot", captureBeyondViewport=whole, **kind)["data"]
        with open(path, "wb") as file:
            file.write(base64.b64decode(data))

    def complaints(self) -> list[str]:
        """Errors that the page caused, such as against its policy, and did not catch."""
        self.call("Runtime.evaluate", expression="0")
        found = []
        for event in self.events:
            if event["method"] == "Runtime.exceptionThrown":
                found.append(str(event["params"]["exceptionDetails"]))
            if event["method"] == "Log.entryAdded":
                entry = event["params"]["entry"]
                if entry["source"] != "network":
                    found.append(str(entry["text"]))
        return found
