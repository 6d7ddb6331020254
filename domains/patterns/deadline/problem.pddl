; dock --- shelf. There are three totes for two robots, so the order matters.
(define (problem three-windows)
  (:domain deadline)
  (:objects r1 r2 - robot  urgent normal late - tote  dock shelf - place)
  (:init
    (lane dock shelf) (lane shelf dock)
    (robot-at r1 dock) (empty r1)
    (robot-at r2 dock) (empty r2)
    (tote-at urgent shelf) (accepted urgent) (at 12 (not (accepted urgent)))       ; by time 12
    (tote-at normal shelf) (accepted normal)                                       ; at any time
    (tote-at late shelf) (at 22 (accepted late)) (at 30 (not (accepted late))))    ; between 22 and 30
  (:goal (and (tote-at urgent dock) (tote-at normal dock) (tote-at late dock))))
