(define (problem tuesday)
  (:domain printshop)
  (:objects
    amr1 amr2 amr3 - amr
    front_desk corridor office press_room bindery stockroom dock - zone
    prn_a prn_b - printer
    j101 j102 j103 j104 j105 j106 - job
    toner_box envelopes glue_tub - supply
    binding laminating - process
    bistro theatre college - client)
  (:init
    (link front_desk corridor) (= (travel_time front_desk corridor) 1)
    (link corridor front_desk) (= (travel_time corridor front_desk) 1)
    (link corridor press_room) (= (travel_time corridor press_room) 1)
    (link press_room corridor) (= (travel_time press_room corridor) 1)
    (link corridor bindery) (= (travel_time corridor bindery) 1)
    (link bindery corridor) (= (travel_time bindery corridor) 1)
    (link corridor dock) (= (travel_time corridor dock) 2)
    (link dock corridor) (= (travel_time dock corridor) 2)
    (link front_desk office) (= (travel_time front_desk office) 2)
    (link office front_desk) (= (travel_time office front_desk) 2)
    (link office press_room) (= (travel_time office press_room) 3)
    (link press_room office) (= (travel_time press_room office) 3)
    (link press_room bindery) (= (travel_time press_room bindery) 3)
    (link bindery press_room) (= (travel_time bindery press_room) 3)
    (link bindery stockroom) (= (travel_time bindery stockroom) 2)
    (link stockroom bindery) (= (travel_time stockroom bindery) 2)
    (link stockroom dock) (= (travel_time stockroom dock) 2)
    (link dock stockroom) (= (travel_time dock stockroom) 2)
    (station binding bindery) (station laminating bindery)

    (loc amr1 press_room) (idle amr1) (deck_clear amr1) (certified amr1 laminating)
    (loc amr2 bindery) (idle amr2) (deck_clear amr2) (certified amr2 laminating) (certified amr2 binding)
    (loc amr3 dock) (idle amr3) (deck_clear amr3)

    (loc prn_a press_room) (available prn_a) (= (reams prn_a) 4)
    (loc prn_b office) (available prn_b) (= (reams prn_b) 1)

    (ordered_by j101 theatre) (= (print_time j101) 3) (queued j101)
    (ordered_by j102 bistro) (= (print_time j102) 2) (queued j102) (rush j102)
    (ordered_by j103 theatre) (= (print_time j103) 6) (queued j103)
    (ordered_by j104 college) (= (print_time j104) 5) (printed j104) (loc j104 bindery) (rush j104)
    (ordered_by j105 college) (= (print_time j105) 8) (printed j105) (loc j105 press_room)
    (ordered_by j106 college) (= (print_time j106) 2) (printed j106) (loc j106 bindery)

    (loc toner_box dock) (loc envelopes dock) (loc glue_tub stockroom))
  (:goal (and)))
