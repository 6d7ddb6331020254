//! The VDMA's Layout Interchange Format: versions 0.11 and 1.0, and the drafts of 2.0.

use std::collections::BTreeMap;

use super::field::{Field, LEAST_SPEED};
use super::{fleets, unread};
use crate::error::{LayoutError, Result};
use crate::geometry::{Nurbs, Point, distance};
use crate::site::{Level, Load, Node, Parameters, Service, Site, Terms};

const NODE_PROPERTIES: [&str; 2] = ["vehicleTypeNodeProperties", "mobileRobotTypeNodeProperties"];
const EDGE_PROPERTIES: [&str; 2] = ["vehicleTypeEdgeProperties", "mobileRobotTypeEdgeProperties"];
const ORIENTATIONS: [&str; 4] =
    ["theta", "vehicleOrientation", "vehicleOrientations", "mobileRobotOrientations"];
/// How far a trajectory may begin and end from its nodes, in metres.
const TRAJECTORY_GAP: f64 = 1.0;

/// Whether empty and loaded vehicles are allowed.
#[derive(Clone, Copy)]
struct Allowed {
    empty: bool,
    loaded: bool,
}

#[derive(Default)]
struct Reader {
    site: Site,
    /// By id; `None` if it is for other vehicle types.
    nodes: BTreeMap<String, Option<usize>>,
    /// By node and fleet, if the fleet may use the node.
    allowed: BTreeMap<(usize, usize), Allowed>,
    /// By origin and name.
    levels: BTreeMap<(usize, String), usize>,
}

pub(super) fn read(root: &Field<'_>, fleets: &[String]) -> Result<Site> {
    let mut layouts = Vec::new();
    let origins = root.get("origins").items()?;
    for (number, origin) in [root].into_iter().chain(&origins).enumerate() {
        layouts.extend(origin.get("layouts").items()?.into_iter().map(|layout| (number, layout)));
    }
    let all = |key: &str| -> Result<Vec<Field<'_>>> {
        let lists = layouts.iter().map(|(_, layout)| layout.get(key).items());
        Ok(lists.collect::<Result<Vec<_>>>()?.concat())
    };
    let edges = all("edges")?;
    let mut types = Vec::new();
    for edge in &edges {
        for properties in edge.any(&EDGE_PROPERTIES).items()? {
            types.extend(vehicle_types(&properties)?);
        }
    }
    let mut reader = Reader::default();
    reader.site.format = "a LIF file";
    fleets::choose(&mut reader.site, types, fleets)?;
    for (node, level) in all("nodes")?.iter().zip(node_levels(&layouts)?) {
        reader.node(node, level)?;
    }
    edges.iter().try_for_each(|edge| reader.edge(edge))?;
    all("stations")?.iter().try_for_each(|station| reader.station(station))?;
    for (_, layout) in &layouts {
        let id = layout.get("layoutId").id().unwrap_or_else(|_| layout.path.clone());
        unread::note_members(&mut reader.site, layout, &id);
    }
    for origin in &origins {
        let id = origin.get("originId").id().unwrap_or_else(|_| origin.path.clone());
        unread::note_members(&mut reader.site, origin, &id);
    }
    unread::note_members(&mut reader.site, root, "the whole file");
    if reader.site.lanes.is_empty() {
        let wanted = "`layouts` with `nodes` and `edges` that have properties for the same vehicle type";
        return Err(LayoutError::NoLanes { wanted });
    }
    Ok(reader.site)
}

