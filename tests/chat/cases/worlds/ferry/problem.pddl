(define (problem day) (:domain ferry)
  (:objects r1 - robot van1 van2 - van north south - port)
  (:init (robot-at r1 north) (van-at van1 north) (van-at van2 north))
  (:goal (and)))
