(define (problem day) (:domain farm)
  (:objects r1 r2 - rover hawk - drone t1 t2 t3 - tote shelf1 shelf2 shelf3 - shelf bay1 bay2 bay7 - bay
            north-field south-field - field loading-dock - dock cold-store - place gate-a gate-b - gate
            pump1 pump2 - pump basil mint - plant truck1 - truck)
  (:init (robot-at r1 bay1) (robot-at r2 bay2) (robot-at hawk bay1) (hand-empty r1) (hand-empty r2)
         (tote-at t1 bay1) (tote-at t2 bay1) (tote-at t3 bay2) (heavy t2) (dirty bay2) (dirty bay7))
  (:goal (and)))
