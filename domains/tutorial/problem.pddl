(define (problem today)
  (:domain site)
  (:objects
    dock hall store lab - place
    box1 box2 - box
    r1 r2 - robot)
  (:init
    (charger store)
    (= (charge r1) 100) (= (charge r2) 10)
    (= (travel-time dock hall) 10) (= (travel-time hall dock) 10)
    (= (travel-time hall store) 5) (= (travel-time store hall) 5)
    (= (travel-time hall lab) 20) (= (travel-time lab hall) 20)
    (free hall) (free lab)
    (lane dock hall) (lane hall dock)
    (lane hall store) (lane store hall)
    (lane lab hall)
    (lane hall lab)
    (box-at box1 dock) (box-at box2 store)
    (empty r1) (empty r2)
    (robot-at r1 dock) (robot-at r2 store))
  (:goal (and (box-at box1 lab) (box-at box2 dock))))
