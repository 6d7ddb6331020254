; dock --- hall --- rack. No robot can deliver a tote alone.
(define (problem two-totes)
  (:domain hand-over)
  (:objects arm - picker  r1 r2 - carrier  tote1 tote2 - tote  dock hall rack - place)
  (:init
    (lane dock hall) (lane hall dock)
    (lane hall rack) (lane rack hall)
    (robot-at arm rack)
    (robot-at r1 hall) (empty r1)
    (robot-at r2 dock) (empty r2)
    (on-shelf tote1 rack)
    (on-shelf tote2 rack))
  (:goal (and (tote-at tote1 dock) (tote-at tote2 dock))))
