(define (domain depot_night)
(:requirements :typing :negative-preconditions :numeric-fluents)
(:types agv zone bus lost_item)
(:predicates
  (agv_pos ?a - agv ?z - zone)
  (bus_pos ?b - bus ?z - zone)
  (adj ?z1 ?z2 - zone)
  (cap_tow ?a - agv) (cap_clean ?a - agv) (cap_mech ?a - agv)
  (is_wash ?z - zone) (is_pump ?z - zone) (is_pit ?z - zone)
  (double_decker ?b - bus)
  (school_service ?b - bus)
  (ext_washed ?b - bus) ; outside
  (int_littered ?b - bus) ; inside
  (brakes_checked ?b - bus)
  (left_on ?i - lost_item ?b - bus)
  (handed_in ?i - lost_item))
(:functions (fuel_l ?b - bus)) ; litres, a full tank is 200

(:action nav
  :parameters (?a - agv ?z1 ?z2 - zone)
  :precondition (and (agv_pos ?a ?z1) (adj ?z1 ?z2))
  :effect (and (not (agv_pos ?a ?z1)) (agv_pos ?a ?z2)))
(:action tow_bus
  :parameters (?a - agv ?b - bus ?z1 ?z2 - zone)
  :precondition (and (cap_tow ?a) (agv_pos ?a ?z1) (bus_pos ?b ?z1) (adj ?z1 ?z2))
  :effect (and (not (agv_pos ?a ?z1)) (agv_pos ?a ?z2) (not (bus_pos ?b ?z1)) (bus_pos ?b ?z2)))
(:action wash_ext
  :parameters (?a - agv ?b - bus ?z - zone)
  :precondition (and (cap_clean ?a) (is_wash ?z) (agv_pos ?a ?z) (bus_pos ?b ?z))
  :effect (ext_washed ?b))
(:action vacuum_int
  :parameters (?a - agv ?b - bus ?z - zone)
  :precondition (and (cap_clean ?a) (agv_pos ?a ?z) (bus_pos ?b ?z) (int_littered ?b))
  :effect (not (int_littered ?b)))
(:action pump_50l
  :parameters (?a - agv ?b - bus ?z - zone)
  :precondition (and (is_pump ?z) (agv_pos ?a ?z) (bus_pos ?b ?z) (<= (fuel_l ?b) 150))
  :effect (increase (fuel_l ?b) 50))
(:action check_brakes
  :parameters (?a - agv ?b - bus ?z - zone)
  :precondition (and (cap_mech ?a) (is_pit ?z) (agv_pos ?a ?z) (bus_pos ?b ?z))
  :effect (brakes_checked ?b))
; takes the item off the bus and books it into lost property
(:action hand_in
  :parameters (?a - agv ?i - lost_item ?b - bus ?z - zone)
  :precondition (and (agv_pos ?a ?z) (bus_pos ?b ?z) (left_on ?i ?b))
  :effect (and (not (left_on ?i ?b)) (handed_in ?i)))
)
