#!/usr/bin/env python3
"""Measures each check of a chat model's answers, by replaying stored answers with that check switched off.

A source is a file of answers or a cassette, and the labels of its sentences: a folder of labelled sentences, or a task
file. Each distinct answer is replayed by itself, and is repeated if lamma sends it back. It is right if its plan meets the
label when all checks are off. An answer that gives no plan even then is left out. README.md describes the sources.
"""

from __future__ import annotations

import argparse
import gzip
import json
import re
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from mock_server import Json, Mock, completion, first_messages, prompt_name
from score import CHECKS, environment, labelled, solve, verdict

PROFILES = ("large", "small")


@dataclass
class Specimen:
    """One answer to one sentence."""

    sentence: str
    # By the name of the prompt, or by the question of a verification.
    responses: dict[str, Json]
    # Known only for a sentence without a label.
    is_right: bool | None = None
    place: list[str] = field(default_factory=list)

    def may_meet(self, check: str, profile: str) -> bool:
        """False if a check does not apply, which saves a run."""
        if check == "probabilities":
            return any("logprobs" in response["choices"][0] for response in self.responses.values())
        return profile == "small" or check not in ("additions", "full-list")

    def respond(self, request: Json) -> Json:
        if prompt_name(request) == "verification":
            return self.responses.get(request["messages"][-1]["content"], completion('{"same": "no"}'))
        return self.responses.get(prompt_name(request))


def lines(file: Path) -> list[Json]:
    text = gzip.decompress(file.read_bytes()).decode() if file.suffix == ".gz" else file.read_text()
    return [json.loads(line) for line in text.splitlines() if line.strip()]


def written(rows: list[Json], labels: Path) -> Iterator[Specimen]:
    for row in rows:
        place = ["--world", str(labels.resolve() / row["world"])] if "world" in row else []
        for answer in row["answers"]:
            prompts = {"parts": {"parts": row["parts"]}, "facts": answer} if "parts" in row else {"goals": answer}
            responses = {name: completion(json.dumps(it)) for name, it in prompts.items()}
            yield Specimen(row["sentence"], responses, row.get("right"), place)


def recorded(rows: list[Json]) -> Iterator[Specimen]:
    divisions: list[tuple[str, list[str], Json]] = []
    verifications, found = {}, {}
    for row in (row for row in rows if "reply" in row and "json_schema" in row["request"].get("response_format", {})):
        name, question = prompt_name(row["request"]), first_messages(row["request"])[-1]["content"]
        text = row["reply"]["content"]
        # lamma ignores probabilities that the server has distorted.
        response = completion(text, None if row.get("distortion") else row.get("probabilities"))
        if name == "verification":
            verifications[question] = response
        elif name == "parts":
            parts = [json.loads(it).strip() for it in re.findall(r'"text":\s*("(?:[^"\\]|\\.)*")', text)]
            divisions.append((question, parts, response))
        elif name == "facts":
            asked = re.findall(r"^\d+\. (.*)", question, re.MULTILINE)
            for sentence, _, division in [it for it in divisions if it[1] == asked][-1:]:
                found[sentence, "".join(text.split())] = Specimen(sentence, {"parts": division, "facts": response})
        elif name == "goals":
            sentence = re.findall(r"^Instruction: (.*)", question, re.MULTILINE)[-1]
            found[sentence, "".join(text.split())] = Specimen(sentence, {"goals": response})
    for specimen in found.values():
        specimen.responses |= verifications
        yield specimen


