; An arm stacks crates, and must look to learn how they stand.
(define (domain crates)
  (:requirements :typing :equality :negative-preconditions :contingent)
  (:types robot crate)
  (:predicates (on ?upper ?lower - crate) (on-floor ?c - crate) (topmost ?c - crate))
  (:action look-between :parameters (?r - robot ?upper ?lower - crate) :observe (on ?upper ?lower))
  (:action look-below :parameters (?r - robot ?c - crate) :observe (on-floor ?c))
  (:action look-above :parameters (?r - robot ?c - crate) :observe (topmost ?c))
  (:action take-down
    :parameters (?r - robot ?upper ?lower - crate)
    :precondition (and (topmost ?upper) (on ?upper ?lower))
    :effect (and (not (on ?upper ?lower)) (on-floor ?upper) (topmost ?lower)))
  (:action put-up
    :parameters (?r - robot ?upper ?lower - crate)
    :precondition (and (on-floor ?upper) (topmost ?upper) (topmost ?lower) (not (= ?upper ?lower)))
    :effect (and (not (on-floor ?upper)) (not (topmost ?lower)) (on ?upper ?lower))))
