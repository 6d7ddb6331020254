// vda-5050-lib's own vehicles, each with a log of its positions and actions. With `acceleration` they brake.
"use strict";
const fs = require("fs");
const vda = require("vda-5050-lib");
const { Obliging, start } = require("../../deploy/vda5050/virtual/vehicles.js");

const settings = JSON.parse(process.argv[2]);

const append = (agvId, entry) => fs.appendFileSync(`${settings.logs}/${agvId.serialNumber}.jsonl`, JSON.stringify(entry) + "\n");

class Logging extends vda.AgvController {
  onStateChanged(changes) {
    const log = (entry) => append(this.agvId, { t: Date.now() / 1000, ...entry });
    this.statuses ??= new Map();
    if (changes.agvPosition) log({ x: changes.agvPosition.x, y: changes.agvPosition.y, map: changes.agvPosition.mapId });
    if (changes.lastNodeId) log({ node: changes.lastNodeId });
    if (settings.adapter?.standbyDrain && changes.batteryState) log({ charge: changes.batteryState.batteryCharge });
    for (const { actionId, actionType, actionStatus } of changes.actionStates ?? []) {
      if (actionType !== "stateRequest" && this.statuses.get(actionId) !== actionStatus) {
        this.statuses.set(actionId, actionStatus);
        log({ action: actionId, type: actionType, status: actionStatus });
      }
    }
  }
}

// Its position changes only two ticks after it has set out. The time is rounded up, to compare with finer clocks.
class Departing extends Obliging {
  traverseEdge(context) {
    append(this.controller.agvId, { t: (Date.now() + 1) / 1000, leaves: context.startNode.nodeId });
    super.traverseEdge(context);
  }
}

// A restart takes no load off a vehicle.
class Loaded extends vda.VirtualAgvAdapter {
  attach(context) {
    super.attach(context);
    this.controller.updatePartialState(this._loadAdded());
  }
}

// It can always stop at the end of its base, and slows down for nothing else.
class Braking extends vda.VirtualAgvAdapter {
  speed = 0;

  _advanceTraverse(seconds) {
    const edge = this._traverseContext;
    if (!edge) {
      this.speed = 0;
      return;
    }
    const { position, velocity } = this._vehicleState;
    const ahead = this.controller.currentState.nodeStates.map((node) => node.nodePosition);
    const released = ahead.reduce((sum, to, i) => {
      const from = ahead[i - 1] ?? position;
      return sum + Math.hypot(to.x - from.x, to.y - from.y);
    }, 0);
    const top = this.getTargetSpeed(false, released, edge.edge.maxSpeed);
    const safe = Math.sqrt(2 * settings.acceleration * released);
    this.speed = Math.min(this.speed + settings.acceleration * seconds, top, safe);
    if (!this._vehicleState.isDriving) this.startDriving(0, 0, true);
    const heading = Math.atan2(edge.endNode.nodePosition.y - position.y, edge.endNode.nodePosition.x - position.x);
    velocity.vx = this.speed * Math.cos(heading);
    velocity.vy = this.speed * Math.sin(heading);
    super._advanceTraverse(seconds);
  }
}

const plain = settings.changes_maps ? Departing : settings.adapter?.standbyDrain ? Obliging : vda.VirtualAgvAdapter;
start(settings, Logging, settings.acceleration ? Braking : settings.loaded ? Loaded : plain);
