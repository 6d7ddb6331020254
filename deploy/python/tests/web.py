"""A plain HTTP client for the tests, which shares no code with the package."""

import contextlib
import http.client
import json
import socket
from collections.abc import Iterator
from typing import Any
from urllib.parse import urlsplit

from lamma import Team
from support import HANG


class Web:
    """The HTTP interface of a team, as its http.json names it."""

    def __init__(self, team: Team) -> None:
        self.file = team.run_dir / "http.json"
        access = json.loads(self.file.read_text())
        self.url: str = access["url"]
        self.token: str = access["token"]
        self.read_token: str = access["read_token"]
        self.port = urlsplit(self.url).port

    def connect(self) -> socket.socket:
        return socket.create_connection(("127.0.0.1", self.port), HANG)

    def connection(self) -> http.client.HTTPConnection:
        return http.client.HTTPConnection("127.0.0.1", self.port, timeout=HANG)

    def bearer(self, token: str | None = None) -> dict[str, str]:
        return {"Authorization": f"Bearer {self.token if token is None else token}"}

    def call(self, line: str, body: object = None, headers: dict[str, str] | None = None) -> tuple[int, Any]:
        """Send `METHOD PATH`, with the token unless headers are given. Bytes go as they are, and all else as JSON."""
        method, path = line.split()
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        with contextlib.closing(self.connection()) as connection:
            connection.request(method, path, data, self.bearer() if headers is None else headers)
            response = connection.getresponse()
            return response.status, json.loads(response.read() or "null")

    def events(self, last: int | None = None, query: str = "") -> Iterator[dict[str, Any]]:
        """Open the stream with the token that can only read, and give its events."""
        resume = {} if last is None else {"Last-Event-ID": str(last)}
        connection = self.connection()
        connection.request("GET", f"/v1/events{query}", headers=self.bearer(self.read_token) | resume)
        response = connection.getresponse()
        assert (response.status, response.getheader("Content-Type")) == (200, "text/event-stream"), response.read()
        return _messages(connection, response)


def _messages(connection: http.client.HTTPConnection, response: http.client.HTTPResponse) -> Iterator[dict[str, Any]]:
    fields: dict[str, str] = {}
    with contextlib.closing(connection):
        for line in response:
            name, _, value = line.decode().rstrip("\n").partition(": ")
            if name and value:
                fields[name] = value
            elif "data" in fields:
                event = json.loads(fields["data"])
                assert fields.keys() == {"data", "id"} and fields["id"] == str(event["cursor"]), fields
                yield event
                fields = {}
