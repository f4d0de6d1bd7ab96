"""The values of the mode features. Each is the same in every run, and has about the size that is asked for."""

import random
from collections.abc import Callable

ENGLISH = 'the order of "green tea" was sent on Monday and\n'
OTHER_SCRIPTS = "заказ чая отправлен 绿茶 已经 发货 größer\n"


def prose(words: str, source: random.Random, size: int) -> bytes:
    text = " ".join(source.choices(words.split(" "), k=size // 3 + 1))
    # The cut may fall within a character.
    return text.encode()[:size].decode(errors="ignore").encode()


def catalogue(price: Callable[[], str], source: random.Random, size: int) -> bytes:
    def item(number: int) -> str:
        return f'{{"id":{100_000 + number},"name":"tea {source.randrange(10_000, 100_000)}","price":{price()},"stock":true}}'

    items = ",".join(map(item, range(max(1, size // (len(item(0)) + 2)))))
    return f'{{"version":1,"items":[{items}]}}'.encode()


KINDS: dict[str, Callable[[random.Random, int], bytes]] = {
    "text": lambda source, size: prose(ENGLISH, source, size),
    "utf8": lambda source, size: prose(OTHER_SCRIPTS, source, size),
    "bytes": lambda source, size: source.randbytes(size),
    # Numbers as JavaScript and Python both write them, like 19.9.
    "json": lambda source, size: catalogue(lambda: f"{source.uniform(1, 99):.4g}", source, size),
    # Numbers like 19.90, whose spelling an update has to keep.
    "prices": lambda source, size: catalogue(lambda: f"{source.uniform(1, 99):.2f}", source, size),
    "floats": lambda source, size: catalogue(lambda: repr(source.uniform(0.01, 1)), source, size),
}


def value_of(kind: str, size: int) -> bytes:
    return KINDS[kind](random.Random(size), size)
