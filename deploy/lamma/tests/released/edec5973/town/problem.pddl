; Generated from a site file. Once you edit this file, lamma no longer overwrites it. Checksum: d9effdde2dc490cb
; The places, robots and objects, and the initial state.
(define (problem jobs) (:domain site)
  (:objects
    base-camp cafe-nord lodz-mill dock-7 - place
    kite-one - drone
    jurgen zoe - medic
    north-side harbour senor-ruiz mrs-okafor bjorn - target)
  (:init
    (robot-at kite-one base-camp) (robot-at jurgen base-camp) (robot-at zoe base-camp)
    (robot-free kite-one) (robot-free jurgen) (robot-free zoe)
    (= (speed kite-one) 10) (= (speed jurgen) 2) (= (speed zoe) 2)
    (lane base-camp cafe-nord) (lane cafe-nord base-camp) (lane base-camp dock-7) (lane dock-7 base-camp)
    (lane cafe-nord lodz-mill) (lane lodz-mill cafe-nord)
    (= (distance base-camp cafe-nord) 60) (= (distance base-camp lodz-mill) 100)
    (= (distance base-camp dock-7) 200) (= (distance cafe-nord base-camp) 60)
    (= (distance cafe-nord lodz-mill) 80) (= (distance cafe-nord dock-7) 208.81)
    (= (distance lodz-mill base-camp) 100) (= (distance lodz-mill cafe-nord) 80)
    (= (distance lodz-mill dock-7) 134.16) (= (distance dock-7 base-camp) 200)
    (= (distance dock-7 cafe-nord) 208.81) (= (distance dock-7 lodz-mill) 134.16)
    (target-at north-side cafe-nord) (target-at harbour dock-7) (target-at senor-ruiz cafe-nord)
    (target-at mrs-okafor lodz-mill) (target-at bjorn dock-7)
    (can-survey kite-one)
    (can-treat jurgen) (can-treat zoe)
    (may-treat senor-ruiz) (at 200 (not (may-treat senor-ruiz))) (may-treat mrs-okafor)
    (at 300 (not (may-treat mrs-okafor))) (may-treat bjorn) (at 120 (not (may-treat bjorn)))
    (may-treat north-side) (may-treat harbour))
  ; One fact for each job. An instruction or --goal takes the place of this goal.
  (:goal (and
    (surveyed north-side) (surveyed harbour) (preference treat-senor-ruiz (treated senor-ruiz))
    (preference treat-mrs-okafor (treated mrs-okafor)) (preference treat-bjorn (treated bjorn))
    (robot-at kite-one base-camp)))
  ; The reward of the optional jobs that are left out.
  (:metric minimize (+
    (* 10 (is-violated treat-senor-ruiz)) (* 6 (is-violated treat-mrs-okafor)) (* 3 (is-violated treat-bjorn)))))
