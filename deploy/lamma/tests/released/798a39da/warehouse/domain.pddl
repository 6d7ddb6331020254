; Carts bring totes from bay to bay. The jobs are independent of each other.
; This is ordinary PDDL: the actor of an action is its first parameter of a type in `agent_types` (world.toml).
; To give a robot, or a type of robot, actions of its own, put a domain into robots/NAME.pddl.
(define (domain warehouse)
  (:requirements :typing :negative-preconditions :disjunctive-preconditions)
  (:types robot tote bay)
  (:predicates
    (robot-at ?r - robot ?b - bay)   ; where a robot is
    (tote-at ?t - tote ?b - bay)     ; where a tote stands
    (carries ?r - robot ?t - tote)
    (empty ?r - robot)               ; carries nothing
    (next ?from ?to - bay)           ; one step apart
    (strong ?r - robot)              ; can lift heavy totes
    (heavy ?t - tote))

  (:action drive
    :parameters (?r - robot ?from ?to - bay)
    :precondition (and (robot-at ?r ?from) (next ?from ?to))
    :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to)))

  (:action load
    :parameters (?r - robot ?t - tote ?b - bay)
    :precondition (and (robot-at ?r ?b) (tote-at ?t ?b) (empty ?r) (or (strong ?r) (not (heavy ?t))))
    :effect (and (not (tote-at ?t ?b)) (not (empty ?r)) (carries ?r ?t)))

  (:action unload
    :parameters (?r - robot ?t - tote ?b - bay)
    :precondition (and (robot-at ?r ?b) (carries ?r ?t))
    :effect (and (not (carries ?r ?t)) (empty ?r) (tote-at ?t ?b))))
