(define (domain survey)
  (:requirements :typing :durative-actions :numeric-fluents :negative-preconditions)
  (:types site rover)
  (:predicates (pending ?s - site) (road ?to ?from - site) (hosts ?s - site ?v - rover))
  (:functions (minutes ?to ?from - site))
  (:action photograph
    :parameters (?s - site ?v - rover)
    :precondition (and (pending ?s) (hosts ?s ?v))
    :effect (not (pending ?s)))
  (:durative-action travel
    :parameters (?to - site ?v - rover ?from - site)
    :duration (= ?duration (minutes ?to ?from))
    :condition (and (over all (road ?to ?from)) (at start (hosts ?from ?v)))
    :effect (and (at end (hosts ?to ?v)) (at start (not (hosts ?from ?v))))))
