"""Programs written against the last release's manual keep working. released/ lists its names."""

import dataclasses
import inspect
import re
from collections.abc import Callable
from pathlib import Path

import pytest
from conftest import LONG, Mock, problem

import kvorum

DECLARATIONS = (Path(__file__).with_name("released") / "0.11.0.txt").read_text().splitlines()
DECLARATION = re.compile(r"(async )?(\w+)(?: extends (\w+)|\.(\w+)(?:\((.*)\))?)?")


def check_parameters(function: Callable[..., object], released: str) -> None:
    positional, _, keywords = (re.findall(r"[^, ]+", part) for part in released.partition("*"))
    parameters = [
        each for each in inspect.signature(function).parameters.values() if each.name != "self"
    ]
    current = [
        str(each.replace(annotation=each.empty))
        for each in parameters
        if each.kind is each.POSITIONAL_OR_KEYWORD
    ]
    assert current[: len(positional)] == positional
    signature = inspect.Signature(parameters)
    signature.bind(*positional)
    signature.bind(*positional, **dict.fromkeys(keywords))


@pytest.mark.parametrize("declaration", DECLARATIONS)
def test_a_released_declaration_still_holds(declaration: str) -> None:
    parts = DECLARATION.fullmatch(declaration)
    assert parts
    is_async, name, base, member, parameters = parts.groups()
    assert name in kvorum.__all__
    owner = getattr(kvorum, name)
    if base:
        assert base in [each.__name__ for each in owner.__mro__]
    elif parameters is not None:
        assert inspect.iscoroutinefunction(getattr(owner, member)) == bool(is_async)
        check_parameters(getattr(owner, member), parameters)
    elif member:
        assert hasattr(owner, member) or member in [
            field.name for field in dataclasses.fields(owner)
        ]


def test_errors_and_locks_have_their_released_attributes(mock: Mock) -> None:
    refusal = problem(412, "precondition_failed", requestId="r", etag="e", value=5)
    node = mock()
    node.script = [refusal]
    with kvorum.Kvorum(node.url, timeout=LONG) as kv:
        error = pytest.raises(kvorum.ConditionFailedError, kv.add, "k").value
        node.script = [node.free_lock]
        with kv.lock("report") as lock:
            assert lock.name == "report" and lock.token > 0
    assert (error.code, error.status, error.request_id) == ("precondition_failed", 412, "r")
    assert (error.etag, error.value, error.expires) == ("e", 5, None)
    assert error.problem.items() >= refusal.items()
    assert kvorum.Operation.get("k").key == "k"
