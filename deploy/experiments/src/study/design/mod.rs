//! The runs that a study's file describes, and their numbers.
//!
//! A *setting* gives each factor a level. A *block* is a seed with one world: all settings that differ only in faults and
//! options share it, and so do all methods.

mod factor;
mod file;
mod measures;
pub mod paths;
pub mod placeholders;
pub mod task;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::fault::grammar::{Blow, Fault, Weather};
use lamma_team::fault::sweep::samples;
use lamma_team::inject::Arrivals;
use lamma_team::text::plain;
use serde::{Deserialize, Serialize};

pub use self::factor::RunOption;
use self::factor::{ARRIVALS, Factor, LENGTHENING, Levels, Method, draws_events};
pub(super) use self::file::StudyFile;
use self::file::{Entry, key_of};
pub use self::measures::RUN;
use self::placeholders::filled_options;
use self::task::{Source, Task};
use super::quantities::{FURTHER, is_column};
use crate::bench::suite;
use crate::engine::inputs::Inputs;
use crate::engine::runs::{Cell, Dimension};
use crate::fault::campaign::Seeds;

/// The most runs of a study: at three a second, a day.
pub const MOST_RUNS: usize = 250_000;

/// Of more runs than this, only the folders of those that did not complete their mission are kept, unless a script reads them.
const KEPT_FOLDERS: usize = 1000;

/// A checked study, from which the seed, task and options of each run follow by the run's number.
pub struct Design {
    pub(super) file: StudyFile,
    pub(super) inputs: Inputs,
    /// Warnings about the study's file.
    pub warnings: Vec<String>,
    /// What is compared. Empty if the study does not say.
    pub(super) measures: Vec<String>,
    run_options: Vec<RunOption>,
    seeds: Vec<u64>,
    factors: Vec<Factor>,
    methods: Vec<Method>,
    /// A level of each factor, with the index of its task.
    settings: Vec<(Cell, usize)>,
    /// One for each combination of the factors that are about the task.
    tasks: Vec<Task>,
    /// The ids in a file of tasks, each of which is run with each seed. Other tasks have one entry without an id.
    ids: Vec<Option<String>>,
}

/// A seed with one world.
pub(super) struct Block<'a> {
    pub seed: u64,
    pub task: &'a Task,
    pub id: Option<&'a str>,
}

/// The faults that a block draws.
#[derive(Clone, Serialize, Deserialize)]
pub struct ToDraw {
    /// Each level.
    pub faults: Vec<Vec<String>>,
    /// The lists of options for which `random` is drawn again, since they make the task longer.
    pub variants: Vec<Vec<String>>,
}

/// The values of one option among options of `lamma run`.
pub fn values_of(options: &[String], name: &str) -> Vec<String> {
    let words = Vec::from_iter(
        options.iter().flat_map(|it| it.splitn(if it.starts_with("--") { 2 } else { 1 }, '=')),
    );
    words.windows(2).filter(|pair| pair[0] == name).map(|pair| pair[1].to_string()).collect()
}

/// Whether the moment of a fault is drawn from the course of the task.
pub fn is_random(line: &str) -> bool {
    line.split_whitespace().any(|word| word == "random")
}

/// One run.
pub(super) struct Planned {
    pub block: usize,
    /// The levels of the factors, and then the method.
    pub cell: Cell,
}

fn too_many(file: &StudyFile) -> Failure {
    let path = file.path.display();
    Failure::bad_input(format!(
        "{path}: this would exceed the limit of {MOST_RUNS} runs: try fewer seeds, levels or methods"
    ))
}

impl Design {
    #[cfg(test)]
    pub(super) fn parse(text: &str) -> Result<Design, Failure> {
        let options = [("bus", true), ("no-improve", false), ("seed", true)];
        let options = options.map(|(name, takes_value)| RunOption { name: name.into(), takes_value });
        Design::of(StudyFile::parse(Path::new("s.toml"), text)?, &options)
    }

    pub(super) fn of(mut file: StudyFile, options: &[RunOption]) -> Result<Design, Failure> {
        let (inputs, warnings) = paths::localise(&mut file)?;
        Design::with_inputs(file, inputs, warnings, options)
    }

    /// An earlier form of this study, whose text is stored in `path`. It serves only to number runs, and has no inputs.
    pub(super) fn earlier(&self, path: &Path, text: &str) -> Result<Design, Failure> {
        Design::with_inputs(StudyFile::parse(path, text)?, Inputs::default(), Vec::new(), &self.run_options)
    }

