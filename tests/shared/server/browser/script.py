"""A page's JavaScript modules in Node.js, called from Python through JSON lines."""

import json
import subprocess
import tempfile
from collections.abc import Mapping
from pathlib import Path
from types import TracebackType
from typing import Any, Self

from tests.support.waiting import PATIENCE


class ScriptFaultError(Exception):
    """The script rejected its input; ``path`` locates the error."""

    def __init__(self, fault: dict[str, str]) -> None:
        super().__init__(f"{fault['path']}: {fault['expected']}, given {fault['given']}")
        self.path = fault["path"]


class Script:
    """A Node.js process with a page's modules; *answering* is the driver script that calls them."""

    def __init__(self, answering: Path, files: Mapping[str, bytes]) -> None:
        self._folder = tempfile.TemporaryDirectory()
        folder = Path(self._folder.name)
        (folder / "package.json").write_text('{"type": "module"}', encoding="utf-8")
        for name, content in files.items():
            (folder / name).write_bytes(content)
        self._node = subprocess.Popen(
            ["node", str(answering), str(folder)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            encoding="utf-8",
        )

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        assert self._node.stdin
        assert self._node.stdout
        self._node.stdin.close()
        self._node.stdout.close()
        self._node.wait(PATIENCE)
        self._folder.cleanup()

    def ask(self, what: str, **given: Any) -> Any:
        """Send a request to the driver script and return its response; raise ``ScriptFaultError`` if it is rejected."""
        assert self._node.stdin
        assert self._node.stdout
        self._node.stdin.write(json.dumps({"ask": what, **given}) + "\n")
        self._node.stdin.flush()
        line = self._node.stdout.readline()
        assert line, "the script ended"
        response = json.loads(line)
        if "fault" in response:
            raise ScriptFaultError(response["fault"])
        return response
