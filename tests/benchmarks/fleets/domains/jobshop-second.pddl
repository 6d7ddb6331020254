; Operations are objects. Each waits for the one before it and for its machine.
(define (domain workshop)
  (:requirements :typing :durative-actions :numeric-fluents :negative-preconditions)
  (:types operation machine cart)
  (:predicates (busy ?m - machine) (begun ?o - operation) (finished ?o - operation)
               (follows ?o ?before - operation) (runs-on ?o - operation ?m - machine)
               (belongs-to ?o - operation ?c - cart))
  (:functions (minutes ?o - operation))
  (:durative-action process
    :parameters (?before ?o - operation ?m - machine ?c - cart)
    :duration (= ?duration (minutes ?o))
    :condition (and (at start (not (busy ?m))) (at start (not (begun ?o))) (at start (finished ?before))
                    (at start (follows ?o ?before)) (at start (runs-on ?o ?m)) (at start (belongs-to ?o ?c)))
    :effect (and (at start (busy ?m)) (at start (begun ?o)) (at end (not (busy ?m))) (at end (finished ?o)))))
