; Robots deliver totes on a site. A place holds one robot, and a robot holds both places while it moves.
; Times are seconds.
(define (domain site)
  (:requirements :typing :durative-actions :numeric-fluents :conditional-effects)
  (:types robot tote place)
  (:predicates
    (robot-at ?r - robot ?p - place)
    (tote-at ?t - tote ?p - place)
    (carries ?r - robot ?t - tote)
    (empty ?r - robot)                 ; carries nothing
    (free ?p - place)                  ; no robot is there
    (can-load ?p - place)
    (can-unload ?p - place)
    (lane ?from ?to - place)           ; a robot can drive this way
  )
  (:functions
    (travel-time ?from ?to - place)
  )

  (:durative-action drive
    :parameters (?r - robot ?from ?to - place)
    :duration (= ?duration (travel-time ?from ?to))
    :condition (and (at start (robot-at ?r ?from))
                    (at start (lane ?from ?to))
                    (at start (free ?to)))
    :effect (and (at start (not (robot-at ?r ?from)))
                 (at start (not (free ?to)))
                 (at end (robot-at ?r ?to))
                 (at end (free ?from))))

  (:durative-action load
    :parameters (?r - robot ?t - tote ?p - place)
    :duration (= ?duration 5)
    :condition (and (over all (robot-at ?r ?p))
                    (at start (can-load ?p))
                    (at start (tote-at ?t ?p))
                    (at start (empty ?r)))
    :effect (and (at start (not (tote-at ?t ?p)))
                 (at start (not (empty ?r)))
                 (at end (carries ?r ?t))))

  (:durative-action unload
    :parameters (?r - robot ?t - tote ?p - place)
    :duration (= ?duration 5)
    :condition (and (over all (robot-at ?r ?p))
                    (at start (can-unload ?p))
                    (at start (carries ?r ?t)))
    :effect (and (at start (not (carries ?r ?t)))
                 (at end (tote-at ?t ?p))
                 (at end (empty ?r))))

  ; `on_lost`: staff put the load down for another robot, and take this one off the map.
  (:action clear-away
    :parameters (?r - robot)
    :effect (and (forall (?t - tote ?p - place)
                   (when (and (carries ?r ?t) (robot-at ?r ?p))
                     (and (not (carries ?r ?t)) (empty ?r) (tote-at ?t ?p) (can-load ?p))))
                 (forall (?p - place)
                   (when (robot-at ?r ?p) (and (not (robot-at ?r ?p)) (free ?p)))))))
