;; A frosty morning; jet3 has just come in with two containers.
(define (problem morning) (:domain airport)
  (:objects hauler1 hauler2 - hauler tanker1 tanker2 - tanker drone1 - drone
            stand1 stand2 stand3 stand4 - stand
            depot hangar baggage-hall customs cargo-shed - facility
            jet1 jet2 jet3 - aircraft
            container1 container2 container3 container4 container5 - container)
  (:init (at hauler1 depot) (at hauler2 baggage-hall) (at tanker1 depot) (at tanker2 stand4) (at drone1 hangar)
         (free hauler1) (free hauler2) (has-xray customs)
         (parked jet1 stand1) (parked jet2 stand2) (parked jet3 stand3)
         (icy jet1) (icy jet2) (hatch-open jet3)
         (container-at container1 baggage-hall) (container-at container2 baggage-hall)
         (container-at container3 cargo-shed) (aboard container4 jet3) (aboard container5 jet3))
  (:goal (and)))
