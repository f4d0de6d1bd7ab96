"""The errors, and which response becomes which."""

from datetime import datetime
from typing import Any

from ._time import moment

Json = dict[str, Any]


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
        self.expires: datetime | None = moment(self.problem.get("expires"))


class LockHeldError(KvorumError):
    """Somebody else held the lock until the wait ended."""

    _default_code = "lock_held"


class SiblingsError(KvorumError):
    """The key has several values, so the application has to merge them."""

    _default_code = "siblings"


class UnknownOutcomeError(KvorumError):
    """The write was sent but not confirmed. It may have been applied, or may still be."""

    _default_code = "outcome_unknown"


def is_problem(document: object) -> bool:
    """Whether a node wrote this document. The errors of API gateways have members such as "code" too."""
    return isinstance(document, dict) and str(document.get("type")).startswith("urn:kvorum:problem:")


def failure_of(problem: Json, write: bool) -> KvorumError:
    status, detail = problem["status"], problem["detail"]
    outcome = problem.get("outcome", "not_applied" if status < 500 or status in (501, 503, 507) else "unknown")
    if write and outcome != "not_applied":
        return UnknownOutcomeError(detail, problem)
    if status == 412:
        return ConditionFailedError(detail, problem)
    may_pass = status == 408 or (status >= 500 and status != 501 and problem["code"] != "quota_exceeded")
    return (UnavailableError if may_pass else RejectedError)(detail, problem)


def proxy_failure(status: int, write: bool) -> KvorumError:
    """A response that no node wrote counts as an outage, unless it rejects the size of the request."""
    if status in (413, 414, 431):
        detail = f"A proxy rejected the request as too large ({status}). Increase its limit, or connect to a node directly"
        return RejectedError(detail, {"code": "too_large", "status": status})
    # Proxies use 408 and 499 even for requests that they have forwarded.
    turned_away = 300 <= status < 500 and status not in (408, 499)
    detail = f"HTTP {status} is not a complete Kvorum response. Check that the address points to a node or its proxy"
    return (UnknownOutcomeError if write and not turned_away else UnavailableError)(detail, {"code": "", "status": status})


def closed() -> RejectedError:
    return RejectedError("The client is closed", {"code": "closed"})
