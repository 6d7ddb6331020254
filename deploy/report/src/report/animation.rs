//! The map of a run as an animated SVG image without a script, for pages that allow none. A viewer that does not
//! animate shows one moment of the run.

mod work;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use lamma_protocol::{counted, is_channel};
use lamma_team::account::{RunAccount, Spans};

use super::tags::tags;
use crate::replay::deliveries::deliveries;
use crate::replay::jobs::progress;
use crate::replay::layout::{Point, distance};
use crate::replay::motion::{Holder, Motion, Thing};
use crate::replay::progress::{Target, destination, targets};
use crate::replay::run::Run;

const WIDTH: f64 = 840.0;
const MOST_HEIGHT: f64 = 520.0;
const MARGIN: f64 = 20.0;
/// The room above the map for the caption, and below it for the legend.
const LINE_HEIGHT: f64 = 30.0;
/// From this distance between places in pixels, each has room for its name.
const ROOMY: f64 = 56.0;
/// Where the still image is within the run, as a share of its length, if no robot is lost.
const STILL_SHARE: f64 = 0.5;
/// The length of the animation, and how long its last picture stays.
const SECONDS: f64 = 20.0;
const PAUSE_SECONDS: f64 = 2.0;
const MOST_SECONDS_PER_UNIT: f64 = 0.6;
const COLOURS: [&str; 8] =
    ["#2f6da8", "#b2561c", "#1f7f69", "#8a4c94", "#7b6a12", "#a63a5b", "#41707a", "#6a5a4d"];
const STYLE: &str = "text{font-family:Helvetica,Arial,sans-serif;font-size:15px;font-weight:600;fill:#23262b}.tag{fill:#fff;text-anchor:middle}\
    .thing{fill:#c77d0a;stroke:#fff}.delivered{fill:#1c7a4f}.goal{fill:none;stroke:#c77d0a;stroke-width:1.5;stroke-dasharray:3 2}\
    .lost{stroke:#b3372f;stroke-width:4;stroke-linecap:round}.alert{fill:#b3372f;text-anchor:end}\
    .key{font-weight:400;font-size:13px}.wall{fill:#566070}.door{stroke:#b2561c;stroke-width:4;stroke-linecap:round}\
    .name{font-size:11px;text-anchor:middle;paint-order:stroke;stroke:#faf8f3;stroke-width:3;stroke-linejoin:round}";

struct Animation<'a> {
    run: &'a Run,
    motion: &'a Motion,
    /// Pixels per unit of the map, and where its origin is.
    scale: f64,
    origin: Point,
    height: f64,
    radius: f64,
    /// The logical time at which the loop starts, and how much of it one loop has.
    start: f64,
    period: f64,
    seconds: f64,
    /// The logical time of the still image.
    still: f64,
    ways: BTreeMap<(usize, usize), Vec<Point>>,
    targets: Vec<Target<'a>>,
}

/// `None` for a world without places.
pub(super) fn svg(run: &Run) -> Option<String> {
    let motion = run.motion.as_ref()?;
    let [low, high] = motion.site.bounds();
    let [span_x, span_y] = [0, 1].map(|axis| (high[axis] - low[axis]).max(motion.site.spacing));
    // A grid's tiles hold its robots and names. On other maps, these reach beyond the outermost places.
    let margin = if motion.site.is_grid { MARGIN } else { 2.0 * MARGIN };
    let scale = ((WIDTH - 2.0 * margin) / span_x).min((MOST_HEIGHT - 2.0 * margin) / span_y);
    let length = (run.history.steps.now() - run.history.start()).max(1.0);
    let playing = SECONDS.min(length * MOST_SECONDS_PER_UNIT);
    let rows = RunAccount::of(&run.history).jobs;
    let animation = Animation {
        run,
        motion,
        scale,
        origin: [WIDTH / 2.0 - scale * (low[0] + high[0]) / 2.0, LINE_HEIGHT + margin + scale * high[1]],
        height: (span_y * scale + 2.0 * (margin + LINE_HEIGHT)).round(),
        radius: (0.42 * scale * motion.site.spacing).clamp(2.5, 16.0).round(),
        start: run.history.start(),
        period: length * (playing + PAUSE_SECONDS) / playing,
        seconds: playing + PAUSE_SECONDS,
        still: still_time(run, length),
        ways: motion.ways(),
        targets: targets(run, motion, progress(run, &rows)),
    };
    let mut svg = String::new();
    animation.write(&mut svg).ok().map(|()| svg)
}

