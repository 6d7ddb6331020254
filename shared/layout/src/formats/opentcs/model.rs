//! Points, paths, locations, blocks and vehicles. Lengths in the file are millimetres.

use std::collections::{BTreeMap, BTreeSet};

use super::drawing::{Drawing, paths_with_old_curves};
use super::locations::{Operations, allowed_operations, parameters};
use super::properties::{properties, property};
use crate::error::{LayoutError, Result};
use crate::formats::field::LEAST_SPEED;
use crate::formats::unread;
use crate::formats::xml::Element;
use crate::site::{Lane, Level, Node, Site, Terms, Vehicle};
use crate::text::list;

/// Points whose heights differ by so many millimetres, with none between, are on different levels.
const STOREY: i64 = 2000;
/// The attributes, children and properties of points and paths that are used, or listed in other words.
const READ: &str = "name id type positionX positionY positionZ xPosition yPosition zPosition vehicleOrientationAngle \
                    sourcePoint destinationPoint length maxVelocity maxReverseVelocity locked routingCost property \
                    outgoingPath pointLayout pathLayout peripheralOperation vehicleEnvelope vda5050:mapId";
/// The same for the properties of vehicles. Their messages have the interface's name and the version.
const READ_OF_VEHICLES: &str = "vda5050:manufacturer vda5050:serialNumber vda5050:mapId vda5050:rechargeOperation \
                                vda5050:interfaceName vda5050:version tcs:preferredAdapterClass";

#[derive(Default)]
struct Reader {
    site: Site,
    points: BTreeMap<String, usize>,
    /// The points that the editor shows away from their positions. Curves to them mean nothing on the floor.
    displaced: BTreeSet<usize>,
    /// By name: the lanes of a path, and the nodes of a location.
    paths: BTreeMap<String, Vec<usize>>,
    locations: BTreeMap<String, Vec<usize>>,
    doors: BTreeMap<String, usize>,
    /// The operations that vehicles are sent under another name.
    renamed: BTreeSet<String>,
}

pub(in crate::formats) fn read(text: &str) -> Result<Site> {
    let document = roxmltree::Document::parse(text)
        .map_err(|error| LayoutError::Syntax { language: "XML", reason: error.to_string() })?;
    let root = document.root_element().tag_name().name();
    if !root.eq_ignore_ascii_case("model") {
        return Err(LayoutError::NoModel { root: root.to_owned() });
    }
    let model = Element(document.root_element());
    let mut reader = Reader::default();
    reader.site.format = "an openTCS model";
    reader.points(model)?;
    reader.vehicles(model)?;
    let drawing = Drawing::of(model)?;
    model.children("path").try_for_each(|path| reader.path(path, &drawing))?;
    for path in paths_with_old_curves(model) {
        reader.site.leave_out("curves in the format used before model version 0.0.4", path);
    }
    reader.locations(model)?;
    for (number, block) in model.children("block").enumerate() {
        reader.block(number, block)?;
    }
    if reader.site.lanes.is_empty() {
        return Err(LayoutError::NoLanes { wanted: "points, and unlocked paths with a velocity above 0" });
    }
    Ok(reader.site)
}

/// Its x, y and z. Before version 6, `positionX` was `xPosition`.
fn coordinates(point: Element<'_>) -> Result<[f64; 3]> {
    let is_old = point.attribute("xPosition").is_some();
    let [x, y, z] = if is_old {
        ["xPosition", "yPosition", "zPosition"]
    } else {
        ["positionX", "positionY", "positionZ"]
    };
    Ok([point.number(x)?, point.number(y)?, point.optional_number(z)?.unwrap_or(0.0)])
}

/// In metres a second; `None` for 0 or none.
fn velocity(element: Element<'_>, name: &str) -> Result<Option<f64>> {
    Ok(element
        .optional_number(name)?
        .map(|velocity| velocity.abs() / 1e3)
        .filter(|speed| *speed >= LEAST_SPEED))
}

/// `manufacturer/serial`, if each of them is one level of an MQTT topic.
fn address([manufacturer, serial]: [Option<&str>; 2]) -> Option<String> {
    let parts = [manufacturer?, serial?];
    let is_level = |part: &&str| !part.contains(|c: char| "/+#".contains(c) || c.is_control());
    parts.iter().all(is_level).then(|| parts.join("/"))
}

