"""Worlds in which amounts add up to a total."""

from .world import World


class Mine(World):
    """Drills blast faces, shovels load trucks there, and the shift must bring a tonnage to the crusher."""

    AGENTS = "drill shovel truck"

    def build(self, robots: int) -> None:
        drills, shovels = (self.declare("drill", robots // 8), self.declare("shovel", robots // 4))
        trucks = self.declare("truck", robots - len(drills) - len(shovels))
        crusher, *sites = self.declare("site", 6 + robots // 2)
        self.network([crusher, *sites], "ramp", "haul-time", width=14)
        ore = {s: 100 * self.rng.randint(8, 12) for s in self.rng.sample(sites, 2 * len(shovels))}
        payload = {t: self.rng.choice([100, 150]) for t in trucks}
        target = 3 * sum(payload.values())
        self.place(drills + shovels + trucks, crusher)
        self.init += [
            f"(crusher {crusher}) (= (crushed) 0)",
            *(f"(solid {s}) (= (ore {s}) {n})" for s, n in ore.items()),
        ]
        self.init += [f"(= (payload {t}) {n}) (= (carried {t}) 0)" for t, n in payload.items()]
        self.goal.append(f"(>= (crushed) {target})")

        faces = sorted(ore, key=lambda s: self.route(trucks[0], s))
        blasted: dict[str, float] = {}

        def next_face(shovel: str) -> None:
            face = faces.pop(0)
            drill = self.send("tram", drills, face)
            blasted[face] = self.do(f"blast {drill} {face}", 12, drill)
            self.go("tram", shovel, face)

        for shovel in shovels:
            next_face(shovel)
        while target > 0:
            truck = self.first_free(trucks)
            able = [h for h in shovels if faces or ore[self.at[h]] >= payload[truck]]
            shovel = min(able, key=lambda h: max(self.free[h], blasted[self.at[h]], self.route(truck, self.at[h])[0]))
            if ore[self.at[shovel]] < payload[truck]:
                next_face(shovel)
                continue
            face = self.at[shovel]
            self.go("tram", truck, face)
            self.do(f"fill {shovel} {truck} {face}", 4, shovel, truck, after=blasted[face])
            self.go("tram", truck, crusher)
            self.do(f"dump {truck} {crusher}", 2, truck)
            ore[face] -= payload[truck]
            target -= payload[truck]


class Harvest(World):
    """Combines reap plots and empty their bins into carts, which tip them into the silo."""

    AGENTS = "combine cart"

    def build(self, robots: int) -> None:
        combines = self.declare("combine", robots // 2)
        carts = self.declare("cart", robots - len(combines))
        silo, *plots = self.site("plot", 3 * robots + 1)
        crop = {plot: self.rng.randint(2, 4) for plot in plots}
        held = dict.fromkeys(combines + carts, 0)
        self.place(held, silo)
        self.init += [f"(silo {silo}) (= (stored) 0)", *(f"(standing {p}) (= (crop {p}) {n})" for p, n in crop.items())]
        self.init += [f"(= (bin {c}) 0)" for c in combines] + [f"(= (load {k}) 0)" for k in carts]
        self.goal.append(f"(>= (stored) {sum(crop.values())})")

        def empty(combine: str) -> None:
            cart = self.send("move", carts, self.at[combine])
            self.do(f"transfer {combine} {cart} {self.at[combine]}", 2, combine, cart)
            self.go("move", cart, silo)
            self.do(f"tip {cart} {silo}", 3, cart)
            held[combine] = 0

        while crop:
            combine = self.first_free(combines)
            plot = self.nearest(combine, crop)
            if held[combine] + crop[plot] > 10:
                empty(combine)
                continue
            self.go("move", combine, plot)
            self.do(f"reap {combine} {plot}", 6, combine)
            held[combine] += crop.pop(plot)
        for combine in sorted(combines, key=lambda c: self.free[c]):
            if held[combine]:
                empty(combine)


class Wildfire(World):
    """A dozer contains each fire, engines shuttle water until it is cold, and a dozer mops up."""

    AGENTS = "dozer engine"

    def build(self, robots: int) -> None:
        dozers = self.declare("dozer", robots // 4)
        engines = self.declare("engine", robots - len(dozers))
        base, *stands = self.site("stand", 2 * robots)
        ponds, fires = stands[: robots // 4], stands[-3 * robots // 4 :]
        heat = {fire: self.rng.randint(10, 24) for fire in fires}
        size = {engine: self.rng.choice([4, 6]) for engine in engines}
        self.place(dozers + engines, base)
        self.init += [f"(pond {p})" for p in ponds] + [f"(= (heat {f}) {n})" for f, n in heat.items()]
        self.init += [f"(= (tank {e}) 0) (= (tank-size {e}) {n})" for e, n in size.items()]
        self.goal += [f"(out {fire})" for fire in fires]
        ready: dict[str, float] = {}
        while len(ready) < len(fires):
            dozer = self.first_free(dozers)
            fire = self.nearest(dozer, (f for f in fires if f not in ready))
            self.go("move", dozer, fire)
            ready[fire] = self.do(f"contain {dozer} {fire}", 8, dozer)
        cold = dict.fromkeys(fires, 0.0)
        while burning := [fire for fire in fires if heat[fire] > 0]:
            engine = self.first_free(engines)
            self.go("move", engine, self.nearest(engine, ponds))
            self.do(f"draft {engine} {self.at[engine]}", 1 + size[engine] / 2, engine)
            fire = min(burning, key=lambda f: max(ready[f], self.route(engine, f)[0]))
            self.go("move", engine, fire)
            cold[fire] = max(cold[fire], self.do(f"douse {engine} {fire}", 3, engine, after=ready[fire]))
            heat[fire] -= size[engine]
        for fire in sorted(fires, key=lambda f: cold[f]):
            self.work("mop-up", dozers, fire, 4, cold[fire])


class Foundry(World):
    """Loaders charge furnaces with scrap, which melt it by themselves, and smiths forge frames of the ingots."""

    AGENTS = "loader smith"

    def build(self, robots: int) -> None:
        loaders = self.declare("loader", robots // 2)
        smiths = self.declare("smith", robots - len(loaders))
        shops = self.site("shop", 4 + robots)
        count = robots // 4
        heaps, furnaces, anvils = (shops[:count], shops[count : 2 * count], shops[2 * count : 3 * count])
        self.place(loaders + smiths, shops[-1])
        self.init += ["(= (frames) 0)", *(f"(heap {p})" for p in heaps), *(f"(anvil {p})" for p in anvils)]
        self.init += [f"(furnace {p}) (idle {p}) (= (charge {p}) 0) (= (ingots {p}) 0)" for p in furnaces]
        self.init += [f"(= (scrap {r}) 0)" for r in loaders] + [f"(= (held {r}) 0)" for r in smiths]
        self.goal.append(f"(>= (frames) {2 * robots})")
        melted = []
        for _ in range(2 * robots):
            loader = self.first_free(loaders)
            self.go("move", loader, self.nearest(loader, heaps))
            for _ in range(4):
                self.do(f"scoop {loader} {self.at[loader]}", 2, loader)
            furnace = min(furnaces, key=lambda f: max(self.free[f], self.route(loader, f)[0]))
            self.go("move", loader, furnace)
            fed = self.do(f"feed {loader} {furnace}", 2, loader, after=self.free[f"door {furnace}"])
            self.free[f"door {furnace}"] = max(fed, self.free[furnace])
            melted.append((self.do(f"melt {furnace}", 10, furnace, after=fed), furnace))
        for time, furnace in sorted(melted):
            smith = self.send("move", smiths, furnace)
            for _ in range(2):
                self.do(f"fetch {smith} {furnace}", 1, smith, f"rack {furnace}", after=time)
            self.go("move", smith, self.nearest(smith, anvils))
            self.do(f"forge {smith} {self.at[smith]}", 8, smith)