    fn with_inputs(
        file: StudyFile,
        inputs: Inputs,
        warnings: Vec<String>,
        options: &[RunOption],
    ) -> Result<Design, Failure> {
        let factors: Vec<Factor> =
            file.factors.iter().map(|entry| Factor::of(&file, entry, options)).collect::<Result<_, _>>()?;
        let methods: Vec<Method> =
            file.methods.iter().map(|entry| Method::of(&file, entry, &factors)).collect::<Result<_, _>>()?;
        let seeds = match &file.seeds {
            Seeds::Count(count) if *count > MOST_RUNS as u64 => return Err(too_many(&file)),
            Seeds::Count(count) => Vec::from_iter(0..*count),
            Seeds::These(seeds) => Vec::from_iter(BTreeSet::from_iter(seeds.iter().copied())),
        };
        if seeds.is_empty() {
            let path = file.path.display();
            return Err(Failure::bad_input(format!(
                "{path}: `seeds` is empty: specify a number of seeds, or a list"
            )));
        }
        let sizes = factors.iter().map(|factor| factor.labels.len());
        if sizes.fold(seeds.len() * methods.len(), usize::saturating_mul) > MOST_RUNS {
            return Err(too_many(&file));
        }
        let (settings, tasks) = settings(&file, &factors)?;
        let ids = ids(&file, &inputs, &tasks)?;
        let measures = measures::named(&file)?;
        let run_options = options.to_vec();
        let design = Design {
            file,
            inputs,
            warnings,
            measures,
            run_options,
            seeds,
            factors,
            methods,
            settings,
            tasks,
            ids,
        };
        if design.runs() > MOST_RUNS { Err(too_many(&design.file)) } else { Ok(design) }
    }

    /// How many runs it has.
    pub fn runs(&self) -> usize {
        self.draws() * self.settings.len() * self.methods.len()
    }

    /// Its size in words.
    pub fn size(&self) -> String {
        let count =
            |number: usize, noun: &str| format!("{number} {noun}{}", if number == 1 { "" } else { "s" });
        let tasks = if self.has_ids() { count(self.ids.len(), "task") + " x " } else { String::new() };
        let (seeds, settings) = (count(self.seeds.len(), "seed"), count(self.settings.len(), "setting"));
        format!(
            "{}: {seeds} x {tasks}{settings} x {}",
            count(self.runs(), "run"),
            count(self.methods.len(), "method")
        )
    }

    pub(super) fn has_ids(&self) -> bool {
        self.ids.iter().any(Option::is_some)
    }

    /// The number of seeds, times the number of tasks if they come from a file of tasks.
    fn draws(&self) -> usize {
        self.seeds.len() * self.ids.len()
    }

    pub(super) fn blocks(&self) -> usize {
        self.draws() * self.tasks.len()
    }

