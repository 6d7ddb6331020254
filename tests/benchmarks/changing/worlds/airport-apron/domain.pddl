; Airliners are turned round: fuel from tankers that must refill, cabins and holds in parallel, then a two-robot pushback on one taxiway.
(define (domain airport-apron)
  (:requirements :strips :typing :durative-actions :fluents)
  (:types place aircraft cabin robot - object tanker handler tug - robot)
  (:predicates
    (at ?r - robot ?p - place) (idle ?r - robot) (link ?from ?to - place)
    (parked ?a - aircraft ?p - place) (cabin-of ?c - cabin ?a - aircraft)
    (hydrant ?p - place) (hydrant-free ?p - place) (taxiway-free)
    (unpowered ?a - aircraft) (powered ?a - aircraft) (needs-fuel ?a - aircraft) (fuelled ?a - aircraft)
    (hold-full ?a - aircraft) (hold-empty ?a - aircraft) (hold-loaded ?a - aircraft)
    (dirty ?c - cabin) (clean ?c - cabin) (departed ?a - aircraft))
  (:functions (distance ?from ?to - place) (speed ?r - robot)
    (fuel ?r - tanker) (capacity ?r - tanker) (uplift ?a - aircraft))

  (:durative-action move
    :parameters (?r - robot ?from ?to - place)
    :duration (= ?duration (/ (distance ?from ?to) (speed ?r)))
    :condition (and (at start (idle ?r)) (at start (at ?r ?from))
      (over all (link ?from ?to)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (at ?r ?from))) (at end (at ?r ?to))))

  (:durative-action connect-power
    :parameters (?r - tug ?a - aircraft ?p - place)
    :duration (= ?duration 3)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (parked ?a ?p)) (at start (unpowered ?a)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (unpowered ?a))) (at end (powered ?a))))

  (:durative-action refuel
    :parameters (?r - tanker ?a - aircraft ?p - place)
    :duration (= ?duration (* 2 (uplift ?a)))
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (parked ?a ?p)) (at start (powered ?a))
      (at start (needs-fuel ?a)) (at start (>= (fuel ?r) (uplift ?a))))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (needs-fuel ?a))) (at end (fuelled ?a))
      (at start (decrease (fuel ?r) (uplift ?a)))))

  (:durative-action refill
    :parameters (?r - tanker ?p - place)
    :duration (= ?duration 9)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (hydrant ?p)) (at start (hydrant-free ?p)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (hydrant-free ?p))) (at end (hydrant-free ?p))
      (at end (assign (fuel ?r) (capacity ?r)))))

  (:durative-action unload-hold
    :parameters (?r - handler ?a - aircraft ?p - place)
    :duration (= ?duration 7)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (parked ?a ?p)) (at start (hold-full ?a)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (hold-full ?a))) (at end (hold-empty ?a))))

  (:durative-action load-hold
    :parameters (?r - handler ?a - aircraft ?p - place)
    :duration (= ?duration 8)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (parked ?a ?p)) (at start (hold-empty ?a)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (hold-empty ?a))) (at end (hold-loaded ?a))))

  (:durative-action clean-cabin
    :parameters (?r - handler ?c - cabin ?a - aircraft ?p - place)
    :duration (= ?duration 10)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (parked ?a ?p)) (over all (cabin-of ?c ?a))
      (at start (powered ?a)) (at start (dirty ?c)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (dirty ?c))) (at end (clean ?c))))

  (:durative-action push-back
    :parameters (?r - tug ?walker - handler ?a - aircraft ?c - cabin ?p - place)
    :duration (= ?duration 5)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (at start (idle ?walker)) (over all (at ?walker ?p))
      (at start (parked ?a ?p)) (over all (cabin-of ?c ?a))
      (at start (clean ?c)) (at start (fuelled ?a))
      (at start (hold-loaded ?a)) (at start (taxiway-free)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (idle ?walker))) (at end (idle ?walker))
      (at start (not (taxiway-free))) (at end (taxiway-free))
      (at start (not (parked ?a ?p))) (at end (departed ?a))))
)
