; Morning course set-up. Times are in minutes.
(define (domain greenkeeping)
  (:requirements :typing :negative-preconditions :durative-actions :numeric-fluents)
  (:types machine spot bunker buggy - object green - spot)
  (:predicates
    (at ?m - machine ?s - spot) (idle ?m - machine) (path ?a ?b - spot)
    (has-reel ?m - machine) (has-cutter ?m - machine) (has-rake ?m - machine) (has-hitch ?m - machine)
    (mown ?g - green) (new-hole ?g - green) (sprinkling ?g - green)
    (guards ?b - bunker ?g - green) (raked ?b - bunker) (flooded ?b - bunker)
    (parked ?c - buggy ?s - spot) (charged ?c - buggy) (charger ?s - spot))
  (:functions (minutes ?a ?b - spot))

  (:durative-action drive :parameters (?m - machine ?a ?b - spot)
    :duration (= ?duration (minutes ?a ?b))
    :condition (and (at start (at ?m ?a)) (at start (path ?a ?b)))
    :effect (and (at start (not (at ?m ?a))) (at end (at ?m ?b))))

  (:durative-action mow :parameters (?m - machine ?g - green)
    :duration (= ?duration 12)
    :condition (and (at start (idle ?m)) (at start (has-reel ?m)) (over all (at ?m ?g)) (over all (not (sprinkling ?g))))
    :effect (and (at start (not (idle ?m))) (at end (idle ?m)) (at end (mown ?g))))

  ; plugs the old hole too, and moves the flag over
  (:durative-action cut-hole :parameters (?m - machine ?g - green)
    :duration (= ?duration 5)
    :condition (and (at start (idle ?m)) (at start (has-cutter ?m)) (over all (at ?m ?g)))
    :effect (and (at start (not (idle ?m))) (at end (idle ?m)) (at end (new-hole ?g))))

  (:durative-action open-valve :parameters (?m - machine ?g - green)
    :duration (= ?duration 1)
    :condition (and (at start (not (sprinkling ?g))) (over all (at ?m ?g)))
    :effect (at end (sprinkling ?g)))

  (:durative-action shut-valve :parameters (?m - machine ?g - green)
    :duration (= ?duration 1)
    :condition (and (at start (sprinkling ?g)) (over all (at ?m ?g)))
    :effect (at end (not (sprinkling ?g))))

  ; the pump rides on the rake frame
  (:durative-action pump-out :parameters (?m - machine ?b - bunker ?g - green)
    :duration (= ?duration 10)
    :condition (and (at start (idle ?m)) (at start (has-rake ?m)) (at start (guards ?b ?g)) (at start (flooded ?b))
                    (over all (at ?m ?g)))
    :effect (and (at start (not (idle ?m))) (at end (idle ?m)) (at end (not (flooded ?b)))))

  (:durative-action rake :parameters (?m - machine ?b - bunker ?g - green)
    :duration (= ?duration 6)
    :condition (and (at start (idle ?m)) (at start (has-rake ?m)) (at start (guards ?b ?g)) (at start (not (flooded ?b)))
                    (over all (at ?m ?g)))
    :effect (and (at start (not (idle ?m))) (at end (idle ?m)) (at end (raked ?b))))

  (:durative-action tow :parameters (?m - machine ?c - buggy ?a ?b - spot)
    :duration (= ?duration (minutes ?a ?b))
    :condition (and (at start (has-hitch ?m)) (at start (at ?m ?a)) (at start (parked ?c ?a)) (at start (path ?a ?b)))
    :effect (and (at start (not (at ?m ?a))) (at start (not (parked ?c ?a))) (at end (at ?m ?b)) (at end (parked ?c ?b))))

  (:durative-action charge :parameters (?m - machine ?c - buggy ?s - spot)
    :duration (= ?duration 20)
    :condition (and (at start (idle ?m)) (at start (charger ?s)) (over all (at ?m ?s)) (over all (parked ?c ?s)))
    :effect (and (at start (not (idle ?m))) (at end (idle ?m)) (at end (charged ?c)))))
