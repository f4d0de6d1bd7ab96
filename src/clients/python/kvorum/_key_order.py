"""Keeps a client's requests for one key in order. The caller holds the transport's mutex.

1. A write waits for earlier writes, so that no repeat undoes a later one, and for queued reads.
2. A read waits for earlier writes, until one of them has failed an attempt. The read may need fewer
   replicas than they do.
3. Likewise, no write waits for a read that has failed an attempt.
4. Alternating reads and writes would thus take a round trip each. A backlog of them is sent as a
   pipeline: one batch, whose items the node runs in order. Rule 1 still applies, so its writes are
   all atomic, or there is only one.
5. Adds are fast only side by side, where they share a node's rounds. So they overtake the reads
   that wait for atomic writes, and join a pipeline only among other writes.
"""

import itertools
import math
from collections import OrderedDict
from collections.abc import Callable
from copy import copy
from enum import Enum, auto

from ._deadline import Deadline
from ._request import Request
from ._time import now

_MIN_PIPELINE_BACKLOG = 8
_MAX_PIPELINE_ITEMS = 128
_MAX_PIPELINE_BYTES = 64 << 10
# More writes in a row are faster side by side, where they share a node's rounds.
_MAX_CONSECUTIVE_WRITES = 4
# How many waiting requests are searched for a write that would keep adds apart.
_ADD_LOOKAHEAD = 64


class _Kind(Enum):
    READ = auto()
    # Conditional writes, adds and takes cannot undo each other, and run side by side.
    ATOMIC_WRITE = auto()
    PLAIN_WRITE = auto()
    # A pipeline of reads and atomic writes.
    MIXED = auto()


