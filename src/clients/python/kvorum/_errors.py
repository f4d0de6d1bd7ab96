"""The errors, and which response becomes which."""

import json
from contextlib import suppress
from datetime import datetime
from typing import Any

from ._time import parse_time

Json = dict[str, Any]

# What reading a document raises if it is no JSON, or has another shape than expected.
MALFORMED = (ValueError, LookupError, TypeError, AttributeError, RecursionError)


class KvorumError(Exception):
    """A failed call. A write may have been applied only if the error is an UnknownOutcomeError."""

    _default_code = ""

    def __init__(self, detail: str, problem: Json | None = None) -> None:
        super().__init__(detail)
        self.problem = problem or {}
        self.code: str = self.problem.get("code", self._default_code)
        self.status: int = self.problem.get("status", 0)
        self.request_id: str | None = self.problem.get("requestId")


class UnavailableError(KvorumError):
    """A temporary failure. Nothing was applied, so the call is safe to repeat."""

    _default_code = "unavailable"


class RejectedError(KvorumError):
    """The request is invalid or forbidden, or exceeds a quota. Nothing was applied."""


class ConditionFailedError(KvorumError):
    """A condition, or a bound of an add, was not met. Nothing was applied."""

    def __init__(self, detail: str, problem: Json | None = None) -> None:
        super().__init__(detail, problem)
        self.etag: str | None = self.problem.get("etag")
        self.value: int | None = self.problem.get("value")
        self.expires: datetime | None = parse_time(self.problem.get("expires"))


class LockHeldError(KvorumError):
    """Somebody else held the lock until the wait ended."""

    _default_code = "lock_held"


class LockLostError(KvorumError):
    """The lock was lost before its release, so another holder may have run beside its work."""

    _default_code = "lock_lost"


class InProgressError(KvorumError):
    """Another caller of once() was still running the function when the wait ended."""

    _default_code = "in_progress"


class FingerprintMismatchError(KvorumError):
    """The key of once() was used with another fingerprint. The function has not run."""

    _default_code = "fingerprint_mismatch"


class ResultNotStoredError(KvorumError):
    """The function of once() has run, or was interrupted. Only its own caller gets a `result`."""

    _default_code = "result_not_stored"
    result: Any = None
    has_result = False


class SiblingsError(KvorumError):
    """The key has several values, so the application has to merge them."""

    _default_code = "siblings"


class UnknownOutcomeError(KvorumError):
    """The write was sent but not confirmed. It may have been applied, or may still be."""

    _default_code = "outcome_unknown"


Result = Json | KvorumError


def is_problem(document: object) -> bool:
    """Whether a node wrote this error. Those of API gateways have members such as "code" too."""
    if not isinstance(document, dict):
        return False
    return str(document.get("type")).startswith("urn:kvorum:problem:")


def error_of_problem(problem: Json, *, is_write: bool) -> KvorumError:
    status = problem["status"]
    detail = problem["detail"]
    usual_outcome = "not_applied" if status < 500 or status in (501, 503, 507) else "unknown"
    if is_write and problem.get("outcome", usual_outcome) != "not_applied":
        return UnknownOutcomeError(detail, problem)
    if status == 412:
        return ConditionFailedError(detail, problem)
    if status == 408 or (status >= 500 and status != 501 and problem["code"] != "quota_exceeded"):
        return UnavailableError(detail, problem)
    return RejectedError(detail, problem)


def error_of_response(status: int, body: bytearray, *, is_write: bool) -> KvorumError:
    """The error for a response that does not hold the expected results."""
    with suppress(*MALFORMED):
        if status != 200 and is_problem(problem := json.loads(body)):
            return error_of_problem(problem, is_write=is_write)
    return _error_of_proxy(status, is_write=is_write)


def _error_of_proxy(status: int, *, is_write: bool) -> KvorumError:
    """A response that no node wrote counts as an outage, unless it rejects the request's size."""
    if status in (413, 414, 431):
        return RejectedError(
            f"A proxy rejected the request as too large ({status}). "
            "Increase its limit, or connect to a node directly",
            {"code": "too_large", "status": status},
        )
    detail = (
        f"HTTP {status} is not a complete Kvorum response. "
        "Check that the address points to a node or its proxy"
    )
    problem = {"code": "", "status": status}
    # Proxies use 408 and 499 even for requests that they have forwarded.
    was_refused = 300 <= status < 500 and status not in (408, 499)
    if is_write and not was_refused:
        return UnknownOutcomeError(detail, problem)
    return UnavailableError(detail, problem)


def changed_value_error() -> UnavailableError:
    return UnavailableError(
        "A proxy has changed a value in the response, probably by re-encoding it as text. "
        "Repeat the call, which then asks for values in JSON"
    )


def shed_error() -> UnavailableError:
    return UnavailableError(
        "The request was not sent, because this client makes more calls than the cluster can "
        "serve. Make fewer calls, or add capacity",
        {"code": "overloaded"},
    )


def is_overload(result: object) -> bool:
    """Whether a node or this client has refused a request because of an overload."""
    return isinstance(result, UnavailableError) and result.code == "overloaded"


def was_not_started(error: KvorumError) -> bool:
    """Whether a node lacked the processor time to start a request.

    Its other refusals as overloaded concern one key or a slow disk, and must not hold up the rest.
    """
    return "queuedMs" in error.problem


def was_shed(error: KvorumError) -> bool:
    """Whether that was this client, so that the request was never sent."""
    return is_overload(error) and not error.status


def closed_error() -> RejectedError:
    return RejectedError("The client is closed", {"code": "closed"})


def too_large_error(what: str, limit: int) -> RejectedError:
    detail = f"{what} exceeds the client's limit of {limit} bytes. Increase max_answer_bytes"
    return RejectedError(detail, {"code": "too_large"})


def cannot_await_error() -> TypeError:
    return TypeError("Kvorum cannot await. Pass a plain function, or use AsyncKvorum")
