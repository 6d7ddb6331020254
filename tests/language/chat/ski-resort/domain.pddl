;;; Mountain operations before the first guests arrive.
;;; Durations are minutes.
(define (domain mountain-ops)
  (:requirements :typing :durative-actions :numeric-fluents)
  (:types machine site lift snowgun cargo grade - object
          snowcat rover - machine
          piste station - site)
  (:constants green blue red black - grade)
  (:predicates (located ?m - machine ?s - site)
               (idle ?m - machine)
               (track ?a - site ?b - site)
               (graded ?p - piste ?g - grade)
               (groomed ?p - piste)
               (boards-at ?l - lift ?s - site)
               (frozen ?l - lift)
               (ice-free ?l - lift)
               (running ?l - lift)
               (heat-lance ?m - machine)
               (installed ?g - snowgun ?s - site)
               (blowing ?g - snowgun)
               (shut-off ?g - snowgun)
               (stored ?c - cargo ?s - site)
               (aboard ?c - cargo ?m - machine))
  (:functions (drive-time ?a - site ?b - site))

  (:durative-action drive
    :parameters (?m - machine ?a - site ?b - site)
    :duration (= ?duration (drive-time ?a ?b))
    :condition (and (at start (located ?m ?a)) (at start (idle ?m)) (at start (track ?a ?b)))
    :effect (and (at start (not (located ?m ?a))) (at end (located ?m ?b))))

  (:durative-action groom
    :parameters (?m - snowcat ?s - piste)
    :duration (= ?duration 15)
    :condition (and (at start (idle ?m)) (at start (located ?m ?s)))
    :effect (and (at start (not (idle ?m))) (at end (idle ?m))
                 (at end (groomed ?s))))

  (:durative-action de-ice
    :parameters (?m - rover ?l - lift ?s - site)
    :duration (= ?duration 10)
    :condition (and (at start (idle ?m)) (at start (located ?m ?s))
                    (at start (heat-lance ?m)) (at start (boards-at ?l ?s)) (at start (frozen ?l)))
    :effect (and (at start (not (idle ?m))) (at end (idle ?m))
                 (at start (not (frozen ?l))) (at end (ice-free ?l))))

  (:durative-action start-lift
    :parameters (?m - rover ?l - lift ?s - site)
    :duration (= ?duration 3)
    :condition (and (at start (idle ?m)) (at start (located ?m ?s))
                    (at start (boards-at ?l ?s)) (at start (ice-free ?l)))
    :effect (and (at start (not (idle ?m))) (at end (idle ?m))
                 (at end (running ?l))))

  (:durative-action start-gun
    :parameters (?m - machine ?g - snowgun ?s - site)
    :duration (= ?duration 2)
    :condition (and (at start (idle ?m)) (at start (located ?m ?s))
                    (at start (installed ?g ?s)) (at start (shut-off ?g)))
    :effect (and (at start (not (idle ?m))) (at end (idle ?m))
                 (at start (not (shut-off ?g))) (at end (blowing ?g))))

  (:durative-action stop-gun
    :parameters (?m - machine ?g - snowgun ?s - site)
    :duration (= ?duration 2)
    :condition (and (at start (idle ?m)) (at start (located ?m ?s))
                    (at start (installed ?g ?s)) (at start (blowing ?g)))
    :effect (and (at start (not (idle ?m))) (at end (idle ?m))
                 (at end (not (blowing ?g))) (at end (shut-off ?g))))

  (:durative-action load
    :parameters (?m - machine ?c - cargo ?s - site)
    :duration (= ?duration 2)
    :condition (and (at start (idle ?m)) (at start (located ?m ?s))
                    (at start (stored ?c ?s)))
    :effect (and (at start (not (idle ?m))) (at end (idle ?m))
                 (at start (not (stored ?c ?s))) (at end (aboard ?c ?m))))

  (:durative-action unload
    :parameters (?m - machine ?c - cargo ?s - site)
    :duration (= ?duration 2)
    :condition (and (at start (idle ?m)) (at start (located ?m ?s))
                    (at start (aboard ?c ?m)))
    :effect (and (at start (not (idle ?m))) (at end (idle ?m))
                 (at start (not (aboard ?c ?m))) (at end (stored ?c ?s)))))
