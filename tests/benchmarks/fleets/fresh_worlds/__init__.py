"""Team domains that are no deliveries. A language model wrote them and their greedy references."""

from .construction import Concrete, Hull, Paving, Pipeline, Turbines
from .services import Machining, Pottery, Snow, Ward
from .totals import Foundry, Harvest, Mine, Wildfire
from .world import World

KINDS = [Mine, Harvest, Wildfire, Foundry, Paving, Concrete, Hull, Turbines, Pipeline, Ward, Snow, Machining, Pottery]
ROWS: dict[str, type[World]] = {kind.__name__.lower(): kind for kind in KINDS}
