; A pottery studio: porters carry the ware, a decorator glazes it, anyone does the rest.
(define (domain pottery)
  (:requirements :strips :typing :negative-preconditions :numeric-fluents)
  (:types robot place piece kiln - object
          porter decorator - robot
          vase bowl jug - piece)
  (:predicates
    (robot_in ?r - robot ?p - place)
    (piece_in ?x - piece ?p - place)
    (holding ?r - porter ?x - piece)
    (empty_handed ?r - porter)
    (sanded ?x - piece)
    (glazed ?x - piece)
    (fired ?x - piece)
    (wrapped ?x - piece)
    ; fixed
    (doorway ?a - place ?b - place)
    (kiln_in ?k - kiln ?p - place)
    (porcelain ?x - piece)
    (stoneware ?x - piece)
    (commissioned ?x - piece)
    (cracked ?x - piece))
  (:functions
    (temperature ?k - kiln)  ; degrees
    (coats ?x - piece)       ; coats of glaze
    (height ?x - piece))     ; centimetres
  (:action go
    :parameters (?r - robot ?from - place ?to - place)
    :precondition (and (robot_in ?r ?from) (doorway ?from ?to))
    :effect (and (not (robot_in ?r ?from)) (robot_in ?r ?to)))
  (:action lift
    :parameters (?r - porter ?x - piece ?p - place)
    :precondition (and (robot_in ?r ?p) (piece_in ?x ?p) (empty_handed ?r))
    :effect (and (holding ?r ?x) (not (piece_in ?x ?p)) (not (empty_handed ?r))))
  (:action set_down
    :parameters (?r - porter ?x - piece ?p - place)
    :precondition (and (robot_in ?r ?p) (holding ?r ?x))
    :effect (and (piece_in ?x ?p) (empty_handed ?r) (not (holding ?r ?x))))
  (:action sand
    :parameters (?r - robot ?x - piece ?p - place)
    :precondition (and (robot_in ?r ?p) (piece_in ?x ?p) (not (sanded ?x)) (not (wrapped ?x)))
    :effect (and (sanded ?x)))
  ; each go adds one coat
  (:action glaze
    :parameters (?r - decorator ?x - piece ?p - place)
    :precondition (and (robot_in ?r ?p) (piece_in ?x ?p) (not (fired ?x)) (not (wrapped ?x)) (<= (coats ?x) 4))
    :effect (and (glazed ?x) (increase (coats ?x) 1)))
  ; needs a glazed piece beside a kiln at 1000 degrees or more
  (:action fire
    :parameters (?r - robot ?x - piece ?k - kiln ?p - place)
    :precondition (and (robot_in ?r ?p) (piece_in ?x ?p) (kiln_in ?k ?p) (glazed ?x)
                       (not (fired ?x)) (not (wrapped ?x)) (>= (temperature ?k) 1000))
    :effect (and (fired ?x)))
  (:action wrap
    :parameters (?r - robot ?x - piece ?p - place)
    :precondition (and (robot_in ?r ?p) (piece_in ?x ?p) (not (wrapped ?x)))
    :effect (and (wrapped ?x)))
  (:action heat_kiln
    :parameters (?r - robot ?k - kiln ?p - place)
    :precondition (and (robot_in ?r ?p) (kiln_in ?k ?p) (<= (temperature ?k) 1200))
    :effect (and (increase (temperature ?k) 100)))
  (:action cool_kiln
    :parameters (?r - robot ?k - kiln ?p - place)
    :precondition (and (robot_in ?r ?p) (kiln_in ?k ?p) (>= (temperature ?k) 100))
    :effect (and (decrease (temperature ?k) 100))))
