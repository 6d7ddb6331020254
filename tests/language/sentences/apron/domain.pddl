; Ground handling at a regional airport in winter. Durations are minutes.
(define (domain apron)
  (:requirements :typing :durative-actions :numeric-fluents :negative-preconditions)
  (:types vehicle location aircraft cart - object
          tug tanker deicer - vehicle
          stand - location)
  (:predicates
    (vehicle-at ?v - vehicle ?l - location)
    (cart-at ?c - cart ?l - location)
    (towing ?t - tug ?c - cart)
    (hitch-free ?t - tug)
    (inspected ?a - aircraft)
    (de-iced ?a - aircraft)
    (on-ground-power ?a - aircraft)
    (swept ?l - location)
    (road ?from ?to - location)
    (has-pump ?l - location)
    (parked-at ?a - aircraft ?s - stand)
    (wide-body ?a - aircraft)
    (delayed ?a - aircraft)
    (priority ?c - cart)
    (refrigerated ?c - cart))
  (:functions
    (fuel ?a - aircraft)       ; tonnes
    (tank-level ?t - tanker)   ; tonnes
    (seats ?a - aircraft)
    (weight ?c - cart)         ; kilograms
    (drive-time ?from ?to - location))

  (:durative-action drive
    :parameters (?v - vehicle ?from ?to - location)
    :duration (= ?duration (drive-time ?from ?to))
    :condition (and (at start (vehicle-at ?v ?from)) (at start (road ?from ?to)))
    :effect (and (at start (not (vehicle-at ?v ?from))) (at end (vehicle-at ?v ?to))))

  (:durative-action hitch
    :parameters (?t - tug ?c - cart ?l - location)
    :duration (= ?duration 1)
    :condition (and (at start (cart-at ?c ?l)) (at start (hitch-free ?t)) (over all (vehicle-at ?t ?l)))
    :effect (and (at start (not (cart-at ?c ?l))) (at start (not (hitch-free ?t))) (at end (towing ?t ?c))))

  (:durative-action unhitch
    :parameters (?t - tug ?c - cart ?l - location)
    :duration (= ?duration 1)
    :condition (and (at start (towing ?t ?c)) (over all (vehicle-at ?t ?l)))
    :effect (and (at start (not (towing ?t ?c))) (at end (hitch-free ?t)) (at end (cart-at ?c ?l))))

  (:durative-action sweep
    :parameters (?t - tug ?l - location)
    :duration (= ?duration 5)
    :condition (and (at start (hitch-free ?t)) (over all (vehicle-at ?t ?l)))
    :effect (at end (swept ?l)))

  (:durative-action refuel
    :parameters (?t - tanker ?a - aircraft ?s - stand)
    :duration (= ?duration 3)
    :condition (and (at start (parked-at ?a ?s)) (at start (>= (tank-level ?t) 2)) (at start (<= (fuel ?a) 28))
                    (over all (vehicle-at ?t ?s)))
    :effect (and (at start (decrease (tank-level ?t) 2)) (at end (increase (fuel ?a) 2))))

  (:durative-action refill
    :parameters (?t - tanker ?l - location)
    :duration (= ?duration 8)
    :condition (and (at start (has-pump ?l)) (over all (vehicle-at ?t ?l)))
    :effect (at end (assign (tank-level ?t) 30)))

  (:durative-action de-ice
    :parameters (?d - deicer ?a - aircraft ?s - stand)
    :duration (= ?duration 6)
    :condition (and (at start (parked-at ?a ?s)) (over all (vehicle-at ?d ?s)))
    :effect (at end (de-iced ?a)))

  (:durative-action inspect
    :parameters (?v - vehicle ?a - aircraft ?s - stand)
    :duration (= ?duration 4)
    :condition (and (at start (parked-at ?a ?s)) (over all (vehicle-at ?v ?s)))
    :effect (at end (inspected ?a)))

  (:durative-action connect-power
    :parameters (?v - vehicle ?a - aircraft ?s - stand)
    :duration (= ?duration 2)
    :condition (and (at start (parked-at ?a ?s)) (at start (not (on-ground-power ?a))) (over all (vehicle-at ?v ?s)))
    :effect (at end (on-ground-power ?a)))

  (:durative-action disconnect-power
    :parameters (?v - vehicle ?a - aircraft ?s - stand)
    :duration (= ?duration 1)
    :condition (and (at start (parked-at ?a ?s)) (at start (on-ground-power ?a)) (over all (vehicle-at ?v ?s)))
    :effect (at end (not (on-ground-power ?a)))))
