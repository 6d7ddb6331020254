; dock --- shelf. One trip each is enough, if the large robot takes 30 kg and the small one 10 kg.
(define (problem four-totes)
  (:domain loads)
  (:objects large small - robot  tote1 tote2 tote3 tote4 - tote  dock shelf - place)
  (:init
    (lane dock shelf) (lane shelf dock)
    (robot-at large dock) (= (load large) 0) (= (capacity large) 30)
    (robot-at small dock) (= (load small) 0) (= (capacity small) 10)
    (tote-at tote1 shelf) (= (weight tote1) 20)
    (tote-at tote2 shelf) (= (weight tote2) 10)
    (tote-at tote3 shelf) (= (weight tote3) 5)
    (tote-at tote4 shelf) (= (weight tote4) 5))
  (:goal (and (tote-at tote1 dock) (tote-at tote2 dock) (tote-at tote3 dock) (tote-at tote4 dock))))
