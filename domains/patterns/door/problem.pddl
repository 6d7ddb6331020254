; dock --- hall -|- store, with a door between the hall and the store.
(define (problem from-the-store)
  (:domain door)
  (:objects r1 r2 - robot  tote1 tote2 - tote  dock hall store - place  store-door - door)
  (:init
    (lane dock hall) (lane hall dock)
    (doorway store-door hall store) (doorway store-door store hall)
    (robot-at r1 dock) (empty r1)
    (robot-at r2 hall) (empty r2)
    (tote-at tote1 store)
    (tote-at tote2 store))
  (:goal (and (tote-at tote1 dock) (tote-at tote2 dock))))
