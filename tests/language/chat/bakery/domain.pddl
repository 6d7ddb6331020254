; A bakery with a shop and a small cafe. Every action takes one step.
(define (domain bakery)
  (:requirements :strips :typing :negative-preconditions)
  (:types robot room thing - object
          product ingredient utensil - thing
          bread pastry cake - product)
  (:predicates
    (in ?r - robot ?x - room)
    (lies-in ?t - thing ?x - room)
    (holds ?r - robot ?t - thing)
    (empty-handed ?r - robot)
    (baked ?p - product)
    (iced ?c - cake)
    (sliced ?b - bread)
    (wrapped ?p - product)
    (clean ?u - utensil)
    (contains-nuts ?p - product)
    (doorway ?x ?y - room)
    (has-oven ?x - room)
    (has-sink ?x - room)
    (heatproof ?r - robot)
    (has-piping-bag ?r - robot)
    (has-knife ?r - robot))
  (:action move
    :parameters (?r - robot ?x ?y - room)
    :precondition (and (in ?r ?x) (doorway ?x ?y))
    :effect (and (not (in ?r ?x)) (in ?r ?y)))
  (:action pick-up
    :parameters (?r - robot ?t - thing ?x - room)
    :precondition (and (in ?r ?x) (lies-in ?t ?x) (empty-handed ?r))
    :effect (and (holds ?r ?t) (not (lies-in ?t ?x)) (not (empty-handed ?r))))
  (:action set-down
    :parameters (?r - robot ?t - thing ?x - room)
    :precondition (and (in ?r ?x) (holds ?r ?t))
    :effect (and (lies-in ?t ?x) (empty-handed ?r) (not (holds ?r ?t))))
  (:action bake
    :parameters (?r - robot ?p - product ?x - room)
    :precondition (and (heatproof ?r) (in ?r ?x) (has-oven ?x) (lies-in ?p ?x) (not (baked ?p)))
    :effect (baked ?p))
  (:action ice
    :parameters (?r - robot ?c - cake ?x - room)
    :precondition (and (has-piping-bag ?r) (in ?r ?x) (lies-in ?c ?x) (baked ?c) (not (wrapped ?c)))
    :effect (iced ?c))
  (:action slice
    :parameters (?r - robot ?b - bread ?x - room)
    :precondition (and (has-knife ?r) (in ?r ?x) (lies-in ?b ?x) (baked ?b) (not (wrapped ?b)))
    :effect (sliced ?b))
  (:action wrap
    :parameters (?r - robot ?p - product ?x - room)
    :precondition (and (in ?r ?x) (lies-in ?p ?x) (baked ?p))
    :effect (wrapped ?p))
  (:action wash
    :parameters (?r - robot ?u - utensil ?x - room)
    :precondition (and (in ?r ?x) (has-sink ?x) (lies-in ?u ?x))
    :effect (clean ?u)))
