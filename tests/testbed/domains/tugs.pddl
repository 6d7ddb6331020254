; Tugs tow carts between rooms. Without the lines that end in "exclusive", a place holds any number of tugs.
(define (domain tugs)
  (:requirements :typing :durative-actions :numeric-fluents)
  (:types tug cart place)
  (:predicates (tug-at ?r - tug ?p - place) (cart-at ?c - cart ?p - place) (tows ?r - tug ?c - cart) (unhitched ?r - tug)
    (free ?p - place) (lane ?a ?b - place) (stop ?p - place) (charger ?p - place) (washer ?p - place) (clean ?c - cart))
  (:functions (charge ?r - tug) (capacity) (energy ?a ?b - place))

  (:durative-action drive
    :parameters (?r - tug ?a ?b - place)
    :duration (= ?duration 2)
    :condition (and (at start (tug-at ?r ?a)) (at start (lane ?a ?b)) (at start (>= (charge ?r) (energy ?a ?b)))
      (at start (free ?b)) ; exclusive
    )
    :effect (and (at start (not (tug-at ?r ?a))) (at end (tug-at ?r ?b)) (at end (decrease (charge ?r) (energy ?a ?b)))
      (at start (not (free ?b))) (at end (free ?a)) ; exclusive
    ))

  (:durative-action hitch
    :parameters (?r - tug ?c - cart ?p - place)
    :duration (= ?duration 1)
    :condition (and (at start (cart-at ?c ?p)) (at start (unhitched ?r)) (over all (tug-at ?r ?p)))
    :effect (and (at start (not (cart-at ?c ?p))) (at start (not (unhitched ?r))) (at end (tows ?r ?c))))

  (:durative-action unhitch
    :parameters (?r - tug ?c - cart ?p - place)
    :duration (= ?duration 1)
    :condition (and (at start (tows ?r ?c)) (at start (stop ?p)) (over all (tug-at ?r ?p)))
    :effect (and (at start (not (tows ?r ?c))) (at end (cart-at ?c ?p)) (at end (unhitched ?r))))

  (:durative-action wash
    :parameters (?r - tug ?c - cart ?p - place)
    :duration (= ?duration 5)
    :condition (and (at start (washer ?p)) (over all (tows ?r ?c)) (over all (tug-at ?r ?p)))
    :effect (at end (clean ?c)))

  (:durative-action recharge
    :parameters (?r - tug ?p - place)
    :duration (= ?duration 10)
    :condition (and (at start (charger ?p)) (over all (tug-at ?r ?p)))
    :effect (at end (assign (charge ?r) (capacity)))))
