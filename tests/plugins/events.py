"""A pytest plugin that prints each result at once, as a line of JSON for tools/checks/python_tests.py."""
import gc
import json

import pytest


class Events:
    def __init__(self, terminal):
        self.terminal = terminal

    def emit(self, test, outcome, text="", seconds=0):
        self.terminal.write(f"\n\x1e{json.dumps([test, outcome, text, seconds])}\n", flush=True)

    def pytest_runtest_logstart(self, nodeid):
        self.emit(nodeid, "started")

    def pytest_runtest_logreport(self, report):
        text = ""
        if report.failed:
            text = "\n".join([report.longreprtext, *(f"--- {title}\n{printed}" for title, printed in report.sections)])
        elif report.skipped:
            text = f"expected failure: {report.wasxfail}" if hasattr(report, "wasxfail") else report.longrepr[2]
        outcome = report.when if report.passed and report.when != "call" else report.outcome
        self.emit(report.nodeid, outcome, text.removeprefix("Skipped: "), getattr(report, "duration", 0))

    def pytest_deselected(self, items):
        for item in items:
            self.emit(item.nodeid, "left out")

    def pytest_sessionfinish(self):
        self.emit("its end", "finished")

    def pytest_collectreport(self, report):
        if not report.passed:
            self.pytest_runtest_logreport(report)


@pytest.hookimpl(trylast=True)
def pytest_configure(config):
    gc.set_threshold(20_000)  # as in tools/interpreters.py, for the interpreters that are not forked from there
    config.pluginmanager.register(Events(config.pluginmanager.get_plugin("terminalreporter")))
