; Potholes are cut, filled and rolled by three kinds of robot; pavers fetch asphalt from one plant, and a line is painted only after the patch under it is rolled.
(define (domain street-repair)
  (:requirements :strips :typing :durative-actions :fluents)
  (:types place pothole marking level robot - object cutter paver roller - robot)
  (:predicates
    (at ?r - robot ?p - place) (idle ?r - robot) (link ?from ?to - place)
    (hole-at ?h - pothole ?p - place) (broken ?h - pothole) (cut ?h - pothole) (filled ?h - pothole) (rolled ?h - pothole)
    (marking-at ?m - marking ?p - place) (crosses ?m - marking ?h - pothole) (worn ?m - marking) (painted ?m - marking)
    (hopper ?r - paver ?l - level) (one-less ?less ?more - level) (full-level ?l - level)
    (plant ?p - place) (chute-free ?p - place) (lane-free ?p - place))
  (:functions (distance ?from ?to - place) (speed ?r - robot) (depth ?h - pothole))

  (:durative-action move
    :parameters (?r - robot ?from ?to - place)
    :duration (= ?duration (/ (distance ?from ?to) (speed ?r)))
    :condition (and (at start (idle ?r)) (at start (at ?r ?from))
      (over all (link ?from ?to)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (at ?r ?from))) (at end (at ?r ?to))))

  (:durative-action cut-edges
    :parameters (?r - cutter ?h - pothole ?p - place)
    :duration (= ?duration (* 2 (depth ?h)))
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (hole-at ?h ?p)) (at start (broken ?h))
      (at start (lane-free ?p)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (lane-free ?p))) (at end (lane-free ?p))
      (at start (not (broken ?h))) (at end (cut ?h))))

  (:durative-action fill
    :parameters (?r - paver ?h - pothole ?more ?less - level ?p - place)
    :duration (= ?duration (+ 2 (depth ?h)))
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (hole-at ?h ?p)) (over all (one-less ?less ?more))
      (at start (hopper ?r ?more)) (at start (cut ?h))
      (at start (lane-free ?p)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (lane-free ?p))) (at end (lane-free ?p))
      (at start (not (hopper ?r ?more))) (at end (hopper ?r ?less))
      (at start (not (cut ?h))) (at end (filled ?h))))

  (:durative-action load-asphalt
    :parameters (?r - paver ?now ?full - level ?p - place)
    :duration (= ?duration 6)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (plant ?p)) (over all (full-level ?full))
      (at start (hopper ?r ?now)) (at start (chute-free ?p)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (chute-free ?p))) (at end (chute-free ?p))
      (at start (not (hopper ?r ?now))) (at end (hopper ?r ?full))))

  (:durative-action roll
    :parameters (?r - roller ?h - pothole ?p - place)
    :duration (= ?duration 5)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (hole-at ?h ?p)) (at start (filled ?h))
      (at start (lane-free ?p)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (lane-free ?p))) (at end (lane-free ?p))
      (at start (not (filled ?h))) (at end (rolled ?h))))

  (:durative-action paint-line
    :parameters (?r - cutter ?m - marking ?h - pothole ?p - place)
    :duration (= ?duration 4)
    :condition (and (at start (idle ?r)) (over all (at ?r ?p))
      (over all (marking-at ?m ?p)) (over all (crosses ?m ?h))
      (at start (rolled ?h)) (at start (worn ?m))
      (at start (lane-free ?p)))
    :effect (and (at start (not (idle ?r))) (at end (idle ?r))
      (at start (not (lane-free ?p))) (at end (lane-free ?p))
      (at start (not (worn ?m))) (at end (painted ?m))))
)
