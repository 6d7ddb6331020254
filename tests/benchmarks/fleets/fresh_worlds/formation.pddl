;; Formation of lithium cells. Times in hours, energy in kWh.
(define (domain formation)
  (:requirements :typing :durative-actions :numeric-fluents)
  (:types robot tray channel bus - object filler handler - robot)
  (:predicates (available ?r - robot) (dry ?t - tray) (filled ?t - tray) (wetted ?t - tray) (gassy ?t - tray)
    (sealed ?t - tray) (vacant ?c - channel) (wired ?c - channel ?b - bus) (clamped ?t - tray ?c - channel)
    (flat ?t - tray) (full ?t - tray) (rectifier-off ?b - bus))
  (:functions (stored ?b - bus) (capacity ?t - tray) (current ?c - channel) (cycles-left ?t - tray) (soak-time ?t - tray))

  (:durative-action fill
    :parameters (?r - filler ?t - tray)
    :duration (= ?duration 4)
    :condition (and (at start (available ?r)) (at start (dry ?t)))
    :effect (and (at start (not (available ?r))) (at start (not (dry ?t))) (at end (available ?r)) (at end (filled ?t))))

  (:durative-action soak
    :parameters (?t - tray)
    :duration (= ?duration (soak-time ?t))
    :condition (at start (filled ?t))
    :effect (and (at start (not (filled ?t))) (at end (wetted ?t))))

  (:durative-action clamp
    :parameters (?r - handler ?t - tray ?c - channel)
    :duration (= ?duration 3)
    :condition (and (at start (available ?r)) (at start (wetted ?t)) (at start (vacant ?c)))
    :effect (and (at start (not (available ?r))) (at start (not (wetted ?t))) (at start (not (vacant ?c)))
                 (at end (available ?r)) (at end (clamped ?t ?c)) (at end (flat ?t))))

  ;; The grid connection is weak, so most of a charge is what other trays gave back.
  (:durative-action import
    :parameters (?b - bus)
    :duration (= ?duration 4)
    :condition (and (at start (rectifier-off ?b)) (at start (<= (stored ?b) 40)))
    :effect (and (at start (not (rectifier-off ?b))) (at end (rectifier-off ?b)) (at end (increase (stored ?b) 16))))

  (:durative-action charge
    :parameters (?t - tray ?c - channel ?b - bus)
    :duration (= ?duration (/ (capacity ?t) (current ?c)))
    :condition (and (at start (wired ?c ?b)) (at start (flat ?t)) (at start (>= (stored ?b) (capacity ?t)))
                    (over all (clamped ?t ?c)))
    :effect (and (at start (not (flat ?t))) (at start (decrease (stored ?b) (capacity ?t))) (at end (full ?t))))

  (:durative-action discharge
    :parameters (?t - tray ?c - channel ?b - bus)
    :duration (= ?duration (/ (capacity ?t) (current ?c)))
    :condition (and (at start (wired ?c ?b)) (at start (full ?t)) (over all (clamped ?t ?c)))
    :effect (and (at start (not (full ?t))) (at end (flat ?t)) (at end (decrease (cycles-left ?t) 1))
                 (at end (increase (stored ?b) (* 0.75 (capacity ?t))))))

  (:durative-action unclamp
    :parameters (?r - handler ?t - tray ?c - channel)
    :duration (= ?duration 2)
    :condition (and (at start (available ?r)) (at start (clamped ?t ?c)) (at start (flat ?t))
                    (at start (<= (cycles-left ?t) 0)))
    :effect (and (at start (not (available ?r))) (at start (not (clamped ?t ?c))) (at start (not (flat ?t)))
                 (at end (available ?r)) (at end (vacant ?c)) (at end (gassy ?t))))

  (:durative-action degas
    :parameters (?r - filler ?t - tray)
    :duration (= ?duration 5)
    :condition (and (at start (available ?r)) (at start (gassy ?t)))
    :effect (and (at start (not (available ?r))) (at start (not (gassy ?t))) (at end (available ?r)) (at end (sealed ?t)))))
