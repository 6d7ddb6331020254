; Mobile arms have parts drilled, then painted. A station works on one part at a time.
(define (domain factory)
  (:requirements :typing :durative-actions :numeric-fluents)
  (:types robot place part)
  (:predicates
    (robot-at ?r - robot ?p - place)
    (aisle ?from ?to - place)
    (part-at ?x - part ?p - place)
    (holding ?r - robot ?x - part)
    (gripper-empty ?r - robot)
    (has-press ?p - place)
    (has-sprayer ?p - place)
    (available ?p - place)
    (raw ?x - part)
    (drilled ?x - part)
    (painted ?x - part))
  (:functions
    (travel-time ?from ?to - place)
    (drilling-time ?x - part))

  (:durative-action drive
    :parameters (?r - robot ?from ?to - place)
    :duration (= ?duration (travel-time ?from ?to))
    :condition (and (at start (robot-at ?r ?from)) (over all (aisle ?from ?to)))
    :effect (and (at start (not (robot-at ?r ?from)))
                 (at end (robot-at ?r ?to))))

  (:durative-action grab
    :parameters (?r - robot ?x - part ?p - place)
    :duration (= ?duration 2)
    :condition (and (over all (robot-at ?r ?p)) (at start (part-at ?x ?p))
                    (at start (gripper-empty ?r)))
    :effect (and (at start (not (part-at ?x ?p)))
                 (at start (not (gripper-empty ?r)))
                 (at end (holding ?r ?x))))

  (:durative-action release
    :parameters (?r - robot ?x - part ?p - place)
    :duration (= ?duration 1)
    :condition (and (over all (robot-at ?r ?p)) (at start (holding ?r ?x)))
    :effect (and (at start (not (holding ?r ?x)))
                 (at end (part-at ?x ?p)) (at end (gripper-empty ?r))))

  (:durative-action drill
    :parameters (?r - robot ?x - part ?p - place)
    :duration (= ?duration (drilling-time ?x))
    :condition (and (over all (robot-at ?r ?p)) (over all (holding ?r ?x))
                    (at start (has-press ?p)) (at start (available ?p))
                    (at start (raw ?x)))
    :effect (and (at start (not (available ?p))) (at start (not (raw ?x)))
                 (at end (available ?p)) (at end (drilled ?x))))

  (:durative-action paint
    :parameters (?r - robot ?x - part ?p - place)
    :duration (= ?duration 12)
    :condition (and (over all (robot-at ?r ?p)) (over all (holding ?r ?x))
                    (at start (has-sprayer ?p)) (at start (available ?p))
                    (at start (drilled ?x)))
    :effect (and (at start (not (available ?p)))
                 (at end (available ?p)) (at end (painted ?x)))))
