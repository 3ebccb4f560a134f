"""The option of ``thidua explain`` and ``thidua demo``, which always print in one language."""

from __future__ import annotations

from typing import Annotated

import typer

from thidua.cli.terminal import LANGUAGE_HELP
from thidua.language import Language

LanguageOption = Annotated[Language | None, typer.Option(help=LANGUAGE_HELP)]
