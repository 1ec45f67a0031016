"""The producer and consumer of kafka-python, in any of the releases in the image."""

import sys

from kafka import ConsumerRebalanceListener, KafkaConsumer, KafkaProducer, TopicPartition
from kafka.errors import KafkaError, KafkaTimeoutError

import pure_python
from consumer import POLL_SECONDS, Member, Record
from journal import Code, Journal
from plan import Control
from producer import Send


class Producer(pure_python.BackgroundProducer):
    """Implements producer.Client."""

    def __init__(self, settings: dict[str, str], journal: Journal, control: Control) -> None:
        super().__init__(control)
        self._client = KafkaProducer(**pure_python.to_arguments(settings))
        self._client._partition = pure_python.journal_partitions(self._client._partition, journal)

    def connect(self, topic: str) -> None:
        self._client.partitions_for(topic)

    def send(self, record: Send) -> None:
        try:
            outcome = self._client.send(record.topic, record.value, record.key)
        except KafkaTimeoutError:  # The call has blocked for max_block_ms.
            record.fail(Code.BUFFER_FULL)
        except KafkaError as error:
            record.fail(pure_python.journal_code(error))
        else:
            outcome.add_callback(lambda ack: record.succeed(ack.partition, ack.offset))
            outcome.add_errback(lambda error: record.fail(pure_python.journal_code(error)))


class Listener(pure_python.OwnershipListener, ConsumerRebalanceListener):
    """The library accepts only subclasses of its own listener."""


class Consumer:
    """Implements consumer.Client. After an error, the application polls again."""

    def __init__(self, member: Member) -> None:
        self._client = KafkaConsumer(**pure_python.to_consumer_arguments(member.plan, "kafka"))
        self._client.subscribe(member.plan["reads"], listener=Listener(member))

    def poll(self) -> list[Record]:
        try:
            return pure_python.flatten(self._client.poll(POLL_SECONDS * 1000))
        except KafkaError as error:
            print(error, file=sys.stderr)
            return []

    def store_offset(self, record: Record) -> None:
        """Do nothing, because the library commits its position."""

    def commit(self) -> bool:
        try:
            self._client.commit()
        except KafkaError as error:
            print(error, file=sys.stderr)
            return False
        return True

    def seek(self, record: Record) -> None:
        partition = TopicPartition(record.topic, record.partition)
        if partition in self._client.assignment():
            self._client.seek(partition, record.offset)

    def close(self) -> None:
        self._client.close()
