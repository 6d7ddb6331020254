; Actions that are added to tugs.pddl: a tug docks at a station, which switches its current on and off.
(:durative-action dock
  :parameters (?r - tug ?p - place ?s - station)
  :duration (= ?duration 1)
  :condition (and (at start (stands ?s ?p)) (at start (vacant ?s)) (at start (undocked ?r)) (over all (tug-at ?r ?p)))
  :effect (and (at start (not (vacant ?s))) (at start (not (undocked ?r))) (at end (plugged ?r ?s)) (at end (in-use ?s))))

(:durative-action switch-on
  :parameters (?s - station)
  :duration (= ?duration 1)
  :condition (and (at start (off ?s)) (over all (in-use ?s)))
  :effect (and (at start (not (off ?s))) (at end (live ?s))))

(:durative-action switch-off
  :parameters (?s - station)
  :duration (= ?duration 1)
  :condition (at start (live ?s))
  :effect (and (at start (not (live ?s))) (at end (off ?s))))

(:durative-action undock
  :parameters (?r - tug ?s - station)
  :duration (= ?duration 1)
  :condition (and (at start (plugged ?r ?s)) (over all (off ?s)))
  :effect (and (at start (not (plugged ?r ?s))) (at start (not (in-use ?s))) (at end (vacant ?s)) (at end (undocked ?r))))
