//! Plans in the output of planners. The layouts are those of the planners; the texts are written for these tests.

use lamma_tiers::{Tier, in_both_tiers};
use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

use super::*;

/// What a planner prints before, for each step of, and after a plan. `{n}` is a step's number, and `{t}` its time.
struct Layout {
    planner: &'static str,
    before: &'static str,
    step: &'static str,
    after: &'static str,
}

const LAYOUTS: [Layout; 10] = [
    Layout {
        planner: "OPTIC",
        before: "(fuel r1) has a finite lower bound: [0.000,inf]\nb (2.000 | 1.000)b (1.000 | 4.001)\n(G)\n\
                 ; No metric specified - using makespan\n\n; Plan found with metric 7.000\n; Time 0.02\n",
        step: "{t}: ({act})  [2.000]",
        after: "\n * All goal deadlines now no later than 7.000\n\nResorting to best-first search\n(G)\n",
    },
    Layout {
        planner: "POPF",
        before: "Constructing lookup tables: [50%] [100%]\nb (1.000 | 4.001);;;; Solution Found\n; Cost: 7.000\n",
        step: "{t}: ({act})  [2.000]",
        after: "",
    },
    Layout {
        planner: "TFD",
        before: "Best heuristic value: 2 [expanded 1 state(s)]\n\nFound new plan:\n",
        step: "{t}: ({act}) [2.00000000]",
        after: "Solution with original makespan 7 found (ignoring no-moving-targets-rule).\n",
    },
    Layout {
        planner: "LPG",
        before: " solution found: \n\nPlan computed:\n   Time: (ACTION) [action Duration; action Cost]\n",
        step: " {t}: ({act}) [D:2.00; C:1.00]",
        after: "\n\nSolution number: 1\nTotal time:      0.02\n     Plan file:       out_1.SOL\n",
    },
    Layout {
        planner: "LPG's file",
        before: "\n; Version LPG-td-1.4\n; Seed 1\n\n",
        step: "{t}:   ({act}) [2.0000])",
        after: "\n\n",
    },
    Layout {
        planner: "ENHSP",
        before: "h(I):6.0\n g(n)= 1.0 h(n)=5.0\nProblem Solved\n\nFound Plan:\n",
        step: "{t}: ({act})\n{t}: -----waiting---- [1.0]",
        after: "\nPlan-Length:6\nMetric (Search):6.0\n",
    },
    Layout {
        planner: "FF",
        before: "Cueing down from goal distance:    2 into depth [1]\n   1   [1][2]\n   0\n\n\
                 ff: found legal plan as follows\n\nstep",
        step: "    {n}: {act}",
        after: "     \n\ntime spent:    0.00 seconds instantiating 6 easy, 0 hard action templates\n",
    },
    Layout {
        planner: "BFWS",
        before: "--[1 / 0]--\nPlan found with cost: 6\nFast-BFS search completed in 0.01 secs\n\n\nPlan found:\n",
        step: "{t}: ({act})",
        after: "Metric: 0.005\nPlanner found 1 plan(s) in 3.6secs.\n",
    },
    Layout {
        planner: "Fast Downward",
        before: "Building task (5)\n[t=0.005s, 10544 KB] Solution found!\n[t=0.005s, 10544 KB] Actual search time: 0.0004s\n",
        step: "{act} (1)",
        after: "[t=0.005s, 10544 KB] Plan length: 6 step(s).\nPeak memory (5)\n",
    },
    Layout {
        planner: "Fast Downward's file",
        before: "",
        step: "({act})",
        after: "; cost = 6 (unit cost)\n",
    },
];

impl Layout {
    fn lines(&self, acts: &[String]) -> Vec<String> {
        let line = |(n, act): (usize, &String)| {
            let timed = self.step.replace("{n}", &n.to_string()).replace("{t}", &format!("{}.001", 2 * n));
            timed.replace("{act}", act) + "\n"
        };
        acts.iter().enumerate().map(line).collect()
    }

    fn print(&self, acts: &[String]) -> String {
        format!("{}{}{}", self.before, self.lines(acts).concat(), self.after)
    }
}

struct Random(SplitMix64);

impl Random {
    fn new(seed: u64) -> Random {
        Random(SplitMix64::seed_from_u64(seed))
    }

    fn below(&mut self, count: usize) -> usize {
        self.0.next_u32() as usize % count
    }

    fn pick<'a, T>(&mut self, items: &'a [T]) -> &'a T {
        &items[self.below(items.len())]
    }

    /// Its names include words that logs use.
    fn plan(&mut self) -> Vec<String> {
        let act = |random: &mut Random| {
            let action = *random.pick(&["go", "TAKE", "search", "plan", "b", "step", "put-down"]);
            let args = (0..random.below(3)).map(|_| *random.pick(&["a", "b", "g", "Time", "crate_1"]));
            Vec::from_iter([action, "r1"].into_iter().chain(args)).join(" ")
        };
        (0..2 + self.below(8)).map(|_| act(self)).collect()
    }
}

fn read(text: &str) -> Result<(Vec<String>, String), String> {
    let plan = WrittenPlan::read(&Source::new("out", text)).map_err(|report| report.to_string())?;
    let bare = |act: &GroundAct| act.to_string().replace(['(', ')'], "");
    Ok((plan.acts.iter().map(bare).collect(), plan.note.unwrap_or_default()))
}

fn acts(text: &str) -> String {
    read(text).unwrap_or_else(|error| panic!("{error}")).0.join(", ")
}

