"""The instructions that a client process receives from harness/load."""

import threading
import time
from typing import Literal, NotRequired, TypedDict

NANOS_PER_SECOND = 1e9


class Plan(TypedDict):
    """The JSON file that configures the process. Points in time are Unix nanoseconds."""

    library: str  # the value of the scenario's client key
    release: str  # the version of the library
    journal: str  # the path of the journal, which already contains its header
    index: int  # the index of the producer or consumer group in the scenario
    clients: list[dict[str, str]]  # the settings of each producer instance, or of the consumer
    topics: list[str]  # the names of the scenario's topics, by index
    schedules: list[str] | None  # each producer instance's file of entries; None for a consumer
    since: int  # when the process was restarted, or 0; records that were due earlier are skipped
    reads: list[str]  # the topics that a consumer subscribes to
    begins: int  # when a consumer starts its client
    commits: Literal["client", "before", "after"]  # automatically, or before or after processing
    assignor: NotRequired[str]  # the protocol name of the assignor, if the settings lack it
    waits: NotRequired[bool]  # whether records are discarded if the commit before them fails
    threads: int  # the number of records that a consumer processes at a time
    work: list[int]  # the processing times of successive records in nanoseconds, repeated
    batch: NotRequired[int]  # the number of records that a consumer takes per call
    storesOffsets: NotRequired[bool]  # whether the application stores offsets after processing


class Control:
    """The state that the parent process's commands change."""

    def __init__(self) -> None:
        self.stopping = threading.Event()
        self.slowdown = 1.0  # multiplies the processing time

    def sleep_until(self, deadline: int) -> bool:
        """Sleep until a Unix time in nanoseconds. Return False as soon as a shutdown begins."""
        return not self.stopping.wait(seconds_until(deadline))


def seconds_until(deadline: int) -> float:
    """Return the time left until a Unix time in nanoseconds, or 0 if it has passed."""
    return max(0, deadline - time.time_ns()) / NANOS_PER_SECOND
