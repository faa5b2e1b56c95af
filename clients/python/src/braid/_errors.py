"""The errors of a call."""

import json
from typing import Any


class BraidError(Exception):
    """A failed call. `code` is for programs. `status` is the HTTP status, or None without an error response."""

    def __init__(self, code: str, message: str, status: int | None = None) -> None:
        super().__init__(code, message, status)
        self.code = code
        self.message = message
        self.status = status
        self.body: dict[str, Any] = {}
        self.retry_after = 0.0
        self.follows_unanswered = False
        """Whether an earlier attempt of the call may still reach a node."""

    def __str__(self) -> str:
        return f"{self.code}: {self.message}"


class Conflict(BraidError):
    """A condition failed, and nothing was written."""


class Unavailable(BraidError):
    """A temporary failure outlasted the retries. A write may have been stored, so repeat it only with the same id."""


class IncompleteHistory(BraidError):
    """Records were erased, deleted or lost, so a read may differ from the records that were written."""


_KINDS: dict[int, type[BraidError]] = {410: IncompleteHistory, 412: Conflict} | dict.fromkeys((429, 502, 503, 504), Unavailable)


def network_error(node: str, cause: Exception) -> Unavailable:
    return Unavailable("NETWORK_ERROR", f"the request to {node} failed: {cause!r}")


def certificate_error(node: str, cause: Exception) -> BraidError:
    return BraidError("CERTIFICATE_REJECTED", f"cannot verify {node}: {cause}; pass an SSL context that trusts its CA")


def response_error(status: int, body: bytes, retry_after: str | None) -> BraidError:
    kind = _KINDS.get(status, BraidError)
    try:
        fields = json.loads(body)
        error = kind(fields["error"]["code"], fields["error"]["message"], status)
        error.body = fields
    except ValueError, LookupError, TypeError:  # A proxy has responded.
        error = kind(f"HTTP_{status}", body[:200].decode(errors="replace"), status)
    if retry_after and retry_after.isdecimal():
        error.retry_after = int(retry_after)
    return error