/// For each node of the layouts: its origin, and the name of its level. Robots on different levels are not kept apart,
/// so a missing `mapId` or `layoutLevelId` must not make a level of its own.
fn node_levels(layouts: &[(usize, Field<'_>)]) -> Result<Vec<(usize, String)>> {
    let mut nodes = Vec::new();
    let mut levels_of_maps = BTreeMap::new();
    for (origin, layout) in layouts {
        let level = layout.get("layoutLevelId").text()?;
        let maps = layout.get("nodes").items()?.into_iter().map(|node| node.get("mapId").text());
        let maps = maps.collect::<Result<Vec<_>>>()?;
        let first_map = maps.iter().flatten().next().cloned();
        for map in maps {
            let map = map.or(first_map.clone());
            levels_of_maps.extend(map.clone().zip(level.clone()));
            nodes.push((*origin, level.clone(), map));
        }
    }
    let mut named = Vec::new();
    for (origin, level, map) in nodes {
        let level_of_map = map.as_ref().and_then(|map| levels_of_maps.get(map)).cloned();
        named.push((origin, level.or(level_of_map).or(map)));
    }
    let first = named.iter().find_map(|(_, name)| name.clone()).unwrap_or_default();
    Ok(named.into_iter().map(|(origin, name)| (origin, name.unwrap_or(first.clone()))).collect())
}

/// The types that some properties are for.
fn vehicle_types(properties: &Field<'_>) -> Result<Vec<String>> {
    let types = properties.any(&[
        "vehicleTypeId",
        "vehicleTypeIds",
        "mobileRobotTypeId",
        "mobileRobotTypeIds",
        "mobileRobotTypes",
    ]);
    let name = |kind: &Field<'_>| match kind.value.is_object() {
        true => Ok(format!("{}.{}", kind.get("manufacturer").id()?, kind.get("seriesName").id()?)),
        false => kind.id(),
    };
    if types.value.is_array() { types.items()?.iter().map(name).collect() } else { Ok(vec![name(&types)?]) }
}

impl Reader {
    /// The properties for each chosen vehicle type. In a file without types, everything is for all vehicles.
    fn chosen<'a>(&self, list: &Field<'a>) -> Result<BTreeMap<usize, Field<'a>>> {
        let mut chosen = BTreeMap::new();
        for properties in list.items()? {
            let types = vehicle_types(&properties)?;
            let is_named =
                |fleet: &usize| self.site.fleets.get(*fleet).is_none_or(|name| types.contains(name));
            for fleet in (0..self.site.fleet_count()).filter(is_named) {
                chosen.entry(fleet).or_insert_with(|| properties.clone());
            }
        }
        if self.site.fleets.is_empty() {
            chosen.entry(0).or_insert_with(|| list.clone());
        }
        Ok(chosen)
    }

    fn node(&mut self, node: &Field<'_>, level: (usize, String)) -> Result<()> {
        let id = node.get("nodeId").id()?;
        if self.nodes.contains_key(&id) {
            return Err(LayoutError::Duplicate { at: node.path.clone(), kind: "node", id });
        }
        let position = point(&node.get("nodePosition"))?;
        let chosen = self.chosen(&node.any(&NODE_PROPERTIES))?;
        if chosen.is_empty() {
            self.nodes.insert(id, None);
            return Ok(());
        }
        let map = node.get("mapId").text()?;
        let level = *self.levels.entry(level).or_insert_with_key(|(_, name)| {
            self.site.levels.push(Level { name: name.clone(), elevation: 0.0 });
            self.site.levels.len() - 1
        });
        let labels = Vec::from_iter(node.get("nodeName").text()?);
        let index =
            self.site.add_node(Node { id: id.clone(), map, level, position, labels, ..Node::default() });
        for (fleet, properties) in chosen {
            let services = self.services(&properties, &id)?.into_iter();
            self.site.nodes[index].services.extend(services.map(|(service, it)| ((service, fleet), it)));
            let allowed = self.restrictions(&properties, &id)?;
            self.allowed.insert((index, fleet), allowed);
            unread::note_members(&mut self.site, &properties, &id);
        }
        unread::note_members(&mut self.site, node, &id);
        self.nodes.insert(id, Some(index));
        Ok(())
    }

    /// A station's purpose shows only in the actions of its nodes.
    fn services(&mut self, properties: &Field<'_>, id: &str) -> Result<BTreeMap<Service, Parameters>> {
        let mut services = BTreeMap::new();
        for (action, is_required) in actions(properties)? {
            let name = action.get("actionType").id()?;
            let is_named = |service: &Service| service.action_type().eq_ignore_ascii_case(name.trim());
            match Service::ALL.into_iter().find(is_named) {
                Some(service) => {
                    services.entry(service).or_insert(parameters(&action)?);
                }
                None if name.eq_ignore_ascii_case("stopCharging") => {}
                None => self.leave_out_action(&name, id, is_required),
            }
        }
        Ok(services)
    }

    fn leave_out_action(&mut self, name: &str, id: &str, is_required: bool) {
        match is_required {
            true => self.site.leave_out("required actions, which are not sent", format!("{name} on {id}")),
            false => self.site.leave_out("other actions", name),
        }
    }

    fn restrictions(&mut self, properties: &Field<'_>, id: &str) -> Result<Allowed> {
        if properties.any(&ORIENTATIONS).is_present() {
            self.site.leave_out("orientations and turning restrictions", id);
        }
        let restriction = properties.get("loadRestriction");
        for set in restriction.get("loadSetNames").items()? {
            self.site.leave_out(
                "load set restrictions (any tote may go wherever at least one load set is allowed)",
                set.id()?,
            );
        }
        let allows = |key: &str| Ok::<_, LayoutError>(restriction.get(key).flag()?.unwrap_or(true));
        Ok(Allowed { empty: allows("unloaded")?, loaded: allows("loaded")? })
    }

    fn find(&self, reference: &Field<'_>) -> Result<Option<usize>> {
        let id = reference.id()?;
        self.nodes.get(&id).copied().ok_or_else(|| LayoutError::Unknown {
            at: reference.path.clone(),
            kind: "node",
            id,
        })
    }

    fn edge(&mut self, edge: &Field<'_>) -> Result<()> {
        let id = edge.get("edgeId").id()?;
        let ends = self.find(&edge.get("startNodeId"))?.zip(self.find(&edge.get("endNodeId"))?);
        let list = edge.any(&EDGE_PROPERTIES);
        let chosen = self.chosen(&list)?;
        if chosen.is_empty() && list.items()?.is_empty() {
            self.site.leave_out_link("edges without a vehicle type", id.clone());
        }
        for (fleet, properties) in chosen {
            self.lane(id.clone(), ends, fleet, &properties)?;
            unread::note_members(&mut self.site, edge, &id);
        }
        Ok(())
    }

    /// An edge as one fleet has it.
    fn lane(
        &mut self,
        id: String,
        ends: Option<(usize, usize)>,
        fleet: usize,
        properties: &Field<'_>,
    ) -> Result<()> {
        let with_allowed = |node: usize| Some((node, *self.allowed.get(&(node, fleet))?));
        let ends = ends.and_then(|(from, to)| with_allowed(from).zip(with_allowed(to)));
        let Some(((from, at_start), (to, at_end))) = ends else {
            self.site.leave_out_link("edges to nodes that do not support the edge's vehicle type", id);
            return Ok(());
        };
        let allowed = [self.restrictions(properties, &id)?, at_start, at_end];
        let load = match (allowed.iter().all(|it| it.empty), allowed.iter().all(|it| it.loaded)) {
            (true, true) => Load::Any,
            (true, false) => Load::EmptyOnly,
            (false, true) => Load::LoadedOnly,
            (false, false) => {
                self.site.leave_out_link("edges that allow neither empty nor loaded vehicles", id);
                return Ok(());
            }
        };
        for (action, is_required) in actions(properties)? {
            self.leave_out_action(&action.get("actionType").id()?, &id, is_required);
        }
        let ends = [from, to].map(|node| self.site.nodes[node].position);
        let curve = trajectory(&properties.get("trajectory"), ends)?.unwrap_or_else(|| {
            self.site
                .leave_out("trajectories that do not form a curve between their edge's nodes", id.clone());
            Vec::new()
        });
        if !curve.is_empty() {
            self.site.leave_out(
                "trajectories, which are not sent in orders, so a vehicle must plan its own curve",
                id.clone(),
            );
        }
        let mut lane = self.site.lane(from, to, &curve);
        let limit = properties.any(&["maxSpeed", "maximumSpeed"]).optional_number()?;
        let max_speed = limit.filter(|speed| *speed >= LEAST_SPEED);
        if max_speed != limit {
            self.site.leave_out("speed limits of 0", id.clone());
        }
        unread::note_members(&mut self.site, properties, &id);
        lane.terms =
            [(fleet, Terms { id: Some(id), loaded_id: None, max_speed, load, length: Some(lane.length) })]
                .into();
        self.site.lanes.push(lane);
        Ok(())
    }

    fn station(&mut self, station: &Field<'_>) -> Result<()> {
        let id = station.get("stationId").id()?;
        let name = station.get("stationName").text()?;
        let mut nodes = Vec::new();
        for reference in station.get("interactionNodeIds").items()? {
            nodes.extend(self.find(&reference)?);
        }
        for &node in &nodes {
            self.site.nodes[node].labels.extend([&id].into_iter().chain(&name).cloned());
        }
        let height = station.get("stationHeight");
        unread::note_members(&mut self.site, station, &id);
        if nodes.iter().all(|&node| self.site.nodes[node].services.is_empty()) {
            self.site.leave_out("stations where this fleet cannot pick, drop or charge", id);
        } else if height.number().is_ok_and(|height| height != 0.0) {
            self.site.leave_out("station heights", id);
        }
        Ok(())
    }
}

