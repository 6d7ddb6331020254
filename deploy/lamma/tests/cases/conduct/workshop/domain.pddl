; Robots fetch parts from lockers. Prying a locker open is quicker than opening it, and wrecks it.
(define (domain workshop)
  (:requirements :typing :durative-actions :negative-preconditions)
  (:types robot place locker part)
  (:predicates (at ?r - robot ?p - place) (lane ?a ?b - place) (stands ?l - locker ?p - place)
               (open ?l - locker) (unlocked ?l - locker) (wrecked ?l - locker)
               (in ?x - part ?l - locker) (carries ?r - robot ?x - part) (free ?r - robot)
               (delivered ?x - part ?p - place))

  (:durative-action drive :parameters (?r - robot ?a ?b - place) :duration (= ?duration 10)
    :condition (and (at start (at ?r ?a)) (at start (lane ?a ?b)))
    :effect (and (at start (not (at ?r ?a))) (at end (at ?r ?b))))

  (:durative-action open-locker :parameters (?r - robot ?l - locker ?p - place) :duration (= ?duration 7)
    :condition (and (over all (at ?r ?p)) (at start (stands ?l ?p)) (at start (unlocked ?l)) (at start (not (open ?l))))
    :effect (at end (open ?l)))

  (:durative-action close-locker :parameters (?r - robot ?l - locker ?p - place) :duration (= ?duration 3)
    :condition (and (over all (at ?r ?p)) (at start (stands ?l ?p)) (at start (open ?l)))
    :effect (at start (not (open ?l))))

  (:durative-action pry :parameters (?l - locker ?p - place ?r - robot) :duration (= ?duration 1)
    :condition (and (over all (at ?r ?p)) (at start (stands ?l ?p)))
    :effect (and (at end (open ?l)) (at end (wrecked ?l))))

  (:durative-action take :parameters (?r - robot ?x - part ?l - locker ?p - place) :duration (= ?duration 25)
    :condition (and (over all (at ?r ?p)) (over all (open ?l))
                    (at start (stands ?l ?p)) (at start (in ?x ?l)) (at start (free ?r)))
    :effect (and (at start (not (in ?x ?l))) (at start (not (free ?r))) (at end (carries ?r ?x))))

  (:durative-action deliver :parameters (?r - robot ?x - part ?p - place) :duration (= ?duration 2)
    :condition (and (over all (at ?r ?p)) (at start (carries ?r ?x)))
    :effect (and (at start (not (carries ?r ?x))) (at end (free ?r)) (at end (delivered ?x ?p)))))
