; Carts with a battery in watt-hours. The bay and the dock are so close that they hold one cart together.
(define (domain yard)
  (:requirements :typing :numeric-fluents :negative-preconditions)
  (:types cart crate spot)
  (:predicates (stands ?c - cart ?s - spot) (lies ?k - crate ?s - spot) (has ?c - cart ?k - crate) (light ?c - cart)
    (vacant ?s - spot) (way ?a ?b - spot) (way-in ?a ?b - spot) (way-out ?a ?b - spot) (socket ?s - spot) (corner-taken))
  (:functions (energy ?c - cart))

  (:action roll
    :parameters (?c - cart ?a ?b - spot)
    :precondition (and (stands ?c ?a) (way ?a ?b) (vacant ?b) (>= (energy ?c) 10))
    :effect (and (not (stands ?c ?a)) (stands ?c ?b) (vacant ?a) (not (vacant ?b)) (decrease (energy ?c) 10)))
  (:action roll-in
    :parameters (?c - cart ?a ?b - spot)
    :precondition (and (stands ?c ?a) (way-in ?a ?b) (vacant ?b) (not (corner-taken)) (>= (energy ?c) 10))
    :effect (and (not (stands ?c ?a)) (stands ?c ?b) (vacant ?a) (not (vacant ?b)) (corner-taken) (decrease (energy ?c) 10)))
  (:action roll-out
    :parameters (?c - cart ?a ?b - spot)
    :precondition (and (stands ?c ?a) (way-out ?a ?b) (vacant ?b) (>= (energy ?c) 10))
    :effect (and (not (stands ?c ?a)) (stands ?c ?b) (vacant ?a) (not (vacant ?b)) (not (corner-taken)) (decrease (energy ?c) 10)))
  (:action take
    :parameters (?c - cart ?k - crate ?s - spot)
    :precondition (and (stands ?c ?s) (lies ?k ?s) (light ?c))
    :effect (and (not (lies ?k ?s)) (not (light ?c)) (has ?c ?k)))
  (:action leave
    :parameters (?c - cart ?k - crate ?s - spot)
    :precondition (and (stands ?c ?s) (has ?c ?k))
    :effect (and (not (has ?c ?k)) (light ?c) (lies ?k ?s)))
  (:action plug
    :parameters (?c - cart ?s - spot)
    :precondition (and (stands ?c ?s) (socket ?s))
    :effect (assign (energy ?c) 500)))
