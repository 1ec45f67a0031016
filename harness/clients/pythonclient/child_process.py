"""A fork of the client process. If either of the two fails or is killed, the other exits too."""

import os
import socket
import threading
from collections.abc import Callable
from typing import NoReturn

from plan import Control

Start = Callable[[], list[threading.Thread]]

STARTED = b"+"
STOP = b"-"


class ChildProcess:
    """Runs the threads that start returns. Create it before any client, as a fork loses threads."""

    def __init__(self, start: Start, control: Control) -> None:
        self._to_child, to_parent = socket.socketpair()
        self._pid = os.fork()
        if self._pid == 0:
            self._to_child.close()
            run_child(start, control, to_parent)
        to_parent.close()

    def wait_until_started(self) -> threading.Thread:
        """Return a thread that ends with the process."""
        if not self._to_child.recv(1):
            raise ChildProcessError("a child process failed to start")
        watcher = threading.Thread(target=self._wait_for_exit)
        watcher.start()
        return watcher

    def stop(self) -> None:
        self._to_child.send(STOP)

    def _wait_for_exit(self) -> None:
        _, status = os.waitpid(self._pid, 0)
        if status != 0:
            raise ChildProcessError(f"a child process ended with wait status {status}")


def run_child(start: Start, control: Control, to_parent: socket.socket) -> NoReturn:
    def follow_parent() -> None:
        while to_parent.recv(1):
            control.stopping.set()
        os._exit(1)

    threading.Thread(target=follow_parent).start()
    threads = start()
    to_parent.send(STARTED)
    for thread in threads:
        thread.join()
    os._exit(0)
