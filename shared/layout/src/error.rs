//! Why a file makes no world.

use thiserror::Error;

/// Each text says where, what, and what to do. The caller adds the file's name.
#[derive(Debug, Error)]
pub(crate) enum LayoutError {
    #[error("the file is not valid {language}: {reason}")]
    Syntax { language: &'static str, reason: String },
    #[error("the XML begins with <{root}>, but an openTCS model begins with <model>")]
    NoModel { root: String },
    #[error("{at} needs {wanted}")]
    Value { at: String, wanted: &'static str },
    #[error("{at} is not valid UTF-8: save the file as UTF-8")]
    Encoding { at: String },
    #[error("{at}: there is already a {kind} `{id}`; give each its own id")]
    Duplicate { at: String, kind: &'static str, id: String },
    #[error("{at}: there is no {kind} `{id}`")]
    Unknown { at: String, kind: &'static str, id: String },
    #[error(
        "level `{level}` uses pixel coordinates but has no scale: add a measurement in the traffic editor"
    )]
    NoScale { level: String },
    #[error("the coordinate system `{name}` is not supported: import the building's nav graph instead")]
    CoordinateSystem { name: String },
    #[error("the file has no lanes that a vehicle may use: add {wanted}")]
    NoLanes { wanted: &'static str },
    #[error("--fleet: the file has no fleet `{name}`; its fleets are {known}")]
    NoSuchFleet { name: String, known: String },
    #[error("--fleet: this format has no fleets; omit the option")]
    NoFleets,
    #[error("--fleet: a world can have at most {most} fleets; specify only the ones you need")]
    TooManyFleets { most: usize },
    #[error("the file is empty: export the layout again")]
    Empty,
    #[error("this is {format}, which is not supported: {remedy}")]
    OtherFormat { format: &'static str, remedy: &'static str },
    #[error(
        "the file has more than {most} values, which exceeds the size limit for maps: export only part of \
        the site"
    )]
    TooManyValues { most: usize },
    #[error("--robot-size: grid cells have no size and hold one robot each; omit the option")]
    GridWithSize,
    #[error(
        "the lifts need more than {most} connections between their lobbies: import only part of the building"
    )]
    TooManyRides { most: usize },
    #[error(
        "the lane from vertex {from} to {to} crosses more than {most} doors: add a waypoint between them"
    )]
    TooManyDoors { from: String, to: String, most: usize },
    #[error(
        "the nodes and lanes are too densely packed to check for overlaps: check the coordinates and \
        make sure that --robot-size is in metres"
    )]
    TooDense,
    #[error("a world supports 1 to {robots} robots and up to {jobs} goals")]
    Counts { robots: usize, jobs: usize },
    #[error(
        "the layout has room for {room} of the {robots} robots. At a size of {size} m, {places} of its places \
         are grouped into zones that hold one robot each, and one place or zone must stay free. Pass --robots \
         {room} or fewer, reduce --robot-size, or remove nodes that are closer together than the robot size"
    )]
    NoRoomInZones { robots: usize, room: usize, size: f64, places: usize },
    #[error("the layout has room for {room} of the {robots} robots: pass --robots {room} or fewer")]
    NoRoom { robots: usize, room: usize },
    #[error(
        "no robot can make a delivery and come back: lanes for loaded vehicles must lead from a pick \
         station to a drop station, and lanes for empty vehicles must lead back. Add them, or pass --goals 0"
    )]
    NoDelivery,
    #[error("an action's parameters cannot be written to world.toml: {0}")]
    Parameters(#[from] toml::ser::Error),
    /// The map is too large or not connected, or is a broken grid or route graph.
    #[error("{0}")]
    Map(String),
}

pub(crate) type Result<T> = std::result::Result<T, LayoutError>;
