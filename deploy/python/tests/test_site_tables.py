"""A table gives the same world from a dict, a CSV file and a DataFrame, or else a message that names the cause."""

import datetime
import decimal
import io
from pathlib import Path

import lamma
import pytest

SITE = {
    "chargers": ["shed"],
    "places": {"shed": [0, 0], "Łódź": [12.125, 0]},
    "kinds": {"rover": {"skills": ["wash", "dry"], "range": 900, "recharge": 5}},
    "robots": {"ox": {"kind": "rover", "at": "shed", "shift": [0, 7200]}},
    "distances": {"shed": {"Łódź": 40}},
    "jobs": {"wash 7": {"at": "Łódź", "takes": 90.5}, "dry 7": {"takes": 1500, "after": "wash 7"}},
}
TABLES = {
    "places": "ID,X (m),y,Notes\nshed,0,0,home\n,,,\n,,,\nŁódź,12.1250,0,\n",
    "kinds": "Name,skills,range (km),recharge\nrover,wash;dry,0.9,5 s\n",
    "robots": "id,name,kind,at,shift\n1,ox,rover,shed,0;2 h\n",
    "distances": "from,to,distance\nshed,shed,0\nshed,Łódź,40\n",
    "jobs": "name,at,takes (s),after\nwash 7,Łódź,90.5,\ndry 7,,1500,wash 7\n",
}


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def world(**changes):
    folder = lamma.write_world(SITE | changes, "w")
    # The copy of the site has its cells as they were written.
    return [file.read_text(encoding="utf-8") for file in sorted(folder.iterdir()) if file.name != "generated-site.json"]


def saved(text, encoding="utf-8", name="table"):
    Path(f"{name}.csv").write_bytes(text.encode(encoding))
    return f"{name}.csv"


def test_csv_files_give_the_same_world():
    assert world(**{key: saved(text, name=key) for key, text in TABLES.items()}) == world()


@pytest.mark.needs("python:pandas")
def test_data_frames_and_series_give_the_same_world():
    import pandas

    frames = {key: pandas.read_csv(io.StringIO(text)) for key, text in TABLES.items()}
    assert world(**frames, chargers=pandas.Series(["shed", None], index=[4, 9])) == world()
    jobs = pandas.DataFrame({"at": ["Łódź", None], "takes": pandas.to_timedelta([90.5, 1500], "s"), "after": [[], ["wash 7"]]}, index=list(SITE["jobs"]))
    assert world(jobs=jobs, distances=frames["distances"].set_index(["from", "to"]), encoding="windows-1250") == world()
    with pytest.raises(lamma.LammaError, match=r"^places, row 2: this row has no `name`"):
        world(places=pandas.DataFrame({"name": ["shed", None], "x": 0, "y": 0}))


@pytest.mark.needs("python:pandas")
def test_durations_and_decimals_keep_their_values():
    import pandas

    def with_takes(heading, values):
        return world(jobs=pandas.DataFrame({"at": "shed", heading: values}, index=["wash a", "wash b"]))

    expected = with_takes("takes", [300, 12.125])
    assert with_takes("takes (min)", pandas.to_timedelta([300, 12.125], "s")) == expected
    assert with_takes("takes", [decimal.Decimal("300.000"), decimal.Decimal("12.125")]) == expected
    nanoseconds = pandas.Timedelta(seconds=12.125).as_unit("ns").to_timedelta64()
    assert world(jobs={"wash a": {"at": "shed", "takes": datetime.timedelta(minutes=5)}, "wash b": {"at": "shed", "takes": nanoseconds}}) == expected


@pytest.mark.needs("python:pandas")
def test_places_may_be_numbered_from_0_and_distances_may_be_square():
    import pandas

    def numbered(**tables):
        return world(chargers=[0], robots={"ox": {"kind": "rover", "at": 0}}, jobs={"wash a": {"at": 1, "takes": 5}, "dry a": {"takes": 5}}, **tables)

    points = [[0, 0], [9, 0]]
    expected = numbered(places=dict(enumerate(points)), distances={0: {1: 40}})
    square = pandas.DataFrame([[0, 40], [None, 0]])
    assert numbered(places=pandas.Series(points), distances=square) == expected
    assert numbered(places=pandas.Series(points), distances=square.to_dict("series")) == expected


