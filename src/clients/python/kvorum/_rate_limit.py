"""The decision of a rate limit, which the node makes."""

from dataclasses import dataclass

from ._errors import ConditionFailedError, KvorumError, Result


@dataclass(frozen=True)
class RateLimitDecision:
    """True if the call was admitted. A refused call has consumed nothing."""

    allowed: bool
    # The whole tokens left after the call.
    remaining: int
    # The seconds until the same call would be admitted, unless others come first. 0 if it was.
    retry_after: float

    def __bool__(self) -> bool:
        return self.allowed


def decision_of(result: Result) -> RateLimitDecision | None:
    """None if the call has failed. A refusal is no failure."""
    if isinstance(result, ConditionFailedError):
        problem = result.problem
        return RateLimitDecision(False, problem["remaining"], problem["retryAfterMs"] / 1000)
    if isinstance(result, KvorumError):
        return None
    return RateLimitDecision(True, result["remaining"], 0)
