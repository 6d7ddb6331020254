(define (domain turning)
  (:requirements :typing :durative-actions)
  (:types robot tote place heading)
  (:predicates
    (robot-at ?r - robot ?p - place)
    (faces ?r - robot ?h - heading)
    (lane ?from ?to - place ?h - heading)
    (beside ?from ?to - heading)   ; a quarter turn apart
    (free ?p - place)
    (tote-at ?t - tote ?p - place)
    (carries ?r - robot ?t - tote)
    (empty ?r - robot))

  ; A robot drives only the way that it faces.
  (:durative-action drive
    :parameters (?r - robot ?from ?to - place ?h - heading)
    :duration (= ?duration 2)
    :condition (and (at start (robot-at ?r ?from)) (at start (lane ?from ?to ?h)) (at start (free ?to))
                    (over all (faces ?r ?h)))
    :effect (and (at start (not (robot-at ?r ?from))) (at start (not (free ?to)))
                 (at end (robot-at ?r ?to)) (at end (free ?from))))

  (:durative-action turn
    :parameters (?r - robot ?from ?to - heading)
    :duration (= ?duration 1)
    :condition (and (at start (faces ?r ?from)) (at start (beside ?from ?to)))
    :effect (and (at start (not (faces ?r ?from))) (at end (faces ?r ?to))))

  (:durative-action pick-up
    :parameters (?r - robot ?t - tote ?p - place)
    :duration (= ?duration 1)
    :condition (and (over all (robot-at ?r ?p)) (at start (tote-at ?t ?p)) (at start (empty ?r)))
    :effect (and (at start (not (tote-at ?t ?p))) (at start (not (empty ?r))) (at end (carries ?r ?t))))

  (:durative-action put-down
    :parameters (?r - robot ?t - tote ?p - place)
    :duration (= ?duration 1)
    :condition (and (over all (robot-at ?r ?p)) (at start (carries ?r ?t)))
    :effect (and (at start (not (carries ?r ?t))) (at end (tote-at ?t ?p)) (at end (empty ?r)))))
