"""The producer and consumer of librdkafka, through confluent-kafka."""

import functools
import struct
import sys

import confluent_kafka
from confluent_kafka import KafkaError, KafkaException, Message, TopicPartition

from consumer import POLL_SECONDS, Member, Record
from journal import Code, Journal, Kind
from plan import Control
from producer import Send

FLUSH_SECONDS = 5
# The start of serialized group metadata: a format name and the generation
# (rd_kafka_consumer_group_metadata_write in rdkafka_cgrp.c).
GROUP_METADATA_HEADER = struct.Struct("=7si")
GROUP_METADATA_FORMAT = b"CGMDv2:"


class Producer:
    """Implements producer.Client."""

    def __init__(self, settings: dict[str, str], _: Journal, control: Control) -> None:
        self._client = confluent_kafka.Producer(settings)
        self._control = control

    def connect(self, topic: str) -> None:
        wait_for_metadata(self._client, topic, self._control)

    def send(self, record: Send) -> None:
        try:
            report = functools.partial(report_delivery, record)
            self._client.produce(record.topic, record.value, record.key, on_delivery=report)
        except BufferError:
            record.fail(Code.BUFFER_FULL)
        except KafkaException as failure:
            record.fail(journal_code(failure.args[0]))

    def serve(self) -> None:
        while not self._control.stopping.is_set():
            self._client.poll(POLL_SECONDS)

    def flush(self) -> None:
        if self._client.flush(FLUSH_SECONDS) > 0:
            self._client.purge()  # The resulting reports contain the partition of each record.
            self._client.flush(FLUSH_SECONDS)


class Consumer:
    """Implements consumer.Client."""

    def __init__(self, member: Member) -> None:
        self._member = member
        self._plan = member.plan
        self._client = confluent_kafka.Consumer(self._plan["clients"][0])
        self._messages: dict[Record, Message] = {}  # of the last poll, with their leader epochs
        wait_for_metadata(self._client, self._plan["reads"][0], member.control)
        self._client.subscribe(
            self._plan["reads"],
            on_assign=self._on_assign,
            on_revoke=lambda _, partitions: member.record_ownership(Kind.REVOKED, partitions),
            on_lost=lambda _, partitions: member.record_ownership(Kind.LOST, partitions),
        )

    def poll(self) -> list[Record]:
        if (batch := self._plan.get("batch", 1)) > 1:
            messages = self._client.consume(batch, POLL_SECONDS)  # It waits for a full batch.
        else:
            message = self._client.poll(POLL_SECONDS)
            messages = [] if message is None else [message]
        for error in filter(None, map(Message.error, messages)):
            if error.fatal():
                raise KafkaException(error)
            print(error, file=sys.stderr)
        self._messages = {
            Record(m.topic() or "", m.partition() or 0, m.offset() or 0, m.value() or b""): m
            for m in messages
            if m.error() is None
        }
        return list(self._messages)

    def store_offset(self, record: Record) -> None:
        if not self._plan.get("storesOffsets"):
            return
        try:
            self._client.store_offsets(self._messages[record])
        except KafkaException as failure:
            if failure.args[0].code() != KafkaError._STATE:  # The partition was revoked.
                raise

    def commit(self) -> bool:
        try:
            return all(p.error is None for p in self._client.commit(asynchronous=False))
        except KafkaException as failure:
            print(failure, file=sys.stderr)
            return False

    def seek(self, record: Record) -> None:
        position = TopicPartition(record.topic, record.partition, record.offset)
        if position in self._client.assignment():
            self._client.seek(position)

    def close(self) -> None:
        self._client.close()

    def _on_assign(self, _: confluent_kafka.Consumer, partitions: list[TopicPartition]) -> None:
        metadata = self._client.consumer_group_metadata()
        name, self._member.generation = GROUP_METADATA_HEADER.unpack_from(metadata)
        if name != GROUP_METADATA_FORMAT:
            raise ValueError(f"the group metadata has the unknown format {name!r}")
        self._member.record_ownership(Kind.ASSIGNED, partitions)


def wait_for_metadata(
    client: confluent_kafka.Consumer | confluent_kafka.Producer, topic: str, control: Control
) -> None:
    """Block until a broker has described the topic, or a shutdown begins."""
    while not control.stopping.is_set():
        try:
            client.list_topics(topic, timeout=1)
        except KafkaException:
            control.stopping.wait(POLL_SECONDS)
        else:
            return


def report_delivery(record: Send, error: KafkaError | None, message: Message) -> None:
    if error is None:
        record.succeed(or_unknown(message.partition()), or_unknown(message.offset()))
    else:
        record.fail(journal_code(error), or_unknown(message.partition()))


def or_unknown(number: int | None) -> int:
    """Return a partition or offset as the journal stores it, where -1 means unknown."""
    return -1 if number is None else max(number, -1)


def journal_code(error: KafkaError) -> int:
    """Convert an error. librdkafka's own codes are below -1, and overlap with the journal's."""
    code = error.code()
    if code in (KafkaError._MSG_TIMED_OUT, KafkaError._TIMED_OUT):
        return Code.TIMED_OUT
    if code in (KafkaError._PURGE_QUEUE, KafkaError._PURGE_INFLIGHT):
        return Code.CLOSED
    return code if code >= -1 else Code.OTHER
