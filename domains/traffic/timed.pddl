; Robots deliver totes on a map whose places hold one robot each, and whose lanes have travel times.
(define (domain traffic)
  (:requirements :typing :durative-actions :numeric-fluents :conditional-effects)
  (:types robot tote place)
  (:predicates
    (robot-at ?r - robot ?p - place)
    (tote-at ?t - tote ?p - place)
    (carries ?r - robot ?t - tote)
    (empty ?r - robot)               ; carries nothing
    (lane ?from ?to - place)         ; a robot can drive this way
    (free ?p - place))               ; no robot is there
  (:functions (travel-time ?from ?to - place))

  ; A robot holds both places while it drives.
  (:durative-action drive
    :parameters (?r - robot ?from ?to - place)
    :duration (= ?duration (travel-time ?from ?to))
    :condition (and (at start (robot-at ?r ?from)) (at start (lane ?from ?to)) (at start (free ?to)))
    :effect (and (at start (not (robot-at ?r ?from))) (at start (not (free ?to)))
                 (at end (robot-at ?r ?to)) (at end (free ?from))))

  (:action load
    :parameters (?r - robot ?t - tote ?p - place)
    :precondition (and (robot-at ?r ?p) (tote-at ?t ?p) (empty ?r))
    :effect (and (not (tote-at ?t ?p)) (not (empty ?r)) (carries ?r ?t)))

  (:action unload
    :parameters (?r - robot ?t - tote ?p - place)
    :precondition (and (robot-at ?r ?p) (carries ?r ?t))
    :effect (and (not (carries ?r ?t)) (empty ?r) (tote-at ?t ?p)))

  ; `on_lost`: staff put the load down and take the robot off the map.
  (:action clear-away
    :parameters (?r - robot)
    :effect (and (forall (?t - tote ?p - place)
                   (when (and (carries ?r ?t) (robot-at ?r ?p))
                     (and (not (carries ?r ?t)) (empty ?r) (tote-at ?t ?p))))
                 (forall (?p - place)
                   (when (robot-at ?r ?p) (and (not (robot-at ?r ?p)) (free ?p)))))))
