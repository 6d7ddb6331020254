; west --- aisle1 --- aisle2 --- east
;            |
;           bay        One robot waits in the bay while the other passes.
(define (problem passing)
  (:domain narrow-aisle)
  (:objects r1 r2 - robot  tote1 tote2 - tote  west aisle1 aisle2 east bay - place)
  (:init
    (lane west aisle1) (lane aisle1 west)
    (lane aisle1 aisle2) (lane aisle2 aisle1)
    (lane aisle2 east) (lane east aisle2)
    (lane aisle1 bay) (lane bay aisle1)
    (free aisle1) (free aisle2) (free bay)   ; every place without a robot
    (robot-at r1 west) (empty r1)
    (robot-at r2 east) (empty r2)
    (tote-at tote1 west)
    (tote-at tote2 east))
  (:goal (and (tote-at tote1 east) (tote-at tote2 west))))
