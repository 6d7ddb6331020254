; Service robots in a small seaside hotel.
(define (domain hotel)
  (:requirements :strips :typing :negative-preconditions :numeric-fluents)
  (:types robot place item - object
          guest_room - place
          tray towel suitcase - item)
  (:predicates
    (robot_at ?r - robot ?p - place)
    (at ?i - item ?p - place)
    (carrying ?r - robot ?i - item)
    (hands_free ?r - robot)
    (vacuumed ?p - place)
    (lights_on ?p - place)
    ; these never change
    (connected ?a - place ?b - place)
    (has_charger ?p - place)
    (carpeted ?p - place)
    (sea_view ?p - place)
    (vip ?i - item)
    (used ?i - item))
  (:functions
    (battery ?r - robot)     ; percent
    (thermostat ?p - place)  ; degrees
    (weight ?i - item))      ; kilograms
  (:action move
    :parameters (?r - robot ?from - place ?to - place)
    :precondition (and (robot_at ?r ?from) (connected ?from ?to) (>= (battery ?r) 5))
    :effect (and (not (robot_at ?r ?from)) (robot_at ?r ?to) (decrease (battery ?r) 5)))
  ; a robot carries one thing at a time
  (:action pick_up
    :parameters (?r - robot ?i - item ?p - place)
    :precondition (and (robot_at ?r ?p) (at ?i ?p) (hands_free ?r))
    :effect (and (not (at ?i ?p)) (not (hands_free ?r)) (carrying ?r ?i)))
  (:action put_down
    :parameters (?r - robot ?i - item ?p - place)
    :precondition (and (robot_at ?r ?p) (carrying ?r ?i))
    :effect (and (at ?i ?p) (hands_free ?r) (not (carrying ?r ?i))))
  (:action recharge
    :parameters (?r - robot ?p - place)
    :precondition (and (robot_at ?r ?p) (has_charger ?p) (<= (battery ?r) 80))
    :effect (and (increase (battery ?r) 20)))
  (:action vacuum
    :parameters (?r - robot ?p - place)
    :precondition (and (robot_at ?r ?p) (not (vacuumed ?p)) (>= (battery ?r) 10))
    :effect (and (vacuumed ?p) (decrease (battery ?r) 10)))
  (:action switch_lights_on
    :parameters (?r - robot ?p - place)
    :precondition (and (robot_at ?r ?p) (not (lights_on ?p)))
    :effect (and (lights_on ?p)))
  (:action switch_lights_off
    :parameters (?r - robot ?p - place)
    :precondition (and (robot_at ?r ?p) (lights_on ?p))
    :effect (and (not (lights_on ?p))))
  ; the heating dial moves one degree at a time
  (:action raise_thermostat
    :parameters (?r - robot ?p - place)
    :precondition (and (robot_at ?r ?p) (<= (thermostat ?p) 25))
    :effect (and (increase (thermostat ?p) 1)))
  (:action lower_thermostat
    :parameters (?r - robot ?p - place)
    :precondition (and (robot_at ?r ?p) (>= (thermostat ?p) 15))
    :effect (and (decrease (thermostat ?p) 1))))