/// The middle of the run, or the first loss of a robot if that is later or the robot is back by then.
fn still_time(run: &Run, length: f64) -> f64 {
    let middle = (run.history.start() + STILL_SHARE * length).floor().max(run.history.start());
    let losses = run.history.members.iter().flat_map(|robot| &robot.absent.0).map(|span| span.from);
    let is_any_lost = run.history.members.iter().any(|robot| robot.absent.contains(middle));
    losses.filter(|time| !is_any_lost && *time >= run.history.start()).reduce(f64::min).unwrap_or(middle)
}

impl Animation<'_> {
    fn write(&self, out: &mut String) -> std::fmt::Result {
        let height = self.height;
        writeln!(
            out,
            r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}">"#
        )?;
        writeln!(out, r##"<style>{STYLE}</style><rect width="100%" height="100%" rx="10" fill="#fff"/>"##)?;
        self.floor(out)?;
        self.goals_and_things(out)?;
        self.work(out)?;
        for (robot, tag) in tags(self.run.history.names.all()).iter().enumerate() {
            self.robot(out, robot, tag)?;
        }
        self.caption(out)?;
        self.legend(out)?;
        writeln!(out, "</svg>")
    }

    fn pixels(&self, [x, y]: Point) -> Point {
        [self.origin[0] + x * self.scale, self.origin[1] - y * self.scale]
    }

    /// Free floor is light and obstacles are dark, as on an occupancy grid.
    fn floor(&self, out: &mut String) -> std::fmt::Result {
        let site = &self.motion.site;
        let at = |place: usize| self.pixels(site.positions[place]);
        if !site.tiles.is_empty() {
            let [[left, bottom], [right, top]] = site.bounds().map(|corner| self.pixels(corner));
            let wall = if site.is_grid { 4.0 } else { MARGIN };
            let [x, y, width, height] =
                [left - wall, top - wall, right - left + 2.0 * wall, bottom - top + 2.0 * wall];
            write!(
                out,
                r#"<rect class="wall" x="{x:.1}" y="{y:.1}" width="{width:.1}" height="{height:.1}" rx="4"/>"#
            )?;
            let side = site.tile_side * self.scale;
            let tiles: String = site.tiles.iter().map(|tile| square(self.pixels(*tile), side)).collect();
            let seams = if site.is_grid && side > 9.0 { "#e2e0d8" } else { "#faf8f3" };
            writeln!(out, r##"<path fill="#faf8f3" stroke="{seams}" d="{tiles}"/>"##)?;
        }
        let line = |[x1, y1]: Point, [x2, y2]: Point| format!("M{x1:.1} {y1:.1}L{x2:.1} {y2:.1}");
        let lanes: String = site.lanes.iter().map(|lane| line(at(lane.from), at(lane.to))).collect();
        let door = |&(from, to): &(usize, usize)| {
            let ([x1, y1], [x2, y2]) = (at(from), at(to));
            let share = 0.6 * self.radius / distance([x1, y1], [x2, y2]).max(1.0);
            let end = |side: f64| [(x1 + x2) / 2.0 + side * (y2 - y1), (y1 + y2) / 2.0 - side * (x2 - x1)];
            line(end(share), end(-share))
        };
        let doors: String = site.legend.lane_marks.get("door").into_iter().flatten().map(door).collect();
        // A room has dozens of places that the task is not about.
        let tracks =
            (0..self.run.history.members.len()).flat_map(|robot| self.motion.track(robot).iter().skip(1));
        let shown: BTreeSet<usize> = if self.run.history.is_household {
            tracks.map(|to| to.place).collect()
        } else {
            (0..site.positions.len()).collect()
        };
        let places: String =
            shown.iter().filter(|_| !site.is_grid).map(|place| square(at(*place), 6.0)).collect();
        writeln!(
            out,
            r##"<path stroke="#c3c8d0" stroke-width="2" d="{lanes}"/><path fill="#c3c8d0" d="{places}"/><path class="door" d="{doors}"/>"##
        )?;
        let has_room = self.run.history.is_household
            || self.scale * site.spacing >= ROOMY * if site.is_grid { 1.5 } else { 1.0 };
        for place in shown.into_iter().filter(|_| has_room) {
            let ([x, y], name) = (at(place), escape(&site.places.all()[place]));
            writeln!(
                out,
                r#"<text class="name" x="{x:.1}" y="{:.1}">{name}</text>"#,
                y + self.radius + 12.0
            )?;
        }
        Ok(())
    }

    fn goals_and_things(&self, out: &mut String) -> std::fmt::Result {
        let (site, things) = (&self.motion.site, &self.motion.things);
        let mut mark = |class: &str, place: usize, side: f64, shown: &Spans| {
            let path = square(self.pixels(site.positions[place]), side);
            writeln!(out, r#"<path class="{class}" d="{path}"{}</path>"#, self.visible(shown))
        };
        for (goal, open) in self.run.facts.goals() {
            let Some(place) = destination(self.run, self.motion, goal) else { continue };
            mark("goal", place, 1.35 * self.radius, &open)?;
        }
        let things = things.iter().zip(deliveries(self.run, self.motion));
        for (thing, delivered) in things.filter(|(thing, _)| thing.history.len() > 1) {
            for (holder, shown) in stays(thing) {
                if let Holder::Place(place) = holder {
                    let delivered = delivered.overlapping(&shown);
                    for (class, is_delivered) in [("thing", false), ("delivered", true)] {
                        let is_shown =
                            |time| shown.contains(time) && delivered.contains(time) == is_delivered;
                        let part = Spans::wherever(shown.changes().chain(delivered.changes()), is_shown);
                        if !part.0.is_empty() {
                            mark(class, place, 0.95 * self.radius, &part)?;
                        }
                    }
                }
            }
        }
        Ok(())
    }

    /// The times and points between which a robot moves straight, over one loop.
    fn course(&self, robot: usize) -> Vec<(f64, Point)> {
        let (track, stands) = (self.motion.track(robot), &self.motion.site.stands);
        let mut keys = Vec::from_iter(track.first().map(|first| (self.start, stands[first.place])));
        for &[last, to] in track.array_windows() {
            let from = last.place;
            if last.aborted_at.is_some() {
                keys.push((to.end, stands[to.place]));
                continue;
            }
            let corners = self.ways.get(&(from, to.place)).map_or(&[][..], Vec::as_slice);
            let goal = to.aborted_at.map_or(stands[to.place], |share| {
                [0, 1].map(|axis| stands[from][axis] + (stands[to.place][axis] - stands[from][axis]) * share)
            });
            let way = [&[stands[from]], corners, &[goal]].concat();
            let length: f64 = way.windows(2).map(|leg| distance(leg[0], leg[1])).sum();
            let mut covered = 0.0;
            keys.push((to.start, way[0]));
            // Only a step with a duration is suspended, and its way has no corners.
            let stops = Vec::from_iter(self.run.history.members[robot].standstills.within(to.start, to.end));
            let moving = to.end - to.start - stops.iter().map(|(from, until)| until - from).sum::<f64>();
            let mut stood = 0.0;
            for (since, until) in stops.into_iter().filter(|_| corners.is_empty() && moving > 0.0) {
                let share = (since - to.start - stood) / moving;
                let point = [0, 1].map(|axis| way[0][axis] + (way[1][axis] - way[0][axis]) * share);
                keys.extend([(since, point), (until, point)]);
                stood += until - since;
            }
            for leg in way.windows(2).take(corners.len()) {
                covered += distance(leg[0], leg[1]);
                keys.push((to.start + (to.end - to.start) * covered / length, leg[1]));
            }
            keys.push((to.end, goal));
        }
        keys.extend(track.last().map(|last| (self.start + self.period, stands[last.place])));
        keys.dedup();
        keys
    }

    fn robot(&self, out: &mut String, robot: usize, tag: &str) -> std::fmt::Result {
        let keys = self.course(robot);
        let Some(still) = position(&keys, self.still) else { return Ok(()) };
        let point = |at: Point| {
            let [x, y] = self.pixels(at);
            format!("{x:.1} {y:.1}")
        };
        let frames = self.frames(keys.iter().map(|&(time, at)| (time, point(at))));
        let r = self.radius;
        let absent = &self.run.history.members[robot].absent;
        writeln!(out, r#"<g transform="translate({})">"#, point(still))?;
        writeln!(out, r#"<animateTransform attributeName="transform" type="translate" {frames}/>"#)?;
        let fading = self.switch("opacity", absent, ".3", "1");
        write!(out, r#"<circle r="{r}" fill="{}"{fading}</circle>"#, COLOURS[robot % COLOURS.len()])?;
        let size = r * (2.4 / tag.chars().count() as f64).min(1.0);
        let (y, tag) = (0.35 * size, escape(tag));
        write!(out, r#"<text class="tag" y="{y:.1}" style="font-size:{size:.1}px">{tag}</text>"#)?;
        for (_, carried) in
            self.motion.things.iter().flat_map(stays).filter(|stay| stay.0 == Holder::Robot(robot))
        {
            let load = square([0.75 * r, -0.75 * r], 0.8 * r);
            write!(out, r#"<path class="thing" d="{load}"{}</path>"#, self.visible(&carried))?;
        }
        if !absent.0.is_empty() {
            write!(
                out,
                r#"<path class="lost" d="M-{r} -{r}L{r} {r}M{r} -{r}L-{r} {r}"{}</path>"#,
                self.visible(absent)
            )?;
        }
        writeln!(out, "</g>")
    }

    /// The number of open goals on the left, and the lost robots on the right.
    fn caption(&self, out: &mut String) -> std::fmt::Result {
        let robots = self.run.history.names.all().iter().filter(|name| !is_channel(name)).count();
        let goals: Vec<Spans> = self.run.facts.goals().map(|(_, open)| open).collect();
        let open = |time: f64| {
            let count = goals.iter().filter(|open| open.contains(time)).count();
            format!("{}, {count} of {} remaining", counted(robots, "robot"), counted(goals.len(), "goal"))
        };
        self.text(out, &format!(r#"x="{MARGIN}""#), goals.iter().flat_map(Spans::changes).collect(), open)?;
        let robots = || self.run.history.names.all().iter().zip(&self.run.history.members);
        let lost = |time: f64| {
            let names = Vec::from_iter(
                robots().filter(|(_, robot)| robot.absent.contains(time)).map(|(name, _)| name),
            );
            match names[..] {
                [] => String::new(),
                [name] => format!("{name} is lost"),
                _ => format!("{} robots are lost", names.len()),
            }
        };
        let changes = robots().flat_map(|(_, robot)| robot.absent.changes()).collect();
        self.text(out, &format!(r#"class="alert" x="{}""#, WIDTH - MARGIN), changes, lost)
    }

    fn legend(&self, out: &mut String) -> std::fmt::Result {
        let site = &self.motion.site;
        let patch =
            |class: &str, side: f64| format!(r#"<path class="{class}" d="{}"/>"#, square([0.0; 2], side));
        let has_losses = self.run.history.members.iter().any(|robot| !robot.absent.0.is_empty());
        let has_obstacles = !site.tiles.is_empty();
        let has_work = self.targets.iter().any(|target| !target.jobs.is_empty());
        let keys = [
            (true, format!(r#"<circle r="8" fill="{}"/>"#, COLOURS[0]), "robot"),
            (true, patch("thing", 13.0), "object"),
            (true, patch("goal", 14.0), "destination"),
            (true, patch("delivered", 13.0), "delivered"),
            (has_work, work::mark(work::WAITING, [0.0; 2], "/>"), "to do"),
            (has_work, work::mark(work::RUNNING, [0.0; 2], "/>"), "running"),
            (has_work, work::mark(work::DONE, [0.0; 2], "/>"), "done"),
            (has_obstacles, patch("wall", 14.0), "obstacle"),
            (
                site.legend.lane_marks.contains_key("door"),
                r#"<path class="door" d="M0 -6V6"/>"#.into(),
                "door",
            ),
            (has_losses, r#"<path class="lost" d="M-6 -6L6 6M6 -6L-6 6"/>"#.into(), "lost robot"),
        ];
        let (mut x, y) = (MARGIN + 8.0, self.height - 24.0);
        for (_, icon, name) in keys.iter().filter(|(is_shown, ..)| *is_shown) {
            writeln!(
                out,
                r#"<g transform="translate({x} {y})">{icon}<text class="key" x="14" y="4.5">{name}</text></g>"#
            )?;
            x += 48.0 + 6.5 * name.len() as f64;
        }
        Ok(())
    }

    /// A text that changes at these times.
    fn text(
        &self,
        out: &mut String,
        attributes: &str,
        mut times: Vec<f64>,
        at: impl Fn(f64) -> String,
    ) -> std::fmt::Result {
        times.sort_by(f64::total_cmp);
        times.dedup();
        for (index, &time) in times.iter().enumerate() {
            let visible = self.visible(&Spans::between(time, times.get(index + 1).copied()));
            writeln!(out, r#"<text {attributes} y="{LINE_HEIGHT}"{visible}{}</text>"#, escape(&at(time)))?;
        }
        Ok(())
    }

    fn visible(&self, spans: &Spans) -> String {
        self.switch("visibility", spans, "visible", "hidden")
    }

    /// Gives an attribute one value within the spans and another outside. The text has the still image's value, the
    /// end of the element's start tag, and the animation.
    fn switch(&self, attribute: &str, spans: &Spans, inside: &str, outside: &str) -> String {
        let times = std::iter::once(self.start).chain(spans.changes().filter(|time| *time > self.start));
        let frames = self
            .frames(times.map(|time| (time, (if spans.contains(time) { inside } else { outside }).into())));
        let still = if spans.contains(self.still) { inside } else { outside };
        format!(
            r#" {attribute}="{still}"><animate attributeName="{attribute}" calcMode="discrete" {frames}/>"#
        )
    }

    fn frames(&self, keys: impl Iterator<Item = (f64, String)>) -> String {
        let (mut times, mut values, mut latest) = (Vec::new(), Vec::new(), 0.0_f64);
        for (time, value) in keys {
            latest = latest.max((time - self.start) / self.period).min(1.0);
            times.push(format!("{}", (latest * 1e4).round() / 1e4));
            values.push(value);
        }
        let (times, values) = (times.join(";"), values.join(";"));
        format!(r#"dur="{:.1}s" repeatCount="indefinite" keyTimes="{times}" values="{values}""#, self.seconds)
    }
}

/// The point of a course at a time.
fn position(course: &[(f64, Point)], time: f64) -> Option<Point> {
    let next = course.iter().position(|(at, _)| *at > time).unwrap_or(course.len());
    let (start, from) = *course.get(next.saturating_sub(1))?;
    let Some(&(end, to)) = course.get(next).filter(|(end, _)| *end > start) else { return Some(from) };
    Some([0, 1].map(|axis| from[axis] + (to[axis] - from[axis]) * (time - start) / (end - start)))
}

/// Each holder of the thing, with the time that it had it.
fn stays(thing: &Thing) -> impl Iterator<Item = (Holder, Spans)> + '_ {
    thing.history.iter().enumerate().map(|(index, &(from, holder))| {
        (holder, Spans::between(from, thing.history.get(index + 1).map(|(to, _)| *to)))
    })
}

fn square([x, y]: Point, side: f64) -> String {
    format!("M{:.1} {:.1}h{side:.1}v{side:.1}h-{side:.1}z", x - side / 2.0, y - side / 2.0)
}

fn escape(text: &str) -> String {
    html_escape::encode_text(&text.replace(char::is_control, " ")).into()
}
