(define (domain ward)
  (:requirements :typing :negative-preconditions :constraints)
  (:types
    robot room)
  (:constants
    r1 - robot
    office - room
    r2 - robot
    lab theatre store - room)
  (:predicates
    (in ?r - robot ?p - room)
    (door ?a ?b - room)
    (cleared ?p - room)
    (seen-1--in-r1-lab)
    (seen-2--in-r1-store))
  (:action drive
    :parameters (?r - robot ?a ?b - room)
    :precondition (and
      (in ?r ?a)
      (door ?a ?b)
      (or (not (= ?r r1)) (not (= ?b office)))
      (or (not (= ?r r2)) (not (= ?b office)))
      (or (not (= ?r r1)) (not (= ?b lab)) (not (seen-1--in-r1-lab)) (in r1 lab))
      (or (not (= ?r r1)) (not (= ?b theatre)) (seen-2--in-r1-store)))
    :effect (and
      (not (in ?r ?a))
      (in ?r ?b)
      (when (and (= ?r r1) (= ?b lab)) (seen-1--in-r1-lab))
      (when (and (= ?r r1) (= ?b store)) (seen-2--in-r1-store))))
  (:action clear
    :parameters (?r - robot ?p - room)
    :precondition (in ?r ?p)
    :effect (cleared ?p)))
