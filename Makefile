# What people run. The environment is made on first use from a bare Python >= 3.11 with venv.
PYTHON ?= python3
VENV ?= .venv
BIN := $(VENV)/bin
ARGS ?=
STAMP := $(VENV)/.made-from
LOCK := requirements/dev.lock
MAKEFLAGS += --no-print-directory
# In their order the files of a folder come one after the other, and what they share is made once for a worker.
WORKERS := -n auto --maxprocesses 4 --dist loadfile --no-loadscope-reorder
# Compiled modules are kept even where the shell forbids it: without them every process compiles for seconds at its start.
export PYTHONDONTWRITEBYTECODE :=
# Tests that need nothing beyond what pip brings and a Redis or Valkey server.
HERE := not postgres and not redis and not faults and not docker and not bench and not publishers and not foreign and not ballots and not page and not desk

.PHONY: help demo test test-quick test-system test-rules test-postgres test-redis test-asyncapi test-publishers test-audit test-ballots test-page test-desk test-faults test-input test-deploy coverage golden check fix bench papers wheels lock up status down clean

help:
	@echo "make demo            play the seed year and leave the pages on http://127.0.0.1:8080"
	@echo "make run             the whole system on this machine, keeping its data in thidua-data/"
	@echo "make test            the rules, the log and the seed year, on this machine's Redis and SQLite"
	@echo "make test-quick      within a minute: the tests nearest to what changed since main"
	@echo "make test-system     what starts many processes or takes long: kills, backups, restores"
	@echo "make test-rules      years told in other words, with units that merge or stay away, and of every kind of cluster"
	@echo "make test-postgres   the reporting tests and the seed year on PostgreSQL"
	@echo "make servers         fetch the oldest Redis and the newest Valkey that are supported"
	@echo "make test-redis      the oldest Redis and the newest Valkey, the first release's data, the one site through nginx"
	@echo "make test-asyncapi   the AsyncAPI document by AsyncAPI's own parser, needs npm"
	@echo "make test-audit      programs of others and a second verifier check the archive"
	@echo "make check           lint, types, import rules"
	@echo "make coverage        the tests again, and which branches they reach"
	@echo "make bench           figures, as a table and JSON      (ARGS=--short)"
	@echo "                     the door's memory alone           (ARGS='--door-memory 1000000')"
	@echo "                     the highest rate held ten minutes (ARGS='--load 600')"
	@echo "                     beside other event stores         (ARGS='--only peers'), needs npm and PostgreSQL"
	@echo "                     what grows with a log             (ARGS='--only years --only archive'), needs 15 GB"
	@echo "make test-publishers publishers at length: the manual's commands, samples in other languages, a bad line"
	@echo "make test-ballots    secret ballots by INRIA's belenios-tool, from Debian; kills at every stage"
	@echo "make test-page       the voting page and the desk in Node.js and in Chromium"
	@echo "make test-desk       a department's year in Chromium, a browser on each desk (THIDUA_DESK=short: eight acts)"
	@echo "make test-faults     crash tests at length             (ARGS=--short; ARGS=--docker in containers)"
	@echo "make test-input      made-up input at the door, at length (200,000 mutated events)"
	@echo "make test-deploy     the compose stack, needs an engine"
	@echo "make up, make down   the compose stack of deploy/"
	@echo "make status          is all well there? ends with 0 when nobody is needed"
	@echo "make fix             format and mend what can be mended"
	@echo "make golden          write every generated file anew: AsyncAPI, OpenAPI, schemas, list of events, read models, stubs of former names"
	@echo "make papers          the papers of the seed year and of a secret ballot as Word files and workbooks, into papers/"
	@echo "make wheels          build what can be installed without the checkout, into dist/"
	@echo "make lock            write requirements/*.lock anew from requirements/*.in"
	@echo "make clean           remove the environment and what the tools left behind"

