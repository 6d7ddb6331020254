; A one-way ring: gate, north, bay, dock, south. Each cart has a siding at the gate.
(define (problem morning) (:domain yard)
  (:objects c1 c2 - cart crate1 - crate gate north bay dock south siding1 siding2 - spot)
  (:init
    (stands c1 siding1) (light c1) (= (energy c1) 500)
    (stands c2 siding2) (light c2) (= (energy c2) 500)
    (vacant gate) (vacant north) (vacant bay) (vacant dock) (vacant south)
    (way gate north) (way-in north bay) (way bay dock) (way-out dock south) (way south gate)
    (way gate siding1) (way siding1 gate) (way gate siding2) (way siding2 gate)
    (socket siding1) (socket siding2)
    (lies crate1 north))
  (:goal (lies crate1 south)))
