; A shuttle carries a bin in a slot.
(define (domain lanes)
  (:requirements :typing :durative-actions :negative-preconditions)
  (:types node bin slot shuttle)
  (:predicates (lane ?to ?from - node) (hosts ?n - node ?v - shuttle) (occupied ?n - node)
               (stores ?n - node ?b - bin) (mounted ?s - slot ?v - shuttle) (filled ?s - slot)
               (sits-in ?b - bin ?s - slot))
  (:durative-action lower
    :parameters (?n - node ?b - bin ?s - slot ?v - shuttle)
    :duration (= ?duration 1)
    :condition (and (at start (mounted ?s ?v)) (at start (sits-in ?b ?s)) (over all (hosts ?n ?v)))
    :effect (and (at start (not (sits-in ?b ?s))) (at end (not (filled ?s))) (at end (stores ?n ?b))))
  (:durative-action raise
    :parameters (?b - bin ?v - shuttle ?s - slot ?n - node)
    :duration (= ?duration 1)
    :condition (and (at start (mounted ?s ?v)) (at start (not (filled ?s))) (at start (stores ?n ?b))
                    (over all (hosts ?n ?v)))
    :effect (and (at start (not (stores ?n ?b))) (at start (filled ?s)) (at end (sits-in ?b ?s))))
  (:durative-action roll
    :parameters (?to ?from - node ?v - shuttle)
    :duration (= ?duration 1)
    :condition (and (at start (lane ?to ?from)) (at start (hosts ?from ?v)) (at start (not (occupied ?to))))
    :effect (and (at start (not (hosts ?from ?v))) (at end (hosts ?to ?v))
                 (at start (occupied ?to)) (at end (not (occupied ?from))))))
