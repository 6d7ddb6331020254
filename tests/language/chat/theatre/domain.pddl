; Backstage at a repertory theatre.
(define (domain theatre)
  (:requirements :strips :typing :negative-preconditions)
  (:types stagehand area prop lamp play)
  (:constants workshop - area)
  (:predicates
    (standing-in ?s - stagehand ?a - area)
    (prop-at ?p - prop ?a - area)
    (carrying ?s - stagehand ?p - prop)
    (hands-free ?s - stagehand)
    (broken ?p - prop)
    (painted ?p - prop)
    (swept ?a - area)
    (lit ?l - lamp)
    (leads-to ?a - area ?b - area)
    (lamp-at ?l - lamp ?a - area)
    (used-in ?p - prop ?y - play)
    (bulky ?p - prop)
    (strong ?s - stagehand))
  (:action walk
    :parameters (?s - stagehand ?from - area ?to - area)
    :precondition (and (standing-in ?s ?from) (leads-to ?from ?to))
    :effect (and (not (standing-in ?s ?from)) (standing-in ?s ?to)))
  (:action take
    :parameters (?s - stagehand ?p - prop ?a - area)
    :precondition (and (standing-in ?s ?a) (prop-at ?p ?a) (hands-free ?s) (not (bulky ?p)))
    :effect (and (carrying ?s ?p) (not (prop-at ?p ?a)) (not (hands-free ?s))))
  (:action heave
    :parameters (?s - stagehand ?p - prop ?a - area)
    :precondition (and (standing-in ?s ?a) (prop-at ?p ?a) (hands-free ?s) (bulky ?p) (strong ?s))
    :effect (and (carrying ?s ?p) (not (prop-at ?p ?a)) (not (hands-free ?s))))
  (:action set-down
    :parameters (?s - stagehand ?p - prop ?a - area)
    :precondition (and (standing-in ?s ?a) (carrying ?s ?p))
    :effect (and (prop-at ?p ?a) (hands-free ?s) (not (carrying ?s ?p))))
  (:action mend
    :parameters (?s - stagehand ?p - prop)
    :precondition (and (standing-in ?s workshop) (prop-at ?p workshop) (broken ?p))
    :effect (not (broken ?p)))
  (:action paint
    :parameters (?s - stagehand ?p - prop)
    :precondition (and (standing-in ?s workshop) (prop-at ?p workshop) (not (broken ?p)))
    :effect (painted ?p))
  (:action sweep
    :parameters (?s - stagehand ?a - area)
    :precondition (and (standing-in ?s ?a) (hands-free ?s))
    :effect (swept ?a))
  (:action light
    :parameters (?s - stagehand ?l - lamp ?a - area)
    :precondition (and (standing-in ?s ?a) (lamp-at ?l ?a) (not (lit ?l)))
    :effect (lit ?l))
  (:action douse
    :parameters (?s - stagehand ?l - lamp ?a - area)
    :precondition (and (standing-in ?s ?a) (lamp-at ?l ?a) (lit ?l))
    :effect (not (lit ?l))))
