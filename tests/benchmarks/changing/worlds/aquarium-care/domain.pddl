; Aquarium tanks are serviced: filters must be stopped for the divers and restarted after, divers rinse between tanks, and keepers refill their one-meal food buckets.
(define (domain aquarium-care)
  (:requirements :strips :typing :durative-actions :fluents)
  (:types place tank shoal filter robot - object diver keeper plumber - robot)
  (:predicates
    (at ?r - robot ?p - place) (idle ?r - robot) (link ?from ?to - place)
    (tank-at ?t - tank ?p - place) (filter-at ?f - filter ?p - place) (serves ?f - filter ?t - tank)
    (running ?f - filter) (stopped ?f - filter) (clogged ?f - filter) (backwashed ?f - filter) (drain-free)
    (fouled ?t - tank) (scrubbed ?t - tank) (certified ?t - tank)
    (rinsed ?r - diver) (soiled ?r - diver) (rinse-bay ?p - place) (bay-free ?p - place)
    (lives-in ?s - shoal ?t - tank) (hungry ?s - shoal) (fed ?s - shoal)
    (bucket-full ?r - keeper) (bucket-empty ?r - keeper) (food-store ?p - place))
  (:functions (distance ?from ?to - place) (speed ?r - robot) (scrub-time ?t - tank))

  (:durative-action move
    :parameters (?r - robot ?from ?to - place)
    :duration (= ?duration (/ (distance ?from ?to) (speed ?r)))
    :condition (and (at start (idle ?r)) (at start (at ?r ?from))
      (over all (link ?from ?to)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (at ?r ?from))) (at end (at ?r ?to))))

  (:durative-action stop-filter
    :parameters (?r - plumber ?f - filter ?p - place)
    :duration (= ?duration 2)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (filter-at ?f ?p)) (at start (running ?f)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (running ?f))) (at end (stopped ?f))))

  (:durative-action backwash
    :parameters (?r - plumber ?f - filter ?p - place)
    :duration (= ?duration 9)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (filter-at ?f ?p)) (over all (stopped ?f))
      (at start (clogged ?f)) (at start (drain-free)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (drain-free))) (at end (drain-free))
      (at start (not (clogged ?f))) (at end (backwashed ?f))))

  (:durative-action start-filter
    :parameters (?r - plumber ?f - filter ?p - place)
    :duration (= ?duration 2)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (filter-at ?f ?p)) (at start (stopped ?f)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (stopped ?f))) (at end (running ?f))))

  (:durative-action scrub
    :parameters (?r - diver ?t - tank ?f - filter ?p - place)
    :duration (= ?duration (scrub-time ?t))
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (tank-at ?t ?p)) (over all (serves ?f ?t))
      (over all (stopped ?f)) (at start (fouled ?t))
      (at start (rinsed ?r)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (rinsed ?r))) (at end (soiled ?r))
      (at start (not (fouled ?t))) (at end (scrubbed ?t))))

  (:durative-action rinse
    :parameters (?r - diver ?p - place)
    :duration (= ?duration 4)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (rinse-bay ?p)) (at start (bay-free ?p))
      (at start (soiled ?r)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (bay-free ?p))) (at end (bay-free ?p))
      (at start (not (soiled ?r))) (at end (rinsed ?r))))

  (:durative-action test-water
    :parameters (?r - keeper ?t - tank ?f - filter ?p - place)
    :duration (= ?duration 3)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (tank-at ?t ?p)) (over all (serves ?f ?t))
      (over all (running ?f)) (at start (backwashed ?f))
      (at start (scrubbed ?t)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at end (certified ?t))))

  (:durative-action fill-bucket
    :parameters (?r - keeper ?p - place)
    :duration (= ?duration 2)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (food-store ?p)) (at start (bucket-empty ?r)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (bucket-empty ?r))) (at end (bucket-full ?r))))

  (:durative-action feed
    :parameters (?r - keeper ?s - shoal ?t - tank ?p - place)
    :duration (= ?duration 4)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (tank-at ?t ?p)) (over all (lives-in ?s ?t))
      (at start (certified ?t)) (at start (hungry ?s))
      (at start (bucket-full ?r)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (bucket-full ?r))) (at end (bucket-empty ?r))
      (at start (not (hungry ?s))) (at end (fed ?s))))
)
