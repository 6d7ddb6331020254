(define (problem p) (:domain d) (:objects r1 - robot a b - place)
  (:init (lane a b) (lane b a) (socket a) (at r1 b) (= (charge r1) 50)) (:goal (seen a)))
