// Virtual vehicles of vda-5050-lib (VDA 5050 2.0). fleet.py starts this with its settings in JSON.
// It prints a line when they are connected, and ends when its input closes.
"use strict";
const vda = require("vda-5050-lib");

// The percentage of its battery that a vehicle uses in an hour of standing, unless the option `standbyDrain` says otherwise.
const STANDBY_DRAIN = 2;

// The library's vehicle takes only its own few actions and parameters, stays on one map, and stands for free. This one fits
// any layout.
class Obliging extends vda.VirtualAgvAdapter {
  // It would list its loads only from its first pick on.
  attach(context) {
    super.attach(context);
    this.controller.updatePartialState({ loads: [] });
  }

  isActionExecutable() {
    return [];
  }

  _getActionDefinition(action, scope) {
    return super._getActionDefinition(action, scope) ?? super._getActionDefinition({ actionType: "noop" }, scope);
  }

  traverseEdge(context) {
    this.vehicleState.position.mapId = context.endNode.nodePosition.mapId;
    super.traverseEdge(context);
  }

  _advanceBatteryCharge(tick, tickInterval, seconds) {
    super._advanceBatteryCharge(tick, tickInterval, seconds);
    const { batteryState, isDriving } = this._vehicleState;
    if (isDriving || batteryState.charging) return;
    const before = batteryState.batteryCharge;
    batteryState.batteryCharge = Math.max(0, before - (this.options.standbyDrain ?? STANDBY_DRAIN) * seconds / 3600);
    // It reports each full percent at once.
    this.controller.updateBatteryState(batteryState, Math.ceil(before) > Math.ceil(batteryState.batteryCharge));
  }
}

async function start(settings, Controller = vda.AgvController, Adapter = Obliging) {
  const vehicles = settings.vehicles.map((vehicle) => new Controller(
    { manufacturer: vehicle.manufacturer, serialNumber: vehicle.serial },
    { interfaceName: "uagv", vdaVersion: "2.0.0", transport: { brokerUrl: settings.broker } },
    { agvAdapterType: Adapter, publishVisualizationInterval: 0 },
    {
      initialPosition: { mapId: vehicle.map, x: vehicle.x, y: vehicle.y, theta: 0, lastNodeId: vehicle.node },
      vehicleSpeed: 1.5,
      tickRate: 50,
      timeLapse: settings.time_lapse,
      ...settings.adapter,
    },
  ));
  await Promise.all(vehicles.map((vehicle) => vehicle.start()));
  console.log("connected");
  process.stdin.on("end", () => process.exit()).resume();
}

module.exports = { Obliging, start };

if (require.main === module) {
  start(JSON.parse(process.argv[2]));
}
