;; A robot stage crew between two rehearsals.
(define (domain theatre)
  (:requirements :strips :typing :negative-preconditions)
  (:types robot area prop backdrop spotlight - object
          stagehand rigger - robot)
  (:predicates
    (located ?r - robot ?a - area)           ; where a robot is
    (prop-in ?p - prop ?a - area)            ; the prop stands in that area
    (holding ?r - stagehand ?p - prop)
    (hands-free ?r - stagehand)              ; holds no prop
    (damaged ?p - prop)                      ; needs mending
    (has-workbench ?a - area)
    (has-controls ?a - area)                 ; ropes and lights are worked from here
    (lowered ?b - backdrop)                  ; hangs in view of the audience
    (lit ?s - spotlight)                     ; the spotlight is on
    (focused ?s - spotlight)                 ; its beam has been adjusted
    (mopped ?a - area))                      ; the floor is clean
  ;; All areas are connected.
  (:action navigate :parameters (?r - robot ?from ?to - area)
    :precondition (located ?r ?from) :effect (and (not (located ?r ?from)) (located ?r ?to)))
  ;; A stagehand carries one prop at a time.
  (:action grab-prop :parameters (?r - stagehand ?p - prop ?a - area)
    :precondition (and (located ?r ?a) (prop-in ?p ?a) (hands-free ?r))
    :effect (and (holding ?r ?p) (not (hands-free ?r)) (not (prop-in ?p ?a))))
  (:action place-prop :parameters (?r - stagehand ?p - prop ?a - area)
    :precondition (and (located ?r ?a) (holding ?r ?p))
    :effect (and (prop-in ?p ?a) (hands-free ?r) (not (holding ?r ?p))))
  ;; Mend a prop at a workbench.
  (:action repair-prop :parameters (?r - stagehand ?p - prop ?a - area)
    :precondition (and (located ?r ?a) (has-workbench ?a) (prop-in ?p ?a) (damaged ?p))
    :effect (not (damaged ?p)))
  ;; Fly a backdrop in.
  (:action lower-backdrop :parameters (?r - rigger ?b - backdrop ?a - area)
    :precondition (and (located ?r ?a) (has-controls ?a) (not (lowered ?b))) :effect (lowered ?b))
  ;; Fly it out, up into the tower.
  (:action raise-backdrop :parameters (?r - rigger ?b - backdrop ?a - area)
    :precondition (and (located ?r ?a) (has-controls ?a) (lowered ?b)) :effect (not (lowered ?b)))
  (:action switch-on :parameters (?r - rigger ?s - spotlight ?a - area)
    :precondition (and (located ?r ?a) (has-controls ?a) (not (lit ?s))) :effect (lit ?s))
  (:action switch-off :parameters (?r - rigger ?s - spotlight ?a - area)
    :precondition (and (located ?r ?a) (has-controls ?a) (lit ?s)) :effect (not (lit ?s)))
  ;; Only a spotlight that is on can be focused.
  (:action focus :parameters (?r - rigger ?s - spotlight ?a - area)
    :precondition (and (located ?r ?a) (has-controls ?a) (lit ?s)) :effect (focused ?s))
  ;; Wash the floor of an area.
  (:action mop :parameters (?r - stagehand ?a - area)
    :precondition (and (located ?r ?a) (hands-free ?r)) :effect (mopped ?a)))
