; Actions that are added to tugs.pddl: a tug docks before it charges.
(:durative-action dock
  :parameters (?r - tug ?p - place)
  :duration (= ?duration 1)
  :condition (and (at start (charger ?p)) (at start (undocked ?r)) (over all (tug-at ?r ?p)))
  :effect (and (at start (not (undocked ?r))) (at end (docked ?r))))

(:durative-action undock
  :parameters (?r - tug)
  :duration (= ?duration 1)
  :condition (at start (docked ?r))
  :effect (and (at start (not (docked ?r))) (at end (undocked ?r))))
