; Generated from a site file. Once you edit this file, lamma no longer overwrites it. Checksum: 77c3977b6262ffc8
; The places, robots and objects, and the initial state.
(define (problem jobs) (:domain site)
  (:objects
    tool-shed cafe-nord rose-garden - place
    jurgen - gardener
    zoe - sprinkler
    terrace roses geraniums - target)
  (:init
    (robot-at jurgen tool-shed) (robot-at zoe tool-shed)
    (robot-free jurgen) (robot-free zoe)
    (= (speed jurgen) 1) (= (speed zoe) 1)
    (= (distance tool-shed cafe-nord) 20) (= (distance tool-shed rose-garden) 25)
    (= (distance cafe-nord tool-shed) 20) (= (distance cafe-nord rose-garden) 15)
    (= (distance rose-garden tool-shed) 25) (= (distance rose-garden cafe-nord) 15)
    (target-at terrace cafe-nord) (target-at roses rose-garden) (target-at geraniums cafe-nord)
    (can-sweep jurgen)
    (can-water jurgen) (can-water zoe)
    (to-water roses) (to-water geraniums)
    (= (water-time roses) 20) (= (water-time geraniums) 10))
  ; One fact for each job. An instruction or --goal takes the place of this goal.
  (:goal (and
    (sweeped terrace) (preference water-roses (watered roses))
    (preference water-geraniums (watered geraniums))))
  ; The reward of the optional jobs that are left out.
  (:metric minimize (+
    (* 5 (is-violated water-roses)) (* 2 (is-violated water-geraniums)))))
