(define (problem october)
  (:domain winery)
  (:objects
    hugo - forklift
    mabel ned - cellarbot
    crush_pad tank_hall barrel_room cave bottling_line tasting_room yard - zone
    barrel1 barrel2 barrel3 barrel4 barrel5 barrel6 - barrel
    tank_a tank_b tank_c tank_d - tank
    merlot syrah chardonnay riesling - variety)
  (:init
    (path yard crush_pad) (path crush_pad yard)
    (= (travel_time yard crush_pad) 2) (= (travel_time crush_pad yard) 2)
    (path crush_pad tank_hall) (path tank_hall crush_pad)
    (= (travel_time crush_pad tank_hall) 2) (= (travel_time tank_hall crush_pad) 2)
    (path tank_hall barrel_room) (path barrel_room tank_hall)
    (= (travel_time tank_hall barrel_room) 3) (= (travel_time barrel_room tank_hall) 3)
    (path barrel_room cave) (path cave barrel_room)
    (= (travel_time barrel_room cave) 2) (= (travel_time cave barrel_room) 2)
    (path barrel_room tasting_room) (path tasting_room barrel_room)
    (= (travel_time barrel_room tasting_room) 1) (= (travel_time tasting_room barrel_room) 1)
    (path tasting_room yard) (path yard tasting_room)
    (= (travel_time tasting_room yard) 2) (= (travel_time yard tasting_room) 2)
    (path tank_hall bottling_line) (path bottling_line tank_hall)
    (= (travel_time tank_hall bottling_line) 2) (= (travel_time bottling_line tank_hall) 2)
    (path bottling_line yard) (path yard bottling_line)
    (= (travel_time bottling_line yard) 4) (= (travel_time yard bottling_line) 4)
    (path cave bottling_line) (path bottling_line cave)
    (= (travel_time cave bottling_line) 6) (= (travel_time bottling_line cave) 6)

    (located hugo barrel_room) (forks_clear hugo)
    (located mabel tank_hall) (idle mabel)
    (located ned cave) (idle ned)
    (located barrel1 barrel_room) (in_use barrel1) (contains barrel1 merlot)
    (located barrel2 barrel_room) (in_use barrel2) (contains barrel2 chardonnay)
    (located barrel3 cave) (in_use barrel3) (contains barrel3 merlot)
    (located barrel4 cave) (in_use barrel4) (contains barrel4 syrah)
    (located barrel5 yard) (empty barrel5)
    (located barrel6 barrel_room) (empty barrel6)
    (located tank_a tank_hall) (in_use tank_a) (contains tank_a riesling) (= (setpoint tank_a) 14)
    (located tank_b tank_hall) (in_use tank_b) (contains tank_b syrah) (= (setpoint tank_b) 26)
    (located tank_c tank_hall) (empty tank_c) (= (setpoint tank_c) 18)
    (located tank_d crush_pad) (in_use tank_d) (contains tank_d chardonnay) (= (setpoint tank_d) 16))
  (:goal (and)))
