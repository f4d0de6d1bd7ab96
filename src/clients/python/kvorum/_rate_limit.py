"""The decision of a rate limit, which the node makes."""

from dataclasses import dataclass

from ._errors import ConditionFailedError, Json, KvorumError, Result


@dataclass(frozen=True)
class RateLimitDecision:
    """True if the call was admitted. A refused call has consumed nothing."""

    allowed: bool
    # The whole tokens left after the call.
    remaining: int
    # The seconds until the same call would be admitted, unless others come first. 0 if it was.
    retry_after: float
    # The seconds until the bucket is full again, unless others take tokens. It is rounded up.
    reset_after: float = 0

    def __bool__(self) -> bool:
        return self.allowed


def decision_of(limit: Json, result: Result) -> RateLimitDecision | None:
    """None if the call has failed. A refusal is no failure."""
    if isinstance(result, ConditionFailedError):
        remaining, wait = result.problem["remaining"], result.problem["retryAfterMs"]
        # After the wait, the bucket holds exactly the cost.
        reset = wait + _refill_millis(limit, tokens=int(limit.get("cost", 1)))
        return RateLimitDecision(False, remaining, wait / 1000, reset / 1000)
    if isinstance(result, KvorumError):
        return None
    remaining = result["remaining"]
    return RateLimitDecision(True, remaining, 0, _refill_millis(limit, tokens=remaining) / 1000)


def _refill_millis(limit: Json, *, tokens: int) -> int:
    """How long a bucket with so many tokens takes to fill. A float would round large limits."""
    rate, period = int(limit["rate"]), int(float(limit["per"].removesuffix("ms")))
    return ((int(limit.get("burst", rate)) - tokens) * period + rate - 1) // rate
