; Keepers' chores in a small zoo. Every action takes one step.
(define (domain zoo)
  (:requirements :strips :typing :negative-preconditions)
  (:types robot place animal item)
  (:predicates
    (robot-at ?r - robot ?p - place)
    (item-at ?i - item ?p - place)
    (carrying ?r - robot ?i - item)
    (hands-free ?r - robot)
    (has-ration ?r - robot)
    (fed ?a - animal)
    (weighed ?a - animal)
    (dirty ?p - place)
    (lights-on ?p - place)
    (path ?from ?to - place)
    (lives-in ?a - animal ?p - place)
    (bird ?a - animal)
    (enclosure ?p - place)
    (stocks-food ?p - place)
    (has-scales ?r - robot)
    (has-broom ?r - robot))
  (:action go
    :parameters (?r - robot ?from ?to - place)
    :precondition (and (robot-at ?r ?from) (path ?from ?to))
    :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to)))
  (:action take
    :parameters (?r - robot ?i - item ?p - place)
    :precondition (and (robot-at ?r ?p) (item-at ?i ?p) (hands-free ?r))
    :effect (and (carrying ?r ?i) (not (item-at ?i ?p)) (not (hands-free ?r))))
  (:action put-down
    :parameters (?r - robot ?i - item ?p - place)
    :precondition (and (robot-at ?r ?p) (carrying ?r ?i))
    :effect (and (item-at ?i ?p) (hands-free ?r) (not (carrying ?r ?i))))
  (:action scoop-ration
    :parameters (?r - robot ?p - place)
    :precondition (and (robot-at ?r ?p) (stocks-food ?p) (not (has-ration ?r)))
    :effect (has-ration ?r))
  (:action feed
    :parameters (?r - robot ?a - animal ?p - place)
    :precondition (and (robot-at ?r ?p) (lives-in ?a ?p) (has-ration ?r))
    :effect (and (fed ?a) (not (has-ration ?r))))
  (:action weigh
    :parameters (?r - robot ?a - animal ?p - place)
    :precondition (and (robot-at ?r ?p) (lives-in ?a ?p) (has-scales ?r))
    :effect (weighed ?a))
  (:action sweep
    :parameters (?r - robot ?p - place)
    :precondition (and (robot-at ?r ?p) (dirty ?p) (has-broom ?r))
    :effect (not (dirty ?p)))
  (:action turn-on-lights
    :parameters (?r - robot ?p - place)
    :precondition (and (robot-at ?r ?p) (not (lights-on ?p)))
    :effect (lights-on ?p))
  (:action turn-off-lights
    :parameters (?r - robot ?p - place)
    :precondition (and (robot-at ?r ?p) (lights-on ?p))
    :effect (not (lights-on ?p))))
