; For domains/hospital, whose actions are durative.
(define (problem night) (:domain hospital)
  (:objects courier1 courier2 - robot blood linen - supply c1 c2 - cell pharmacy ward1 ward2 lobby1 lobby2 - room)
  (:init (robot-at courier1 c1) (robot-at courier2 ward2) (empty courier1) (empty courier2) (free c2)
         (supply-at blood pharmacy) (supply-at linen ward2) (usable blood) (usable linen)
         (door ward1 c1) (door ward2 c2) (lift-at lobby1) (charger pharmacy))
  (:goal (and)))
