; A small marina. Porters carry gear, the cleaner washes and pumps, and mechanics look after the boats.
(define (domain marina)
  (:requirements :strips :typing :negative-preconditions)
  (:types
    robot place boat gear - object
    porter cleaner mechanic - robot
    toolkit - gear)
  (:predicates
    (at ?r - robot ?p - place)
    (path ?from ?to - place)
    (boat-at ?b - boat ?p - place)
    (gear-at ?g - gear ?p - place)
    (carrying ?r - porter ?g - gear)
    (unloaded ?r - porter)
    (has-hose ?p - place)
    (rinsed ?g - gear)
    (washed ?b - boat)
    (pumped-out ?b - boat)
    (painted ?b - boat)
    (repaired ?b - boat)
    (refuelled ?b - boat)
    (inspected ?b - boat))

  (:action drive
    :parameters (?r - robot ?from ?to - place)
    :precondition (and (at ?r ?from) (path ?from ?to))
    :effect (and (not (at ?r ?from)) (at ?r ?to)))

  (:action pick-up
    :parameters (?r - porter ?g - gear ?p - place)
    :precondition (and (at ?r ?p) (gear-at ?g ?p) (unloaded ?r))
    :effect (and (carrying ?r ?g) (not (gear-at ?g ?p)) (not (unloaded ?r))))

  (:action put-down
    :parameters (?r - porter ?g - gear ?p - place)
    :precondition (and (at ?r ?p) (carrying ?r ?g))
    :effect (and (gear-at ?g ?p) (unloaded ?r) (not (carrying ?r ?g))))

  ; A porter has to bring the gear to the hose first.
  (:action rinse
    :parameters (?r - cleaner ?g - gear ?p - place)
    :precondition (and (at ?r ?p) (gear-at ?g ?p) (has-hose ?p) (not (rinsed ?g)))
    :effect (rinsed ?g))

  (:action wash
    :parameters (?r - cleaner ?b - boat ?p - place)
    :precondition (and (at ?r ?p) (boat-at ?b ?p) (not (washed ?b)))
    :effect (washed ?b))

  (:action pump-out
    :parameters (?r - cleaner ?b - boat ?p - place)
    :precondition (and (at ?r ?p) (boat-at ?b ?p) (not (pumped-out ?b)))
    :effect (pumped-out ?b))

  ; The cleaner has to wash the boat first.
  (:action paint
    :parameters (?r - mechanic ?b - boat ?p - place)
    :precondition (and (at ?r ?p) (boat-at ?b ?p) (washed ?b) (not (painted ?b)))
    :effect (painted ?b))

  ; A porter has to bring the toolbox to the boat first.
  (:action repair
    :parameters (?r - mechanic ?b - boat ?t - toolkit ?p - place)
    :precondition (and (at ?r ?p) (boat-at ?b ?p) (gear-at ?t ?p) (not (repaired ?b)))
    :effect (repaired ?b))

  (:action refuel
    :parameters (?r - mechanic ?b - boat ?p - place)
    :precondition (and (at ?r ?p) (boat-at ?b ?p) (not (refuelled ?b)))
    :effect (refuelled ?b))

  (:action inspect
    :parameters (?r - mechanic ?b - boat ?p - place)
    :precondition (and (at ?r ?p) (boat-at ?b ?p) (not (inspected ?b)))
    :effect (inspected ?b)))
