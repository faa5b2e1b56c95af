"""A client for Braid's HTTP API. `Client` blocks, and `AsyncClient` has the same methods for asyncio."""

from ._aggregate import Aggregate, Entity, Snapshots
from ._blocking import Client, Decision
from ._client import AsyncClient, AsyncDecision
from ._errors import BraidError, Conflict, IncompleteHistory, Unavailable
from ._model import Append, Appended, Commit, Delivery, History, Key, ListedKey, Page, Record, Value

__all__ = [
    "Aggregate",
    "Append",
    "Appended",
    "AsyncClient",
    "AsyncDecision",
    "BraidError",
    "Client",
    "Commit",
    "Conflict",
    "Decision",
    "Delivery",
    "Entity",
    "History",
    "IncompleteHistory",
    "Key",
    "ListedKey",
    "Page",
    "Record",
    "Snapshots",
    "Unavailable",
    "Value",
]
