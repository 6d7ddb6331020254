; Generated from a site file. Once you edit this file, lamma no longer overwrites it. Checksum: b1f2f0f07abe3a68
; The places, robots and objects, and the initial state.
(define (problem jobs) (:domain site)
  (:objects
    shed well hill - place
    kite - drone
    husky - washer
    panel1 - panel
    fuse1 - fuse)
  (:init
    (robot-at kite well) (robot-at husky shed)
    (= (speed kite) 5) (= (speed husky) 1)
    (lane shed well) (lane well shed) (lane well hill) (lane hill well)
    (= (distance shed well) 30) (= (distance shed hill) 50) (= (distance well shed) 30)
    (= (distance well hill) 40) (= (distance hill shed) 50) (= (distance hill well) 40)
    (= (charge kite) 100)
    (= (drain kite) 0.5)
    (= (recharge-time kite) 60)
    (charger-free shed)
    (target-at panel1 hill)
    (can-inspect kite)
    (can-wash husky)
    (= (payload kite) 0) (= (payload husky) 1)
    (= (carried-weight kite) 0) (= (carried-weight husky) 0)
    (item-at fuse1 shed)
    (= (weight fuse1) 1))
  ; One fact for each job. An instruction or --goal takes the place of this goal.
  (:goal (and
    (inspected panel1) (washed panel1) (item-at fuse1 well))))
