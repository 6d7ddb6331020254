"""Team domains that are no deliveries. A language model wrote them and their greedy references."""

from .construction import Concrete, Hull, Paving, Pipeline, Turbines
from .outdoors import Harbour, Rescue, Survey, Tillage
from .plants import Banquet, Brewery, Overhaul, Riveting
from .projects import Cantilever, Flooring, Outpost, Reactor
from .services import Machining, Pottery, Snow, Ward
from .totals import Foundry, Harvest, Mine, Wildfire
from .trades import Forge, Histology, Railway, Salmon, Sawmill, Scaffold, Sewer, Spill
from .works import Assay, Masonry, Outage, Stamping
from .world import World

KINDS = [
    *(Mine, Harvest, Wildfire, Foundry),
    *(Paving, Concrete, Hull, Turbines, Pipeline),
    *(Ward, Snow, Machining, Pottery),
    *(Assay, Stamping, Masonry, Outage),
    *(Harbour, Tillage, Rescue, Survey),
    *(Banquet, Brewery, Overhaul, Riveting),
    *(Cantilever, Flooring, Outpost, Reactor),
]
ROWS: dict[str, type[World]] = {kind.__name__.lower(): kind for kind in KINDS}
# These were written without knowledge of the planner, and have not been used in development.
UNSEEN: dict[str, type[World]] = {
    kind.__name__.lower(): kind for kind in (Sewer, Scaffold, Sawmill, Forge, Histology, Railway, Spill, Salmon)
}
