; Each robot takes its workpiece through stations that serve one robot at a time.
(define (domain stations)
  (:requirements :typing :durative-actions :numeric-fluents)
  (:types robot station stage)
  (:predicates (at-stage ?r - robot ?s - stage) (next ?s ?t - stage) (free ?m - station)
               (needs ?r - robot ?s - stage ?m - station))
  (:functions (work-time ?r - robot ?s - stage))
  (:durative-action use
    :parameters (?r - robot ?m - station ?s ?t - stage)
    :duration (= ?duration (work-time ?r ?s))
    :condition (and (at start (at-stage ?r ?s)) (at start (next ?s ?t)) (at start (needs ?r ?s ?m))
                    (at start (free ?m)))
    :effect (and (at start (not (at-stage ?r ?s))) (at start (not (free ?m)))
                 (at end (at-stage ?r ?t)) (at end (free ?m)))))
