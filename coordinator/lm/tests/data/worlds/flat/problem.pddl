(define (problem evening) (:domain flat)
  (:objects robot1 - robot can mug - item bin shelf - place tv radio - appliance)
  (:init (robot-at robot1 shelf) (at can shelf) (at mug shelf))
  (:goal (and)))
