"""Tells `with kv.lock(name):` from `token = kv.lock(name).token`.

A signal handler can raise at the very start of `__enter__` or `__exit__`, where no code can catch
that. The lock's object is then dropped, and the lock must expire. But a program that drops the
object on purpose still relies on its lock. Only the caller's bytecode shows the difference.
"""

import dis
import inspect

# Those of Python 3.10, of 3.11 to 3.13, and of 3.14.
_WITH_INSTRUCTIONS = {"SETUP_WITH", "BEFORE_WITH", "LOAD_SPECIAL"}
_INSTRUCTION_BYTES = 2


def is_called_by_with_statement() -> bool:
    """Whether a `with` statement runs the calling function, as its expression or as `__enter__`.

    Unknown bytecode gives False, with which a lock stays held.
    """
    frame = inspect.currentframe()
    for _ in range(2):
        frame = frame.f_back if frame else None
    if not frame:
        return False
    code = frame.f_code.co_code
    for offset in range(frame.f_lasti - _INSTRUCTION_BYTES, len(code), _INSTRUCTION_BYTES):
        name = dis.opname[code[offset]]
        if name in _WITH_INSTRUCTIONS:
            return True
        if offset > frame.f_lasti and name not in ("CACHE", "COPY"):
            break
    return False
