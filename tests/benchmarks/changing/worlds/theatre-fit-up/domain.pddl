; A stage is set: riggers share a few tools, a lifter must hold each flat while a rigger bolts it, and lamps are focused only on finished scenery.
(define (domain theatre-fit-up)
  (:requirements :strips :typing :durative-actions :fluents)
  (:types place tool flat lamp robot - object rigger lifter - robot)
  (:predicates
    (at ?r - robot ?p - place) (idle ?r - robot) (link ?from ?to - place)
    (tool-at ?t - tool ?p - place) (rack ?p - place) (fitted ?r - rigger ?t - tool) (bare ?r - rigger)
    (is-wrench ?t - tool) (is-clamp ?t - tool) (is-meter ?t - tool)
    (flat-at ?f - flat ?p - place) (leans-on ?f ?g - flat) (loose ?f - flat) (bolted ?f - flat)
    (lamp-at ?l - lamp ?p - place) (lights ?l - lamp ?f - flat)
    (crated ?l - lamp) (raised ?l - lamp) (hung ?l - lamp) (focused ?l - lamp))
  (:functions (distance ?from ?to - place) (speed ?r - robot))

  (:durative-action move
    :parameters (?r - robot ?from ?to - place)
    :duration (= ?duration (/ (distance ?from ?to) (speed ?r)))
    :condition (and (at start (idle ?r)) (at start (at ?r ?from))
      (over all (link ?from ?to)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (at ?r ?from))) (at end (at ?r ?to))))

  (:durative-action take-tool
    :parameters (?r - rigger ?t - tool ?p - place)
    :duration (= ?duration 2)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (at start (bare ?r)) (at start (tool-at ?t ?p)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (bare ?r))) (at start (not (tool-at ?t ?p)))
      (at end (fitted ?r ?t))))

  (:durative-action return-tool
    :parameters (?r - rigger ?t - tool ?p - place)
    :duration (= ?duration 2)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (rack ?p)) (at start (fitted ?r ?t)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (fitted ?r ?t))) (at end (bare ?r))
      (at end (tool-at ?t ?p))))

  (:durative-action erect-flat
    :parameters (?r - rigger ?holder - lifter ?f ?g - flat ?t - tool ?p - place)
    :duration (= ?duration 8)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (at start (idle ?holder)) (over all (at ?holder ?p))
      (over all (flat-at ?f ?p)) (over all (leans-on ?f ?g))
      (over all (is-wrench ?t)) (over all (fitted ?r ?t))
      (at start (bolted ?g)) (at start (loose ?f)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (idle ?holder))) (at end (idle ?holder))
      (at start (not (loose ?f))) (at end (bolted ?f))))

  (:durative-action raise-lamp
    :parameters (?r - lifter ?l - lamp ?p - place)
    :duration (= ?duration 4)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (lamp-at ?l ?p)) (at start (crated ?l)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (crated ?l))) (at end (raised ?l))))

  (:durative-action hang-lamp
    :parameters (?r - rigger ?l - lamp ?t - tool ?p - place)
    :duration (= ?duration 5)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (lamp-at ?l ?p)) (over all (is-clamp ?t))
      (over all (fitted ?r ?t)) (at start (raised ?l)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (raised ?l))) (at end (hung ?l))))

  (:durative-action focus-lamp
    :parameters (?r - rigger ?l - lamp ?f - flat ?t - tool ?p - place)
    :duration (= ?duration 4)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (lamp-at ?l ?p)) (over all (lights ?l ?f))
      (over all (is-meter ?t)) (over all (fitted ?r ?t))
      (at start (hung ?l)) (at start (bolted ?f)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at end (focused ?l))))
)
