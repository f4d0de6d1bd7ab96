"""The documents of the mode `operations`. Each follows from its rank in key order, so none has to be remembered."""

import array
import json
import random
import string
import uuid
from collections.abc import Iterator, Sequence

from disk import VALUE_BYTES

PREFIX = "order/"
# The first half of the keys.
HALF = f"{PREFIX}a/"
SEED = 1
# Odd, so multiplying by it scatters the ranks over 128 bits.
SCATTER = 0x9E3779B97F4A7C15F39CC0605CEDC835
# Below the nodes' default for limits.batchRecords.
BATCH = 1000
# So many that a block of the table rarely holds one twice.
ORDERS = 10_000
WORDS = 2000
# What `orders` writes before the id of an order, and the length of that id.
HEAD = b'"{\\"id\\": \\"'
ID_BYTES = 36


def orders(source: random.Random) -> list[bytes]:
    """Orders in JSON: the same field names, with ids, numbers and words that vary."""
    words = ["".join(source.choices(string.ascii_lowercase, k=source.randint(3, 9))) for _ in range(WORDS)]

    def text(count: int) -> str:
        return " ".join(source.choices(words, k=count))

    def order() -> bytes:
        fields = {
            "id": str(uuid.UUID(int=source.getrandbits(128))),
            "created": source.randrange(10**12, 2 * 10**12),
            "customer": {"name": text(2), "email": f"{text(1)}@{text(1)}.example", "address": text(5)},
            "items": [{"sku": source.randrange(10**8), "title": text(4), "cents": source.randrange(10**5)} for _ in range(6)],
            "note": "",
        }
        fields["note"] = text(VALUE_BYTES // 4)[: VALUE_BYTES - len(json.dumps(fields))]
        return json.dumps(json.dumps(fields)).encode()

    return [order() for _ in range(ORDERS)]


class Documents:
    """Orders of 1 KiB, whose keys are spread evenly over 128 bits. An order contains its key, so no two are equal."""

    def __init__(self, mib: int) -> None:
        self.count = (mib << 20) // VALUE_BYTES
        self.half = self.count // 2
        self.stride = 2**128 // self.count
        self.prefixes = (HALF.encode(), f"{PREFIX}b/".encode())
        self.tails = [order[len(HEAD) + ID_BYTES :] for order in orders(random.Random(SEED))]
        self.changed = range(0)

    def key(self, rank: int) -> bytes:
        return b"%b%032x" % (self.prefixes[rank >= self.half], rank * self.stride + rank * SCATTER % 2**128 % self.stride)

    def rank(self, key: bytes) -> int:
        return int(key[-32:], 16) // self.stride

    def value(self, rank: int, key: bytes) -> bytes:
        """As a JSON string."""
        return b"%b%b-v%02d%b" % (HEAD, key[-32:], rank in self.changed, self.tails[rank % len(self.tails)])

    def change_a_hundredth(self) -> range:
        self.changed = range(0, self.count, 100)
        return self.changed

    def in_load_order(self) -> Sequence[int]:
        """
        Three quarters in key order, and then the others at random. The last level of a table is sorted however its records arrived, and
        holds about that share. So the table gets the shape of a random load, for a fraction of its compactions.
        """
        ranks = array.array("I", (rank for rank in range(self.count) if rank % 4))
        scattered = array.array("I", range(0, self.count, 4))
        random.Random(SEED).shuffle(scattered)
        return ranks + scattered


def batches(ranks: Sequence[int]) -> Iterator[Sequence[int]]:
    return (ranks[at : at + BATCH] for at in range(0, len(ranks), BATCH))


def holds(line: bytes, key: bytes, value: bytes) -> bool:
    """Whether a record, or a line of a backup, has this key and no other value than this."""
    at = line.find(b'"value":') + len(b'"value":')
    return line.startswith(b'{"key":"%b"' % key) and line.startswith(value, at) and line.find(b'"value":', at + len(value)) < 0
