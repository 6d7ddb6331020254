"""Vehicles of vda5050-sdk (VDA 5050 2.1), with the settings and the logs of lib_vehicles.js."""

import asyncio
import json
import math
import sys
import time
from pathlib import Path
from typing import Any

from vda5050 import VehicleClient, VehicleConfig
from vda5050.client.agv.executor import OrderExecutor
from vda5050.model.enums import ConnectionState

SETTINGS = json.loads(sys.argv[1])
SPEED = 1.0 * SETTINGS["time_lapse"]
ACTION_S = 6 / SETTINGS["time_lapse"]
TICK_S = 0.02


def log(serial: str, **entry: object) -> None:
    with Path(SETTINGS["logs"], f"{serial}.jsonl").open("a") as file:
        print(json.dumps({"t": time.time(), **entry}), file=file)


class Driving(OrderExecutor):  # type: ignore[misc]
    """The reference executor jumps from node to node."""

    def __init__(self, publisher: Any, serial: str) -> None:
        super().__init__(publisher, action_delay=ACTION_S)
        self.publisher = publisher
        self.serial = serial

    async def visit_node(self, node: Any) -> None:
        start, end = self.publisher.agv_position, node.node_position
        ticks = math.ceil(math.dist((start.x, start.y), (end.x, end.y)) / SPEED / TICK_S)
        for tick in range(1, ticks + 1):
            await asyncio.sleep(TICK_S)
            log(self.serial, x=start.x + (end.x - start.x) * tick / ticks, y=start.y + (end.y - start.y) * tick / ticks)
        await super().visit_node(node)
        log(self.serial, node=node.node_id)

    async def run_action(self, action: Any, **where: Any) -> None:
        log(self.serial, action=action.action_id, type=action.action_type, status="RUNNING")
        await super().run_action(action, **where)
        log(self.serial, action=action.action_id, type=action.action_type, status="FINISHED")


async def connected(client: Any) -> None:
    """The SDK does not reconnect by itself."""
    while True:
        try:
            await client._transport.connect(will=client._build_will())
        except Exception:  # noqa: BLE001 (the SDK passes on its MQTT client's errors)
            await asyncio.sleep(0.5)
        else:
            await client._publish_connection(ConnectionState.ONLINE)
            return


async def run(vehicle: dict[str, Any], is_up: asyncio.Event) -> None:
    serial = vehicle["serial"]
    config = VehicleConfig(manufacturer=vehicle["manufacturer"], serial_number=serial, broker_url=SETTINGS["broker"])
    async with VehicleClient(config) as client:
        client.update_position(x=vehicle["x"], y=vehicle["y"], theta=0, map_id=vehicle["map"])
        client.mark_node_traversed(vehicle["node"], 0)
        log(serial, x=vehicle["x"], y=vehicle["y"])
        log(serial, node=vehicle["node"])
        client.on_order(lambda order: Driving(client.publisher, serial).run(order))
        is_up.set()
        while True:
            await asyncio.gather(client._transport._reader_task, return_exceptions=True)
            await connected(client)


async def main() -> None:
    tasks = []
    for vehicle in SETTINGS["vehicles"]:
        is_up = asyncio.Event()
        tasks.append(asyncio.create_task(run(vehicle, is_up)))
        await is_up.wait()
    print("connected", flush=True)
    await asyncio.gather(*tasks)


asyncio.run(main())
