; For domains/warehouse.
(define (problem shift) (:domain warehouse)
  (:objects cart1 cart2 - robot tote1 tote2 tote3 - tote bay1 bay2 bay3 - bay)
  (:init (robot-at cart1 bay1) (robot-at cart2 bay2) (empty cart1) (carries cart2 tote3) (strong cart1) (heavy tote2)
         (tote-at tote1 bay1) (tote-at tote2 bay2))
  (:goal (and)))