in_both_tiers!(no_step_is_lost_or_invented_among_a_planners_text);
fn no_step_is_lost_or_invented_among_a_planners_text(tier: Tier) {
    for seed in 0..tier.pick(300, 20_000) {
        let random = &mut Random::new(seed);
        let layout = random.pick(&LAYOUTS);
        let plans = Vec::from_iter((0..1 + random.below(3)).map(|_| random.plan()));
        let text = String::from_iter(plans.iter().map(|plan| layout.print(plan)));
        let ending = *random.pick(&["\n", "\r\n", "\r"]);
        let (acts, note) =
            read(&text.replace('\n', ending)).unwrap_or_else(|error| panic!("{seed}: {error}"));
        assert_eq!(Some(&acts), plans.last(), "seed {seed}, {}:\n{text}", layout.planner);
        let count = format!("has {} plans: using the last", plans.len());
        assert_eq!(note.contains(&count), plans.len() > 1, "seed {seed}: {note}");
    }
}

in_both_tiers!(a_damaged_step_is_never_skipped);
fn a_damaged_step_is_never_skipped(tier: Tier) {
    for seed in 0..tier.pick(300, 20_000) {
        let random = &mut Random::new(seed);
        let (layout, plan) = (random.pick(&LAYOUTS), random.plan());
        let mut lines = layout.lines(&plan);
        let at = random.below(lines.len());
        let signs = *random.pick(&[&['('][..], &[')'], &['(', ')'], &[':'], &[']']]);
        let (step, rest) = lines[at].split_once('\n').expect("a line");
        lines[at] = format!("{}\n{rest}", step.replace(signs, ""));
        let text = format!("{}{}{}", layout.before, lines.concat(), layout.after);
        if let Ok((acts, _)) = read(&text) {
            assert_eq!(acts, plan, "seed {seed}, {}:\n{text}", layout.planner);
        }
    }
}

#[test]
fn a_plan_that_is_cut_off_gives_way_to_the_one_before_it() {
    let first =
        "Found new plan:\n0.0: (go a) [1.0]\n1.1: (go b) [1.0]\nRescheduled Plan:\n0.0: (go c) [1.0]\n";
    for torn in ["1.", "1.1:", "1.1: (go", "1.1: (go d)", "1.1: (go d) [1"] {
        let (acts, note) = read(&format!("{first}{torn}")).expect("a plan");
        assert_eq!(acts, ["go a", "go b"], "{torn}");
        assert_eq!(
            note,
            "out has 2 plans, and the last is cut off: using the one before it, in lines 2 to 3"
        );
    }
    assert_eq!(acts(&format!("{first}1.1: (go d) [1.0]")), "go c, go d");
    assert!(read(&format!("{first}1.1: (go\n")).is_err());
    assert_eq!(acts("(a)\n(b)\n; cost = 2\n(a)\n"), "a, b");
    assert_eq!(acts("(a)\n(b)\n; cost = 2\n(c"), "a, b");
    assert!(read("Plan:\n(a)\n(b").is_err());
}

#[test]
fn what_people_write_into_a_plan_does_not_divide_it() {
    let by_robot = "; plan for r1\n0: (a) [1]\n2: (b) [1]\n\n; plan for r2\n0: (c) [1]\n";
    assert_eq!(read(by_robot), Ok((vec!["a".into(), "b".into(), "c".into()], String::new())));
    assert_eq!(acts("(a)\n; cost = 1 (unit cost)\n(b)\n"), "a, b");
    assert_eq!(acts("0: (a)\n; cost = 1\n5: (b)\n; cost = 2\n"), "a, b");
    assert_eq!(acts("\u{feff}(a)\n(G)\n"), "a, G");
}

#[test]
fn ffs_steps_are_consecutive_and_its_own_last_step_is_none() {
    assert_eq!(acts("step 0: A X\n 1: B\n 2: REACH-GOAL\n"), "A X, B");
    assert!(read("step 0: A X\n 2: B\n").is_err_and(|error| error.contains("consecutively")));
}

#[test]
fn text_without_a_plan_and_many_mistakes_get_a_few_lines() {
    let log = read(&"Search time: 1\n".repeat(1000)).expect_err("no plan");
    assert!(log.contains("there is no plan in this text") && log.lines().count() < 10, "{log}");
    let broken = read(&format!("(a)\n{}(b)\n", "oops\n".repeat(1000))).expect_err("mistakes");
    assert!(broken.contains("first 5 of 1000 errors") && broken.lines().count() < 80, "{broken}");
}

// `LAMMA_FUZZ=1000000` tries more.
#[test]
fn damaged_output_gives_steps_of_the_text_or_a_message() {
    let pieces = [
        "(", ")", "[", "]", ":", ";", "\n", "\r", " ", "é", "\u{feff}", "[D:", "step", "1e999", "plan",
        "; cost =",
    ];
    for seed in 0..std::env::var("LAMMA_FUZZ").map_or(500, |count| count.parse().expect("a number")) {
        let random = &mut Random::new(seed);
        let mut text = String::from_iter((0..2).map(|_| random.pick(&LAYOUTS).print(&random.plan())));
        for _ in 0..random.below(8) {
            let from = random.below(text.len() + 1);
            let most = *random.pick(&[1, 4, 400]);
            let to = (from + random.below(most)).min(text.len());
            if text.is_char_boundary(from) && text.is_char_boundary(to) {
                text.replace_range(from..to, pieces[random.below(pieces.len())]);
            }
        }
        match WrittenPlan::read(&Source::new("out", &text)) {
            Ok(plan) => {
                for name in plan.acts.iter().flat_map(|act| act.args.iter().chain([&act.action])) {
                    let written = &text[name.span().start as usize..name.span().end as usize];
                    assert_eq!(written, name.as_str(), "seed {seed}");
                }
            }
            Err(report) => assert!(report.has_errors() && !report.render().is_empty(), "seed {seed}"),
        }
    }
}
