; Aquarium tanks are serviced: filters must be stopped for the divers and restarted after, divers rinse between tanks, and keepers refill their one-meal food buckets.
(define (problem aquarium-care-1)
  (:domain aquarium-care)
  (:objects
    diver1 diver2 diver3 - diver
    keeper1 keeper2 - keeper
    plumber1 plumber2 - plumber
    atrium wet-room cold-store reef-hall lagoon-hall north-plant kelp-hall tunnel south-plant river-hall jelly-hall - place
    reef lagoon kelp ocean river jelly - tank
    clownfish rays wrasse sharks piranhas moon-jellies - shoal
    warm-filter cold-filter small-filter - filter)
  (:init
    (at diver1 wet-room) (idle diver1) (= (speed diver1) 2)
    (at diver2 wet-room) (idle diver2) (= (speed diver2) 2)
    (at diver3 atrium) (idle diver3) (= (speed diver3) 2)
    (at keeper1 cold-store) (idle keeper1) (= (speed keeper1) 5)
    (at keeper2 atrium) (idle keeper2) (= (speed keeper2) 5)
    (at plumber1 north-plant) (idle plumber1) (= (speed plumber1) 4)
    (at plumber2 atrium) (idle plumber2) (= (speed plumber2) 4)
    (rinsed diver1) (rinsed diver2) (soiled diver3) (rinse-bay wet-room) (bay-free wet-room) (drain-free)
    (bucket-empty keeper1) (bucket-full keeper2) (food-store cold-store)
    (filter-at warm-filter north-plant) (running warm-filter) (clogged warm-filter)
    (filter-at cold-filter south-plant) (running cold-filter) (clogged cold-filter)
    (filter-at small-filter north-plant) (running small-filter) (clogged small-filter)
    (tank-at reef reef-hall) (fouled reef) (= (scrub-time reef) 12) (serves warm-filter reef) (lives-in clownfish reef) (hungry clownfish)
    (tank-at lagoon lagoon-hall) (fouled lagoon) (= (scrub-time lagoon) 9) (serves warm-filter lagoon) (lives-in rays lagoon) (hungry rays)
    (tank-at kelp kelp-hall) (fouled kelp) (= (scrub-time kelp) 10) (serves cold-filter kelp) (lives-in wrasse kelp) (hungry wrasse)
    (tank-at ocean tunnel) (fouled ocean) (= (scrub-time ocean) 18) (serves cold-filter ocean) (lives-in sharks ocean) (hungry sharks)
    (tank-at river river-hall) (fouled river) (= (scrub-time river) 7) (serves small-filter river) (lives-in piranhas river) (hungry piranhas)
    (tank-at jelly jelly-hall) (fouled jelly) (= (scrub-time jelly) 6) (serves small-filter jelly) (lives-in moon-jellies jelly) (hungry moon-jellies)
    (link atrium wet-room) (link wet-room atrium) (= (distance atrium wet-room) 8) (= (distance wet-room atrium) 8)
    (link atrium cold-store) (link cold-store atrium) (= (distance atrium cold-store) 20) (= (distance cold-store atrium) 20)
    (link atrium reef-hall) (link reef-hall atrium) (= (distance atrium reef-hall) 12) (= (distance reef-hall atrium) 12)
    (link reef-hall lagoon-hall) (link lagoon-hall reef-hall) (= (distance reef-hall lagoon-hall) 8) (= (distance lagoon-hall reef-hall) 8)
    (link lagoon-hall north-plant) (link north-plant lagoon-hall) (= (distance lagoon-hall north-plant) 12) (= (distance north-plant lagoon-hall) 12)
    (link wet-room lagoon-hall) (link lagoon-hall wet-room) (= (distance wet-room lagoon-hall) 10) (= (distance lagoon-hall wet-room) 10)
    (link atrium kelp-hall) (link kelp-hall atrium) (= (distance atrium kelp-hall) 16) (= (distance kelp-hall atrium) 16)
    (link kelp-hall tunnel) (link tunnel kelp-hall) (= (distance kelp-hall tunnel) 10) (= (distance tunnel kelp-hall) 10)
    (link wet-room tunnel) (link tunnel wet-room) (= (distance wet-room tunnel) 14) (= (distance tunnel wet-room) 14)
    (link tunnel south-plant) (link south-plant tunnel) (= (distance tunnel south-plant) 12) (= (distance south-plant tunnel) 12)
    (link cold-store river-hall) (link river-hall cold-store) (= (distance cold-store river-hall) 10) (= (distance river-hall cold-store) 10)
    (link river-hall jelly-hall) (link jelly-hall river-hall) (= (distance river-hall jelly-hall) 8) (= (distance jelly-hall river-hall) 8)
    (link jelly-hall reef-hall) (link reef-hall jelly-hall) (= (distance jelly-hall reef-hall) 16) (= (distance reef-hall jelly-hall) 16)
    (link north-plant south-plant) (link south-plant north-plant) (= (distance north-plant south-plant) 32) (= (distance south-plant north-plant) 32))
  (:goal (and
    (fed clownfish) (fed rays) (fed wrasse) (fed sharks) (fed piranhas) (certified jelly)
    (running warm-filter) (running cold-filter) (running small-filter)
    (rinsed diver1) (rinsed diver2) (rinsed diver3))))
