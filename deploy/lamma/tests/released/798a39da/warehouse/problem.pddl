; The objects, robots among them, and the initial state.
(define (problem day) (:domain warehouse)
  (:objects
    r1 r2 - robot
    tote1 tote2 - tote
    bay1 bay2 bay3 bay4 bay5 bay6 bay7 bay8 bay9 - bay)
  (:init
    (next bay1 bay2) (next bay2 bay1)
    (next bay1 bay4) (next bay4 bay1)
    (next bay2 bay3) (next bay3 bay2)
    (next bay2 bay5) (next bay5 bay2)
    (next bay3 bay6) (next bay6 bay3)
    (next bay4 bay5) (next bay5 bay4)
    (next bay4 bay7) (next bay7 bay4)
    (next bay5 bay6) (next bay6 bay5)
    (next bay5 bay8) (next bay8 bay5)
    (next bay6 bay9) (next bay9 bay6)
    (next bay7 bay8) (next bay8 bay7)
    (next bay8 bay9) (next bay9 bay8)
    (robot-at r1 bay8) (empty r1) (strong r1)
    (robot-at r2 bay1) (empty r2)
    (tote-at tote1 bay2)
    (tote-at tote2 bay5))
  ; Optional: an instruction or --goal takes its place.
  (:goal (and
    (tote-at tote1 bay7)
    (tote-at tote2 bay8))))
