(define (problem restack) (:domain towers)
  (:objects a1 a2 - arm b1 b2 b3 b4 b5 b6 b7 b8 b9 - block)
  (:init (= (total-cost) 0) (empty a1) (empty a2)
    (on-table b6) (on b7 b6) (on b8 b7) (clear b8)
    (on-table b5) (on b4 b5) (on b1 b4) (on b9 b1) (on b2 b9) (on b3 b2) (clear b3))
  (:goal (and
    (on b9 b5) (on b3 b9) (on b7 b3)
    (on b4 b6) (on b1 b4) (on b8 b1) (on b2 b8)))
  (:metric minimize (total-cost)))