/// Each with whether it must always be sent.
fn actions<'a>(properties: &Field<'a>) -> Result<Vec<(Field<'a>, bool)>> {
    let mut actions = Vec::new();
    for key in ["actions", "feasibleActions", "requiredActions"] {
        for action in properties.get(key).items()? {
            let requirement = action.get("requirementType").text()?.unwrap_or_default();
            actions.push((action, key == "requiredActions" || requirement.eq_ignore_ascii_case("REQUIRED")));
        }
    }
    Ok(actions)
}

fn parameters(action: &Field<'_>) -> Result<Parameters> {
    let mut parameters = Parameters::new();
    for parameter in action.get("actionParameters").items()? {
        let value = parameter.get("value");
        if value.is_present() {
            parameters.insert(parameter.get("key").id()?, value.value.clone());
        }
    }
    Ok(parameters)
}

fn point(field: &Field<'_>) -> Result<Point> {
    Ok([field.get("x").number()?, field.get("y").number()?])
}

/// The points along a trajectory, and none without one. `None` if it does not lead from one end to the other.
fn trajectory(trajectory: &Field<'_>, [start, end]: [Point; 2]) -> Result<Option<Vec<Point>>> {
    let mut controls = Vec::new();
    for control in trajectory.get("controlPoints").items()? {
        controls.push((point(&control)?, control.get("weight").optional_number()?.unwrap_or(1.0)));
    }
    if controls.is_empty() {
        return Ok(Some(Vec::new()));
    }
    let degree = trajectory.get("degree");
    let mut curve = Nurbs::clamped(if degree.is_present() { degree.index()? } else { 1 }, controls);
    let knots = trajectory.get("knotVector").items()?;
    if !knots.is_empty() {
        curve.knots = knots.iter().map(Field::number).collect::<Result<_>>()?;
    }
    let fits = |line: &Vec<Point>| {
        distance(line[0], start).max(distance(line[line.len() - 1], end)) <= TRAJECTORY_GAP
    };
    Ok(curve.line().filter(fits))
}
