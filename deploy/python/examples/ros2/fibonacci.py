"""Sends the warehouse's actions to /ROBOT/drive, /ROBOT/load and /ROBOT/unload.

The action type is the one that ROS ships for tests, with the number of the bay as its goal: put your own in its place.

lamma up --world warehouse --executor "python3 fibonacci.py"
"""

import ros2_adapter
from test_msgs.action import Fibonacci


def goal(_: str, bay: str) -> object:
    return Fibonacci.Goal(order=int(bay.removeprefix("bay")))


ros2_adapter.run({action: (Fibonacci, action, goal) for action in ("drive", "load", "unload")})
