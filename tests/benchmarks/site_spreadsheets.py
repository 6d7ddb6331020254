#!/usr/bin/env python3
"""Has LibreOffice save a site's tables in several languages and dialects of CSV. Each must give the world of the TOML, or a message
that names the cause."""

import argparse
import json
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from xml.sax.saxutils import escape

import program

TEAM = """
[kinds]
washer = { skills = ["wash"] }
[robots]
"Żuk" = { kind = "washer", at = "Küche" }
"""
TOML = """
[places]
"Küche" = [0, 0]
"Łódź" = [1200, -12.5]
[jobs]
"wash panel1" = { at = "Łódź", takes = 90.5, deadline = 7200 }
"wash panel2" = { at = "Küche", takes = 1500, after = "wash panel1" }
"""
TABLES: dict[str, list[list[str | float]]] = {
    "places": [["ID", "x (m)", "y (m)"], ["Küche", 0, 0], ["Łódź", 1200, -12.5]],
    "jobs": [
        ["Monday's jobs"],
        ["Name", "at", "takes (s)", "deadline", "after", "Notes"],
        ["wash panel1", "Łódź", 90.5, 7200, "", 'first, "gently"; then\nrinse'],
        ["wash panel2", "Küche", 1500, "", "wash panel1"],
    ],
}
NUMBER = '<number:number number:min-integer-digits="1" number:decimal-places="{0}" number:min-decimal-places="{1}" number:grouping="true"/>'
COLON = "<number:text>:</number:text>"
CLOCK = f'<number:hours/>{COLON}<number:minutes number:style="long"/>{COLON}<number:seconds number:style="long"/>'
# The format of the numbers, as the user would choose it for the cells.
FORMATS = {"general": "", "grouped": NUMBER.format(2, 0), "two decimals": NUMBER.format(2, 2)}
LANGUAGES = {"en-US": "windows-1252", "de-DE": "windows-1252", "pl-PL": "windows-1250"}
# LibreOffice's numbers for character sets.
CHARSETS = {"UTF-8": 76, "UTF-16": 65535, "windows-1252": 1, "windows-1250": 33}
CAUSES = ("ambiguous", "code page", "lost a letter")
PROFILE = """<oor:items xmlns:oor="http://openoffice.org/2001/registry"><item oor:path="/org.openoffice.Setup/L10N">
<prop oor:name="ooSetupSystemLocale" oor:op="fuse"><value>{}</value></prop></item></oor:items>"""


@dataclass(frozen=True)
class Dialect:
    language: str
    separator: str
    charset: str


def cell(value: str | float, is_time: bool, is_formatted: bool) -> str:
    if isinstance(value, str):
        lines = "".join(f"<text:p>{escape(line)}</text:p>" for line in value.split("\n"))
        return f'<table:table-cell office:value-type="string">{lines}</table:table-cell>'
    if is_time:
        return f'<table:table-cell table:style-name="clock" office:value-type="time" office:time-value="PT{value}S"/>'
    style = 'table:style-name="number" ' if is_formatted else ""
    return f'<table:table-cell {style}office:value-type="float" office:value="{value}"/>'


def spreadsheet(rows: list[list[str | float]], number_format: str) -> str:
    """A flat OpenDocument file. The fourth column holds times."""
    spaces = {"office": "office", "table": "table", "text": "text", "style": "style", "number": "datastyle"}
    declarations = " ".join(f'xmlns:{prefix}="urn:oasis:names:tc:opendocument:xmlns:{name}:1.0"' for prefix, name in spaces.items())
    styles = f'<number:number-style style:name="N1">{number_format}</number:number-style>'
    styles += f'<number:time-style style:name="N2">{CLOCK}</number:time-style>'
    for name, data in ("number", "N1"), ("clock", "N2"):
        styles += f'<style:style style:name="{name}" style:family="table-cell" style:data-style-name="{data}"/>'
    body = ""
    for row in rows:
        cells = "".join(cell(value, column == 3, bool(number_format)) for column, value in enumerate(row))
        body += f"<table:table-row>{cells}</table:table-row>"
    return (
        f'<?xml version="1.0" encoding="UTF-8"?>\n<office:document {declarations} office:version="1.3" '
        f'office:mimetype="application/vnd.oasis.opendocument.spreadsheet"><office:automatic-styles>{styles}</office:automatic-styles>'
        f"<office:body><office:spreadsheet><table:table>{body}</table:table></office:spreadsheet></office:body></office:document>"
    )


def save_as_csv(folder: Path, dialect: Dialect, out: Path) -> None:
    profile = folder / dialect.language
    if not profile.exists():
        (profile / "user").mkdir(parents=True)
        (profile / "user/registrymodifications.xcu").write_text(PROFILE.format(dialect.language))
    options = f"csv:Text - txt - csv (StarCalc):{ord(dialect.separator)},34,{CHARSETS[dialect.charset]},1,,0,false,true,true"
    command = ["soffice", f"-env:UserInstallation={profile.as_uri()}", "--headless", "--convert-to", options, "--outdir", str(out)]
    subprocess.run([*command, *map(str, sorted(folder.glob("*.fods")))], check=True, capture_output=True, timeout=300)


def world_of(lamma: program.Lamma, site: str, folder: Path) -> list[str] | str:
    """The files of the world, or the refusal."""
    (folder / "site.toml").write_text(site, encoding="utf-8")
    made = lamma.call("new", "--world=world", "--site=site.toml", folder=folder)
    files = [folder / "world" / name for name in ("domain.pddl", "problem.pddl", "world.toml")]
    return made.stderr if made.returncode else [file.read_text(encoding="utf-8") for file in files]


def verdict(world: list[str] | str, expected: list[str] | str) -> str:
    if isinstance(world, str):
        return next((f"refused: {cause}" for cause in CAUSES if cause in world), f"wrong: {world}")
    return "same world" if world == expected else "wrong: another world"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    program.add_option(parser)
    lamma = program.find(parser.parse_args().lamma)
    has_wrong = False
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        expected = world_of(lamma, TEAM + TOML, folder)
        for style, number_format in FORMATS.items():
            for table, rows in TABLES.items():
                (folder / f"{style} {table}.fods").write_text(spreadsheet(rows, number_format), encoding="utf-8")
        for language, code_page in LANGUAGES.items():
            verdicts: Counter[str] = Counter()
            for separator, charset in (",", "UTF-8"), (";", "UTF-8"), ("\t", "UTF-16"), (";", code_page):
                out = Path(tempfile.mkdtemp(dir=folder))
                save_as_csv(folder, Dialect(language, separator, charset), out)
                for style in FORMATS:
                    top = "".join(f'{table} = "{style} {table}.csv"\n' for table in TABLES)
                    for key in ["", f'encoding = "{charset}"\n'] if charset == code_page else [""]:
                        verdicts[verdict(world_of(lamma, key + top + TEAM, out), expected)] += 1
            sample = (out / "grouped jobs.csv").read_text(encoding=code_page).splitlines()[-1]
            print(json.dumps({"language": language, "sample": sample, **verdicts}), flush=True)
            has_wrong |= any(it.startswith("wrong") for it in verdicts)
    return int(has_wrong)


if __name__ == "__main__":
    sys.exit(main())