class Source:
    """Replays the answers of one file."""

    def __init__(self, lamma: Path, answers: Path, labels: Path) -> None:
        self.lamma, self.server = lamma, Mock("replayed")
        rows = lines(answers)
        self.specimens = list(recorded(rows) if "request" in rows[0] else written(rows, labels))
        self.tasks = {} if labels.is_dir() else {task["instruction"]: task for task in lines(labels)}
        self.labels = {row["sentence"]: (file, row, place) for file, row, place in labelled([labels] * labels.is_dir())}

    def meets_task(self, task: Json) -> bool:
        with tempfile.TemporaryDirectory() as folder:
            (Path(folder) / "task.jsonl").write_text(json.dumps(task))
            options = ["--tasks=task.jsonl", "--format=json", "--bus=inproc", "--no-improve", *self.server.flags]
            done = subprocess.run(
                [self.lamma, "bench", *options], cwd=folder, env=environment(CHECKS), capture_output=True, check=False
            )
        row = json.loads(done.stdout)["table"]["all"]
        return bool(row["sr"] == 1 and not row["unrequested"])

    def replay(self, specimen: Specimen, profile: str, without: tuple[str, ...]) -> str:
        """One of right, wrong, noted (wrong, with an assumption that names the chat model) and stopped."""
        self.server.respond = specimen.respond
        task, label = self.tasks.get(specimen.sentence), self.labels.get(specimen.sentence)
        place = specimen.place or (label[2] if label else [])
        if task:
            place = ["--scene", task["scene"], "--team", ",".join(task["team"])]
        result = solve(self.lamma, specimen.sentence, [*place, *self.server.flags, "--time-limit=60"], without, profile)
        if result["outcome"] == "error":
            raise SystemExit(f"{specimen.sentence}: {result['reason']}")
        notes = " ".join(result["understood"].get("assumptions", []))
        if result["outcome"] != "success" or "replayed failed" in notes:
            return "stopped"
        if specimen.is_right is None and task:
            specimen.is_right = self.meets_task(task)
        is_right = specimen.is_right
        if is_right is None and label:
            is_right = verdict(label[1], result, label[0].resolve().with_suffix(""))[0] == "right"
        return "right" if is_right else "noted" if "the chat model" in notes else "wrong"

    def measure(self, profiles: list[str], details: list[Json]) -> None:
        known = [it for it in self.specimens if it.place or it.sentence in self.tasks | self.labels]
        print(f"{len(self.specimens)} distinct answers, {len(self.specimens) - len(known)} of them without a label")
        for profile in profiles:
            kinds: Counter[str] = Counter()
            counts: dict[str, Counter[str]] = {name: Counter() for name in ("none", *CHECKS)}
            for specimen in known:
                unchecked = self.replay(specimen, profile, CHECKS)
                kinds[unchecked] += 1
                if unchecked == "stopped":
                    continue
                outcomes = {"none": self.replay(specimen, profile, ())}
                # Switching a check off cannot change the outcome of an answer that all checks have left alone.
                is_untouched = outcomes["none"] == unchecked
                for check in CHECKS:
                    is_same = is_untouched or not specimen.may_meet(check, profile)
                    outcomes[check] = outcomes["none"] if is_same else self.replay(specimen, profile, (check,))
                for name, outcome in outcomes.items():
                    counts[name]["right stopped"] += unchecked == "right" and outcome == "stopped"
                    counts[name][outcome] += 1
                text = [it["choices"][0]["message"]["content"] for it in specimen.responses.values()][:2]
                details.append({"sentence": specimen.sentence, "answer": text, "profile": profile, "all": unchecked, **outcomes})
            counts["all"] = kinds
            wrong = kinds["wrong"] + kinds["noted"]
            print(f"\nprofile {profile}: {kinds['right']} right, {wrong} wrong, {kinds['stopped']} without a plan\n")
            print("| switched off | right answers stopped | wrong answers carried out | of these, with an assumption |")
            print("|---|--:|--:|--:|")
            for name, count in counts.items():
                print(f"| {name} | {count['right stopped']} | {count['wrong'] + count['noted']} | {count['noted']} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("lamma", type=Path, help="the binary")
    parser.add_argument("--source", type=Path, nargs=2, action="append", required=True, metavar=("ANSWERS", "LABELS"))
    parser.add_argument("--profile", choices=PROFILES, help="measure only this profile")
    parser.add_argument("--details", type=Path, help="write the outcomes of each answer here")
    given = parser.parse_args()
    details: list[Json] = []
    for answers, labels in given.source:
        print(f"\n## {answers}\n")
        Source(given.lamma.resolve(), answers, labels).measure([given.profile] if given.profile else [*PROFILES], details)
    if given.details:
        given.details.write_text("".join(json.dumps(it, ensure_ascii=False) + "\n" for it in details))


if __name__ == "__main__":
    main()
