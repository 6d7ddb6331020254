"""Reads a recording with the format's own library, checks each message against its schema and prints them as JSON."""

import json
import sys
from pathlib import Path

from jsonschema import Draft202012Validator
from mcap.reader import make_reader


def check_viewable(shape: dict) -> None:
    """Lichtblick takes one type for each field, and no array of arrays."""
    shape = shape["items"] if shape["type"] == "array" else shape
    assert shape["type"] in ("boolean", "string", "number", "integer", "object"), shape
    if shape["type"] == "object":
        for field in shape["properties"].values():
            check_viewable(field)


def main(path: str) -> None:
    messages: list[dict] = []
    with Path(path).open("rb") as file:
        reader = make_reader(file, validate_crcs=True)
        for schema, channel, message in reader.iter_messages():
            assert schema is not None and schema.encoding == "jsonschema" and channel.message_encoding == "json"
            shape = json.loads(schema.data)
            Draft202012Validator.check_schema(shape)
            check_viewable(shape)
            data = json.loads(message.data)
            Draft202012Validator(shape).validate(data)
            assert shape["type"] == "object" and shape["properties"].keys() >= data.keys()
            messages.append({"topic": channel.topic, "time": message.log_time, "data": data})
    print(json.dumps(messages))


main(sys.argv[1])
