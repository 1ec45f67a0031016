"""What kafka-python and aiokafka have in common. aiokafka started as a port of kafka-python."""

import importlib
from collections.abc import Callable, Iterable
from typing import Any

from consumer import Member, Partition, Record
from journal import Code, Journal, Kind, describe_value
from plan import Control, Plan

# The module below coordinator.assignors and the class of each assignor, by protocol name.
ASSIGNORS = {
    "range": ("range", "RangePartitionAssignor"),
    "roundrobin": ("roundrobin", "RoundRobinPartitionAssignor"),
    "sticky": ("sticky.sticky_assignor", "StickyPartitionAssignor"),
    "cooperative-sticky": ("cooperative_sticky", "CooperativeStickyAssignor"),
}
CONSTANTS = {"true": True, "false": False, "None": None}
CODES_BY_ERROR_CLASS = {
    "KafkaConnectionError": Code.CONNECTION_FAILED,
    "KafkaTimeoutError": Code.TIMED_OUT,
    "NodeNotReadyError": Code.CONNECTION_FAILED,
}


def to_arguments(settings: dict[str, str]) -> dict[str, object]:
    """Convert a client's settings to the keyword arguments of its constructor."""
    arguments: dict[str, object] = {}
    for name, text in settings.items():
        keyword = name.replace(".", "_")
        if keyword == "bootstrap_servers":
            arguments[keyword] = text.split(",")
        elif keyword.endswith(("_id", "_rack")):
            arguments[keyword] = text
        else:
            is_number = text.removeprefix("-").isdigit()
            arguments[keyword] = int(text) if is_number else CONSTANTS.get(text, text)
    return arguments


def to_consumer_arguments(plan: Plan, package: str) -> dict[str, object]:
    """Return the keyword arguments of a consumer of the library with the given package name."""
    arguments = to_arguments(plan["clients"][0])
    if plan["commits"] != "client":
        arguments["enable_auto_commit"] = False
    if "assignor" in plan:
        path, name = ASSIGNORS[plan["assignor"]]
        module = importlib.import_module(f"{package}.coordinator.assignors.{path}")
        arguments["partition_assignment_strategy"] = [getattr(module, name)]
    return arguments


def journal_partitions(choose: Callable[..., int], journal: Journal) -> Callable[..., int]:
    """Wrap a producer's _partition method, because its errors do not name the partition."""

    def choose_and_journal(
        topic: str, given: int | None, key: bytes | None, value: bytes, *serialized: bytes | None
    ) -> int:
        partition = choose(topic, given, key, value, *serialized)
        if partition is not None:
            journal.append(describe_value(Kind.PARTITIONED, value)._replace(partition=partition))
        return partition

    return choose_and_journal


def journal_code(error: BaseException) -> int:
    """Return Kafka's error code, or the journal's for an error that arose in the client."""
    code: int | None = getattr(error, "errno", None)
    return code or CODES_BY_ERROR_CLASS.get(type(error).__name__, Code.OTHER)


def flatten(polled: dict[Partition, list[Any]]) -> list[Record]:
    """Convert the result of a poll."""
    return [Record(r.topic, r.partition, r.offset, r.value) for run in polled.values() for r in run]


class BackgroundProducer:
    """The part of producer.Client for a library that runs its callbacks on another thread."""

    def __init__(self, control: Control) -> None:
        self._control = control

    def serve(self) -> None:
        self._control.stopping.wait()

    def flush(self) -> None:
        """Do nothing, because journal_partitions has recorded the partitions."""


class OwnershipListener:
    """The methods of a ConsumerRebalanceListener."""

    def __init__(self, member: Member) -> None:
        self._member = member

    def on_partitions_assigned(self, assigned: Iterable[Partition]) -> None:
        self._member.record_ownership(Kind.ASSIGNED, assigned)

    def on_partitions_revoked(self, revoked: Iterable[Partition]) -> None:
        self._member.record_ownership(Kind.REVOKED, revoked)
