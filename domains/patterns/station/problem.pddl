;         north
;        /     \
;   shelf       dock     Three robots share the stations in the north and in the south.
;        \     /
;         south
(define (problem three-totes)
  (:domain station)
  (:objects r1 r2 r3 - robot  tote1 tote2 tote3 - tote  shelf north south dock - place
            wrapper1 wrapper2 - station)
  (:init
    (lane shelf north) (lane north shelf) (lane north dock) (lane dock north)
    (lane shelf south) (lane south shelf) (lane south dock) (lane dock south)
    (station-at wrapper1 north) (idle wrapper1)
    (station-at wrapper2 south) (idle wrapper2)
    (robot-at r1 shelf) (empty r1)
    (robot-at r2 shelf) (empty r2)
    (robot-at r3 shelf) (empty r3)
    (tote-at tote1 shelf) (tote-at tote2 shelf) (tote-at tote3 shelf))
  (:goal (and (wrapped tote1) (tote-at tote1 dock)
              (wrapped tote2) (tote-at tote2 dock)
              (wrapped tote3) (tote-at tote3 dock))))
