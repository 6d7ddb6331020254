; The same site with durations, where a tote can be put down only while it is accepted.
(define (domain site)
  (:requirements :typing :conditional-effects :durative-actions :timed-initial-literals)
  (:types robot tote place)
  (:predicates
    (robot-at ?r - robot ?p - place)
    (tote-at ?t - tote ?p - place)
    (carries ?r - robot ?t - tote)
    (empty ?r - robot)               ; carries nothing
    (lane ?from ?to - place)         ; the map has this way
    (clear ?from ?to - place)        ; and nothing blocks it
    (free ?p - place)                ; no robot is there
    (accepted ?t - tote))

  ; A robot holds both places while it drives.
  (:durative-action drive
    :parameters (?r - robot ?from ?to - place)
    :duration (= ?duration 1)
    :condition (at start (and (robot-at ?r ?from) (lane ?from ?to) (clear ?from ?to) (free ?to)))
    :effect (and (at start (not (robot-at ?r ?from))) (at start (not (free ?to)))
                 (at end (robot-at ?r ?to)) (at end (free ?from))))

  (:durative-action load
    :parameters (?r - robot ?t - tote ?p - place)
    :duration (= ?duration 1)
    :condition (and (at start (tote-at ?t ?p)) (at start (empty ?r)) (over all (robot-at ?r ?p)))
    :effect (and (at start (not (tote-at ?t ?p))) (at start (not (empty ?r))) (at end (carries ?r ?t))))

  (:durative-action unload
    :parameters (?r - robot ?t - tote ?p - place)
    :duration (= ?duration 1)
    :condition (and (at start (carries ?r ?t)) (at start (accepted ?t)) (over all (robot-at ?r ?p)))
    :effect (and (at start (not (carries ?r ?t))) (at end (tote-at ?t ?p)) (at end (empty ?r))))

  ; `on_lost`: staff put the load down and take the robot off the map.
  (:action clear-away
    :parameters (?r - robot)
    :effect (and (forall (?t - tote ?p - place)
                   (when (and (carries ?r ?t) (robot-at ?r ?p))
                     (and (not (carries ?r ?t)) (empty ?r) (tote-at ?t ?p))))
                 (forall (?p - place)
                   (when (robot-at ?r ?p) (and (not (robot-at ?r ?p)) (free ?p)))))))