class _Queue:
    def __init__(self, max_writes: int, *, adds_overtake: bool) -> None:
        self._adds_overtake = adds_overtake
        self.max_writes = max_writes
        # The requests at the head, each with whether its result counts as the queue's progress.
        self.running: dict[Request, bool] = {}
        self.running_kind = _Kind.READ
        # A read that passes failing writes keeps its place here, ahead of later writes.
        self.waiting: OrderedDict[Request, _Kind] = OrderedDict()
        # The unfinished reads that adds may overtake. They precede all that wait, and each has
        # the same flag as in `running`.
        self.yielding_reads: dict[Request, bool] = {}
        # Those of them that an earlier write in `running` still holds up, oldest first.
        self.blocked_reads: OrderedDict[Request, None] = OrderedDict()
        # The running adds that share the connection of an earlier one.
        self.following_adds: set[Request] = set()
        self._positions = itertools.count()
        self.failing_writes: set[Request] = set()
        self.served_at = -math.inf
        self._head: Deadline | None = None
        # A reserved request also waits for the earlier parts of its batch.
        self.batch_moved_at: Callable[[], float] = lambda: -math.inf

    def moved_at(self) -> float:
        """The running request may itself be waiting for a connection, in a queue that moves."""
        moved_at = max(self.served_at, self.batch_moved_at())
        return max(moved_at, self._head.started_at) if self._head else moved_at

    def run(self, request: Request, *, is_progress: bool = True) -> None:
        _give_turn(request)
        self._head = request.deadline
        request.position = next(self._positions)
        self.running[request] = is_progress
        if request.follows_add:
            self.following_adds.add(request)

    def is_empty(self) -> bool:
        return not (self.running or self.waiting or self.yielding_reads)

    def advance(self) -> None:
        self._unblock_reads()
        while self.waiting:
            request, kind = next(iter(self.waiting.items()))
            follows_atomic = self.running and self.running_kind is _Kind.ATOMIC_WRITE
            if kind is _Kind.READ and follows_atomic and self._adds_overtake:
                request.position = next(self._positions)
                self.yielding_reads[request] = False
                self.blocked_reads[request] = None
            elif self._may_run(request, kind):
                self.running_kind = kind
                # Reads that pass must not keep restarting the timeouts of writes that fail.
                self.run(request, is_progress=not request.has_turn)
            else:
                return
            del self.waiting[request]

    def _unblock_reads(self) -> None:
        while self.blocked_reads:
            read = next(iter(self.blocked_reads))
            if self.running and next(iter(self.running)).position < read.position:
                return
            self.yielding_reads[read] = not read.has_turn
            _give_turn(read)
            if not self.running:
                self._head = read.deadline
            del self.blocked_reads[read]

    def start_pipeline(self, send: Callable[[list[Request]], None]) -> None:
        if self.running or self.yielding_reads or len(self.waiting) < _MIN_PIPELINE_BACKLOG:
            return
        if pipeline := self._select_pipeline():
            kinds = {self.waiting.pop(request) for request in pipeline}
            self.running_kind = _Kind.PLAIN_WRITE if _Kind.PLAIN_WRITE in kinds else _Kind.MIXED
            for request in pipeline:
                request.pipeline = pipeline
                self.run(request)
            send(pipeline)

    def _select_pipeline(self) -> list[Request]:
        """The first requests up to a read that follows a write, as many as may share a batch."""
        length = size = writes = consecutive_writes = 0
        write_limit = self.max_writes
        following = itertools.islice(self.waiting, 1, _ADD_LOOKAHEAD)
        takes_adds = any(each.write and not _is_add(each) for each in following)
        for count, (request, kind) in enumerate(self.waiting.items(), start=1):
            write = request.write
            size += request.size
            writes += bool(write)
            consecutive_writes = consecutive_writes + 1 if write else 0
            if kind is _Kind.PLAIN_WRITE:
                write_limit = 1
            if writes > write_limit or consecutive_writes > _MAX_CONSECUTIVE_WRITES:
                break
            if size > _MAX_PIPELINE_BYTES or count > _MAX_PIPELINE_ITEMS:
                break
            if not request.may_pipeline or request.has_turn or (write and write.delay()):
                break
            if _is_add(request) and not takes_adds:
                break
            if writes and not write:
                length = count
        return list(itertools.islice(self.waiting, length))

    def _may_run(self, request: Request, kind: _Kind) -> bool:
        if self.yielding_reads and request.write and not _is_add(request):
            return False
        if not self.running:
            return True
        if kind is not self.running_kind or kind is _Kind.PLAIN_WRITE:
            return False
        if kind is _Kind.READ or request.follows_add:
            return True
        return len(self.running) - len(self.following_adds) < self.max_writes