fn is_among(keys: &str, key: &str) -> bool {
    keys.split_whitespace().any(|known| known.eq_ignore_ascii_case(key))
}

impl Reader {
    fn vehicles(&mut self, model: Element<'_>) -> Result<()> {
        let site = &mut self.site;
        let mut addresses = BTreeSet::new();
        let mut fastest_reverse: f64 = 0.0;
        for path in model.children("path") {
            fastest_reverse = fastest_reverse.max(velocity(path, "maxReverseVelocity")?.unwrap_or(0.0));
        }
        for vehicle in model.children("vehicle") {
            let name = vehicle.id("name")?;
            let parts = ["vda5050:manufacturer", "vda5050:serialNumber"].map(|key| property(vehicle, key));
            let address = address(parts).filter(|address| addresses.insert(address.to_lowercase()));
            if address.is_none() && parts != [None, None] {
                site.leave_out(
                    "VDA 5050 addresses that are incomplete, repeated or not valid in an MQTT topic",
                    name.clone(),
                );
            }
            let start = property(vehicle, "loopback:initialPosition");
            let node = start.and_then(|point| self.points.get(point)).copied();
            if start.is_some() && node.is_none() {
                site.leave_out("initial positions that do not refer to a point", name.clone());
            }
            for (key, value) in properties(vehicle).filter(|(key, _)| !is_among(READ_OF_VEHICLES, key)) {
                unread::note(site, key, value, &name);
            }
            let assumed = fastest_reverse.min(velocity(vehicle, "maxVelocity")?.unwrap_or(f64::INFINITY));
            let reverse = vehicle.optional_number("maxReverseVelocity")?;
            if reverse.is_some_and(|millimetres| millimetres.abs() / 1e3 < assumed) {
                site.leave_out("per-vehicle reverse speed limits", name.clone());
            }
            site.vehicles.push(Vehicle { name, node, model: None, address });
            // Before version 6, a vehicle had only a length.
            let outline = vehicle.children("boundingBox").next().unwrap_or(vehicle);
            if let Some(length) = outline.optional_number("length")?.filter(|length| *length > 0.0) {
                let width = outline.optional_number("width")?.unwrap_or(length);
                let x = outline.optional_number("referenceOffsetX")?.unwrap_or(0.0);
                let y = outline.optional_number("referenceOffsetY")?.unwrap_or(0.0);
                // The circle that it sweeps when it turns, rounded up to centimetres.
                let size = ((length + 2.0 * x.abs()).hypot(width + 2.0 * y.abs()) / 10.0).ceil() / 100.0;
                site.vehicle_size = Some(site.vehicle_size.unwrap_or(0.0).max(size));
            }
            site.vehicle_speed =
                site.vehicle_speed.into_iter().chain(velocity(vehicle, "maxVelocity")?).reduce(f64::min);
            let levels = vehicle
                .optional_number("energyLevelCritical")?
                .zip(vehicle.optional_number("energyLevelGood")?);
            let levels = levels.filter(|&(low, high)| 0.0 < low && low <= high && high <= 100.0);
            site.charge_levels = site.charge_levels.or(levels.map(<[f64; 2]>::from));
        }
        Ok(())
    }

