; Robots deliver totes on a map whose places hold one robot each. Every action takes one unit of time.
(define (domain site)
  (:requirements :typing :conditional-effects :numeric-fluents)
  (:types robot tote place)
  (:predicates
    (robot-at ?r - robot ?p - place)
    (tote-at ?t - tote ?p - place)
    (carries ?r - robot ?t - tote)
    (empty ?r - robot)               ; carries nothing
    (lane ?from ?to - place)         ; the map has this way
    (clear ?from ?to - place)        ; and nothing blocks it
    (free ?p - place))               ; no robot is there
  (:functions (prior ?t - tote ?p - place))   ; how likely a hidden tote is there

  (:action drive
    :parameters (?r - robot ?from ?to - place)
    :precondition (and (robot-at ?r ?from) (lane ?from ?to) (clear ?from ?to) (free ?to))
    :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to) (not (free ?to)) (free ?from)))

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
