"""The producer and consumer of aiokafka.

The event loop has a thread of its own. It stays free while the application sleeps for a record's
processing time, as it does while a handler awaits.
"""

import asyncio
import sys
import threading
from collections.abc import Awaitable, Callable
from typing import TypeVar

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, ConsumerRebalanceListener, TopicPartition
from aiokafka.errors import KafkaError, KafkaTimeoutError

import pure_python
from consumer import POLL_SECONDS, Member, Record
from journal import Code, Journal
from plan import Control
from producer import Send

T = TypeVar("T")


class EventLoop:
    """An event loop that other threads can call."""

    def __init__(self) -> None:
        self.loop = asyncio.new_event_loop()
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def wait(self, start: Callable[[], Awaitable[T]]) -> T:
        """Run a coroutine function on the loop, and return its result."""

        async def run() -> T:
            return await start()

        return asyncio.run_coroutine_threadsafe(run(), self.loop).result()

    def call(self, function: Callable[[], T]) -> T:
        """Run an ordinary function on the loop, and return its result."""

        async def run() -> T:
            return function()

        return self.wait(run)


class Producer(pure_python.BackgroundProducer):
    """Implements producer.Client, with one task for each record."""

    def __init__(self, settings: dict[str, str], journal: Journal, control: Control) -> None:
        super().__init__(control)
        self._events = EventLoop()
        arguments = pure_python.to_arguments(settings)
        self._client = self._events.call(lambda: AIOKafkaProducer(**arguments))
        self._client._partition = pure_python.journal_partitions(self._client._partition, journal)
        self._events.wait(self._client.start)

    def connect(self, topic: str) -> None:
        self._events.wait(lambda: self._client.partitions_for(topic))

    def send(self, record: Send) -> None:
        asyncio.run_coroutine_threadsafe(self._send(record), self._events.loop)

    async def _send(self, record: Send) -> None:
        outcome = None
        try:
            outcome = await self._client.send(record.topic, record.value, record.key)
            ack = await outcome
        except KafkaError as error:
            found_no_room = outcome is None and isinstance(error, KafkaTimeoutError)
            record.fail(Code.BUFFER_FULL if found_no_room else pure_python.journal_code(error))
        else:  # There is no response with acks=0.
            record.succeed(*((-1, -1) if ack is None else (ack.partition, ack.offset)))


class Listener(pure_python.OwnershipListener, ConsumerRebalanceListener):
    """The library accepts only subclasses of its own listener."""


class Consumer:
    """Implements consumer.Client. After an error, the application polls again."""

    def __init__(self, member: Member) -> None:
        self._events = EventLoop()
        arguments = pure_python.to_consumer_arguments(member.plan, "aiokafka")
        self._client = self._events.call(lambda: AIOKafkaConsumer(**arguments))
        self._events.wait(self._client.start)
        topics = member.plan["reads"]
        self._events.call(lambda: self._client.subscribe(topics, listener=Listener(member)))

    def poll(self) -> list[Record]:
        try:
            timeout = POLL_SECONDS * 1000
            return pure_python.flatten(
                self._events.wait(lambda: self._client.getmany(timeout_ms=timeout))
            )
        except KafkaError as error:
            print(error, file=sys.stderr)
            return []

    def store_offset(self, record: Record) -> None:
        """Do nothing, because the library commits its position."""

    def commit(self) -> bool:
        try:
            self._events.wait(self._client.commit)
        except KafkaError as error:
            print(error, file=sys.stderr)
            return False
        return True

    def seek(self, record: Record) -> None:
        def seek_if_assigned() -> None:
            partition = TopicPartition(record.topic, record.partition)
            if partition in self._client.assignment():
                self._client.seek(partition, record.offset)

        self._events.call(seek_if_assigned)

    def close(self) -> None:
        self._events.wait(self._client.stop)
