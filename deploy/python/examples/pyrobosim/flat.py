"""Three pyrobosim robots behind one executor. One action in five fails.

python3 flat.py /tmp/flat.sock &
lamma up --world world --executor unix:/tmp/flat.sock
lamma submit "Put the apple on the desk" --wait
"""

import math
import sys

from lamma import Executor, Failed, Step
from pyrobosim.core import Robot, World
from pyrobosim.navigation.execution import ConstantVelocityExecutor
from pyrobosim.navigation.world_graph import WorldGraphPlanner
from pyrobosim.planning.actions import ExecutionOptions, TaskAction
from pyrobosim.utils.general import get_data_folder
from pyrobosim.utils.pose import Pose

# Each room has a location with an item on it.
ROOMS = [
    ("kitchen", -2, 2, "table", "apple"),
    ("office", 2, 2, "desk", "banana"),
    ("pantry", 2, -2, "shelf", "water"),
    ("workshop", -2, -2, "bench", "coke"),
]


def build_world() -> World:
    world, data = World(), get_data_folder()
    world.set_metadata(locations=data / "example_location_data.yaml", objects=data / "example_object_data.yaml")
    square = [(-1.7, -1.7), (1.7, -1.7), (1.7, 1.7), (-1.7, 1.7)]
    for room, x, y, location, item in ROOMS:
        world.add_room(name=room, pose=Pose(x=x, y=y), footprint=square)
        pose = Pose(x=x, y=1.55 * y, yaw=math.pi / 2)
        table = world.add_location(name=location, category="table", parent=room, pose=pose)
        world.add_object(name=item, category=item, parent=table)
    for index, (room, *_) in enumerate(ROOMS):
        world.add_hallway(room_start=room, room_end=ROOMS[index - 1][0], width=0.9)
    for index, color in enumerate(["red", "green", "blue"]):
        options = {
            action: ExecutionOptions(success_probability=0.8, rng_seed=3 * index + number)
            for number, action in enumerate(["navigate", "pick", "place"])
        }
        robot = Robot(
            name=f"r{index + 1}",
            color=color,
            radius=0.1,
            path_planner=WorldGraphPlanner(collision_check_step_dist=0.1),
            path_executor=ConstantVelocityExecutor(),
            action_execution_options=options,
        )
        world.add_robot(robot, loc=ROOMS[index][3])
    return world


def executor_for(world: World, speed: float = 1.0) -> Executor:
    """`step.stop` is ignored: a trip that is cut short ends in a hallway, which the domain cannot express."""
    executor = Executor()

    def execute(step: Step, **details: object) -> None:
        robot = world.get_robot_by_name(step.robot)
        result = robot.execute_action(TaskAction(step.action, **details), realtime_factor=speed)
        if not result.is_success():
            raise Failed(result.message)

    @executor.action
    def navigate(step: Step, origin: str, target: str) -> None:
        execute(step, target_location=target)

    @executor.action
    def pick(step: Step, item: str, location: str) -> None:
        execute(step, object=item)

    @executor.action
    def place(step: Step, item: str, location: str) -> None:
        execute(step)

    @executor.recover
    def was_done(step: Step) -> bool:
        robot = world.get_robot_by_name(step.robot)
        if step.action == "navigate":
            return bool(robot.location.parent.name == step.args[1])
        is_holding = robot.manipulated_object is not None
        return is_holding if step.action == "pick" else not is_holding

    return executor


if __name__ == "__main__":
    executor_for(build_world()).serve(sys.argv[1])
