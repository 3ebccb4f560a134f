"""A program that runs ``thidua``, and is killed when it calls the function that its first argument names."""

KILLED_AT = """
import importlib, os, signal, sys
from thidua.cli.app import main

module, name = sys.argv.pop(1).split(":")
setattr(importlib.import_module(module), name, lambda *_, **__: os.kill(os.getpid(), signal.SIGKILL))
main()
"""
