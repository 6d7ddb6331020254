//! Turns the arguments of `lamma bench` into its suite of tasks, the settings of each run, and its *variants*: the
//! methods to run, each with the modules that it leaves out.

use lamma_domains::robots::team;
use lamma_domains::scene;
use lamma_domains::world::Rules;
use lamma_experiments::bench::method::{MethodKind, Switch, Switches};
use lamma_experiments::bench::suite::{Entry, Suite, generated, mat_thor, own};
use lamma_experiments::bench::task::Setting;
use lamma_experiments::bench::variant::Configuration;
use lamma_experiments::identity_of_parts;
use lamma_experiments::result_log::{Earlier, ResultLog};
use lamma_team::error::Failure;
use lamma_team::run::folder::RunDir;
use lamma_team::run::spec::{Allocator, RunSpec};
use lamma_team::run::user_world::UserWorld;
use lamma_team::run::world::{Household, Task, WorldSource};

use super::run::{own_methods, script, spec_from};
use super::world::folder_of;
use crate::cli::{BenchArgs, CommonArgs, Format};

/// Reads what the arguments name.
pub fn read(args: &BenchArgs) -> Result<Suite, Failure> {
    let mut suite = named(args)?;
    let mut scenes = Vec::new();
    let is_in = |entry: &Entry, name: &str| {
        entry.task.household().is_some_and(|task| scene::load(&task.scene).is_ok_and(|own| own.scene == name))
    };
    for typed in args.scene.iter().filter(|typed| !typed.trim().is_empty()) {
        let name = scene::load(typed).map_err(Failure::bad_input)?.scene;
        if !suite.entries.iter().any(|entry| is_in(entry, &name)) {
            return Err(Failure::bad_input(format!(
                "--scene: no task in {} uses the scene {name}",
                suite.name
            )));
        }
        scenes.push(name);
    }
    suite.entries.retain(|entry| scenes.is_empty() || scenes.iter().any(|name| is_in(entry, name)));
    if let Some(entry) = suite.entries.iter().find(|entry| entry.task.household().is_none()) {
        let is_household_only = args.method != [MethodKind::LammaP] || !args.without.is_empty();
        if is_household_only || args.common.hide || args.common.travel || args.compat {
            return Err(Failure::bad_input(format!(
                "the task {} names a world, but the baselines, --without, --hide, --travel and --compat only apply to \
                 scenes: remove the option, or move the task to another file",
                entry.task.id
            )));
        }
    }
    Ok(Suite { goals_given: args.goals_given, ..suite })
}

fn named(args: &BenchArgs) -> Result<Suite, Failure> {
    match (&args.tasks, &args.mat_thor, args.generated) {
        (Some(file), ..) => own(file),
        (None, Some(folder), _) => mat_thor(folder, args.robots.as_deref()),
        (None, None, Some(count)) => generated(usize::from(count), args.common.seed),
        (None, None, None) => Err(Failure::bad_input(
            "no tasks were given: pass --tasks FILE.jsonl, --mat-thor DIR or --generated N",
        )),
    }
}

/// The run of a task.
pub fn spec(args: &BenchArgs, entry: &Entry) -> Result<RunSpec, Failure> {
    let task = &entry.task;
    let instruction = Task::Instruction { text: task.instruction.clone(), assume: args.common.assume };
    let mut spec = match &task.setting {
        Setting::Household(task) => {
            let household = Household {
                scene: task.scene.clone(),
                team: team(&task.team).map_err(Failure::bad_input)?,
                objects: task.objects.clone(),
                rules: Rules { travel: task.rules.travel || args.common.travel, ..task.rules.clone() },
                task: if args.goals_given { Task::Goal(task.goal.clone()) } else { instruction },
                score: Some(task.goal.clone()),
            };
            spec_from(&args.common, WorldSource::Household(household))
        }
        Setting::World { folder, goal } => {
            let wanted = if args.goals_given { Task::Condition(goal.clone()) } else { instruction };
            let source = WorldSource::of_world(UserWorld::folder(&folder_of(folder)?)?, Some(wanted))?;
            let mut spec = spec_from(&args.common, source).with_equipment()?;
            spec.options.judged_by = (!args.goals_given).then(|| goal.clone());
            spec
        }
    };
    spec.id = task.id.clone();
    spec.events = script(&args.common)?;
    // The file's reference is in unit steps, unless the task itself asks for travel.
    let known =
        task.reference.filter(|_| !args.common.travel || task.household().is_some_and(|it| it.rules.travel));
    spec.reference = known.map(|r| (f64::from(r.makespan), f64::from(r.steps)));
    Ok(spec)
}

