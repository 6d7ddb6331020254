; A porter brings suitcases to locked rooms, and a housekeeper cleans rooms.
(define (domain hotel)
  (:requirements :strips :typing)
  (:types
    robot place suitcase keycard - object
    porter housekeeper - robot)
  (:predicates
    (robot-at ?r - robot ?p - place)
    (connected ?from ?to - place)
    (unlocked ?p - place)
    (card-at ?k - keycard ?p - place)
    (has-card ?r - robot ?k - keycard)
    (opens ?k - keycard ?p - place)
    (suitcase-at ?s - suitcase ?p - place)
    (carrying ?r - porter ?s - suitcase)
    (hands-free ?r - porter)
    (dirty ?p - place)
    (tidy ?p - place))

  (:action move
    :parameters (?r - robot ?from ?to - place)
    :precondition (and (robot-at ?r ?from) (connected ?from ?to) (unlocked ?to))
    :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to)))

  (:action take-card
    :parameters (?r - robot ?k - keycard ?p - place)
    :precondition (and (robot-at ?r ?p) (card-at ?k ?p))
    :effect (and (not (card-at ?k ?p)) (has-card ?r ?k)))

  (:action open-door
    :parameters (?r - robot ?k - keycard ?p ?room - place)
    :precondition (and (robot-at ?r ?p) (connected ?p ?room)
                       (has-card ?r ?k) (opens ?k ?room))
    :effect (unlocked ?room))

  (:action pick-up
    :parameters (?r - porter ?s - suitcase ?p - place)
    :precondition (and (robot-at ?r ?p) (suitcase-at ?s ?p) (hands-free ?r))
    :effect (and (not (suitcase-at ?s ?p)) (not (hands-free ?r)) (carrying ?r ?s)))

  (:action put-down
    :parameters (?r - porter ?s - suitcase ?p - place)
    :precondition (and (robot-at ?r ?p) (carrying ?r ?s))
    :effect (and (not (carrying ?r ?s)) (hands-free ?r) (suitcase-at ?s ?p)))

  (:action vacuum
    :parameters (?r - housekeeper ?p - place)
    :precondition (and (robot-at ?r ?p) (dirty ?p))
    :effect (and (not (dirty ?p)) (tidy ?p))))
