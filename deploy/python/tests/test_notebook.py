"""The example notebook runs in a real kernel from an installed wheel, and a browser shows its reports."""

import html
import json
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import venv
import zipfile
from pathlib import Path

import lamma
import pytest
from support import HANG, PACKAGE

EXECUTE = """import nbclient, nbformat, sys
notebook = nbformat.read(sys.argv[1], 4)
notebook.cells.append(nbformat.v4.new_code_cell("print(lamma.__file__)"))
nbformat.write(nbclient.execute(notebook), "executed.ipynb")"""
# The page cannot read a sandboxed frame, so the frame reports what it has drawn.
PROBE = """<script>
addEventListener('message', event => { document.body.textContent = JSON.stringify(event.data); });
document.querySelector('iframe').srcdoc += `<script>
  let isSealed = false;
  try { parent.document.title; } catch { isSealed = true; }
  const all = selector => [...document.querySelectorAll(selector)].map(it => it.textContent);
  const report = () => parent.postMessage({ isSealed, title: all('h1'), chips: all('.chip.target > text'),
    done: all('.frame .goal-mark.done').length, markup: all('img, marquee').length }, '*');
  setTimeout(() => {
    if (window.moment) Object.assign(moment, { value: moment.max }).dispatchEvent(new Event('input'));
    report();
  }, 300);
<\\/script>`;
</script>"""


def wheel(folder):
    """$LAMMA_WHEEL, or else the package and the binary under test in maturin's layout, which spares a second build."""
    if "LAMMA_WHEEL" in os.environ:
        return Path(os.environ["LAMMA_WHEEL"])
    name = f"lamma-{lamma.__version__}"
    with zipfile.ZipFile(folder / f"{name}-py3-none-any.whl", "w") as archive:
        for file in (PACKAGE / "lamma").glob("*.py"):
            archive.write(file, f"lamma/{file.name}")
        archive.write(shutil.which(os.environ.get("LAMMA", "lamma")), f"{name}.data/scripts/lamma")
        archive.writestr(f"{name}.dist-info/METADATA", f"Metadata-Version: 2.1\nName: lamma\nVersion: {lamma.__version__}\n")
        archive.writestr(f"{name}.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: false\nTag: py3-none-any\n")
        archive.writestr(f"{name}.dist-info/RECORD", "")
    return Path(archive.filename)


def in_browser(frame, folder):
    page = folder / "page.html"
    page.write_text(f'<!doctype html><meta charset="utf-8"><body>{frame}{PROBE}', encoding="utf-8")
    program = next(filter(None, map(shutil.which, ["chromium", "chromium-browser", "google-chrome"])))
    flags = ["--headless", "--disable-gpu", "--disable-background-networking", "--disable-component-update", "--no-first-run"]
    # Virtual time does not reach a frame in a process of its own.
    flags += ["--disable-features=IsolateSandboxedIframes", "--virtual-time-budget=5000", "--window-size=1200,900"]
    flags += [f"--user-data-dir={folder / 'browser'}", *["--no-sandbox"] * (os.geteuid() == 0)]
    dom = subprocess.run([program, *flags, "--dump-dom", page.as_uri()], capture_output=True, text=True, timeout=HANG, check=True)
    return json.loads(html.unescape(re.search(r"<body>(\{.*\})\s*</body>", dom.stdout, re.DOTALL)[1]))


@pytest.mark.needs("Chromium", "python:nbclient", "python:ipykernel", "python:pandas")
def test_the_notebook_runs_from_a_wheel_and_shows_its_reports(tmp_path):
    home = tmp_path / "venv"
    venv.create(home, symlinks=True)
    python = home / "bin/python"
    subprocess.run([sys.executable, "-m", "pip", "--python", python, "install", "-q", "--no-index", wheel(tmp_path)], check=True)
    # Jupyter and pandas come from the tests' own environment.
    (next(home.glob("lib/*/site-packages")) / "tests.pth").write_text(f"import site; site.addsitedir({sysconfig.get_path('purelib')!r})")
    environment = {"PATH": os.defpath, "HOME": str(tmp_path)}
    notebook = PACKAGE / "examples/solar_farm.ipynb"
    subprocess.run([python, "-c", EXECUTE, notebook], cwd=tmp_path, env=environment, timeout=2 * HANG, check=True)

    outputs = [output for cell in json.loads((tmp_path / "executed.ipynb").read_text())["cells"] for output in cell.get("outputs", [])]
    assert "".join(outputs[-1]["text"]).startswith(str(home))
    pages = ["".join(output.get("data", {}).get("text/html", [])) for output in outputs]
    run, _, study = (page for page in pages if page.startswith("<iframe"))
    shown = in_browser(run, tmp_path)
    assert (shown["isSealed"], sorted(shown["chips"]), shown["done"]) == (True, ["panel1", "panel2", "panel3", "panel4"], 4)
    # A study's report allows no scripts, so it cannot answer the probe.
    assert "cheapest" in study and "<svg" in html.unescape(study)


@pytest.mark.needs("Chromium")
def test_names_and_instructions_stay_text(tmp_path):
    hostile = '"></iframe><img src=x><marquee>Café'
    site = {
        "places": {"gate": [0, 0], hostile: [30, 10]},
        "kinds": {"rover": {"skills": ["dig"]}},
        "robots": {"Zoë's rover": {"kind": "rover", "at": "gate"}},
        "jobs": {"dig <b>hole</b>": {"at": hostile, "takes": 5}},
    }
    shown = in_browser(lamma.run(site, run_dir=tmp_path / "run").check()._repr_html_(), tmp_path)
    assert (shown["chips"], shown["markup"]) == (["<b>hole</b>"], 0)
    asked = lamma.run(site, f"Paint {hostile}", run_dir=tmp_path / "asked")
    assert (asked.outcome, in_browser(asked._repr_html_(), tmp_path)["markup"]) == ("needs_clarification", 0)
