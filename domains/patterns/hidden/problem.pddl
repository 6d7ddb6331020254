; The dock, the shelf and the store form a triangle. This file is the truth.
(define (problem lost-tote)
  (:domain hidden)
  (:objects r1 - robot  tote1 - tote  dock shelf store - place)
  (:init
    (lane dock shelf)  (lane shelf dock)  (clear dock shelf)  (clear shelf dock)
    (lane shelf store) (lane store shelf) (clear shelf store) (clear store shelf)
    (lane dock store)  (lane store dock)  ; blocked
    (robot-at r1 dock) (empty r1)
    (tote-at tote1 store)
    (= (odds tote1 shelf) 3)
    (= (odds tote1 store) 1))
  (:goal (tote-at tote1 dock)))
