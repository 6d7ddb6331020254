//! Finds the steps for which no order can keep to the vehicle's factsheet.
//!
//! The master control checks each step before it sends it.

use super::factsheet::{Factsheet, Scope};
use super::numerals::FEWEST_DIGITS;
use super::outgoing::{LOAD_DEFAULTS, is_left_to_charger, length_of};
use super::{State, excerpt};
use crate::step::{Action, Drive, Node, StepKind};

/// The optional fields for which a world has no values: of orders and nodes, and of edges.
const UNKNOWN_FIELDS: [&str; 2] = ["zoneSetId", "theta"];
const UNKNOWN_EDGE_FIELDS: [&str; 13] = [
    "trajectory",
    "corridor",
    "orientation",
    "orientationType",
    "direction",
    "rotationAllowed",
    "reachOrientationBeforeEntering",
    "maxRotationSpeed",
    "maximumRotationSpeed",
    "maxHeight",
    "maximumMobileRobotHeight",
    "minHeight",
    "minimumLoadHandlingDeviceHeight",
];

impl Factsheet {
    /// Fails if the factsheet rules the step out. The error gives the reason, with a remedy if there is one,
    /// and continues a sentence that begins with "the factsheet".
    pub fn check(&self, step: &StepKind, state: &State) -> Result<(), String> {
        if let Some(most) = self.ids.length.filter(|most| *most < FEWEST_DIGITS) {
            return Err(format!("limits ids to {most} characters, but lamma needs at least {FEWEST_DIGITS}"));
        }
        self.check_fields(&UNKNOWN_FIELDS)?;
        step.nodes().try_for_each(|node| self.check_node(node, state))?;
        match step {
            StepKind::Drive(drive) => self.check_drive(drive),
            StepKind::Work(work) if is_left_to_charger(&work.action, self) => Ok(()),
            StepKind::Work(work) => self.check_action(&work.action, Scope::Node),
        }
    }

    fn check_fields(&self, unknown: &[&str]) -> Result<(), String> {
        match unknown.iter().find(|field| self.requires(field)) {
            Some(field) => Err(format!("requires `{field}`, which lamma does not send")),
            None => Ok(()),
        }
    }

    fn check_node(&self, node: &Node, state: &State) -> Result<(), String> {
        let place = &node.place;
        if self.requires("nodePosition") && node.position.is_none() {
            return Err(format!("requires `nodePosition`; add {place} to [positions] in world.toml"));
        }
        // A vehicle whose own last node breaks the limits does not apply them to nodes.
        if !self.ids.allows(&node.id) && self.ids.allows(&state.last_node_id) {
            return Err(format!(
                "does not allow the id `{}`; give {place} another id under [layout.places] in world.toml",
                excerpt(&node.id)
            ));
        }
        Ok(())
    }

    fn check_drive(&self, drive: &Drive) -> Result<(), String> {
        self.check_fields(&UNKNOWN_EDGE_FIELDS)?;
        let needs_speed = self.requires("maxSpeed") || self.requires("maximumSpeed");
        if needs_speed && drive.max_speed.or(self.top_speed).is_none() {
            return Err("requires a speed limit; set `max_speed` under [layout.lanes] in world.toml".into());
        }
        if self.requires("length") && length_of(drive).is_none() {
            return Err(
                "requires the `length` of edges; add their endpoints to [positions] in world.toml".into()
            );
        }
        drive.action.iter().try_for_each(|action| self.check_action(action, Scope::Edge))
    }

    fn check_action(&self, action: &Action, scope: Scope) -> Result<(), String> {
        let name = &action.action_type;
        if !self.takes(name, scope) {
            let place = if scope == Scope::Edge { "edges" } else { "nodes" };
            return Err(format!(
                "does not list the action `{name}` \
                 for {place}; specify the vehicle's own action under [layout.actions] \
                 in world.toml"
            ));
        }
        let has_default =
            |key: &str| action.handles_load() && LOAD_DEFAULTS.iter().any(|(own, _)| *own == key);
        let declared = self.declaration(name).into_iter().flat_map(|declared| &declared.parameters);
        let mut required = declared.filter(|(_, is_required)| **is_required).map(|(key, _)| key);
        match required.find(|key| !action.parameters.contains_key(*key) && !has_default(key)) {
            Some(key) => Err(format!(
                "requires the parameter `{}` of `{name}`; add it under [layout.actions] in world.toml",
                excerpt(key)
            )),
            None => Ok(()),
        }
    }
}
