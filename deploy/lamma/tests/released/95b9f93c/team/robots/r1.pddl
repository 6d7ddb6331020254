(define (domain depot)
  (:requirements :strips :typing :negative-preconditions)
  (:types
    robot place crate)
  (:predicates
    (at ?r - robot ?p - place)
    (next ?a ?b - place)
    (open ?p - place)
    (in ?c - crate ?p - place)
    (holds ?r - robot ?c - crate)
    (free ?r - robot))
  (:action drive
    :parameters (?r - robot ?a ?b - place)
    :precondition (and (at ?r ?a) (next ?a ?b) (open ?a) (open ?b))
    :effect (and (not (at ?r ?a)) (at ?r ?b)))
  (:action open-gate
    :parameters (?r - robot ?a ?b - place)
    :precondition (and (at ?r ?a) (next ?a ?b) (not (open ?b)))
    :effect (open ?b))
  (:action close-gate
    :parameters (?r - robot ?a ?b - place)
    :precondition (and (at ?r ?a) (next ?a ?b) (open ?b))
    :effect (not (open ?b)))
  (:action lift
    :parameters (?r - robot ?c - crate ?p - place)
    :precondition (and (at ?r ?p) (in ?c ?p) (free ?r))
    :effect (and (not (in ?c ?p)) (not (free ?r)) (holds ?r ?c)))
  (:action lower
    :parameters (?r - robot ?c - crate ?p - place)
    :precondition (and (at ?r ?p) (holds ?r ?c))
    :effect (and (not (holds ?r ?c)) (free ?r) (in ?c ?p))))
