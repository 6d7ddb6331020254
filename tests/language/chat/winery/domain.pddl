;; Cellar work. Times are in minutes, temperatures in degrees Celsius.
(define (domain winery)
  (:requirements :typing :durative-actions :numeric-fluents)
  (:types locatable zone variety - object
          robot vessel - locatable
          forklift cellarbot - robot
          barrel tank - vessel)
  (:predicates
    (located ?x - locatable ?z - zone)
    (path ?a ?b - zone)
    (idle ?r - robot)
    (on_forks ?b - barrel ?f - forklift)
    (forks_clear ?f - forklift)
    (contains ?v - vessel ?w - variety)
    (in_use ?v - vessel)
    (empty ?v - vessel)
    (sampled ?v - vessel)
    (sanitized ?v - vessel)
    (topped_up ?b - barrel))   ; evaporated wine has been replaced
  (:functions (travel_time ?a ?b - zone) (setpoint ?t - tank))   ; setpoint: of the cooling jacket
  (:durative-action travel
    :parameters (?r - robot ?a ?b - zone)
    :duration (= ?duration (travel_time ?a ?b))
    :condition (and (at start (located ?r ?a)) (at start (path ?a ?b)))
    :effect (and (at start (not (located ?r ?a))) (at end (located ?r ?b))))
  (:durative-action lift_barrel
    :parameters (?f - forklift ?b - barrel ?z - zone)
    :duration (= ?duration 1)
    :condition (and (over all (located ?f ?z)) (at start (located ?b ?z)) (at start (forks_clear ?f)))
    :effect (and (at start (not (located ?b ?z))) (at start (not (forks_clear ?f))) (at end (on_forks ?b ?f))))
  (:durative-action lower_barrel
    :parameters (?f - forklift ?b - barrel ?z - zone)
    :duration (= ?duration 1)
    :condition (and (over all (located ?f ?z)) (at start (on_forks ?b ?f)))
    :effect (and (at start (not (on_forks ?b ?f))) (at end (located ?b ?z)) (at end (forks_clear ?f))))
  (:durative-action draw_sample
    :parameters (?c - cellarbot ?v - vessel ?z - zone)
    :duration (= ?duration 2)
    :condition (and (over all (located ?c ?z)) (over all (located ?v ?z)) (at start (idle ?c)) (at start (in_use ?v)))
    :effect (and (at start (not (idle ?c))) (at end (idle ?c)) (at end (sampled ?v))))
  (:durative-action sanitize
    :parameters (?c - cellarbot ?v - vessel ?z - zone)
    :duration (= ?duration 8)
    :condition (and (over all (located ?c ?z)) (over all (located ?v ?z)) (at start (idle ?c)) (at start (empty ?v)))
    :effect (and (at start (not (idle ?c))) (at end (idle ?c)) (at end (sanitized ?v))))
  (:durative-action top_up
    :parameters (?c - cellarbot ?v - barrel ?z - zone)
    :duration (= ?duration 4)
    :condition (and (over all (located ?c ?z)) (over all (located ?v ?z)) (at start (idle ?c)) (at start (in_use ?v)))
    :effect (and (at start (not (idle ?c))) (at end (idle ?c)) (at end (topped_up ?v))))
  (:durative-action turn_down
    :parameters (?c - cellarbot ?v - tank ?z - zone)
    :duration (= ?duration 1)
    :condition (and (over all (located ?c ?z)) (over all (located ?v ?z)) (at start (idle ?c)) (at start (> (setpoint ?v) 8)))
    :effect (and (at start (not (idle ?c))) (at end (idle ?c)) (at end (decrease (setpoint ?v) 1))))
  (:durative-action turn_up
    :parameters (?c - cellarbot ?v - tank ?z - zone)
    :duration (= ?duration 1)
    :condition (and (over all (located ?c ?z)) (over all (located ?v ?z)) (at start (idle ?c)) (at start (< (setpoint ?v) 30)))
    :effect (and (at start (not (idle ?c))) (at end (idle ?c)) (at end (increase (setpoint ?v) 1)))))
