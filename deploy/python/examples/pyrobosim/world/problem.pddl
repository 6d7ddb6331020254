; The same start as in flat.py.
(define (problem morning) (:domain flat)
  (:objects r1 r2 r3 - robot  apple banana water coke - item  table desk shelf bench - location)
  (:init
    (robot-at r1 table) (robot-at r2 desk) (robot-at r3 shelf)
    (hand-empty r1) (hand-empty r2) (hand-empty r3)
    (on apple table) (on banana desk) (on water shelf) (on coke bench)))
