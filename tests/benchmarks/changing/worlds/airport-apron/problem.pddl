; Airliners are turned round: fuel from tankers that must refill, cabins and holds in parallel, then a two-robot pushback on one taxiway.
(define (problem airport-apron-1)
  (:domain airport-apron)
  (:objects
    tanker1 tanker2 - tanker
    handler1 handler2 handler3 - handler
    tug1 tug2 - tug
    depot west-lane stand1 stand2 stand3 east-lane stand4 stand5 fuel-farm remote1 remote2 - place
    jet1 jet2 jet3 jet4 jet5 jet6 jet7 - aircraft
    cabin1 cabin2 cabin3 cabin4 cabin5 cabin6 cabin7 - cabin)
  (:init
    (at tanker1 fuel-farm) (idle tanker1) (= (speed tanker1) 10)
    (at tanker2 east-lane) (idle tanker2) (= (speed tanker2) 10)
    (at handler1 depot) (idle handler1) (= (speed handler1) 20)
    (at handler2 depot) (idle handler2) (= (speed handler2) 20)
    (at handler3 stand3) (idle handler3) (= (speed handler3) 20)
    (at tug1 depot) (idle tug1) (= (speed tug1) 30)
    (at tug2 east-lane) (idle tug2) (= (speed tug2) 30)
    (hydrant fuel-farm) (hydrant-free fuel-farm) (taxiway-free)
    (= (fuel tanker1) 10) (= (capacity tanker1) 10) (= (fuel tanker2) 5) (= (capacity tanker2) 8)
    (parked jet1 stand1) (cabin-of cabin1 jet1) (dirty cabin1) (unpowered jet1) (hold-full jet1) (needs-fuel jet1) (= (uplift jet1) 4)
    (parked jet2 stand2) (cabin-of cabin2 jet2) (dirty cabin2) (unpowered jet2) (hold-full jet2) (needs-fuel jet2) (= (uplift jet2) 6)
    (parked jet3 stand3) (cabin-of cabin3 jet3) (dirty cabin3) (unpowered jet3) (hold-full jet3) (needs-fuel jet3) (= (uplift jet3) 3)
    (parked jet4 stand4) (cabin-of cabin4 jet4) (dirty cabin4) (unpowered jet4) (hold-full jet4) (needs-fuel jet4) (= (uplift jet4) 5)
    (parked jet5 stand5) (cabin-of cabin5 jet5) (dirty cabin5) (unpowered jet5) (hold-full jet5) (needs-fuel jet5) (= (uplift jet5) 4)
    (parked jet6 remote1) (cabin-of cabin6 jet6) (dirty cabin6) (unpowered jet6) (hold-full jet6) (needs-fuel jet6) (= (uplift jet6) 3)
    (parked jet7 remote2) (cabin-of cabin7 jet7) (dirty cabin7) (unpowered jet7) (hold-full jet7) (needs-fuel jet7) (= (uplift jet7) 5)
    (link depot west-lane) (link west-lane depot) (= (distance depot west-lane) 60) (= (distance west-lane depot) 60)
    (link west-lane stand1) (link stand1 west-lane) (= (distance west-lane stand1) 30) (= (distance stand1 west-lane) 30)
    (link west-lane stand2) (link stand2 west-lane) (= (distance west-lane stand2) 30) (= (distance stand2 west-lane) 30)
    (link stand2 stand3) (link stand3 stand2) (= (distance stand2 stand3) 60) (= (distance stand3 stand2) 60)
    (link west-lane east-lane) (link east-lane west-lane) (= (distance west-lane east-lane) 120) (= (distance east-lane west-lane) 120)
    (link stand3 stand4) (link stand4 stand3) (= (distance stand3 stand4) 60) (= (distance stand4 stand3) 60)
    (link east-lane stand4) (link stand4 east-lane) (= (distance east-lane stand4) 30) (= (distance stand4 east-lane) 30)
    (link east-lane stand5) (link stand5 east-lane) (= (distance east-lane stand5) 30) (= (distance stand5 east-lane) 30)
    (link east-lane fuel-farm) (link fuel-farm east-lane) (= (distance east-lane fuel-farm) 90) (= (distance fuel-farm east-lane) 90)
    (link east-lane remote1) (link remote1 east-lane) (= (distance east-lane remote1) 150) (= (distance remote1 east-lane) 150)
    (link remote1 remote2) (link remote2 remote1) (= (distance remote1 remote2) 60) (= (distance remote2 remote1) 60)
    (link fuel-farm remote2) (link remote2 fuel-farm) (= (distance fuel-farm remote2) 90) (= (distance remote2 fuel-farm) 90))
  (:goal (and
    (departed jet1) (departed jet2) (departed jet3) (departed jet4)
    (fuelled jet5) (fuelled jet6) (hold-empty jet7)
    (clean cabin5) (clean cabin6) (clean cabin7))))
