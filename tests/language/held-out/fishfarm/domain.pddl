; Inland fish farm: four heated tanks and two outdoor ponds.
(define (domain fishFarm)
  (:requirements :strips :typing :negative-preconditions :numeric-fluents)
  (:types farmBot site gear species - object
          basin - site
          tank pond - basin
          sack net - gear)
  (:predicates
    (botAt ?s - site ?b - farmBot)
    (gearAt ?g - gear ?s - site)
    (isCarrying ?b - farmBot ?g - gear)
    (deckClear ?b - farmBot)
    (isFed ?w - basin)
    (isScrubbed ?w - basin)
    (isSampled ?w - basin)
    (isCovered ?w - basin)
    (aeratorOn ?w - basin)
    (pathBetween ?x ?y - site)
    (hasSilo ?s - site)
    (stockedWith ?w - basin ?k - species)
    (isQuarantined ?w - basin)
    (isShaded ?w - basin)
    (isMedicated ?g - sack)
    (isTorn ?g - net)
    (canFeed ?b - farmBot)
    (canScrub ?b - farmBot)
    (canSample ?b - farmBot))
  (:functions
    (waterTemp ?w - basin)    ; degrees
    (waterLevel ?w - basin)   ; cm
    (fishCount ?w - basin)
    (pelletLoad ?b - farmBot)) ; kg in the hopper
  (:action driveTo
    :parameters (?b - farmBot ?to ?from - site)
    :precondition (and (botAt ?from ?b) (pathBetween ?from ?to))
    :effect (and (botAt ?to ?b) (not (botAt ?from ?b))))
  (:action loadGear
    :parameters (?b - farmBot ?g - gear ?s - site)
    :precondition (and (botAt ?s ?b) (gearAt ?g ?s) (deckClear ?b))
    :effect (and (isCarrying ?b ?g) (not (gearAt ?g ?s)) (not (deckClear ?b))))
  (:action unloadGear
    :parameters (?b - farmBot ?g - gear ?s - site)
    :precondition (and (botAt ?s ?b) (isCarrying ?b ?g))
    :effect (and (gearAt ?g ?s) (deckClear ?b) (not (isCarrying ?b ?g))))
  (:action fillHopper
    :parameters (?b - farmBot ?s - site)
    :precondition (and (canFeed ?b) (botAt ?s ?b) (hasSilo ?s) (<= (pelletLoad ?b) 9))
    :effect (increase (pelletLoad ?b) 1))
  (:action feedFish
    :parameters (?b - farmBot ?w - basin)
    :precondition (and (canFeed ?b) (botAt ?w ?b) (not (isFed ?w)) (>= (pelletLoad ?b) 1))
    :effect (and (isFed ?w) (decrease (pelletLoad ?b) 1)))
  (:action scrubBasin
    :parameters (?b - farmBot ?w - basin)
    :precondition (and (canScrub ?b) (botAt ?w ?b))
    :effect (isScrubbed ?w))
  (:action sampleWater
    :parameters (?b - farmBot ?w - basin)
    :precondition (and (canSample ?b) (botAt ?w ?b))
    :effect (isSampled ?w))
  (:action coverBasin
    :parameters (?b - farmBot ?w - basin)
    :precondition (and (botAt ?w ?b) (not (isCovered ?w)))
    :effect (isCovered ?w))
  (:action uncoverBasin
    :parameters (?b - farmBot ?w - basin)
    :precondition (and (botAt ?w ?b) (isCovered ?w))
    :effect (not (isCovered ?w)))
  (:action startAerator
    :parameters (?b - farmBot ?w - basin)
    :precondition (and (botAt ?w ?b) (not (aeratorOn ?w)))
    :effect (aeratorOn ?w))
  (:action stopAerator
    :parameters (?b - farmBot ?w - basin)
    :precondition (and (botAt ?w ?b) (aeratorOn ?w))
    :effect (not (aeratorOn ?w)))
  (:action heatWater
    :parameters (?b - farmBot ?t - tank)
    :precondition (and (botAt ?t ?b) (<= (waterTemp ?t) 19))
    :effect (increase (waterTemp ?t) 1))
  (:action coolWater
    :parameters (?b - farmBot ?t - tank)
    :precondition (and (botAt ?t ?b) (>= (waterTemp ?t) 7))
    :effect (decrease (waterTemp ?t) 1))
  (:action addWater
    :parameters (?b - farmBot ?w - basin)
    :precondition (and (botAt ?w ?b) (<= (waterLevel ?w) 170))
    :effect (increase (waterLevel ?w) 10))
  (:action drainWater
    :parameters (?b - farmBot ?w - basin)
    :precondition (and (botAt ?w ?b) (>= (waterLevel ?w) 60))
    :effect (decrease (waterLevel ?w) 10)))
