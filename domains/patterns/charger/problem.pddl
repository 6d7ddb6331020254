; dock --- hall --- shelf, with a charger in the hall. Neither robot has the charge for a round trip.
(define (problem low-batteries)
  (:domain charger)
  (:objects r1 r2 - robot  tote1 tote2 - tote  dock hall shelf - place)
  (:init
    (lane dock hall) (lane hall dock)
    (lane hall shelf) (lane shelf hall)
    (charger-free hall)
    (robot-at r1 dock) (empty r1) (= (charge r1) 20)
    (robot-at r2 dock) (empty r2) (= (charge r2) 30)
    (tote-at tote1 shelf)
    (tote-at tote2 shelf))
  (:goal (and (tote-at tote1 dock) (tote-at tote2 dock))))