@pytest.mark.parametrize(("codec", "encoding", "name"), [("cp1250", "windows-1250", "Łódź"), ("cp1251", "cp1251", "Склад"), ("mac_roman", "macintosh", "Küche")])
def test_a_code_page_must_be_named(codec, encoding, name):
    jobs = saved(f"name,at,takes\r\nwash {name}1,shed,5\r\n", codec)
    with pytest.raises(lamma.LammaError, match=r"table\.csv: line 2 is not UTF-8.*code page.*encoding = "):
        world(jobs=jobs)
    assert world(jobs=jobs, encoding=encoding) == world(jobs={f"wash {name}1": {"at": "shed", "takes": 5}})
    with pytest.raises(lamma.LammaError, match="this file is in UTF-8"):
        world(jobs=saved(f"name,at,takes\nwash {name}1,shed,5\n"), encoding=encoding)


@pytest.mark.parametrize(
    ("table", "text", "says"),
    [
        ("jobs", "name,at,takes\nwash a1,shed,90\nwash a2,shed,1.500\n", "line 3: job `wash a2`: `takes` is `1.500`, which is ambiguous"),
        ("jobs", "name;at;takes\nwash a1;shed;90,5\nwash a2;shed;1.500\nwash a3;shed;2.5\n", "line 3: .* ambiguous"),
        ("jobs", "name,at,takes\nwash a1,shed,5:00\n", "line 2: .* 5:00:00 for hours and minutes, or 0:05:00 for"),
        ("jobs", "name,at,takes (kg)\nwash a1,shed,5\n", "line 1: the column `takes` has the unit `kg`"),
        ("jobs", 'name,at,takes,notes\nwash a1,shed,5,"fragile\nwash a2,shed,5,\nwash a3,shed,5,last\n', "line 2: the quotation mark before `fragile`"),
        ("jobs", 'name,at,takes,notes\nwash a1,shed,5,"fragile\nwash a2,shed,5,"big"\n', "line 2: the quotation mark"),
        ("jobs", 'name,at,takes,notes\nwash a1,shed,5,"fragile\nwash a2,shed,5,12"\n', "line 2: the quotation mark"),
        ("places", "name,x,y\nshed,0,0\nŁódź,10,0\nTotal,10,0\n", "line 4: the last row, `Total`, seems to be a sum"),
        ("places", "name,x,y\nshed,52.09,5.12\nŁódź,52.11,5.21\n", "line 2: .* degrees.* `lat` and `lon`"),
        ("places", "place,x,y\nshed,0,0\n", "line 1: there is no `name` column.* `name,x,y`"),
        ("distances", "from,to,distance\nshed,Łódź,40\nshed,lodz,41\n", "line 3: .* is 41, but line 2 says 40"),
        ("distances", "from,to,length\nshed,Łódź,40\n", "line 1: the column `length` is not expected"),
    ],
)
def test_a_table_that_could_be_misread_is_refused(table, text, says):
    with pytest.raises(lamma.LammaError, match=rf"table\.csv: {says}"):
        world(**{table: saved(text)})
    assert not Path("w").exists()


def test_a_letter_that_the_code_page_lacked_is_noticed():
    with pytest.raises(lamma.LammaError, match="line 2: the name `wash .ód.` seems to have lost a letter"):
        world(jobs=saved("name,at,takes\nwash ?ód?,shed,5\n", "cp1252"), encoding="windows-1252")


def test_a_note_may_have_several_lines_and_quotation_marks():
    text = 'name;at;takes;after;notes\nwash 7;Łódź;90,5;;"first; ""then""\nsecond"\ndry 7;;1 500;wash 7;12" wide\n'
    assert world(jobs=saved(text)) == world()