class KeyOrder:
    def __init__(
        self,
        *,
        max_writes: int,
        adds_overtake: bool,
        batch_moved_at: Callable[[], float],
        send_pipeline: Callable[[list[Request]], None] | None,
    ) -> None:
        """`max_writes` is how many writes of one key may run at once."""
        self._max_writes = max_writes
        self._adds_overtake = adds_overtake
        self._batch_moved_at = batch_moved_at
        self._send_pipeline = send_pipeline
        self._queues: dict[str, _Queue] = {}
        # The reads of keys without a queue. Most meet no write, and so are spared its cost.
        self._lone_reads: dict[str, dict[Request, None]] = {}
        # Likewise, a write that is its key's only request.
        self._lone_writes: dict[str, Request] = {}

    def join(self, request: Request, *, is_urgent: bool) -> None:
        """Sets `has_turn` on the request, now or later. An urgent one overtakes reads."""
        if request.has_turn:
            return
        key = request.key
        queue = self._queues.get(key)
        if queue and (request in queue.waiting or request in queue.blocked_reads):
            return
        if not request.operation or (is_urgent and not request.write):
            request.has_turn = True
            return
        request.on_failed_attempt = self._record_failed_attempt
        is_first = not queue and key not in self._lone_writes
        if is_first and not request.write:
            self._lone_reads.setdefault(key, {})[request] = None
            request.has_turn = True
        elif is_first and key not in self._lone_reads:
            self._lone_writes[key] = request
            request.has_turn = True
        else:
            self._enqueue(request, queue or self._create_queue(key), is_urgent=is_urgent)

    def _enqueue(self, request: Request, queue: _Queue, *, is_urgent: bool) -> None:
        kind = _kind_of(request)
        self._count_reservation(request, queue)
        if queue.is_empty():
            queue.running_kind = kind
            queue.run(request)
            return
        if is_urgent and queue.running_kind is not _Kind.PLAIN_WRITE:
            queue.run(request)
            return
        request.may_pipeline = not is_urgent and not request.is_reserved
        queue.waiting[request] = kind
        queue.advance()
        if queue.failing_writes and kind is _Kind.READ:
            request.has_turn = True
        if not request.has_turn:
            # The rest of its part may be sent meanwhile.
            request.deadline = copy(request.deadline)
            request.deadline.enter_queue(queue.moved_at)

    def reserve(self, request: Request) -> None:
        """Joins a request that will be sent later. Joining it again then changes nothing."""
        request.is_reserved = True
        self.join(request, is_urgent=False)

    def _count_reservation(self, request: Request, queue: _Queue) -> None:
        if request.is_reserved:
            queue.batch_moved_at = self._batch_moved_at
            # It holds no connection yet, so it must not take the place of another write.
            queue.max_writes += 1

    def leave(self, request: Request) -> None:
        """If this is interrupted, calling it again completes it."""
        if (reads := self._lone_reads.get(request.key)) is not None:
            reads.pop(request, None)
            if not reads:
                del self._lone_reads[request.key]
        if self._lone_writes.get(request.key) is request:
            del self._lone_writes[request.key]
        if queue := self._queues.get(request.key):
            queue.following_adds.discard(request)
            queue.blocked_reads.pop(request, None)
            is_progress = queue.running.pop(request, False)
            is_progress |= queue.yielding_reads.pop(request, False)
            if is_progress and request.was_served():
                queue.served_at = now()
            queue.waiting.pop(request, None)
            queue.failing_writes.discard(request)
            if queue.waiting or queue.blocked_reads:
                if self._send_pipeline:
                    queue.start_pipeline(self._send_pipeline)
                queue.advance()
            if queue.is_empty():
                del self._queues[request.key]

    def _create_queue(self, key: str) -> _Queue:
        queue = _Queue(self._max_writes, adds_overtake=self._adds_overtake)
        earlier = [read for read in self._lone_reads.get(key, ()) if not read.is_sent]
        if key in self._lone_writes:
            earlier = [self._lone_writes[key]]
        for request in earlier:
            queue.running_kind = _kind_of(request)
            self._count_reservation(request, queue)
            queue.run(request)
        self._queues[key] = queue
        self._lone_reads.pop(key, None)
        self._lone_writes.pop(key, None)
        return queue

    def _record_failed_attempt(self, request: Request) -> None:
        if not request.write:
            _release_from_pipeline(request)
            self.leave(request)
            return
        queue = self._queues.get(request.key) or self._create_queue(request.key)
        for read in [each for each in request.pipeline or () if not each.write]:
            _release_from_pipeline(read)
            if read in queue.running:
                queue.running[read] = False
        if not queue.failing_writes:
            for waiter in [*queue.blocked_reads, *queue.waiting]:
                if not waiter.write:
                    _give_turn(waiter)
        queue.failing_writes.add(request)


def _kind_of(request: Request) -> _Kind:
    if not request.operation or not request.write:
        return _Kind.READ
    return _Kind.PLAIN_WRITE if request.operation.is_plain else _Kind.ATOMIC_WRITE


def _is_add(request: Request) -> bool:
    return bool(request.operation and request.operation.is_add)


def _release_from_pipeline(read: Request) -> None:
    """Its caller sends it apart, so that it and the writes do not hold each other up again."""
    if read.pipeline:
        read.pipeline.remove(read)
        read.pipeline = None
        read.changed.notify_all()


def _give_turn(request: Request) -> None:
    if not request.has_turn:
        request.deadline.leave_queue()
        request.has_turn = True
    request.changed.notify_all()
