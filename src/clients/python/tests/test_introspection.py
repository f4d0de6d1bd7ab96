"""What debuggers, frameworks and task queues see."""

import inspect
import pickle
from typing import get_type_hints

import pytest

import kvorum

METHODS = [name for name in vars(kvorum.Kvorum) if not name.startswith("_")]


def test_all_type_hints_resolve() -> None:
    for _, owner in inspect.getmembers(kvorum, inspect.isclass):
        for name, function in inspect.getmembers(owner, inspect.isfunction):
            assert get_type_hints(function).keys() == function.__annotations__.keys(), name


@pytest.mark.parametrize("name", METHODS)
def test_both_clients_take_the_same_parameters(name: str) -> None:
    blocking = inspect.signature(getattr(kvorum.Kvorum, name))
    assert blocking.parameters == inspect.signature(getattr(kvorum.AsyncKvorum, name)).parameters


def test_an_entry_shows_its_value_briefly() -> None:
    assert "value='tea'" in repr(kvorum.Entry("k", ("tea",)))
    assert len(repr(kvorum.Entry("k", ("x" * 10_000, b"y")))) < 200


def test_an_error_can_be_pickled() -> None:
    error = pickle.loads(pickle.dumps(kvorum.ConditionFailedError("no", {"code": "c", "value": 5})))
    assert (str(error), error.code, error.value) == ("no", "c", 5)
