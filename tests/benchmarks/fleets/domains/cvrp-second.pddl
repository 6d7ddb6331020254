(define (domain wholesale)
  (:requirements :typing :action-costs :numeric-fluents)
  (:types site order rover)
  (:predicates (road ?to ?from - site) (hosts ?s - site ?v - rover) (stocks ?s - site ?o - order)
               (wants ?s - site ?o - order) (aboard ?o - order ?v - rover) (served ?o - order))
  (:functions (minutes ?to ?from - site) (volume ?o - order) (room ?v - rover) (total-cost))
  (:action hand-over
    :parameters (?s - site ?o - order ?v - rover)
    :precondition (and (wants ?s ?o) (aboard ?o ?v) (hosts ?s ?v))
    :effect (and (served ?o) (not (aboard ?o ?v)) (increase (room ?v) (volume ?o))))
  (:action stow
    :parameters (?o - order ?v - rover ?s - site)
    :precondition (and (>= (room ?v) (volume ?o)) (stocks ?s ?o) (hosts ?s ?v))
    :effect (and (aboard ?o ?v) (not (stocks ?s ?o)) (decrease (room ?v) (volume ?o))))
  (:action travel
    :parameters (?to - site ?v - rover ?from - site)
    :precondition (and (road ?to ?from) (hosts ?from ?v))
    :effect (and (hosts ?to ?v) (not (hosts ?from ?v)) (increase (total-cost) (minutes ?to ?from)))))
