"""The client process of a measured run that uses librdkafka, kafka-python or aiokafka.

Its argument is the path of a plan file. Like harness/clients/javaclient, it prints "ready"
when its clients are connected, and executes JSON commands from stdin until stdin is closed.
"""

import importlib
import json
import os
import sys
import threading
import traceback

from consumer import Member
from journal import Journal
from plan import Control, Plan
from producer import run_producer


def abort(failure: threading.ExceptHookArgs) -> None:
    """End the process when any thread fails, because its journal would be incomplete."""
    traceback.print_exception(failure.exc_value)
    os._exit(1)


def run(plan: Plan, control: Control) -> None:
    # The Dockerfile installs each release of kafka-python in a directory of its own.
    sys.path.append(f"{os.path.dirname(__file__)}/{plan['library']}-{plan['release']}")
    library = importlib.import_module("with_" + plan["library"].replace("-", "_"))
    journal = Journal(plan["journal"])
    if plan["schedules"] is None:
        Member(plan, journal, control).run(library.Consumer)
    else:
        run_producer(plan, journal, control, library.Producer)
    os._exit(0)


def main() -> None:
    with open(sys.argv[1], encoding="utf-8") as file:
        plan: Plan = json.load(file)
    control = Control()
    threading.excepthook = abort
    threading.Thread(target=run, args=(plan, control), daemon=True).start()
    for line in sys.stdin:
        command = json.loads(line)
        control.slowdown = command.get("slow", control.slowdown)
        if command.get("leave"):
            control.stopping.set()
    os._exit(1)  # The parent process has exited.


if __name__ == "__main__":
    main()
