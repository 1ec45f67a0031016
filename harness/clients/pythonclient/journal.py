"""The event log of a client process, in the format of harness/journal (entry.go, file.go)."""

import enum
import os
import struct
import time
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

ENTRY_LAYOUT = struct.Struct("<BxhHHHxxiiiqqqqq")

# The start of a record's value, as in harness/load (value.go): VALUE_MAGIC, the producer, the
# instance, the sequence number and the scheduled time.
VALUE_HEADER = struct.Struct(">4sHHqq")
VALUE_MAGIC = b"ksim"


class Kind(enum.IntEnum):
    """The values of journal.EntryKind that this program writes."""

    READY = 1
    SENT = 2
    ACKED = 3
    FAILED = 4
    ASSIGNED = 5
    REVOKED = 6
    LOST = 7
    POLLED = 8
    PROCESSED = 9
    ENDED = 11
    RESET = 14
    LEAVING = 15
    PARTITIONED = 26


class Code(enum.IntEnum):
    """The journal's codes for failures that have no Kafka error code."""

    OTHER = -100
    TIMED_OUT = -101
    BUFFER_FULL = -102
    CLOSED = -104
    CONNECTION_FAILED = -105
    DATA_LOSS = -107


class Entry(NamedTuple):
    """One event. journal.Entry documents the fields. Times are Unix nanoseconds."""

    kind: int
    code: int = 0
    producer: int = 0
    instance: int = 0
    topic: int = 0
    partition: int = 0
    size: int = 0  # journal.Entry.Count; a tuple already has a method named count
    generation: int = 0
    at: int = 0
    sequence: int = 0
    scheduled_at: int = 0
    offset: int = 0
    generator_delay: int = 0


class Journal:
    """Appends each entry with its own write call, so a killed process loses no entries."""

    def __init__(self, path: str) -> None:
        self._file = os.open(path, os.O_WRONLY | os.O_APPEND)

    def append(self, entry: Entry) -> None:
        """Write an entry. An entry without a time gets the current time."""
        encoded = ENTRY_LAYOUT.pack(*entry._replace(at=entry.at or time.time_ns()))
        if os.write(self._file, encoded) != len(encoded):
            raise OSError("the journal's file system is full")

    def report_ready(self) -> None:
        """Report to the journal and to the parent process that the clients are connected."""
        self.append(Entry(Kind.READY))
        print("ready", flush=True)


def describe_value(kind: Kind, value: bytes) -> Entry:
    """Return an entry about the record with the given value."""
    _, producer, instance, sequence, due = VALUE_HEADER.unpack_from(value)
    return Entry(kind, producer=producer, instance=instance, sequence=sequence, scheduled_at=due)


def read_schedule(path: str, first: int = 0) -> Iterator[Entry]:
    """Yield the records of a producer instance, without holding them all in memory."""
    with Path(path).open("rb") as file:
        file.seek(first * ENTRY_LAYOUT.size)
        while entries := file.read(1024 * ENTRY_LAYOUT.size):
            yield from map(Entry._make, ENTRY_LAYOUT.iter_unpack(entries))
