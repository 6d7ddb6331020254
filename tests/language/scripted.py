"""A chat-completions server on loopback that answers each sentence with its label."""

from __future__ import annotations

import graphlib
import json
import re
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any

from judge import facts_of
from states import Row


def fact(item: Any) -> Row:
    if isinstance(item, str):
        return {"pddl": item}
    if "either" in item:
        return {"pddl": "(or " + " ".join(f"(and {' '.join(some)})" for some in item["either"]) + ")"}
    return {"count": item["count"], "of": [fact(one) for one in item["of"]]}


def answer(row: Row) -> Row:
    if row["goal"] is None:
        return {"steps": [], "unclear": [row["sentence"]]}
    items = row.get("passing", []) + row["goal"] or ["(and)"]
    position = {one: at for at, item in reversed(list(enumerate(items))) for one in facts_of(item)}
    earlier = {at: {position[a] for a, b in row.get("order", []) if position[b] == at} for at in range(len(items))}
    order = list(graphlib.TopologicalSorter(earlier).static_order())
    steps = []
    for at in order:
        own = facts_of(items[at])
        steps.append(
            {
                "text": f"part {at + 1}",
                "goal": [fact(items[at])],
                "after": [order.index(other) + 1 for other in earlier[at]],
                "robots": sorted({robot for one in own for robot in row.get("robots", {}).get(one, [])}),
                "within": min((time for one, time in row.get("deadline", {}).items() if one in own), default=None),
            }
        )
    never = []
    for pattern in row.get("never", []):
        action, robot, *args = pattern.split()
        robots = [] if robot == "*" else [robot]
        never.append({"text": pattern, "robots": robots, "actions": [{"action": action, "args": args}]})
    return {"steps": steps, "never": never, "always": [fact(one) for one in row.get("always", [])]}


class Server(HTTPServer):
    """Answers with the label of `row`."""

    row: Row

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Handler(BaseHTTPRequestHandler):
    server: Server

    def do_POST(self) -> None:
        messages = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["messages"]
        # Labels do not say what is unused, so that is whatever lamma finds missing.
        missing = re.findall(r'names (\S+), and the answer|corresponds to "(.*?)"', messages[-1]["content"])
        content = json.dumps(answer(self.server.row) | {"unused": [name or words for name, words in missing]})
        body = json.dumps({"choices": [{"message": {"content": content}}]}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: Any) -> None:
        pass
