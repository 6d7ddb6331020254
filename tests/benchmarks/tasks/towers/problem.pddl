(define (problem restack) (:domain towers)
  (:objects a1 a2 - arm b1 b2 b3 b4 b5 b6 b7 - block)
  (:init (empty a1) (empty a2)
    (on-table b4) (on b7 b4) (on b6 b7) (on b3 b6) (on b1 b3) (clear b1)
    (on-table b5) (on b2 b5) (clear b2))
  (:goal (and
    (on b5 b3)
    (on b2 b1) (on b7 b2) (on b6 b7) (on b4 b6))))
