(define (problem site) (:domain yard)
(:objects
r1 r2 - cart
b1 b2 - box
p0 p1 p2 p3 p4 p5 - place)
(:init
(socket p0)
(road p0 p1) (road p1 p0)
(road p1 p2) (road p2 p1)
(road p2 p3) (road p3 p2)
(road p3 p4) (road p4 p3)
(road p4 p5) (road p5 p4)
(road p5 p0) (road p0 p5)
(at r1 p0)
(unladen r1)
(= (charge r1) 40)
(at r2 p3)
(unladen r2)
(= (charge r2) 40)
(stored p0 b1)
(released b1)
(stored p3 b2)
(released b2)))
