; Ore samples follow their own routes through shared machines: runners carry them, millers and chemists operate, and some machines must be cleaned after each use.
(define (domain assay-lab)
  (:requirements :strips :typing :durative-actions :fluents)
  (:types place sample machine stage robot - object runner operator - robot)
  (:predicates
    (at ?r - robot ?p - place) (idle ?r - robot) (link ?from ?to - place)
    (sample-at ?s - sample ?p - place) (carrying ?r - runner ?s - sample) (hand-empty ?r - runner)
    (machine-at ?m - machine ?p - place) (ready ?m - machine) (fouled ?m - machine)
    (dusty ?m - machine) (sealed ?m - machine) (trained ?r - operator ?m - machine)
    (converts ?m - machine ?from ?to - stage) (in-stage ?s - sample ?x - stage))
  (:functions (distance ?from ?to - place) (speed ?r - robot) (cycle ?m - machine))

  (:durative-action move
    :parameters (?r - robot ?from ?to - place)
    :duration (= ?duration (/ (distance ?from ?to) (speed ?r)))
    :condition (and (at start (idle ?r)) (at start (at ?r ?from))
      (over all (link ?from ?to)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (at ?r ?from))) (at end (at ?r ?to))))

  (:durative-action pick-up
    :parameters (?r - runner ?s - sample ?p - place)
    :duration (= ?duration 1)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (at start (hand-empty ?r)) (at start (sample-at ?s ?p)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (hand-empty ?r))) (at start (not (sample-at ?s ?p)))
      (at end (carrying ?r ?s))))

  (:durative-action put-down
    :parameters (?r - runner ?s - sample ?p - place)
    :duration (= ?duration 1)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (at start (carrying ?r ?s)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (carrying ?r ?s))) (at end (hand-empty ?r))
      (at end (sample-at ?s ?p))))

  (:durative-action grind
    :parameters (?r - operator ?s - sample ?m - machine ?from ?to - stage ?p - place)
    :duration (= ?duration (cycle ?m))
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (dusty ?m)) (over all (trained ?r ?m))
      (over all (machine-at ?m ?p)) (over all (converts ?m ?from ?to))
      (at start (ready ?m)) (at start (sample-at ?s ?p))
      (at start (in-stage ?s ?from)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (ready ?m))) (at end (fouled ?m))
      (at start (not (sample-at ?s ?p))) (at end (sample-at ?s ?p))
      (at start (not (in-stage ?s ?from))) (at end (in-stage ?s ?to))))

  (:durative-action process
    :parameters (?r - operator ?s - sample ?m - machine ?from ?to - stage ?p - place)
    :duration (= ?duration (cycle ?m))
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (sealed ?m)) (over all (trained ?r ?m))
      (over all (machine-at ?m ?p)) (over all (converts ?m ?from ?to))
      (at start (ready ?m)) (at start (sample-at ?s ?p))
      (at start (in-stage ?s ?from)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (ready ?m))) (at end (ready ?m))
      (at start (not (sample-at ?s ?p))) (at end (sample-at ?s ?p))
      (at start (not (in-stage ?s ?from))) (at end (in-stage ?s ?to))))

  (:durative-action blow-out
    :parameters (?r - operator ?m - machine ?p - place)
    :duration (= ?duration 3)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (trained ?r ?m)) (over all (machine-at ?m ?p))
      (at start (fouled ?m)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (fouled ?m))) (at end (ready ?m))))
)
