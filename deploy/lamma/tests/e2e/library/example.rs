use lamma_team::{Error, Team};

fn main() -> Result<(), Error> {
    let run = Team::household("FloorPlan6", &["robot1", "robot17", "robot24"])?
        .instruction("Put the tomato in the fridge, then switch off the light")
        .fault("kill robot24 before 1")
        .run_with(|event| println!("{}", event.text))?;
    println!("{:?}, makespan {}", run.result.outcome, run.result.plan.makespan);
    Ok(())
}