    fn points(&mut self, model: Element<'_>) -> Result<()> {
        let default_map = model.children("vehicle").find_map(|vehicle| property(vehicle, "vda5050:mapId"));
        let first_map = model.children("point").find_map(|point| property(point, "vda5050:mapId"));
        let heights = model.children("point").map(|point| Ok(coordinates(point)?[2] as i64));
        let floors = floors(heights.collect::<Result<_>>()?);
        let mut levels = BTreeMap::new();
        for point in model.children("point") {
            let id = point.id("name")?;
            let [x, y, z] = coordinates(point)?;
            let map = property(point, "vda5050:mapId").or(default_map);
            let floor = floors[&(z as i64)];
            // On a level of its own, a point without a map would exclude nothing.
            let level = *levels.entry((map.or(first_map), floor)).or_insert_with(|| {
                self.site
                    .levels
                    .push(Level { name: map.unwrap_or_default().to_owned(), elevation: floor as f64 / 1e3 });
                self.site.levels.len() - 1
            });
            let is_of_type =
                |name: &str| point.attribute("type").is_some_and(|it| it.eq_ignore_ascii_case(name));
            if is_of_type("REPORT_POSITION") {
                self.site.leave_out("no-waiting restrictions at points", id.clone());
            }
            let node = self.site.add_node(Node {
                id: id.clone(),
                map: map.map(String::from),
                level,
                position: [x / 1e3, y / 1e3],
                is_parking: is_of_type("PARK_POSITION"),
                ..Node::default()
            });
            let shown = point.children("pointLayout").find_map(|layout| coordinates(layout).ok());
            self.displaced.extend(shown.filter(|shown| shown[..2] != [x, y]).map(|_| node));
            self.leave_out_extras(point, &id);
            if point
                .attribute("vehicleOrientationAngle")
                .is_some_and(|angle| angle.parse().is_ok_and(f64::is_finite))
            {
                self.site.leave_out("orientations", id.clone());
            }
            if self.points.insert(id.clone(), node).is_some() {
                return Err(LayoutError::Duplicate { at: point.describe("name"), kind: "point", id });
            }
        }
        Ok(())
    }

    fn leave_out_extras(&mut self, element: Element<'_>, id: &str) {
        if element.children("vehicleEnvelope").next().is_some() {
            self.site.leave_out("envelopes, which --robot-size replaces", id);
        }
        let attributes = element.0.attributes().map(|attribute| (attribute.name(), attribute.value()));
        let children =
            element.0.children().filter(|child| child.is_element()).map(|it| (it.tag_name().name(), "…"));
        for (key, value) in attributes.chain(children).chain(properties(element)) {
            if key.starts_with("vda5050:action.") {
                self.site.leave_out("actions on points and paths, which are not sent", id);
            } else if !is_among(READ, key) {
                unread::note(&mut self.site, key, value, id);
            }
        }
    }

    fn point(&self, element: Element<'_>, attribute: &str) -> Result<usize> {
        let id = element.id(attribute)?;
        self.points.get(&id).copied().ok_or_else(|| LayoutError::Unknown {
            at: element.describe(attribute),
            kind: "point",
            id,
        })
    }

    fn path(&mut self, path: Element<'_>, drawing: &Drawing) -> Result<()> {
        let id = path.id("name")?;
        let (from, to) = (self.point(path, "sourcePoint")?, self.point(path, "destinationPoint")?);
        let speeds = [velocity(path, "maxVelocity")?, velocity(path, "maxReverseVelocity")?];
        if self.paths.insert(id.clone(), Vec::new()).is_some() {
            return Err(LayoutError::Duplicate { at: path.describe("name"), kind: "path", id });
        }
        if path.is_true("locked")? || speeds == [None, None] {
            self.site.leave_out_link("paths that are locked or have no velocity", id);
            return Ok(());
        }
        self.leave_out_extras(path, &id);
        let mut curve = drawing.curve(path, [from, to].map(|node| self.site.nodes[node].position))?;
        if !curve.is_empty() && (self.displaced.contains(&from) || self.displaced.contains(&to)) {
            self.site.leave_out(
                "curves to points whose drawn position differs from their actual position",
                id.clone(),
            );
            curve.clear();
        }
        let mut lane = self.site.lane(from, to, &curve);
        // The editor gives a new path the length 1.
        lane.length =
            path.optional_number("length")?.filter(|length| *length > 1.0).map_or(lane.length, |it| it / 1e3);
        lane.doors = self.doors(path)?;
        for ((from, to), max_speed) in [(from, to), (to, from)].into_iter().zip(speeds) {
            if max_speed.is_some() {
                self.paths.entry(id.clone()).or_default().push(self.site.lanes.len());
                let terms = [(0, Terms { id: Some(id.clone()), max_speed, ..Terms::default() })].into();
                self.site.lanes.push(Lane { terms, from, to, ..lane.clone() });
            }
        }
        Ok(())
    }

