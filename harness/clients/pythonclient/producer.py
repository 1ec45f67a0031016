"""Producers that send the scenario's records on schedule and journal each record's outcome."""

import functools
import os
import threading
import time
from collections.abc import Callable
from typing import NamedTuple, Protocol

from child_process import ChildProcess
from journal import VALUE_HEADER, VALUE_MAGIC, Entry, Journal, Kind, read_schedule
from plan import Control, Plan


class Send(NamedTuple):
    """A record on its way to Kafka. Its outcome can be reported from any thread."""

    topic: str
    key: bytes | None
    value: bytes
    entry: Entry
    journal: Journal

    def succeed(self, partition: int, offset: int) -> None:
        acked = self.entry._replace(kind=Kind.ACKED, partition=partition, offset=offset)
        self.journal.append(acked)

    def fail(self, code: int, partition: int = -1) -> None:
        self.journal.append(self.entry._replace(kind=Kind.FAILED, code=code, partition=partition))


class Client(Protocol):
    """The producer of a client library."""

    def connect(self, topic: str) -> None:
        """Block until a broker has described the topic."""

    def send(self, record: Send) -> None:
        """Pass a record to the library without waiting for its outcome."""

    def serve(self) -> None:
        """Run the library's callbacks, if it has no thread for them, until a shutdown begins."""

    def flush(self) -> None:
        """Journal the partitions of the pending records, if that has not happened yet."""


ClientFactory = Callable[[dict[str, str], Journal, Control], Client]
Schedules = list[tuple[int, str]]  # the index of each instance, and the path of its schedule


def run_producer(plan: Plan, journal: Journal, control: Control, create: ClientFactory) -> None:
    """Run all instances of one producer until a shutdown is requested.

    Instances represent separate processes, so they must not wait for each other's interpreter
    lock while a core is free.
    """
    schedules = list(enumerate(plan["schedules"] or []))
    processes = min(len(schedules), len(os.sched_getaffinity(0)))
    start = functools.partial(start_instances, plan, journal, control, create)
    children = [
        ChildProcess(functools.partial(start, schedules[first::processes]), control)
        for first in range(1, processes)
    ]
    threads = start(schedules[::processes])
    for child in children:
        threads.append(child.wait_until_started())
    journal.report_ready()
    control.stopping.wait()
    journal.append(Entry(Kind.LEAVING))
    for child in children:
        child.stop()
    for thread in threads:
        thread.join()


def start_instances(
    plan: Plan, journal: Journal, control: Control, create: ClientFactory, schedules: Schedules
) -> list[threading.Thread]:
    """Start the given instances, and return their threads once they are connected."""
    instances = []
    for i, schedule in schedules:
        instance = Instance(plan, journal, control, i, create(plan["clients"][i], journal, control))
        instance.schedule_path = schedule
        instances.append(instance)
    threads = [threading.Thread(target=instance.run) for instance in instances]
    for thread in threads:
        thread.start()
    for instance in instances:
        instance.connect()
    return threads


class Instance:
    """One producer. The application drops a record that the library rejects.

    In a scheduled record, offset is the key (or -1), size is the length of the value, and
    generation is the position in the value at which the random bytes end.
    """

    def __init__(
        self, plan: Plan, journal: Journal, control: Control, index: int, client: Client
    ) -> None:
        self.schedule_path = ""
        self._plan = plan
        self._journal = journal
        self._control = control
        self._index = index
        self._client = client
        self._next_sequence = 0

    def connect(self) -> None:
        if first := next(read_schedule(self.schedule_path), None):
            self._client.connect(self._plan["topics"][first.topic])

    def run(self) -> None:
        """Serve delivery reports while another thread sends, so that their times are accurate."""
        generator = threading.Thread(target=self._generate)
        generator.start()
        self._client.serve()
        generator.join()
        self._client.flush()
        now = time.time_ns()
        rest = read_schedule(self.schedule_path, self._next_sequence)
        unsent = sum(r.scheduled_at <= now for r in rest)
        ended = Entry(Kind.ENDED, producer=self._plan["index"], instance=self._index)
        self._journal.append(ended._replace(sequence=self._next_sequence, size=unsent))

    def _generate(self) -> None:
        """Send each record when it is due.

        The generator's delay excludes the time in which the library blocked, or held the
        interpreter lock. kafka-python 3 spins while a broker accepts no more requests.
        """
        idle_since, cpu_time = time.time_ns(), time.process_time_ns()
        for record in read_schedule(self.schedule_path):
            if record.scheduled_at >= self._plan["since"]:
                if not self._control.sleep_until(record.scheduled_at):
                    return
                delay = time.time_ns() - max(record.scheduled_at, idle_since)
                self._send(record, max(0, delay - (time.process_time_ns() - cpu_time)))
                idle_since, cpu_time = time.time_ns(), time.process_time_ns()
            self._next_sequence += 1

    def _send(self, record: Entry, generator_delay: int) -> None:
        sent = record._replace(offset=0, size=0, generation=0)
        self._journal.append(sent._replace(generator_delay=generator_delay))
        topic = self._plan["topics"][record.topic]
        key = None if record.offset < 0 else str(record.offset).encode()
        self._client.send(Send(topic, key, build_value(record), sent, self._journal))


def build_value(record: Entry) -> bytes:
    """Return a scheduled record's value: its header, random bytes, and then zeros."""
    header = VALUE_HEADER.pack(
        VALUE_MAGIC, record.producer, record.instance, record.sequence, record.scheduled_at
    )
    return (header + os.urandom(max(0, record.generation - len(header)))).ljust(record.size, b"\0")
