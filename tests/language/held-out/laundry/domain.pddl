; A commercial laundry that washes bags of linen for a hotel and a clinic.
(define (domain laundry)
  (:requirements :strips :typing :negative-preconditions :numeric-fluents)
  (:types robot room bag washer customer)
  (:predicates
    (robot-in ?r - robot ?p - room)
    (bag-in ?b - bag ?p - room)
    (holding ?r - robot ?b - bag)
    (empty-handed ?r - robot)
    (washed ?b - bag)
    (dried ?b - bag)
    (ironed ?b - bag)
    (tagged ?b - bag)
    (mopped ?p - room)
    (switched-on ?w - washer)
    ; static
    (door ?a - room ?b - room)
    (washer-in ?w - washer ?p - room)
    (has-dryer ?p - room)
    (has-press ?p - room)
    (tiled ?p - room)
    (urgent ?b - bag)
    (delicate ?b - bag)
    (belongs-to ?b - bag ?c - customer)
    (can-iron ?r - robot)
    (can-mop ?r - robot))
  (:functions
    (weight ?b - bag)               ; kg
    (max-load ?r - robot)           ; kg
    (detergent-level ?w - washer)   ; doses
    (temperature ?w - washer))      ; degrees
  (:action drive
    :parameters (?r - robot ?from - room ?to - room)
    :precondition (and (robot-in ?r ?from) (door ?from ?to))
    :effect (and (not (robot-in ?r ?from)) (robot-in ?r ?to)))
  (:action pick-up
    :parameters (?r - robot ?b - bag ?p - room)
    :precondition (and (robot-in ?r ?p) (bag-in ?b ?p) (empty-handed ?r) (<= (weight ?b) (max-load ?r)))
    :effect (and (holding ?r ?b) (not (bag-in ?b ?p)) (not (empty-handed ?r))))
  (:action drop-off
    :parameters (?r - robot ?b - bag ?p - room)
    :precondition (and (robot-in ?r ?p) (holding ?r ?b))
    :effect (and (bag-in ?b ?p) (empty-handed ?r) (not (holding ?r ?b))))
  (:action wash
    :parameters (?r - robot ?b - bag ?w - washer ?p - room)
    :precondition (and (robot-in ?r ?p) (bag-in ?b ?p) (washer-in ?w ?p) (switched-on ?w) (not (washed ?b))
                       (>= (detergent-level ?w) 1))
    :effect (and (washed ?b) (decrease (detergent-level ?w) 1)))
  (:action dry
    :parameters (?r - robot ?b - bag ?p - room)
    :precondition (and (robot-in ?r ?p) (bag-in ?b ?p) (has-dryer ?p) (washed ?b))
    :effect (dried ?b))
  (:action iron
    :parameters (?r - robot ?b - bag ?p - room)
    :precondition (and (can-iron ?r) (robot-in ?r ?p) (bag-in ?b ?p) (has-press ?p) (dried ?b))
    :effect (ironed ?b))
  (:action tag
    :parameters (?r - robot ?b - bag ?p - room)
    :precondition (and (robot-in ?r ?p) (bag-in ?b ?p))
    :effect (tagged ?b))
  (:action mop
    :parameters (?r - robot ?p - room)
    :precondition (and (can-mop ?r) (robot-in ?r ?p))
    :effect (mopped ?p))
  (:action switch-on
    :parameters (?r - robot ?w - washer ?p - room)
    :precondition (and (robot-in ?r ?p) (washer-in ?w ?p) (not (switched-on ?w)))
    :effect (switched-on ?w))
  (:action switch-off
    :parameters (?r - robot ?w - washer ?p - room)
    :precondition (and (robot-in ?r ?p) (washer-in ?w ?p) (switched-on ?w))
    :effect (not (switched-on ?w)))
  (:action add-detergent
    :parameters (?r - robot ?w - washer ?p - room)
    :precondition (and (robot-in ?r ?p) (washer-in ?w ?p) (<= (detergent-level ?w) 9))
    :effect (increase (detergent-level ?w) 1))
  (:action raise-temperature
    :parameters (?r - robot ?w - washer ?p - room)
    :precondition (and (robot-in ?r ?p) (washer-in ?w ?p) (<= (temperature ?w) 80))
    :effect (increase (temperature ?w) 10))
  (:action lower-temperature
    :parameters (?r - robot ?w - washer ?p - room)
    :precondition (and (robot-in ?r ?p) (washer-in ?w ?p) (>= (temperature ?w) 30))
    :effect (decrease (temperature ?w) 10)))
