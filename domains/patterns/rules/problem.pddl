; The short way from the store to the ward leads through the theatre, the long one through the halls.
(define (problem rules)
  (:domain rules)
  (:objects r1 r2 - robot  box1 - box  store theatre hall1 hall2 ward - place)
  (:init
    (lane store theatre) (lane theatre store) (lane theatre ward) (lane ward theatre)
    (lane store hall1) (lane hall1 store) (lane hall1 hall2) (lane hall2 hall1)
    (lane hall2 ward) (lane ward hall2)
    (robot-at r1 store) (robot-at r2 hall2) (empty r1) (empty r2)
    (box-at box1 store))
  (:goal (and (box-at box1 ward) (clean ward)))
  (:constraints (and
    ; No robot ever enters the theatre.
    (always (not (exists (?r - robot) (robot-at ?r theatre))))
    ; The ward is clean before the box arrives.
    (sometime-before (box-at box1 ward) (clean ward)))))
