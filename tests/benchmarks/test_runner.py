"""The runner's reading of tables, its verdicts, and the stored results."""

import unittest
from dataclasses import replace

import stored
from catalogue import BENCHMARKS, Benchmark
from comparison import compare
from markdown import Table, tables_in

PLAIN = Benchmark("", "", lower=("value",), higher=("bound",), times=("CPU",))


def table(*rows):
    return [Table(["task", "value", "bound", "CPU"], [row.split() for row in rows])]


class Tables(unittest.TestCase):
    def test_tables_and_json_lines_are_read_among_other_output(self):
        output = 'note\n| a | b |\n|---|--:|\n| x | 1,200 s |\n| y | no | plan |\n| z |\n\n{"n": 1}\n{"n": 2, "s": "x"}\n{'
        first, second = tables_in(output)
        self.assertEqual(first, Table(["a", "b"], [["x", "1,200 s"], ["y", "no / plan"], ["z", ""]]))
        self.assertEqual(second, Table(["n"], [["2"]]))
        self.assertEqual(tables_in(str(first)), [first])


class Verdicts(unittest.TestCase):
    def is_worse(self, *rows, benchmark=PLAIN):
        return compare(benchmark, table("a 10 5 1", "b 10 0 1"), table(*rows), with_times=True).is_worse

    def test_quality_counts_in_its_direction_and_time_does_not(self):
        self.assertFalse(self.is_worse("a 9 6 50", "b 10 3 50"))
        self.assertTrue(self.is_worse("a 11 5 1", "b 10 0 1"))
        self.assertTrue(self.is_worse("a 10 4 1", "b 10 0 1"))

    def test_a_lost_plan_or_bound_is_worse_whatever_the_others_gain(self):
        self.assertTrue(self.is_worse("a - 5 1", "b 1 0 1"))
        self.assertTrue(self.is_worse("a 1 0 1", "b 1 0 1"))

    def test_only_a_strict_benchmark_judges_each_row(self):
        self.assertFalse(self.is_worse("a 11 5 1", "b 5 0 1"))
        self.assertTrue(self.is_worse("a 11 5 1", "b 5 0 1", benchmark=replace(PLAIN, is_strict=True)))

    def test_a_part_is_compared_but_an_empty_result_is_worse(self):
        self.assertFalse(self.is_worse("a 10 5 1"))
        self.assertTrue(self.is_worse())

    def test_a_slower_run_is_named(self):
        lines = compare(PLAIN, table("a 10 5 1"), table("a 10 5 2"), with_times=True).lines
        self.assertEqual(lines[-1], "CPU: worse, 2.00 times (in all 1 -> 2)")


class Pages(unittest.TestCase):
    def test_every_script_is_there(self):
        for name, benchmark in BENCHMARKS.items():
            self.assertTrue((stored.ROOT / benchmark.command.split()[0]).is_file(), name)

    def test_the_readme_links_every_stored_result(self):
        readme = stored.RESULTS.with_name("README.md").read_text()
        for file in stored.RESULTS.rglob("*.md"):
            self.assertTrue(f"](results/{file.relative_to(stored.RESULTS)})" in readme, file.name)

    def test_stored_results_have_the_columns_that_are_compared(self):
        for file in stored.RESULTS.glob("*.md"):
            benchmark = BENCHMARKS[file.stem]
            heads = {name for table in stored.load(file.stem).tables for name in table.head}
            self.assertLessEqual({*benchmark.lower, *benchmark.higher, *benchmark.times}, heads)


if __name__ == "__main__":
    unittest.main()
