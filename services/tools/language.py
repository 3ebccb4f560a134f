"""The option of the commands that print in one language. It is apart, because the demo must start without slow imports."""

from typing import Annotated

import typer

from thidua.cli.terminal import LANGUAGE_HELP
from thidua.language import Language

LanguageOption = Annotated[Language | None, typer.Option(help=LANGUAGE_HELP)]
