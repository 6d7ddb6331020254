"""A team at a URL: the requests of the control socket as those of its HTTP interface."""

from __future__ import annotations

import contextlib
import http.client
import ipaddress
import json
import os
import re
import socket
import ssl
import time
from typing import Any
from urllib.parse import SplitResult, quote, urlencode, urlsplit

from ._socket import SLOW_REQUESTS, TIMEOUT, LammaError

# For each request: its method, its path, and the socket's key for the one item that the answer is.
_ROUTES = {
    "submit": ("POST", "missions", "missions"),
    "submit_jobs": ("POST", "jobs", "receipt"),
    "jobs": ("GET", "jobs", None),
    "status": ("GET", "status", None),
    "mission": ("GET", "missions/{id}", "missions"),
    "wait": ("GET", "missions/{id}/wait", "missions"),
    "cancel": ("POST", "missions/{id}/cancel", "missions"),
    "answer": ("POST", "missions/{id}/answer", "missions"),
    "events": ("GET", "events/page", None),
    "observe": ("POST", "observations", None),
    "resolve": ("POST", "attempts/{attempt}/resolve", None),
    "leave": ("POST", "robots/{robot}/leave", "robots"),
    "join": ("POST", "robots/{robot}/join", "robots"),
    "add": ("POST", "objects", None),
    "remove": ("DELETE", "objects/{name}", None),
    "add_rule": ("POST", "rules", "rules"),
    "rules": ("GET", "rules", None),
    "remove_rule": ("DELETE", "rules/{id}", None),
    "pause": ("POST", "pause", None),
    "resume": ("POST", "resume", None),
    "down": ("POST", "down", None),
}
# Seconds between two tries.
_RETRY = 0.1
# Seconds after which the server gives up a request that waits for a chat model.
_MODEL_TIMEOUT = 3600.0


class Http:
    """The way to the team at a URL. It follows no redirect and uses no proxy, so the token goes nowhere else."""

    def __init__(self, url: str, token: str, cafile: str | os.PathLike[str] | None) -> None:
        self._url = _split(url)
        self._token = token.strip()
        if not self._token or not (self._token.isascii() and self._token.isprintable()):
            raise LammaError("unauthorized", "a URL needs `token` or $LAMMA_TOKEN, from the team's http.json")
        if self._url.scheme == "http" and not _is_loopback(self._url.hostname or ""):
            raise LammaError("bad_request", f"{url} would receive the token unencrypted: use https")
        try:
            self._tls = ssl.create_default_context(cafile=cafile) if self._url.scheme == "https" else None
        except OSError as error:
            raise LammaError("bad_request", f"cannot read certificates from {cafile}: {error}") from error

    def is_up(self) -> bool:
        try:
            self.ask("rules", {})
        except LammaError as error:
            if error.code not in ("down", "unreachable"):
                raise
            return False
        return True

    def down(self) -> None:
        deadline = time.monotonic() + TIMEOUT
        # Repeated, because a coordinator that restarts has forgotten it.
        while time.monotonic() < deadline:
            try:
                self.ask("down", {})
            except LammaError as error:
                if error.code == "down":
                    return
                raise
            time.sleep(_RETRY)
        raise LammaError("unreachable", f"the team at {self._url.geturl()} did not shut down")

    def ask(self, kind: str, fields: dict[str, object]) -> Any:
        method, path, item_of = _ROUTES["mission" if kind == "status" and "id" in fields else kind]
        fields = {key: value for key, value in fields.items() if value is not None}
        in_path = {key: quote(str(fields.pop(key)), safe="") for key in list(fields) if f"{{{key}}}" in path}
        target = f"{self._url.path.rstrip('/')}/v1/{path.format(**in_path)}"
        timeout = _MODEL_TIMEOUT + TIMEOUT if kind in SLOW_REQUESTS else TIMEOUT
        if method == "GET":
            answer = self._repeat(method, f"{target}?{urlencode(fields)}".rstrip("?"), None, timeout)
        else:
            answer = self._repeat(method, target, json.dumps(fields).encode(), timeout)
        if item_of == "receipt":
            return {item_of: answer}
        return {item_of: [answer]} if item_of else answer

    def _repeat(self, method: str, target: str, body: bytes | None, timeout: float) -> Any:
        deadline = time.monotonic() + TIMEOUT
        while True:
            try:
                status, answer = self._exchange(method, target, body, timeout)
                break
            except ConnectionRefusedError as error:
                raise LammaError("down", f"no team is up at {self._url.geturl()}") from error
            except (OSError, http.client.HTTPException) as error:
                # A connection that has broken may work the next time; a name, a certificate or a protocol will not.
                is_lasting = isinstance(error, (socket.gaierror, ssl.SSLError, http.client.BadStatusLine))
                has_broken = isinstance(error, (ConnectionError, ssl.SSLEOFError))
                if (is_lasting and not has_broken) or time.monotonic() > deadline:
                    raise LammaError("unreachable", f"no answer from {self._url.geturl()}: {error}") from error
                time.sleep(_RETRY)
        if status in (414, 431):
            raise LammaError("bad_request", "the id, name or token is too long for a request")
        with contextlib.suppress(ValueError, KeyError, TypeError):
            decoded = json.loads(answer or b"{}")
            if 200 <= status < 300:
                return decoded
            raise LammaError(decoded["code"], decoded["message"])
        raise LammaError("unreachable", f"the server at {self._url.geturl()} is not a team (status {status})")

    def _exchange(self, method: str, target: str, body: bytes | None, timeout: float) -> tuple[int, bytes]:
        if self._tls is None:
            connection = http.client.HTTPConnection(self._url.netloc, timeout=TIMEOUT)
        else:
            connection = http.client.HTTPSConnection(self._url.netloc, timeout=TIMEOUT, context=self._tls)
        with contextlib.closing(connection):
            headers = {"Authorization": f"Bearer {self._token}", "Content-Type": "application/json"}
            connection.request(method, target, body, headers)
            connection.sock.settimeout(timeout)
            response = connection.getresponse()
            return response.status, response.read()


def _split(url: str) -> SplitResult:
    """A refusal does not repeat the URL, which may hold a token."""
    with contextlib.suppress(ValueError):
        parts = urlsplit(url.strip())
        has_more = "@" in parts.netloc or parts.query or parts.fragment
        if parts.hostname and parts.port != 0 and not has_more and re.fullmatch("[!-~]+", parts.geturl()):
            return parts
    raise LammaError("bad_request", "a team's URL must have the form https://HOST:PORT, in ASCII: give the token as `token`")


def _is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"
