"""The option of ``thidua explain`` and ``thidua demo``, which always print in one language."""

from __future__ import annotations

from typing import Annotated

import typer

from thidua._language import Language
from thidua.cli._terminal import LANGUAGE_HELP

LanguageOption = Annotated[Language | None, typer.Option(help=LANGUAGE_HELP)]
