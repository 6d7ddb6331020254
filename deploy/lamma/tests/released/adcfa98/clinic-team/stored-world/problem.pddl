(define (problem day) (:domain ward)
  (:objects r1 r2 - robot hall theatre store lab office attic - room)
  (:init (in r1 hall) (in r2 hall)
    (door hall theatre) (door theatre hall) (door hall store) (door store hall)
    (door hall lab) (door lab hall) (door hall office) (door office hall))
  (:constraints (and
    (forall (?r - robot) (always (not (in ?r office))))
    (at-most-once (in r1 lab))
    (sometime-before (in r1 theatre) (in r1 store)))))
