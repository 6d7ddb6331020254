; upper-lobby --- ward
;      |
; lower-lobby --- store
(define (problem two-floors)
  (:domain lift)
  (:objects r1 r2 - robot  tote1 tote2 - tote  store lower-lobby upper-lobby ward - place  lift1 - lift)
  (:init
    (lane store lower-lobby) (lane lower-lobby store)
    (lane ward upper-lobby) (lane upper-lobby ward)
    (shaft lift1 lower-lobby upper-lobby) (shaft lift1 upper-lobby lower-lobby)
    (lift-at lift1 upper-lobby)
    (robot-at r1 store) (empty r1)
    (robot-at r2 store) (empty r2)
    (tote-at tote1 store)
    (tote-at tote2 store))
  (:goal (and (tote-at tote1 ward) (tote-at tote2 ward))))
