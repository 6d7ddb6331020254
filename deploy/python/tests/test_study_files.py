"""A study's files, read by the tools that researchers use."""

import json
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

import numpy as np
import pandas as pd
from scipy import stats
from studies import LAZY, LAZY_OPTIONS, Experimenting, write
from support import HANG

NAME = "=<b>50% & $x_1$, \\end"


def holm(values):
    ordered = values.sort_values()
    return (ordered * np.arange(len(values), 0, -1)).cummax().reindex(values.index)


class Files(Experimenting):
    def test_pandas_and_scipy_find_the_same_ratios_and_tests_and_matplotlib_draws_the_figures(self):
        write("lazy.py", LAZY)
        summary = self.study(
            f"""seeds = 10
            files = ["lazy.py"]
            [task]
            example = "warehouse"
            robots = 3
            goals = 4
            [factors]
            faults = ["none", "kill any at time random"]
            no_improve = true
            effort = "quick"
            bus = "inproc"
            stall_limit = 60
            [methods]
            ours = []
            '{NAME}' = {json.dumps(LAZY_OPTIONS)}
            """
        )
        runs, pairs = pd.read_csv("out/runs.csv"), pd.read_csv("out/pairs.csv")
        self.assertEqual(list(runs.method.unique()), ["ours", "'" + NAME])
        for pair in pairs[pairs.measure != "completed"].itertuples():
            cell = runs[(runs.faults == pair.faults) & (runs.completed == 1)]
            both = cell.pivot_table(index="case", columns="method", values=pair.measure).dropna()
            ratios = both[pair.method] / both[pair.baseline]
            self.assertEqual(pair.n, len(ratios))
            self.assertAlmostEqual(pair.ratio, stats.gmean(ratios))
            self.assertTrue(pair.low <= pair.ratio <= pair.high, pair)
            test = stats.permutation_test((np.log(ratios),), np.mean, permutation_type="samples", n_resamples=np.inf)
            self.assertAlmostEqual(pair.p_uncorrected, test.pvalue)
        for pair in pairs[pairs.measure == "completed"].itertuples():
            both = runs[runs.faults == pair.faults].pivot(index="case", columns="method", values="completed")
            differences = both[pair.method] - both[pair.baseline]
            differing = int((differences != 0).sum())
            expected = stats.binomtest(int((differences > 0).sum()), differing).pvalue if differing else 1
            self.assertAlmostEqual(pair.p_uncorrected, expected)
            self.assertAlmostEqual(pair.difference, differences.mean())
            pairs.loc[pair.Index, "is_tested"] = differing > 0
        main = pairs[(pairs.measure == "makespan") | pairs.is_tested.eq(True)]
        np.testing.assert_allclose(main.p, (2 * holm(main.p_uncorrected)).clip(upper=1))
        self.assertIn("significantly longer", summary["answer"])

        page = Path("out/report.html").read_text()
        self.assertNotIn("<b>", page)
        self.assertIn("&lt;b&gt;50% &amp;", page)
        self.assertRegex(page, r'<div class="stacked"><svg [^>]*width="370"', "a phone gets the panels in one column")
        self.assertIn(r"=$<$b$>$50\% \& \$x\_1\$, \textbackslash{}end", Path("out/tables.tex").read_text())
        figures = sorted(Path("out/figures").glob("*.svg"))
        self.assertLessEqual({"makespan-by-faults", "makespan-distribution", "progress"}, {file.stem for file in figures})
        for file in figures:
            self.assertIn(NAME, "".join(ElementTree.parse(file).getroot().itertext()), file)
        subprocess.run([sys.executable, "out/plot.py"], check=True, capture_output=True, timeout=HANG)
        self.assertEqual(sorted(Path("out/figures").glob("*.pdf")), [file.with_suffix(".pdf") for file in figures])