    /// A door is a location that a path opens.
    fn doors(&mut self, path: Element<'_>) -> Result<BTreeSet<usize>> {
        let mut doors = BTreeSet::new();
        for operation in path.children("peripheralOperation") {
            let (name, location) = (operation.id("name")?, operation.id("locationName")?);
            let lower = name.to_lowercase();
            if lower.contains("open") {
                doors.insert(*self.doors.entry(location).or_insert_with_key(|location| {
                    self.site.doors.push(location.clone());
                    self.site.doors.len() - 1
                }));
            } else if !lower.contains("close") {
                self.site.leave_out("peripheral operations", format!("{name} at {location}"));
            }
        }
        Ok(doors)
    }

    fn locations(&mut self, model: Element<'_>) -> Result<()> {
        let operations = Operations::of(model);
        let mut types = BTreeMap::new();
        for kind in model.children("locationType") {
            types.insert(kind.id("name")?, kind);
        }
        for location in model.children("location") {
            let id = location.id("type")?;
            let unknown = || LayoutError::Unknown {
                at: location.describe("type"),
                kind: "location type",
                id: id.clone(),
            };
            self.location(location, *types.get(&id).ok_or_else(unknown)?, &operations)?;
        }
        if !self.renamed.is_empty() {
            self.site.remarks.insert(format!("[layout.actions] sends {}", list(&self.renamed)));
        }
        Ok(())
    }

    fn location(
        &mut self,
        location: Element<'_>,
        kind: Element<'_>,
        operations: &Operations<'_>,
    ) -> Result<()> {
        let name = location.id("name")?;
        let links = Vec::from_iter(location.children("link"));
        let nodes = links.iter().map(|link| self.point(*link, "point")).collect::<Result<Vec<usize>>>()?;
        self.locations.insert(name.clone(), nodes.clone());
        if location.is_true("locked")? || links.is_empty() {
            if !self.doors.contains_key(&name) {
                self.site.leave_out("locations that are locked or have no link", name);
            }
            return Ok(());
        }
        for (key, value) in [kind, location].into_iter().flat_map(properties) {
            let is_parameter = key.starts_with("vda5050:destinationAction.") && key.contains(".parameter.");
            if key.starts_with("vda5050:") && !is_parameter {
                unread::note(&mut self.site, key, value, &name);
            }
        }
        let of_type = allowed_operations(kind)?.unwrap_or_default();
        for (link, node) in links.into_iter().zip(nodes) {
            self.site.nodes[node].labels.push(name.clone());
            for operation in allowed_operations(link)?.as_ref().unwrap_or(&of_type) {
                let Some(service) = operations.service(operation) else {
                    self.site.leave_out("operations other than picking, dropping and charging", operation);
                    continue;
                };
                let services = &mut self.site.nodes[node].services;
                services.entry((service, 0)).or_insert_with(|| parameters(operation, [kind, location]));
                if operation != service.action_type() {
                    self.renamed.insert(format!("`{operation}` as `{}`", service.action_type()));
                }
            }
        }
        Ok(())
    }

    fn block(&mut self, number: usize, block: Element<'_>) -> Result<()> {
        if block.attribute("type").is_some_and(|kind| kind.eq_ignore_ascii_case("SAME_DIRECTION_ONLY")) {
            self.site.leave_out(
                "same-direction rules for blocks (each block admits only one vehicle at a time)",
                block.id("name")?,
            );
        }
        for member in block.children("member") {
            let id = member.id("name")?;
            let nodes =
                self.points.get(&id).map(std::slice::from_ref).or(self.locations.get(&id).map(Vec::as_slice));
            let lanes = self.paths.get(&id);
            if nodes.is_none() && lanes.is_none() {
                return Err(LayoutError::Unknown {
                    at: member.describe("name"),
                    kind: "point, path or location",
                    id,
                });
            }
            nodes.into_iter().flatten().for_each(|&node| self.site.nodes[node].blocks.push(number));
            lanes.into_iter().flatten().for_each(|&lane| self.site.lanes[lane].blocks.push(number));
        }
        Ok(())
    }
}

/// For each height: the lowest one of its level.
fn floors(heights: BTreeSet<i64>) -> BTreeMap<i64, i64> {
    let mut floors = BTreeMap::new();
    for height in heights {
        let below = floors.last_key_value().filter(|(below, _)| height - **below < STOREY);
        floors.insert(height, below.map_or(height, |(_, floor)| *floor));
    }
    floors
}