$(STAMP): $(LOCK) requirements/make.lock pyproject.toml shared/pyproject.toml
	@$(PYTHON) -c 'import sys; sys.exit(sys.version_info < (3, 11))' || { \
	  echo "Cần Python ≥ 3.11 / Python >= 3.11 is needed: make PYTHON=python3.11" >&2; exit 1; }
	@echo "Chuẩn bị môi trường Python trong $(VENV), lần đầu mất vài phút / making the Python environment, the first time takes minutes" >&2
	@$(BIN)/python -m pip --version >/dev/null 2>&1 || $(PYTHON) -m venv --clear $(VENV) 1>&2
	@$(BIN)/python -m pip install -qq --disable-pip-version-check --require-hashes -r requirements/make.lock 1>&2
	@$(BIN)/uv pip install --quiet --python $(BIN)/python --require-hashes -r $(LOCK) 1>&2
	@$(BIN)/uv pip install --quiet --python $(BIN)/python --no-deps --no-build-isolation --compile-bytecode -e shared -e . 1>&2
	@touch $@

.PHONY: server servers
# The machine's Redis or Valkey, or else the pinned Valkey, installed into the environment.
server: $(STAMP)
	@$(BIN)/python -m services.tools.servers

# The oldest Redis and the newest Valkey that are supported.
servers: $(STAMP)
	@$(BIN)/python -m services.tools.servers --all

demo: server
	@$(BIN)/thidua demo $(ARGS)

.PHONY: run
run: server
	@$(BIN)/thidua serve $(ARGS)

test: server
	@THIDUA_TEST_SERVERS=local $(BIN)/python -m pytest -q $(WORKERS) -m "not system and $(HERE)" $(ARGS)

test-quick: $(STAMP)
	@THIDUA_TEST_SERVERS=local $(BIN)/python -m tests.quick $(WORKERS) -m "not system and $(HERE)" $(ARGS)

test-system: $(STAMP)
	@THIDUA_TEST_SERVERS=local $(BIN)/python -m pytest -q $(WORKERS) -m "system and $(HERE)" $(ARGS)

test-rules: $(STAMP)
	@THIDUA_TEST_SERVERS=local THIDUA_RULES=$${THIDUA_RULES:-300} \
	  $(BIN)/python -m pytest -q -s tests/rules $(ARGS)

test-postgres: $(STAMP)
	@THIDUA_TEST_SERVERS=local $(BIN)/python -m pytest -q -m postgres $(ARGS)

test-redis: servers
	@THIDUA_TEST_SERVERS=local $(BIN)/python -m pytest -q -m redis $(ARGS)

test-asyncapi: $(STAMP)
	@npm install --silent --no-package-lock --no-save --ignore-scripts --prefix $(VENV)/npm @asyncapi/parser@3.6.6
	@NODE_PATH=$(VENV)/npm/node_modules node tests/system/parse_asyncapi.cjs services/asyncapi.json

test-publishers: $(STAMP)
	@THIDUA_TEST_SERVERS=local $(BIN)/python -m pytest -q $(WORKERS) -m publishers tests/publishers $(ARGS)

test-audit: $(STAMP)
	@THIDUA_TEST_SERVERS=local THIDUA_MUTATIONS=$${THIDUA_MUTATIONS:-300} \
	  $(BIN)/python -m pytest -q -m foreign $(ARGS)
	@THIDUA_ACTIVATIONS=$${THIDUA_ACTIVATIONS:-all} $(BIN)/python -m pytest -q tests/system/test_judge_activation.py

test-ballots: $(STAMP)
	@mkdir -p $(VENV)/belenios
	@command -v belenios-tool >/dev/null || [ -x $(VENV)/belenios/usr/bin/belenios-tool ] || \
	  (cd $(VENV)/belenios && apt-get -qq download belenios-tool 2>/dev/null && dpkg -x belenios-tool_*.deb .) || { \
	  echo "Cần belenios-tool của Debian: apt-get install belenios-tool" >&2; \
	  echo "Debian's belenios-tool is needed: apt-get install belenios-tool" >&2; exit 1; }
	@PATH="$$PATH:$(CURDIR)/$(VENV)/belenios/usr/bin" $(BIN)/python -m pytest -q -m ballots tests/shared/voting tests/ballots $(ARGS)

test-page: $(STAMP)
	@for need in node chromium; do command -v $$need >/dev/null || { \
	  echo "Cần $$need / $$need is needed: apt-get install nodejs chromium" >&2; exit 1; }; done
	@THIDUA_TEST_SERVERS=local $(BIN)/python -m pytest -q -m page tests/shared/browser tests/ballots/page tests/portal/desk $(ARGS)