    pub(super) fn block(&self, block: usize) -> Block<'_> {
        let (draw, task) = (block / self.tasks.len(), block % self.tasks.len());
        let id = self.ids[draw % self.ids.len()].as_deref();
        Block { seed: self.seeds[draw / self.ids.len()], task: &self.tasks[task], id }
    }

    /// The shard of a block, from 0. The blocks are dealt round-robin, one size of world after the other.
    pub(super) fn shard_of(&self, block: usize, shards: usize) -> usize {
        let (draw, task) = (block / self.tasks.len(), block % self.tasks.len());
        (task * self.draws() + draw) % shards
    }

    /// Rotates the order in which a block's transports are measured.
    pub(super) fn turn(&self, block: usize) -> usize {
        block / self.tasks.len() + block % self.tasks.len()
    }

    pub(super) fn run(&self, run: usize) -> Planned {
        let (group, method) = (run / self.methods.len(), run % self.methods.len());
        let (draw, setting) = (group / self.settings.len(), group % self.settings.len());
        let (levels, task) = &self.settings[setting];
        Planned { block: draw * self.tasks.len() + task, cell: [levels, &[method][..]].concat() }
    }

    /// All runs in the order in which they are made. The methods of one case follow each other, so that a change in the
    /// host's load hits them alike, and they take turns at being first.
    pub(super) fn order(&self) -> impl Iterator<Item = usize> {
        let methods = self.methods.len();
        (0..self.runs()).map(move |position| {
            let group = position / methods;
            let turn = group / self.settings.len() + group % self.settings.len();
            group * methods + (position + turn) % methods
        })
    }

    /// The runs of the first seed.
    pub(super) fn first_runs(&self) -> impl Iterator<Item = Planned> {
        (0..self.settings.len() * self.methods.len()).map(|run| self.run(run))
    }

    /// The factors, and then the method.
    pub(super) fn dimensions(&self) -> Vec<Dimension> {
        let factors = self.factors.iter().map(|factor| (factor.name.clone(), factor.labels.clone()));
        let methods = ("method".into(), self.methods.iter().map(|method| method.name.clone()).collect());
        factors.chain([methods]).map(|(name, levels)| Dimension { name, levels }).collect()
    }

    /// The dimension whose levels are compared with its first: the method. With a single method, the first factor that is
    /// an option of `lamma run`, since its levels meet the same cases too.
    pub(super) fn compared(&self) -> usize {
        let is_option = |factor: &Factor| {
            matches!(&factor.levels, Levels::Options(levels) if levels.len() > 1)
                && key_of(&factor.name) != ARRIVALS
        };
        let option = self.factors.iter().position(is_option).filter(|_| self.methods.len() == 1);
        option.unwrap_or(self.factors.len())
    }

    /// The levels of the factor `faults`, and its index. Without that factor there is one level without faults.
    pub(super) fn faults(&self) -> (Vec<Vec<String>>, Option<usize>) {
        let found = self.factors.iter().enumerate().find_map(|(index, factor)| match &factor.levels {
            Levels::Faults(levels) => Some((levels.clone(), Some(index))),
            Levels::Task(_) | Levels::Options(_) => None,
        });
        found.unwrap_or((vec![Vec::new()], None))
    }

    /// The level of the faults in a cell.
    pub(super) fn fault_level(&self, cell: &[usize]) -> usize {
        let factor = self.factors.iter().position(|factor| matches!(factor.levels, Levels::Faults(_)));
        factor.map_or(0, |factor| cell[factor])
    }

    /// The options of a cell that make its task longer, in alphabetical order.
    pub(super) fn lengthening(&self, cell: &[usize]) -> Vec<String> {
        let mut words = Vec::new();
        for ((factor, entry), level) in self.factors.iter().zip(&self.file.factors).zip(cell) {
            if let Levels::Options(levels) = &factor.levels
                && LENGTHENING.contains(&entry.key().as_str())
            {
                words.extend(levels[*level].iter().cloned());
            }
        }
        words.sort();
        words
    }

    /// What each block draws before any method runs.
    pub(super) fn to_draw(&self) -> ToDraw {
        let (faults, _) = self.faults();
        let mut variants = BTreeSet::new();
        if faults.iter().flatten().any(|line| is_random(line)) {
            variants.extend(self.settings.iter().map(|(cell, _)| self.lengthening(cell)));
        }
        ToDraw { faults, variants: variants.into_iter().filter(|words| !words.is_empty()).collect() }
    }

    /// The options of `lamma run` in a cell, with `{seed}` still open.
    pub(super) fn options(&self, cell: &[usize]) -> Vec<String> {
        let of_factors = self.factors.iter().zip(cell).flat_map(|(factor, level)| match &factor.levels {
            Levels::Options(levels) => levels[*level].as_slice(),
            Levels::Task(_) | Levels::Faults(_) => &[],
        });
        let own = &self.methods[cell[self.factors.len()]].options;
        of_factors
            .cloned()
            .chain(filled_options(own, |name| self.level(cell, name).map(String::from)))
            .collect()
    }

    /// The options of a run.
    pub(super) fn options_in(&self, block: usize, cell: &[usize]) -> Vec<String> {
        filled_options(&self.options(cell), |name| {
            (name == task::SEED).then(|| self.block(block).seed.to_string())
        })
    }

    /// A factor's level in a cell, as it is written.
    fn level(&self, cell: &[usize], key: &str) -> Option<&str> {
        let factor = self.file.factors.iter().position(|entry| entry.key() == key)?;
        Some(&self.factors[factor].labels[cell[factor]])
    }

    /// How goals arrive in a cell. A wrong level is refused when the study is checked.
    pub(super) fn arrivals(&self, cell: &[usize]) -> Option<Arrivals> {
        self.level(cell, ARRIVALS)?.parse().ok()
    }

    /// The command of `measure_with`.
    pub(super) fn script(&self) -> Option<&str> {
        self.file.measure_with.as_ref()?.value.as_str()
    }

    /// The names under `measures` that only that command can give.
    pub(super) fn measures_of_script(&self) -> impl Iterator<Item = &String> {
        self.measures.iter().filter(|name| !is_column(name))
    }

    /// The column of a measure. A factor, such as the option `travel`, keeps its own name.
    pub(super) fn column(&self, measure: &str) -> String {
        let is_taken = self.factors.iter().any(|factor| factor.name == measure);
        if is_taken { format!("{measure}_measured") } else { measure.into() }
    }

    /// Whether its factors give `runs.csv` such a column.
    pub(super) fn has_column(&self, name: &str) -> bool {
        self.column(name) != name
            || FURTHER.iter().any(|it| it.measure.key != name && self.column(it.measure.key) == name)
    }

    /// Whether the folders of completed runs are kept.
    pub(super) fn keeps_folders(&self) -> bool {
        self.runs() <= KEPT_FOLDERS || self.script().is_some()
    }

    /// Whether the seed draws events or arrivals for the options in this cell, or in one that it is compared with.
    pub(super) fn has_drawn_options(&self, cell: &[usize]) -> bool {
        let compared = self.factors.get(self.compared()).map(|factor| &factor.levels);
        let in_compared = matches!(compared, Some(Levels::Options(levels)) if levels.iter().any(|level| draws_events(level)));
        in_compared
            || self.arrivals(cell).is_some_and(|it| it.is_drawn())
            || draws_events(&self.options(cell))
    }

    /// The transport in a cell.
    pub(super) fn bus(&self, cell: &[usize]) -> Transport {
        let options = self.options(cell);
        let words = Vec::from_iter(options.iter().flat_map(|option| option.splitn(2, '=')));
        let named = words.windows(2).find(|pair| pair[0] == "--bus").map(|pair| pair[1]);
        let is_named = |bus: &Transport| Some(bus.name()) == named;
        [Transport::Zenoh, Transport::Inproc].into_iter().find(is_named).unwrap_or(Transport::Iceoryx2)
    }

    /// The transports that it uses.
    pub fn buses(&self) -> Vec<Transport> {
        let buses = self.first_runs().map(|run| self.bus(&run.cell));
        BTreeMap::from_iter(buses.map(|bus| (bus.name(), bus))).into_values().collect()
    }

    /// Whether its question is one of time on the clock: it compares transports, or has faults that follow the clock.
    pub fn measures_time(&self) -> bool {
        self.buses().len() > 1
            || self.has_bus_faults()
            || self.sample_faults().any(|fault| fault.time().is_none())
    }

    /// A draw of each line of faults. Neither the team nor the seed changes a fault's kind, or the kind of its moment.
    fn sample_faults(&self) -> impl Iterator<Item = Fault> {
        // A wrong line is refused when the study is checked.
        self.faults().0.into_iter().flatten().flat_map(|line| samples(&line))
    }

    /// Whether some of its runs kill a robot or change the world at a step.
    pub(super) fn has_step_faults(&self) -> bool {
        self.sample_faults().any(|it| {
            it.time().is_none() && matches!(it, Fault::World(..) | Fault::Process(_, Blow::Kill(None), _))
        })
    }

    /// Whether the seed draws the messages that its runs lose, delay or garble.
    pub(super) fn has_drawn_messages(&self) -> bool {
        let is_drawn = |weather: Weather| weather != Weather::Cut && !weather.is_calm();
        self.sample_faults().any(|it| matches!(it, Fault::Link(_, weather, ..) if is_drawn(weather)))
            || self.has_bus_faults()
    }

    fn has_bus_faults(&self) -> bool {
        self.file.factors.iter().any(|entry| entry.key() == "fault_bus")
    }

    /// A run in words, such as `seed 0, robots = 4, method = lamma`.
    pub(super) fn name_of(&self, run: usize) -> String {
        let Planned { block, cell } = self.run(run);
        let of = self.block(block);
        let task = of.id.map(|id| format!("{id}, ")).unwrap_or_default();
        plain(&format!("{task}seed {}, {}", of.seed, self.describe(&cell)))
    }

    /// The name of a run's method.
    pub(super) fn method_of(&self, run: usize) -> &str {
        &self.methods[run % self.methods.len()].name
    }

    /// A cell in words, such as `robots = 4, method = lamma`.
    pub(super) fn describe(&self, cell: &[usize]) -> String {
        let factors = self.factors.iter().zip(cell).filter(|(factor, _)| factor.labels.len() > 1);
        let levels = factors.map(|(factor, level)| format!("{} = {}", factor.name, factor.labels[*level]));
        let method = format!("method = {}", self.methods[cell[self.factors.len()]].name);
        Vec::from_iter(levels.chain([method])).join(", ")
    }
}