/// The rows that the arguments ask for, checked: with `--without` the whole method first.
pub fn variants(args: &BenchArgs) -> Result<Vec<Configuration>, Failure> {
    if !args.without.is_empty() && args.method != [MethodKind::LammaP] {
        return Err(Failure::bad_input("--without only applies to --method lamma-p"));
    }
    let methods = args.method.iter().map(|&method| Configuration { method, without: Switches::default() });
    let ablations =
        args.without.iter().map(|row| Configuration { without: row.clone(), ..Configuration::default() });
    let mut variants = Vec::new();
    for variant in methods.chain(ablations) {
        if variants.contains(&variant) {
            return Err(Failure::bad_input(format!(
                "{variant} is listed twice: list each variant only once"
            )));
        }
        variants.push(variant);
    }
    let needs = variants.iter().find(|v| v.needs_a_model());
    if let Some(variant) = needs.filter(|_| args.common.lm == "offline") {
        return Err(Failure::bad_input(format!(
            "{variant} needs a chat model, because the built-in model does not accept prompts or write plans. \
             Pass --lm openai, record:FILE or replay:FILE (--without S is the only variant that works \
                 with any model)"
        )));
    }
    if let Some(variant) = needs.filter(|_| args.goals_given) {
        return Err(Failure::bad_input(format!(
            "{variant} evaluates how a model interprets instructions, so it cannot be used with --goals-given"
        )));
    }
    let writes_plans = |v: &&Configuration| v.method != MethodKind::LammaP || v.lacks(Switch::Generator);
    let asks_nothing_of_robots =
        |v: &&Configuration| args.common.allocator.built_in() != Allocator::Lm && !writes_plans(v);
    if let Some(variant) = variants.iter().filter(asks_nothing_of_robots).find(|v| v.lacks(Switch::Domains)) {
        return Err(Failure::bad_input(format!(
            "{variant} would make no difference, because the model only sees the robots' domains when it \
             allocates jobs or writes steps: pass --allocator lm"
        )));
    }
    if let Some(variant) = variants.iter().find(writes_plans).filter(|_| args.common.hide) {
        return Err(Failure::bad_input(format!(
            "{variant} cannot be used with --hide, because the model writes the whole plan in advance and \
             cannot search for items"
        )));
    }
    if variants.iter().any(|v| *v != Configuration::default()) && args.codmap.is_some() {
        return Err(Failure::bad_input(
            "--method and --without only apply to household tasks, not to --codmap",
        ));
    }
    Ok(variants)
}

/// The result log of a benchmark of these `tasks`, and the folder for its runs. It will write `files` to `--out`.
pub fn open_log(args: &BenchArgs, tasks: &str, files: &[&str]) -> Result<(ResultLog, RunDir), Failure> {
    let common = CommonArgs { format: Format::Text, ..args.common.clone() };
    let flags = (args.goals_given, args.fall_back, args.compat, args.factored, args.privacy);
    let (out, runs) = (args.out.as_deref(), args.common.run_dir.as_deref());
    let paths = [&common.lexicon, &common.lm_prompts, &common.events];
    let method = identity_of_parts(&own_methods(&common), &common.lm, &paths);
    let log = ResultLog::open(
        out.or(runs),
        &format!("bench {common:?}{flags:?}{tasks}{method}"),
        Earlier::MoveAside(files),
    )?;
    let runs =
        RunDir::create(if out.is_some() { runs } else { Some(log.folder()) }).map_err(Failure::bad_input)?;
    Ok((log, runs))
}
