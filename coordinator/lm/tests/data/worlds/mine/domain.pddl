;; One level of an underground mine.
(define (domain mine)
  (:requirements :strips :typing :negative-preconditions)
  (:types robot place skip fan - object
          loader jumbo scout - robot
          heading station - place)
  (:predicates
    (robot-at ?r - robot ?p - place)    ; where a robot is
    (skip-at ?s - skip ?p - place)      ; the skip stands there, unhitched
    (towing ?r - loader ?s - skip)      ; the skip is hitched to the loader
    (hitch-free ?r - loader)            ; tows nothing
    (full ?s - skip)                    ; filled with ore
    (has-chute ?p - place)              ; ore can be dumped here
    (bolted ?h - heading)               ; the roof is secured with rock bolts
    (drilled ?h - heading)              ; the face has its blast holes
    (surveyed ?p - place)               ; a fresh laser scan exists
    (fan-at ?f - fan ?p - place)
    (running ?f - fan))                 ; the fan is on
  ;; The main drift joins all places.
  (:action drive :parameters (?r - robot ?from ?to - place)
    :precondition (robot-at ?r ?from) :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to)))
  ;; A loader tows one skip at a time.
  (:action hitch-skip :parameters (?r - loader ?s - skip ?p - place)
    :precondition (and (robot-at ?r ?p) (skip-at ?s ?p) (hitch-free ?r))
    :effect (and (towing ?r ?s) (not (hitch-free ?r)) (not (skip-at ?s ?p))))
  (:action unhitch-skip :parameters (?r - loader ?s - skip ?p - place)
    :precondition (and (robot-at ?r ?p) (towing ?r ?s))
    :effect (and (skip-at ?s ?p) (hitch-free ?r) (not (towing ?r ?s))))
  ;; Shovel broken ore into a skip that stands in a heading.
  (:action fill-skip :parameters (?r - loader ?s - skip ?h - heading)
    :precondition (and (robot-at ?r ?h) (skip-at ?s ?h) (not (full ?s))) :effect (full ?s))
  ;; Empty a skip down the chute.
  (:action dump-skip :parameters (?r - loader ?s - skip ?p - place)
    :precondition (and (robot-at ?r ?p) (skip-at ?s ?p) (has-chute ?p) (full ?s)) :effect (not (full ?s)))
  ;; A jumbo secures the roof.
  (:action bolt-roof :parameters (?r - jumbo ?h - heading)
    :precondition (robot-at ?r ?h) :effect (bolted ?h))
  ;; Nobody drills under an unsecured roof.
  (:action drill-face :parameters (?r - jumbo ?h - heading)
    :precondition (and (robot-at ?r ?h) (bolted ?h)) :effect (drilled ?h))
  ;; A scout scans the place with its lidar.
  (:action survey :parameters (?r - scout ?p - place)
    :precondition (robot-at ?r ?p) :effect (surveyed ?p))
  ;; Ventilation fans are switched on the spot.
  (:action start-fan :parameters (?r - robot ?f - fan ?p - place)
    :precondition (and (robot-at ?r ?p) (fan-at ?f ?p) (not (running ?f))) :effect (running ?f))
  (:action stop-fan :parameters (?r - robot ?f - fan ?p - place)
    :precondition (and (robot-at ?r ?p) (fan-at ?f ?p) (running ?f)) :effect (not (running ?f))))