/// Every combination of the factors' levels with the index of its task, and those tasks.
fn settings(file: &StudyFile, factors: &[Factor]) -> Result<(Vec<(Cell, usize)>, Vec<Task>), Failure> {
    let mut cells: Vec<Cell> = vec![Vec::new()];
    for factor in factors {
        let extended =
            |cell: Cell| (0..factor.labels.len()).map(move |level| [cell.as_slice(), &[level]].concat());
        cells = cells.into_iter().flat_map(extended).collect();
    }
    let (mut settings, mut tasks, mut known) = (Vec::new(), Vec::new(), BTreeMap::new());
    for cell in cells {
        let about_task = factors.iter().zip(&cell).filter_map(|(factor, level)| match &factor.levels {
            Levels::Task(entries) => Some((*level, entries[*level].clone())),
            Levels::Faults(_) | Levels::Options(_) => None,
        });
        let (levels, entries): (Cell, Vec<Entry>) = about_task.unzip();
        let index = *known.entry(levels).or_insert(tasks.len());
        if index == tasks.len() {
            tasks.push(Task::of(file, &entries)?);
        }
        settings.push((cell, index));
    }
    Ok((settings, tasks))
}

/// The ids of the tasks that `only` selects from a file of tasks, or a single None for any other source.
fn ids(file: &StudyFile, inputs: &Inputs, tasks: &[Task]) -> Result<Vec<Option<String>>, Failure> {
    let Source::Tasks { file: copy, only, .. } = &tasks[0].source else { return Ok(vec![None]) };
    if let Some(factor) = file.factors.iter().find(|entry| matches!(entry.key().as_str(), "tasks" | "only")) {
        return Err(
            file.error(factor.line, "a study can have only one set of tasks: specify it under [task]")
        );
    }
    let beside = file.folder().join(copy);
    let source = inputs
        .files()
        .find(|(path, _)| *path == Path::new(copy))
        .map_or(beside.as_path(), |(_, source)| source);
    let suite = suite::own(source)?;
    if let Some(unread) = suite.unread.first() {
        return Err(Failure::bad_input(unread));
    }
    let mut ids = Vec::from_iter(suite.entries.into_iter().map(|entry| entry.task.id));
    ids.retain(|id| only.as_ref().is_none_or(|only| id.contains(only)));
    if ids.is_empty() {
        return Err(Failure::bad_input(format!(
            "no task in {} has an id that contains the value of \
            `only`",
            source.display()
        )));
    }
    Ok(ids.into_iter().map(Some).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    const STUDY: &str =
        "seeds = 2\n[task]\nexample = 'warehouse'\n[factors]\nfaults = ['none', 'loss [10%, 20%]']
        robots = [2, 4]\nbus = ['zenoh']\n[methods]\nb = []\na = ['--no-improve']";

    #[test]
    fn every_run_is_made_once_and_methods_take_turns_at_being_first() {
        let design = Design::parse(STUDY).unwrap();
        let order = Vec::from_iter(design.order());
        assert_eq!((design.runs(), design.blocks(), &order[..4]), (24, 4, &[0, 1, 3, 2][..]));
        assert_eq!(BTreeSet::from_iter(order).len(), 24);
        let last = design.run(23);
        assert_eq!((last.block, design.block(last.block).seed), (3, 1));
        assert_eq!(design.describe(&last.cell), "faults = loss 20%, robots = 4, method = a");
        assert_eq!(design.options(&last.cell), ["--bus=zenoh", "--no-improve"]);
        assert!(design.measures_time() && design.bus(&last.cell) == Transport::Zenoh);
    }

    #[test]
    fn a_study_beyond_the_limit_is_refused_before_it_is_expanded() {
        let levels = format!("{:?}", Vec::from_iter(1..=1000));
        for text in [
            "seeds = 99999999999".into(),
            format!("[task]\nexample = 'warehouse'\n[factors]\nrobots = {levels}\ngoals = {levels}"),
        ] {
            assert!(Design::parse(&text).is_err_and(|failure| failure.text.contains("limit of 250000 runs")));
        }
    }

    #[test]
    fn wrong_factors_and_methods_are_named_with_their_lines() {
        for (text, says) in [
            ("[factors]\nrobbots = [2]", "line 4: `robbots` is not a factor"),
            ("[factors]\nrobots = []", "has no levels"),
            ("[factors]\nrobots = [2, 2]", "lists the level 2 twice"),
            ("[factors]\nno_improve = [1]", "true or false"),
            ("[factors]\nseed = [1]", "the study sets"),
            ("[factors]\nfaults = ['kill each at time 1']", "`any` and `random`"),
            ("[methods]\na = '--no-improve'", "a list of arguments"),
            ("[methods]\na = ['--fault=loss 5%']", "the same cases"),
            (
                "[factors]\nbus = 'zenoh'\n[methods]\na = ['--bus', 'inproc']",
                "line 6: --bus is already a factor",
            ),
        ] {
            let refused = Design::parse(&format!("[task]\nexample = 'warehouse'\n{text}"));
            assert!(refused.is_err_and(|failure| failure.text.contains(says)), "{text}");
        }
    }
}
