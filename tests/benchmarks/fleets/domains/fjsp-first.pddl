; Each stage of a part can be done by some of the arms, at different speeds.
(define (domain arms)
  (:requirements :typing :durative-actions :numeric-fluents)
  (:types robot part stage)
  (:predicates (at-stage ?x - part ?s - stage) (next ?s ?t - stage) (idle ?r - robot)
               (can-do ?r - robot ?x - part ?s - stage))
  (:functions (work-time ?r - robot ?x - part ?s - stage))
  (:durative-action work
    :parameters (?r - robot ?x - part ?s ?t - stage)
    :duration (= ?duration (work-time ?r ?x ?s))
    :condition (and (at start (at-stage ?x ?s)) (at start (next ?s ?t)) (at start (can-do ?r ?x ?s))
                    (at start (idle ?r)))
    :effect (and (at start (not (at-stage ?x ?s))) (at start (not (idle ?r)))
                 (at end (at-stage ?x ?t)) (at end (idle ?r)))))
