;   a1 - a2 - a3
;   |    |    |
;   b1 - b2 - b3
(define (problem across)
  (:domain turning)
  (:objects r1 r2 - robot  tote1 tote2 - tote  a1 a2 a3 b1 b2 b3 - place  north east south west - heading)
  (:init
    (beside north east) (beside east south) (beside south west) (beside west north)
    (beside east north) (beside south east) (beside west south) (beside north west)
    (lane a1 a2 east) (lane a2 a3 east) (lane b1 b2 east) (lane b2 b3 east)
    (lane a2 a1 west) (lane a3 a2 west) (lane b2 b1 west) (lane b3 b2 west)
    (lane a1 b1 south) (lane a2 b2 south) (lane a3 b3 south)
    (lane b1 a1 north) (lane b2 a2 north) (lane b3 a3 north)
    (robot-at r1 a1) (faces r1 east) (empty r1) (tote-at tote1 a1)
    (robot-at r2 b3) (faces r2 east) (empty r2) (tote-at tote2 b3)
    (free a2) (free a3) (free b1) (free b2))
  (:goal (and (tote-at tote1 b3) (tote-at tote2 a1))))
