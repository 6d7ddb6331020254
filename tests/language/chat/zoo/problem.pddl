(define (problem morning-round)
  (:domain zoo)
  (:objects
    kito juno moss - robot
    entrance plaza kitchen clinic barn savanna pool aviary - place
    zebra giraffe goat penguin parrot owl - animal
    hay-bale straw-bale ladder first-aid-kit bucket hose - item)
  (:init
    (path entrance plaza) (path plaza entrance)
    (path plaza kitchen) (path kitchen plaza)
    (path plaza savanna) (path savanna plaza)
    (path plaza pool) (path pool plaza)
    (path plaza aviary) (path aviary plaza)
    (path kitchen barn) (path barn kitchen)
    (path barn savanna) (path savanna barn)
    (path kitchen clinic) (path clinic kitchen)
    (path clinic pool) (path pool clinic)
    (path pool aviary) (path aviary pool)
    (path aviary entrance) (path entrance aviary)
    (enclosure barn) (enclosure savanna) (enclosure pool) (enclosure aviary)
    (stocks-food kitchen)
    (dirty entrance) (dirty plaza) (dirty kitchen) (dirty barn) (dirty savanna) (dirty aviary)
    (lights-on kitchen) (lights-on aviary) (lights-on entrance)

    (robot-at kito kitchen) (hands-free kito) (has-broom kito)
    (robot-at juno plaza) (hands-free juno) (has-scales juno)
    (robot-at moss barn) (hands-free moss) (has-broom moss)

    (lives-in zebra savanna) (lives-in giraffe savanna) (lives-in goat barn)
    (lives-in penguin pool) (lives-in parrot aviary) (lives-in owl aviary)
    (bird penguin) (bird parrot) (bird owl)

    (item-at hay-bale barn) (item-at straw-bale barn) (item-at ladder entrance)
    (item-at first-aid-kit clinic) (item-at bucket kitchen) (item-at hose savanna))
  (:goal (and)))
