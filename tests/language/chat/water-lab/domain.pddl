; Water testing lab. Ids as in the sample database.
(define (domain waterlab)
  (:requirements :strips :typing)
  (:types amr loc sample assay instr source status)
  (:constants uncalibrated calibrated - status)
  (:predicates
    (pos ?r - amr ?l - loc)
    (adj ?a ?b - loc)
    (gripperFree ?r - amr)
    (inGripper ?s - sample ?r - amr)
    (stores ?l - loc ?s - sample)        ; the bottle stands in this room
    (logged ?s - sample)                 ; barcode scanned, booked in
    (hasResult ?s - sample ?a - assay)   ; the test has been run
    (instrState ?i - instr ?x - status)
    (decon ?l - loc)                     ; the room has been disinfected
    (origin ?s - sample ?o - source)
    (rush ?s - sample)
    (installed ?i - instr ?l - loc)
    (measures ?i - instr ?a - assay)
    (hasUV ?r - amr))
  (:action nav
    :parameters (?r - amr ?a ?b - loc)
    :precondition (and (pos ?r ?a) (adj ?a ?b))
    :effect (and (not (pos ?r ?a)) (pos ?r ?b)))
  (:action grip
    :parameters (?r - amr ?l - loc ?s - sample)
    :precondition (and (pos ?r ?l) (stores ?l ?s) (gripperFree ?r))
    :effect (and (inGripper ?s ?r) (not (stores ?l ?s)) (not (gripperFree ?r))))
  (:action release
    :parameters (?r - amr ?l - loc ?s - sample)
    :precondition (and (pos ?r ?l) (inGripper ?s ?r))
    :effect (and (stores ?l ?s) (gripperFree ?r) (not (inGripper ?s ?r))))
  (:action scan
    :parameters (?r - amr ?l - loc ?s - sample)
    :precondition (and (pos ?r ?l) (stores ?l ?s))
    :effect (logged ?s))
  (:action calib
    :parameters (?r - amr ?l - loc ?i - instr)
    :precondition (and (pos ?r ?l) (installed ?i ?l) (instrState ?i uncalibrated))
    :effect (and (not (instrState ?i uncalibrated)) (instrState ?i calibrated)))
  (:action runAssay
    :parameters (?r - amr ?l - loc ?i - instr ?s - sample ?a - assay)
    :precondition (and (pos ?r ?l) (installed ?i ?l) (measures ?i ?a) (instrState ?i calibrated)
                       (stores ?l ?s) (logged ?s))
    :effect (hasResult ?s ?a))
  (:action uvCycle
    :parameters (?r - amr ?l - loc)
    :precondition (and (pos ?r ?l) (hasUV ?r))
    :effect (decon ?l)))