test-desk: $(STAMP)
	@THIDUA_TEST_SERVERS=local $(BIN)/python -m pytest -q -s -m "desk$(if $(filter short,$(THIDUA_DESK)), and not whole)" tests/portal/journeys $(ARGS)

test-faults: $(STAMP)
	@$(BIN)/python -m tests.faults $(ARGS)

test-input: $(STAMP)
	@THIDUA_TEST_SERVERS=local THIDUA_TEST_INPUTS=200000 THIDUA_TEST_DOOR_EXAMPLES=150 \
	  $(BIN)/python -m pytest -q -s --timeout 1800 tests/door/test_mutations.py tests/door/test_openapi.py $(ARGS)

test-deploy: engine $(STAMP)
	@THIDUA_TEST_SERVERS=containers $(BIN)/python -m pytest -q -m postgres
	@$(BIN)/python -m tests.deploy $(ARGS)

coverage: $(STAMP)
	@rm -f .coverage .coverage.*
	@THIDUA_TEST_SERVERS=local $(BIN)/coverage run -m pytest -q -m "$(HERE)" $(ARGS)
	@$(BIN)/coverage combine --quiet
	@$(BIN)/coverage report --skip-covered --skip-empty

check: $(STAMP)
	@$(BIN)/ruff check .
	@$(BIN)/ruff format --check .
	@$(BIN)/mypy
	@PYTHONPATH=.:shared $(BIN)/lint-imports

fix: $(STAMP)
	@$(BIN)/ruff check --fix-only .
	@$(BIN)/ruff format .

bench: $(STAMP) $(if $(findstring peers,$(ARGS)),message-db)
	@$(BIN)/python -m tests.bench $(ARGS)

# An event store that our figures stand beside: SQL of its makers, which nothing of ours contains.
MESSAGE_DB := eventide-message-db-1.3.1.tgz
MESSAGE_DB_SHA256 := d7938e108d950e29da1974e3acad05bcf680045d0961f6a12039fb002140840d
.PHONY: message-db
message-db: $(STAMP)
	@[ -d $(VENV)/message-db ] || { rm -rf $(VENV)/message-db.part && mkdir $(VENV)/message-db.part && cd $(VENV)/message-db.part && \
	  npm pack --silent @eventide/message-db@1.3.1 >/dev/null && echo "$(MESSAGE_DB_SHA256)  $(MESSAGE_DB)" | sha256sum --quiet -c && \
	  tar xzf $(MESSAGE_DB) && mv ../message-db.part ../message-db; } || { \
	  echo "Không tải được message-db: cần npm. / message-db was not brought: npm is needed." >&2; exit 1; }

golden: $(STAMP)
	@$(BIN)/python -m services.asyncapi
	@$(BIN)/python -m tests.shared.contracts.schemas
	@$(BIN)/python -m tests.shared.contracts.events_page
	@$(BIN)/python -m tests.shared.refusals_page
	@$(BIN)/python -m services.reporting.releases
	@$(BIN)/python -m services.routing
	@$(BIN)/python -m tests.shared.stubs
	@$(BIN)/python -m tests.door.event_examples
	@$(BIN)/python -m tests.door.openapi_document

papers: $(STAMP)
	@$(BIN)/python -m tests.papers $(ARGS)

wheels: $(STAMP)
	@for part in shared .; do \
	  $(BIN)/uv build --quiet --wheel --no-build-isolation --python $(BIN)/python --out-dir dist $$part || exit 1; \
	done
	@ls dist/*.whl

lock: $(STAMP)
	@for name in run dev make; do \
	  $(BIN)/uv pip compile --quiet --universal --generate-hashes --no-header --python-version 3.11 \
	    requirements/$$name.in -o requirements/$$name.lock || exit 1; \
	done

.PHONY: engine
engine:
	@docker version >/dev/null 2>&1 || { \
	  echo "Không có Docker engine nào trả lời: hãy cài và khởi động Docker." >&2; \
	  echo "No Docker engine answers: install Docker and start it." >&2; exit 1; }

up: engine
	@deploy/up

status: engine
	@docker compose -f deploy/compose.yaml run --rm --no-deps operator status --inside $(ARGS)

down: engine
	@docker compose -f deploy/compose.yaml down

clean:
	@rm -rf $(VENV) .mypy_cache .ruff_cache .pytest_cache .hypothesis .import_linter_cache .coverage .coverage.* htmlcov
